#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs one cluster in its own network namespace.
#
# Expected: when an image reaches its limit of five mirror snapshots because the peer is behind, the oldest ones make room.
# Actual:   the four oldest stay, and each new snapshot replaces the one that was taken just before it. So a program that takes a
#           snapshot and waits until the peer has it may wait for one that no longer exists.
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
fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
{
	mkdir -p /data/osd
	printf '%s\n' '[global]' "fsid = $fsid" 'mon_host = v2:127.0.0.1:3300' 'keyring = /data/keyring' 'run_dir = /data' \
		'mon_data = /data/mon' 'osd_data = /data/osd' 'osd_objectstore = memstore' 'osd_pool_default_size = 1' >/etc/ceph/ceph.conf
	ceph-authtool -C /data/keyring -g -n mon. --cap mon 'allow *'
	for entity in client.admin osd.0; do ceph-authtool /data/keyring -g -n $entity --cap mon 'allow *' --cap osd 'allow *'; done
	monmaptool --create --fsid "$fsid" --addv a '[v2:127.0.0.1:3300]' /data/monmap
	ceph-mon -i a --mkfs --monmap /data/monmap
	ceph-mon -i a
	ceph osd new "$uuid"
	ceph-osd -i 0 --mkfs --osd-uuid "$uuid"
	ceph-osd -i 0
	ceph osd pool create rbd 1
	rbd pool init
	rbd mirror pool enable rbd image
	# No daemon runs for this peer, so it copies nothing.
	rbd mirror pool peer add rbd client.mirror@west
	rbd create --size 4 --image-feature layering image
	rbd mirror image enable image snapshot
} >&2
ids() { rbd snap ls --all image | awk 'NR > 1 {print $1}'; }
taken=("$(ids)")
for _ in {2..8}; do
	rbd mirror image snapshot image >&2
	taken+=("$(ids | tail -n 1)")
done
for i in "${!taken[@]}"; do
	if grep -qx "${taken[i]}" <<<"$(ids)"; then echo "snapshot $((i + 1)): kept"; else echo "snapshot $((i + 1)): dropped"; fi
done
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
snapshot 1: kept
snapshot 2: kept
snapshot 3: kept
snapshot 4: kept
snapshot 5: dropped
snapshot 6: dropped
snapshot 7: dropped
snapshot 8: kept
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
