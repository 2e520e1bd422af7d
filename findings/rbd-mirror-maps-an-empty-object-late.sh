#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: after a mirror snapshot has been copied, the object maps of both images list the same objects.
# Actual:   if a client writes to a new object and discards that range again, the primary keeps an empty object, and its map lists it.
#           The copy's map lacks the object after that snapshot has been copied, and gets it with the next one, in which nothing has changed.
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
# Four objects of 4 MiB, with all features that Ceph enables by default.
east create --size 16M image
east mirror image enable image snapshot >&2
await_copy
python3 - <<'PYTHON'
import rados, rbd
M = 1 << 20
with rados.Rados(conffile="/etc/ceph/east.conf") as ceph, ceph.open_ioctx("rbd") as pool, rbd.Image(pool, "image") as image:
    image.write(b"A" * M, 0)
    image.write(b"B" * M, 8 * M)
    image.flush()
    image.discard(8 * M, M)
PYTHON
for snapshot in 1 2; do
	east mirror image snapshot image >&2
	await_copy
	python3 - "$snapshot" <<'PYTHON'
import sys, rados, rbd
for cluster in ("east", "west"):
    with rados.Rados(conffile=f"/etc/ceph/{cluster}.conf") as ceph, ceph.open_ioctx("rbd") as pool:
        with rbd.Image(pool, "image", read_only=True) as image:
            # After a header of 18 bytes, the map has two bits for each object.
            entries = pool.read("rbd_object_map." + image.id(), 1, 18)[0]
    print(f"snapshot {sys.argv[1]}, {cluster}:", *(number for number in range(4) if entries >> (6 - 2 * number) & 3))
PYTHON
done
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
snapshot 1, east: 0 2
snapshot 1, west: 0
snapshot 2, east: 0 2
snapshot 2, west: 0 2
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
