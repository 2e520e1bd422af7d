#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs a cluster in its own network namespace.
#
# Expected: daily mirror snapshot schedules that start at 12:00+00:00, 14:00+02:00 and 07:00-05:00 all run at noon UTC, because these
#           are three names for the same time.
# Actual:   the mgr applies the offset in the wrong direction, so it plans the second for 16:00 UTC and the third for 02:00 UTC.
set -euo pipefail
export PATH=$PATH:/usr/sbin
tmp=$(mktemp -d)
trap 'rm -rf --one-file-system "$tmp"' EXIT
cd "$tmp"

# The packages of Debian 13 come from the site that apt uses for this machine's release.
site=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' | grep '/debian/\?$' | head -n 1)
debootstrap --variant=minbase --include=ca-certificates,iproute2,jq trixie root "$site" >/dev/null
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin root/usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive chroot root apt-get install -qqy --no-install-recommends \
	{ceph-mon,ceph-mgr,ceph-osd,ceph-common}=18.2.7+ds-1+deb13u1 >log 2>&1 || { tail log >&2 && exit 1; }
# In this build, no module of the mgr loads because bcrypt can't be imported there. Schedules don't use it.
rm -r root/usr/lib/python3/dist-packages/bcrypt
touch root/usr/lib/python3/dist-packages/bcrypt.py

cat >root/run.sh <<'END'
set -euo pipefail
export TZ=UTC
ip link set lo up
start_ceph() {
	local fsid uuid entity
	fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
	mkdir -p /ceph/osd
	printf '%s\n' '[global]' "fsid = $fsid" 'mon_host = v2:127.0.0.1:3300' 'keyring = /ceph/keyring' 'run_dir = /ceph' \
		'mon_data = /ceph/mon' 'osd_data = /ceph/osd' 'osd_objectstore = memstore' 'osd_pool_default_size = 1' >/etc/ceph/ceph.conf
	ceph-authtool -C /ceph/keyring -g -n mon. --cap mon 'allow *'
	for entity in client.admin osd.0 mgr.a; do
		ceph-authtool /ceph/keyring -g -n $entity --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
	done
	monmaptool --create --fsid "$fsid" --addv a '[v2:127.0.0.1:3300]' /ceph/monmap
	ceph-mon -i a --mkfs --monmap /ceph/monmap
	ceph-mon -i a
	ceph osd new "$uuid"
	ceph-osd -i 0 --mkfs --osd-uuid "$uuid"
	ceph-osd -i 0
	ceph-mgr -i a
	ceph osd pool create rbd 1
	rbd pool init
	rbd mirror pool enable rbd image
	until rbd mirror snapshot schedule status; do sleep 1; done
}
start_ceph >&2

declare -A start=([utc]=12:00+00:00 [ahead]=14:00+02:00 [behind]=07:00-05:00)
for image in utc ahead behind; do
	rbd create --size 1M $image
	rbd mirror image enable $image snapshot >&2
	rbd mirror snapshot schedule add --pool rbd --image $image 1d "${start[$image]}"
done
for image in utc ahead behind; do
	# The mgr looks for new images once a minute.
	until next=$(rbd mirror snapshot schedule status --pool rbd --image $image --format json | jq -er '.. | .schedule_time? // empty'); do
		sleep 1
	done
	echo "start time ${start[$image]}: next snapshot at ${next#* } UTC"
done
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
start time 12:00+00:00: next snapshot at 12:00:00 UTC
start time 14:00+02:00: next snapshot at 16:00:00 UTC
start time 07:00-05:00: next snapshot at 02:00:00 UTC
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
