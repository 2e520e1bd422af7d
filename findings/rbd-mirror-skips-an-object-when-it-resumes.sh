#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: if rbd-mirror is killed during the copy of a mirror snapshot, it resumes, and the finished copy equals its original.
# Actual:   it leaves out the first object that it hadn't copied yet, and still lists the snapshot as "copied". It stores how many objects
#           it has copied, and resumes as if that were the number of the last one. We have also seen this with Ceph 20.2.4.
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
} >&2
# With one object at a time, no later object is under way when the daemon ends.
start_mirror() {
	rbd-mirror --cluster west --foreground --rbd-concurrent-management-ops=1 >&2 &
	daemon=$!
}
# await_copy waits until west has a complete copy of the newest mirror snapshot of east.
await_copy() {
	local id
	id=$(east snap ls --all image | awk 'END {print $1}')
	until west snap ls --all image 2>/dev/null | grep -q ":$id copied"; do sleep 1; done
}
head -c 16M /dev/urandom >/data
east import --no-progress --object-size 4K --image-feature layering /data image >&2
east mirror image enable image snapshot >&2
start_mirror
until west snap ls --all image 2>/dev/null | grep -q ' [1-9][0-9]*% copied'; do sleep 0.1; done
# After SIGTERM, the daemon would finish the copy first.
kill -KILL $daemon
wait $daemon || true
west snap ls --all image | grep -q '% copied' && echo "rbd-mirror has stopped during the copy"
start_mirror
await_copy
west export --no-progress image /copy
python3 - <<'PYTHON'
original, copy = open("/data", "rb").read(), open("/copy", "rb").read()
different = [start for start in range(0, len(original), 4096) if original[start:start + 4096] != copy[start:start + 4096]]
print("objects that differ in the complete copy:", len(different))
PYTHON
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
rbd-mirror has stopped during the copy
objects that differ in the complete copy: 1
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
