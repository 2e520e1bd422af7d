#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs a cluster in its own network namespace.
#
# Expected: `rbd cp` of a snapshot makes an image with the data of that snapshot.
# Actual:   if the snapshot belongs to a clone that has an object map, as it has by default, the copy lacks all data that the clone shares
#           with its parent. The command succeeds. Exporting the same snapshot works, and so does copying it without an object map. We
#           have also seen this with Ceph 20.2.4.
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
	{ceph-mon,ceph-osd,ceph-common}=18.2.7+ds-1+deb13u1 >log 2>&1 || { tail log >&2 && exit 1; }

cat >root/run.sh <<'END'
set -euo pipefail
ip link set lo up
start_ceph() { # CLUSTER PORT
	local fsid uuid entity
	fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
	mkdir -p "/$1/osd"
	printf '%s\n' '[global]' "fsid = $fsid" "mon_host = v2:127.0.0.1:$2" "keyring = /$1/keyring" "run_dir = /$1" \
		"mon_data = /$1/mon" "osd_data = /$1/osd" 'bluestore_block_size = 2G' 'osd_pool_default_size = 1' >"/etc/ceph/$1.conf"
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
}
start_ceph ceph 3301 >&2
head -c 8M /dev/urandom >/data
rbd import --no-progress /data parent
rbd snap create --no-progress parent@base
describe() { # IMAGE
	rbd export --no-progress "$1" /exported
	if cmp -s /data /exported; then echo "the data"; elif cmp -s -n 8M /dev/zero /exported; then echo zeros; else echo "other data"; fi
	rm /exported
}
for features in layering layering,exclusive-lock,object-map; do
	rbd clone --rbd-default-clone-format=2 --image-feature $features parent@base $features
	rbd snap create --no-progress $features@snapshot
	rbd cp --no-progress $features@snapshot copy-$features
	echo "with $features, the snapshot has $(describe $features@snapshot), and its copy has $(describe copy-$features)"
done
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
with layering, the snapshot has the data, and its copy has the data
with layering,exclusive-lock,object-map, the snapshot has the data, and its copy has zeros
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
