#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs a mon in its own namespaces.
#
# Expected: with mon_data_avail_crit = 1, a mon starts if more than 1% of its disk is free, and 0 turns the limit off.
# Actual:   the free space is rounded down to a whole percentage, and has to be above the limit. So the mon refuses to start with 1.8%
#           free at a limit of 1, and with 0.8% free at a limit of 0. On a large disk, that is gigabytes. A limit of -1 lets it start.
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
	{ceph-mon,ceph-common}=18.2.7+ds-1+deb13u1 >log 2>&1 || { tail log >&2 && exit 1; }

cat >root/run.sh <<'END'
set -euo pipefail
ip link set lo up
mkdir /disk
mount -t tmpfs -o size=1000M disk /disk
fsid=$(</proc/sys/kernel/random/uuid)
printf '%s\n' '[global]' "fsid = $fsid" 'mon_data = /disk/mon' 'keyring = /keyring' 'mon_host = 127.0.0.1' >/etc/ceph/ceph.conf
{
	ceph-authtool -C /keyring -g -n mon. --cap mon 'allow *'
	ceph-mon -i a --mkfs --public-addr 127.0.0.1
} >&2

# try FREE LIMIT fills the disk until FREE thousandths of it are left. Extracting the monmap opens the store like a start, and then exits.
try() {
	rm -f /disk/filler
	fallocate -l $(($(df --output=avail -k /disk | tail -n 1) - $1 * 1024))KiB /disk/filler
	if ceph-mon -i a -f --mon-data-avail-crit="$2" --extract-monmap /extracted >/out 2>&1; then
		echo "$1/1000 free, limit $2: starts"
	else
		echo "$1/1000 free, limit $2: $(grep -o -m 1 'concerning levels of available storage space (available: [0-9]*%' /out))"
	fi
}
try 22 1
try 18 1
try 8 0
try 8 -1
END
unshare --net --mount --pid --fork --mount-proc="$tmp/root/proc" chroot root bash /run.sh >actual

# The output seen:
cat >expected <<'END'
22/1000 free, limit 1: starts
18/1000 free, limit 1: concerning levels of available storage space (available: 1%)
8/1000 free, limit 0: concerning levels of available storage space (available: 0%)
8/1000 free, limit -1: starts
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
