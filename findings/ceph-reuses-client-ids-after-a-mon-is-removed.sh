#!/usr/bin/env bash
# Ceph 18.2.7 of Debian 13 (amd64). Tested on Debian 12. It needs root and debootstrap, and runs a cluster in its own network namespace.
#
# Expected: each client has its own ID, and a write that succeeds is stored.
# Actual:   after `ceph mon remove`, a mon gives out IDs that another mon has given to earlier clients. If such a client writes the same
#           object as the earlier one, with the same request number, the write succeeds and the object keeps its old data.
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

cat >root/clients.py <<'END'
import subprocess

import rados


def write(port, text):
    """Writes and reads as a new client of one mon. Returns the ID of the client, and whether it has read its text."""
    with rados.Rados(conffile="", conf={"mon_host_override": f"v2:127.0.0.1:{port}"}) as cluster:
        with cluster.open_ioctx("data") as pool:
            pool.write_full("object", text.encode())
            return cluster.get_instance_id(), pool.read("object").decode() == text


before = dict(write(3303, f"before {n}") for n in range(60))
print("before: each client has its own ID and reads its data:", len(before) == 60 and all(before.values()))
subprocess.run(["ceph", "mon", "remove", "a"], check=True)
after = dict(write(3302, f"after {n}") for n in range(60))
reused = after.keys() & before.keys()
print("after: some clients have the ID of an earlier one:", bool(reused))
print("after: exactly these read old data:", reused == {client for client, is_stored in after.items() if not is_stored})
END
cat >root/run.sh <<'END'
set -euo pipefail
ip link set lo up
fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
mkdir -p /ceph/osd
printf '%s\n' '[global]' "fsid = $fsid" 'mon_host = v2:127.0.0.1:3303' 'keyring = /ceph/keyring' 'run_dir = /ceph' \
	'mon_data = /ceph/mon-$id' 'osd_data = /ceph/osd' 'osd_objectstore = memstore' 'osd_pool_default_size = 1' >/etc/ceph/ceph.conf
{
	ceph-authtool -C /ceph/keyring -g -n mon. --cap mon 'allow *'
	for entity in client.admin osd.0; do ceph-authtool /ceph/keyring -g -n $entity --cap mon 'allow *' --cap osd 'allow *'; done
	monmaptool --create --fsid "$fsid" --addv a '[v2:127.0.0.1:3301]' --addv b '[v2:127.0.0.1:3302]' --addv c '[v2:127.0.0.1:3303]' /ceph/monmap
	for mon in a b c; do ceph-mon -i $mon --mkfs --monmap /ceph/monmap; done
	for mon in a b c; do ceph-mon -i $mon; done
	ceph osd new "$uuid"
	ceph-osd -i 0 --mkfs --osd-uuid "$uuid"
	ceph-osd -i 0
	ceph osd pool create data 1
} >&2
python3 /clients.py
END
# The daemons end with the PID namespace.
timeout -s KILL 600 unshare --net --pid --kill-child --root=root --mount-proc bash /run.sh >actual 2>log || tail log >&2
# The output seen:
cat >expected <<'END'
before: each client has its own ID and reads its data: True
after: some clients have the ID of an earlier one: True
after: exactly these read old data: True
END
diff -u expected actual || { echo "The behaviour changed." >&2 && exit 1; }
cat actual
