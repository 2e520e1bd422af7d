#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: when mirroring is disabled for a primary image, rbd-mirror deletes its copy in the other cluster.
# Actual:   after a planned failover, that only happens once the old primary has begun to copy a snapshot of the new one. Before that,
#           the old primary stays, neither primary nor a copy, although the daemon runs and deletes other copies. We have also seen
#           this with Ceph 20.2.4.
set -euo pipefail
export PATH=$PATH:/usr/sbin
tmp=$(mktemp -d)
trap 'rm -rf --one-file-system "$tmp"' EXIT
cd "$tmp"

# The packages of Debian 13 come from the site that apt uses for this machine's release.
site=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Component: main' | grep '/debian/\?$' | head -n 1)
debootstrap --variant=minbase --include=ca-certificates,iproute2 trixie root "$site" >/dev/null
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin root/usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive chroot root apt-get install -qqy --no-install-recommends \
	{ceph-mon,ceph-osd,ceph-common,rbd-mirror}=18.2.7+ds-1+deb13u1 >log 2>&1 || { tail log >&2 && exit 1; }

cat >root/run.sh <<'END'
set -euo pipefail
ip link set lo up
start_ceph() { # CLUSTER PORT
	local fsid uuid entity
	fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
	mkdir -p "/$1/osd"
	printf '%s\n' '[global]' "fsid = $fsid" "mon_host = v2:127.0.0.1:$2" "keyring = /$1/keyring" "run_dir = /$1" \
		"mon_data = /$1/mon" "osd_data = /$1/osd" 'osd_objectstore = memstore' 'osd_pool_default_size = 1' >"/etc/ceph/$1.conf"
	ceph-authtool -C "/$1/keyring" -g -n mon. --cap mon 'allow *'
	for entity in client.admin osd.0; do ceph-authtool "/$1/keyring" -g -n $entity --cap mon 'allow *' --cap osd 'allow *'; done
	monmaptool --create --fsid "$fsid" --addv a "[v2:127.0.0.1:$2]" "/$1/monmap"
	ceph-mon --cluster "$1" -i a --mkfs --monmap "/$1/monmap"
	ceph-mon --cluster "$1" -i a
	ceph --cluster "$1" osd new "$uuid"
	ceph-osd --cluster "$1" -i 0 --mkfs --osd-uuid "$uuid"
	ceph-osd --cluster "$1" -i 0
	ceph --cluster "$1" osd pool create rbd 1
	rbd --cluster "$1" pool init
	rbd --cluster "$1" mirror pool enable rbd image --site-name "$1"
}
east() { rbd --cluster east "$@"; }
west() { rbd --cluster west "$@"; }
has() { "$1" info "$2" >/dev/null 2>&1; }
promote() { until west mirror image promote "$1" 2>/dev/null; do sleep 1; done; }
{
	start_ceph east 3301
	start_ceph west 3302
	east mirror pool peer bootstrap create rbd >/token
	west mirror pool peer bootstrap import rbd /token
	rbd-mirror --cluster west
	for image in early late; do
		east create --size 4 --image-feature layering $image
		east mirror image enable $image snapshot
		until [[ $(west snap ls --all $image 2>/dev/null) == *" copied"* ]]; do sleep 1; done
		east mirror image demote $image
		promote $image
	done
	# The daemon of east only starts now, so it can't have followed this image.
	west mirror image disable early
	rbd-mirror --cluster east
	until [[ $(east snap ls --all late) == *.mirror.non_primary.* ]]; do sleep 1; done
	west mirror image disable late
	while has east late; do sleep 1; done
	# The daemon looks at its images every 30 s.
	sleep 70
} >&2
echo "images in east: $(east ls)"
east info early | grep -o 'mirroring primary: .*'
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
images in east: early
mirroring primary: false
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
