# Runs as process 1 in new network, mount and PID namespaces, and starts a Ceph cluster with one mon, mgr and OSD.
# Usage: bash -c "$(cat site.sh)" site ROOT NAME ADDRESS STORE, where STORE is memstore, bluestore or production.
set -euo pipefail
root=$1 name=$2 address=$3 store=$4
ip link set lo up
ip address add "$address/32" dev lo
mount --bind -o ro "$root" "$root"
mount -t proc proc "$root/proc"
mount --bind /dev "$root/dev"
for directory in etc/ceph var/lib/ceph var/log run tmp; do mount -t tmpfs tmpfs "$root/$directory"; done
exec chroot "$root" env -i PATH=/usr/sbin:/usr/bin bash -euo pipefail -s "$name" "$address" "$store" <<'END'
name=$1 address=$2 store=$3 fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
mkdir /var/lib/ceph/{osd,mgr}
# Each snapshot needs a commit of the mon, and the watch of a killed client blocks a promotion until it expires.
settings=$'paxos_propose_interval = 0.05\nosd_client_watch_timeout = 15\nbluestore_block_size = 4G'
intervals=(--rbd-mirror-image-state-check-interval=5 --rbd-mirror-pool-replayers-refresh-interval=5)
if [ "$store" = production ]; then
	store=bluestore settings=$'bluestore_block_size = 10G\nosd_memory_target = 1G' intervals=()
	touch /run/rbd-mirror.default-concurrency
fi
cat >/etc/ceph/ceph.conf <<CONF
[global]
fsid = $fsid
mon_host = v2:$address:3300
keyring = /etc/ceph/keyring
run_dir = /run
log_to_file = false
mon_cluster_log_to_file = false
mon_data = /var/lib/ceph/mon
mon_allow_pool_size_one = true
mgr_data = /var/lib/ceph/mgr
mgr_initial_modules = rbd_support
osd_data = /var/lib/ceph/osd
osd_objectstore = $store
memstore_device_bytes = 17179869184
osd_pool_default_size = 1
mgr_pool = false
osd_pool_default_pg_autoscale_mode = off
osd_crush_chooseleaf_type = 0
$settings
[mon]
mon_data_avail_warn = -1
mon_data_avail_crit = -1
public_addr = $address
[mgr]
public_addr = $address
[osd]
public_addr = $address
cluster_addr = $address
CONF
{
	ceph-authtool -C /etc/ceph/keyring -g -n mon. --cap mon 'allow *'
	for entity in client.admin mgr.a osd.0; do
		ceph-authtool /etc/ceph/keyring -g -n $entity --cap mon 'allow *' --cap osd 'allow *' --cap mgr 'allow *'
	done
	monmaptool --create --fsid "$fsid" --addv a "[v2:$address:3300]" /tmp/monmap
	ceph-mon -i a --mkfs --monmap /tmp/monmap
	ceph-mon -i a
	ceph-mgr -i a
	ceph osd new "$uuid"
	ceph-osd -i 0 --mkfs --osd-uuid "$uuid"
	ceph-osd -i 0
	# Two clusters often have different IDs for the mirrored pool.
	[ "$name" = east ] && pools="pool data" || pools="data pool"
	for pool in $pools; do ceph osd pool create "$pool" 4; done
	rbd pool init pool
	rbd mirror pool enable pool image --site-name "$name"
	# The mons only know the free space of a pool after the mgr's next report.
	until [ "$(ceph df --format=json | grep -o '"max_avail":[1-9]' | wc -l)" -ge 2 ]; do sleep 0.5; done
	until rbd mirror snapshot schedule ls --recursive; do sleep 1; done
} >&2
touch /run/rbd-mirror.stopped
echo ready
# Without one of these daemons, clients would wait for ever. A test has ten seconds to start a daemon again.
report_death() {
	local daemon
	local -A misses
	while sleep 2; do
		for daemon in ceph-mon ceph-mgr ceph-osd; do
			if pidof "$daemon" >/dev/null; then misses[$daemon]=0; else misses[$daemon]=$((${misses[$daemon]:-0} + 1)); fi
			if [ "${misses[$daemon]}" -gt 5 ]; then echo "$daemon" && return; fi
		done
	done
}
report_death </dev/null &
# Like a Deployment, this starts the mirror daemon again when it ends. It copies all images at once, one object of each
# at a time, so that a test can interrupt many copies together.
while true; do
	while [ -e /run/rbd-mirror.stopped ]; do sleep 1; done
	concurrency=(--rbd-mirror-concurrent-image-syncs=200 --rbd-concurrent-management-ops=1)
	if [ -e /run/rbd-mirror.default-concurrency ]; then concurrency=(); fi
	rbd-mirror --foreground --log-file=/var/log/rbd-mirror --log-to-file=true "${concurrency[@]}" "${intervals[@]}" \
		</dev/null >/dev/null 2>&1 &
	echo $! >/run/rbd-mirror.pid
	wait $! || true
done
END
