#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: a mirror snapshot that the receiving cluster lists as "copied" has the data of its original.
# Actual:   it has the data of the snapshot before, and the first one has only zeros. Only the image itself has the new data. A forced
#           promotion during the next copy rolls back to that snapshot. Ceph 20.2.4 does the same.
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
	rbd --cluster "$1" mirror pool enable rbd image --site-name "$1"
}
east() { rbd --cluster east "$@"; }
west() { rbd --cluster west "$@"; }
{
	start_ceph east 3301
	start_ceph west 3302
	east mirror pool peer bootstrap create rbd >/token
	west mirror pool peer bootstrap import rbd /token
	rbd-mirror --cluster west
} >&2
# await_copy waits until west has a complete copy of the newest mirror snapshot of east.
await_copy() {
	local id
	id=$(east snap ls --all image | awk 'END {print $1}')
	until west snap ls --all image 2>/dev/null | grep -q ":$id copied"; do sleep 1; done
}
east create image --size 4M >&2
for letter in A B C; do
	python3 - $letter <<'PYTHON'
import rados, rbd, sys
with rados.Rados(conffile="/etc/ceph/east.conf") as ceph, ceph.open_ioctx("rbd") as pool, rbd.Image(pool, "image") as image:
    image.write(sys.argv[1].encode() * 4096, 0)
PYTHON
	if [ $letter = A ]; then east mirror image enable image snapshot; else east mirror image snapshot image; fi >&2
	await_copy
	python3 - $letter "$(west snap ls --all image | awk 'END {print $1}')" <<'PYTHON'
import rados, rbd, sys
with rados.Rados(conffile="/etc/ceph/west.conf") as ceph, ceph.open_ioctx("rbd") as pool, rbd.Image(pool, "image", read_only=True) as image:
    head = image.read(0, 1)
    image.set_snap_by_id(int(sys.argv[2]))
    print("after", sys.argv[1], "the image has", head, "and its newest snapshot", image.read(0, 1))
PYTHON
done
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
after A the image has b'A' and its newest snapshot b'\x00'
after B the image has b'B' and its newest snapshot b'A'
after C the image has b'C' and its newest snapshot b'B'
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
