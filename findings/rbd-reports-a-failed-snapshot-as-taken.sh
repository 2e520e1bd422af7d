#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: if an image has reached its snapshot limit, every command that needs another snapshot fails.
# Actual:   with --skip-quiesce, `rbd mirror image snapshot` succeeds without a snapshot, and prints an ID that doesn't exist.
#           `rbd mirror image demote` succeeds too, but leaves the image primary and read-only. Ceph 20.2.4 does the same.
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
# The import has given west a peer, so that it can take mirror snapshots. No rbd-mirror has to run.
{
	west create --size 4M image
	west mirror image enable image snapshot
	west snap limit set image --limit 1
} >&2
try() {
	local status=0 output
	output=$(west "$@" 2>/dev/null) || status=$?
	echo "$*: exit code $status${output:+, $output}"
}
try mirror image snapshot image
try mirror image snapshot image --skip-quiesce
try mirror image demote image
west info image | grep -o -e 'snapshot_count.*' -e 'non-primary' -e 'mirroring primary.*'
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
mirror image snapshot image: exit code 122
mirror image snapshot image --skip-quiesce: exit code 0, Snapshot ID: 18446744073709551614
mirror image demote image: exit code 0, Image demoted to non-primary
snapshot_count: 1
non-primary
mirroring primary: true
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
