#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: if the primary image is deleted while a mirror snapshot is being copied, that snapshot stays incomplete in the copy, which
#           rbd-mirror moves to the trash.
# Actual:   rbd-mirror skips the objects that are gone, and lists the snapshot as "copied". The image in the trash is a mix of two
#           states, and only differs from a good copy in that it still has the previous snapshot. We have also seen this with Ceph 20.2.4.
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
	west config pool set rbd rbd_mirroring_delete_delay 3600
	rbd-mirror --cluster west --rbd-concurrent-management-ops=1
} >&2
fill() { # BYTE
	python3 - "$1" <<'PYTHON'
import rados, rbd, sys
with rados.Rados(conffile="/etc/ceph/east.conf") as ceph, ceph.open_ioctx("rbd") as pool, rbd.Image(pool, "image") as image:
    image.write(bytes([int(sys.argv[1])]) * image.size(), 0)
PYTHON
}
east create --size 8M --object-size 64K --image-feature layering image >&2
fill 1
east mirror image enable image snapshot >&2
until west snap ls --all image 2>/dev/null | grep -q '[0-9] copied'; do sleep 1; done
fill 2
# The transfer now takes longer than the deletion.
tc qdisc add dev lo root tbf rate 8mbit burst 128k latency 1s
east mirror image snapshot image >&2
until west snap ls --all image | grep -q '% copied'; do sleep 0.1; done
sleep 2
east rm --no-progress image
until [ -n "$(west trash ls --all)" ]; do sleep 1; done
tc qdisc delete dev lo root
west trash restore "$(west trash ls --all | cut -d ' ' -f 1)" --image restored
echo "snapshots: $(west snap ls --all restored | grep -c mirror), of which complete: $(west snap ls --all restored | grep -c '[0-9] copied')"
west export --no-progress restored /copy
python3 -c 'print("the image has the bytes", sorted(set(open("/copy", "rb").read())))'
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
snapshots: 2, of which complete: 2
the image has the bytes [1, 2]
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
