#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs two clusters in its own network namespace.
#
# Expected: a one-way mirror can be made two-way after an orderly demotion and promotion, and the old primary then follows the new one.
# Actual:   the old primary reports a split-brain and needs a full resync, although nobody has written to it. The copy of its demotion
#           was made while the pool only received, so it isn't linked to the peer. An image that is demoted after the change
#           follows. We have also seen this with Ceph 20.2.4.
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
peer() { "$1" mirror pool info rbd | sed -n 's/^UUID: //p'; }
fail_over() {
	until [[ $(west snap ls --all "$1" 2>/dev/null) == *" copied"* ]]; do sleep 1; done
	east mirror image demote "$1"
	until west mirror image promote "$1" 2>/dev/null; do sleep 1; done
}
# rbd mirror image status would wait for a mgr.
state() {
	python3 -c 'import rados, rbd, sys
with rados.Rados(conffile="/etc/ceph/east.conf") as cluster, cluster.open_ioctx("rbd") as pool:
    with rbd.Image(pool, sys.argv[1], read_only=True) as image:
        status = image.mirror_image_get_status()
print("up" if status["up"] else "down", status["description"].split(",")[0])' "$1"
}
{
	start_ceph east 3301
	start_ceph west 3302
	east mirror pool peer bootstrap create rbd >/token
	west mirror pool peer bootstrap import rbd /token --direction rx-only
	rbd-mirror --cluster west
	for image in before after; do
		east create --size 4 --image-feature layering $image
		east mirror image enable $image snapshot
	done
	fail_over before
	west mirror pool peer bootstrap import rbd /token --direction rx-tx
	east mirror pool peer set rbd "$(peer east)" client client.rbd-mirror-peer
	for site in east west; do $site mirror pool peer set rbd "$(peer $site)" direction rx-tx; done
	fail_over after
	for image in before after; do west mirror image snapshot $image; done
	rbd-mirror --cluster east
	until [[ $(state before) == *split-brain && $(east snap ls --all after) == *.mirror.non_primary.* && $(state after) == *replaying ]]; do
		sleep 1
	done
} >&2
for image in before after; do echo "$image: $(state $image)"; done
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
before: up split-brain
after: up replaying
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
