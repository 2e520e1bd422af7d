#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs a cluster in its own network namespace.
#
# Expected: Image.metadata_list of the Python binding returns each key of an image with its own value.
# Actual:   if one value is empty, each key from there on gets the value of the next one, and the last key is missing. metadata_get is
#           right. The source code of Ceph 20.2.4 does the same.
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
	{ceph-mon,ceph-osd,ceph-common,python3-rbd}=18.2.7+ds-1+deb13u1 >log 2>&1 || { tail log >&2 && exit 1; }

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
}
start_ceph ceph 3301 >&2
python3 - <<'PYTHON'
import rados
import rbd

with rados.Rados(conffile="") as cluster, cluster.open_ioctx("rbd") as pool:
    rbd.RBD().create(pool, "image", 1 << 20)
    with rbd.Image(pool, "image") as image:
        for key, value in {"comment": "", "owner": "shop", "tier": "gold"}.items():
            image.metadata_set(key, value)
        print("list:", dict(image.metadata_list()))
        print("get: ", {key: image.metadata_get(key) for key in ("comment", "owner", "tier")})
PYTHON
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
list: {'comment': 'shop', 'owner': 'gold'}
get:  {'comment': '', 'owner': 'shop', 'tier': 'gold'}
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
