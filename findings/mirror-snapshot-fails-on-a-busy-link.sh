#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespaces.
#
# Expected: mirroring is asynchronous, so a busy link delays the copies, but has no effect on taking a snapshot of a primary image.
# Actual:   while the peer copies one image over a link of 5 Mbit/s, a mirror snapshot of another, idle image fails after about a
#           minute. librbd asks every client of the image to quiesce, and that includes the peer's rbd-mirror, which gets the
#           request behind the data that it is reading from the same OSD. With --skip-quiesce, the snapshot succeeds.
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
# Only west's rbd-mirror is at the far end of the link.
unshare --net sleep infinity &
far=$!
until [ "$(readlink /proc/$far/ns/net)" != "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
ip link add near type veth peer name far netns $far
ip address add 192.0.2.1/24 dev near
ip link set near up
nsenter --target $far --net sh -c 'ip address add 192.0.2.2/24 dev far && ip link set far up'
start_ceph() { # CLUSTER PORT
	local fsid uuid entity
	fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
	mkdir -p "/$1/osd"
	printf '%s\n' '[global]' "fsid = $fsid" "mon_host = v2:192.0.2.1:$2" "keyring = /$1/keyring" "run_dir = /$1" \
		"mon_data = /$1/mon" "osd_data = /$1/osd" 'bluestore_block_size = 2G' 'osd_pool_default_size = 1' >"/etc/ceph/$1.conf"
	ceph-authtool -C "/$1/keyring" -g -n mon. --cap mon 'allow *'
	for entity in client.admin osd.0; do ceph-authtool "/$1/keyring" -g -n $entity --cap mon 'allow *' --cap osd 'allow *'; done
	monmaptool --create --fsid "$fsid" --addv a "[v2:192.0.2.1:$2]" "/$1/monmap"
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
	nsenter --target $far --net rbd-mirror --cluster west
} >&2
for image in busy idle; do
	east create --size 512M $image
	east mirror image enable $image snapshot >&2
	until west snap ls --all $image 2>/dev/null | grep -q ' copied'; do sleep 1; done
done
snapshot() { # DESCRIPTION [OPTION]
	local began=$SECONDS
	if east mirror image snapshot idle "${@:2}" >/dev/null 2>/error; then
		echo "$1: taken"
	else
		echo "$1: $(grep -o -m 1 'failed to notify quiesce.*' /error)"
	fi
	echo "$1: $((SECONDS - began)) s" >>/times
}
east bench --io-type write --io-size 4M --io-total 512M busy >&2
# The link's own queue is short, so it isn't the cause.
tc qdisc add dev near root tbf rate 5mbit burst 64k latency 50ms
snapshot 'idle link'
east mirror image snapshot busy >&2
until west snap ls --all busy | grep -q '% copied'; do sleep 1; done
snapshot 'busy link'
snapshot 'busy link, --skip-quiesce' --skip-quiesce
west snap ls --all busy | grep -q '% copied' && echo 'the link is still busy'
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
idle link: taken
busy link: failed to notify quiesce: (110) Connection timed out
busy link, --skip-quiesce: taken
the link is still busy
END
diff -u expected actual || { cat root/times root/error >&2; echo "The behaviour changed." >&2 && exit 1; }
cat actual root/times
