#!/usr/bin/env bash
# Mounts CephFS between two real Ceph clusters with the same pod IPs, in both directions and through the failovers of an MDS and a mgr.
# Only global IPs are routed between them. The MDS daemons and mgrs own their global IPs by `rook-clusterset add-address`, which runs with
# the capability of the init container. Run it as root. It needs Debian's packages.
# ROOK_CLUSTERSET_KEEP=1 keeps its logs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export PATH=$PATH:/usr/sbin
dir=$(mktemp -d) root=$dir/root
declare -A net=([east]=242.0.0 [west]=242.1.0)
declare -A pods=([mon]=10 [osd]=20 [mgr-a]=25 [mgr-b]=26 [mds-a]=30 [mds-b]=31 [mds-c]=32 [client]=50)

# end_step adds the row of the current step to the table, which has the same format as that of the Go tests.
end_step() { # RESULT
	[ -z "${step_name:-}" ] || rows+=("$(printf '%-16s %-80s %-7s %ds' "$step_name" "$step_text" "$1" $((SECONDS - since)))")
}

# step records that the current step has passed, and begins the next one.
step() { # NAME TEXT
	end_step passed
	step_name=$1 step_text=$2 since=$SECONDS
	printf '\n== %s: %s\n' "$1" "$2"
}
rows=()
fail() { echo "FAILED: $*"; exit 1; }

# in_pod runs a program of Ceph in a pod, with access to the Ceph cluster of east or west.
in_pod() { # OF POD-CLUSTER POD COMMAND...
	local of=$1 ns=fs-$2-$3
	shift 3
	timeout "${limit:-60}" ip netns exec "$ns" unshare -m bash -c \
		"mount --bind $root/$of $root/etc/ceph && exec chroot $root env -i PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 \"\$@\"" -- "$@" 2>>"$dir/$of.log"
}
client() { in_pod "$1" "$1" client "${@:2}"; }
files() { in_pod "$1" "$2" client python3 /client.py "${@:3}"; }
start() { (limit=0 in_pod "$1" "$1" "$2" "${@:3}") >/dev/null 2>&1 & }
stop() { ip netns pids "fs-$1-$2" | xargs -r kill -9; }

await() { # SECONDS COMMAND...
	local end=$((SECONDS + $1))
	shift
	until "$@"; do
		[ $SECONDS -lt $end ] || return 1
		sleep 1
	done
}

clean_up() {
	local result=$? ns
	if [ $result = 0 ]; then end_step passed; else end_step FAILED; fi
	printf '\n%-16s %-80s %-7s %s\n' STEP TEST RESULT TIME
	printf '%s\n' "${rows[@]}"
	jobs -p | xargs -r kill 2>/dev/null || true
	for ns in $(ip netns list | awk '/^fs-(east|west)/{print $1}'); do
		ip netns pids "$ns" | xargs -r kill -9
		ip netns del "$ns"
	done
	umount -l "$root/proc" "$root/dev" "$root" "$dir/top" 2>/dev/null || true
	rm -rf --one-file-system "$root" "$dir/top"
	if [ -n "${ROOK_CLUSTERSET_KEEP:-}" ]; then echo "The logs are in $dir"; else rm -rf "$dir"; fi
}
trap clean_up EXIT

install_ceph() {
	local lower
	lower=$(e2e/support/assets/ceph.sh)/ceph-root
	mkdir -p "$dir/top" "$root"
	mount -t tmpfs tmpfs "$dir/top"
	mkdir "$dir/top/upper" "$dir/top/work"
	mount -t overlay -o "lowerdir=$lower,upperdir=$dir/top/upper,workdir=$dir/top/work" overlay "$root"
	mount -t proc proc "$root/proc"
	mount --bind /dev "$root/dev"
	cp /etc/resolv.conf "$root/etc/"
	chroot "$root" bash -c 'apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends ceph-mds python3-cephfs' >"$dir/apt.log" 2>&1
	cp e2e/proof/testdata/cephfs.py "$root/client.py"
	CGO_ENABLED=0 go build -o "$dir/" .
}

# connect_pods gives each pod its pod IP, and redirects its global IP to it like Globalnet.
connect_pods() { # CLUSTER
	local node=fs-$1 pod n
	ip netns add "$node"
	ip -n "$node" link set lo up
	ip -n "$node" addr add 169.254.1.1/32 dev lo
	ip netns exec "$node" sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
	for pod in "${!pods[@]}"; do
		n=${pods[$pod]}
		ip netns add "$node-$pod"
		ip -n "$node-$pod" link set lo up
		ip -n "$node-$pod" link add eth0 type veth peer name "v$n" netns "$node"
		ip -n "$node" link set "v$n" up
		ip -n "$node-$pod" link set eth0 up
		ip -n "$node-$pod" addr add "10.244.0.$n/32" dev eth0
		ip -n "$node-$pod" route add 169.254.1.1 dev eth0
		ip -n "$node-$pod" route add default via 169.254.1.1
		ip -n "$node" route add "10.244.0.$n/32" dev "v$n"
		ip netns exec "$node" iptables -w -t nat -A PREROUTING -d "${net[$1]}.$n" -j DNAT --to-destination "10.244.0.$n"
	done
}

# own_address does what the init container does.
own_address() {
	ip netns exec "fs-$1-$2" setpriv --bounding-set=-all,+net_admin --inh-caps=-all --no-new-privs \
		"$dir/rook-clusterset" add-address "${net[$1]}.${pods[$2]}"
}

start_ceph() { # CLUSTER
	local c=$1 g=${net[$1]} fsid uuid entity
	fsid=$(</proc/sys/kernel/random/uuid) uuid=$(</proc/sys/kernel/random/uuid)
	mkdir -p "$root/$c/"{run,osd,mds-a,mds-b,mds-c}
	cat >"$root/$c/ceph.conf" <<-END
		[global]
		fsid = $fsid
		mon_host = [v2:$g.10:3300,v1:$g.10:6789]
		keyring = /etc/ceph/keyring
		admin_socket = /etc/ceph/run/\$name.\$pid.asok
		log_to_file = false
		mon_cluster_log_to_file = false
		mon_data_avail_warn = -1
		mon_data_avail_crit = -1
		osd_pool_default_size = 1
		osd_crush_chooseleaf_type = 0
		mon_allow_pool_size_one = true
		mds_beacon_grace = 10
	END
	client "$c" ceph-authtool -C /etc/ceph/keyring -g -n mon. --cap mon 'allow *' >/dev/null
	for entity in client.admin mgr.a mgr.b osd.0 mds.a mds.b mds.c; do
		client "$c" ceph-authtool /etc/ceph/keyring -g -n "$entity" --cap mon 'allow *' --cap osd 'allow *' --cap mds 'allow *' --cap mgr 'allow *' >/dev/null
	done
	client "$c" monmaptool --create --fsid "$fsid" --addv a "[v2:$g.10:3300,v1:$g.10:6789]" /etc/ceph/monmap >/dev/null
	client "$c" ceph-mon --mkfs -i a --monmap /etc/ceph/monmap --mon-data /etc/ceph/mon >/dev/null
	start "$c" mon ceph-mon -f -i a --mon-data /etc/ceph/mon --public-addr="$g.10" --public-bind-addr=10.244.0.10
	client "$c" ceph osd new "$uuid" >/dev/null
	local osd=(ceph-osd -i 0 --osd-data /etc/ceph/osd --osd-objectstore memstore --memstore-device-bytes=1073741824)
	client "$c" "${osd[@]}" --mkfs --osd-uuid "$uuid" >/dev/null
	start "$c" osd "${osd[@]}" -f --public-addr="$g.20" --public-bind-addr=10.244.0.20 --cluster-addr=10.244.0.20
	start_mgr "$c" a
	for fs in one two; do
		client "$c" ceph osd pool create "$fs-meta" 4 >/dev/null
		client "$c" ceph osd pool create "$fs-data" 4 >/dev/null
		client "$c" ceph fs new "$fs" "$fs-meta" "$fs-data" >/dev/null
		# A killed client blocks writers until its session times out. The default of 60 s is as long as in_pod waits for a command.
		client "$c" ceph fs set "$fs" session_timeout 30
	done
}

# start_mgr runs a mgr at its pod IP, or at its global IP if the pod has that. Like a kubelet, it starts the mgr again when it ends: this
# one sometimes crashes with Debian's Python 3.13.
start_mgr() { # CLUSTER ID
	local addresses address n=${pods[mgr-$2]}
	while addresses=$(ip -n "fs-$1-mgr-$2" addr show lo); do
		address=${net[$1]}.$n
		[[ $addresses == *" $address/"* ]] || address=10.244.0.$n
		limit=0 in_pod "$1" "$1" "mgr-$2" ceph-mgr -f -i "$2" --mgr-data /etc/ceph/mgr --public-addr="$address" || sleep 1
	done >/dev/null 2>&1 &
}

# shows succeeds if the output of a command of ceph matches the pattern.
shows() { [[ $(client "$1" ceph "${@:3}") =~ $2 ]]; } # CLUSTER PATTERN COMMAND...

# activate_mgr succeeds if the mgr of east is active at its global IP. If the other one is active, it starts a failover.
activate_mgr() { # ID
	shows east "\"active_name\": \"($1)?\"" mgr stat || client east ceph mgr fail
	shows east "\"active_addr\": \"${net[east]}.${pods[mgr-$1]}:6801" mgr dump
}

start_mds() { start "$1" "mds-$2" ceph-mds -f -i "$2" --mds-data "/etc/ceph/mds-$2" --public-addr="$3"; }

same() { [ "$(files "$1" "$1" "$2" read "$3")" = "$4" ]; }

active_mds() { client "$1" ceph fs dump | sed -n "/^Filesystem '$2'/,/^\(Filesystem\|Standby\)/s/.*\[mds\.\([abc]\).*up:active.*/\1/p"; }

step cephfs-clusters "two more Ceph clusters run, with the same pod IPs"
install_ceph
for c in east west; do connect_pods $c; done
ip -n fs-east link add wire type veth peer name wire netns fs-west
ip -n fs-east addr add 10.99.0.1/30 dev wire
ip -n fs-west addr add 10.99.0.2/30 dev wire
for c in east west; do
	ip -n fs-$c link set wire up
	ip netns exec fs-$c iptables -w -t nat -A POSTROUTING -o wire -s 10.244.0.0/24 -j SNAT --to-source "${net[$c]}.254"
done
ip -n fs-east route add 242.1.0.0/16 via 10.99.0.2
ip -n fs-west route add 242.0.0.0/16 via 10.99.0.1
for c in east west; do start_ceph $c; done

step cephfs-control "control: a peer does not mount while the MDS daemons are at their pod IPs"
for m in a b c; do start_mds east $m "10.244.0.${pods[mds-$m]}"; done
await 180 files east east one write /dir/file 1 >/dev/null || fail "a client in east does not mount"
! limit=30 files east west one read /dir/file >/dev/null || fail "a peer mounts although the MDS is at its pod IP"

step cephfs-mount "a peer mounts and writes at the global IPs of the MDS daemons"
for c in east west; do
	for m in a b c; do
		stop $c "mds-$m"
		own_address $c "mds-$m"
		start_mds $c $m "${net[$c]}.${pods[mds-$m]}"
	done
done
sum=$(await 180 files east west one write /dir/file 4) || fail "a peer does not mount"
same east one /dir/file "$sum" || fail "east does not have what the peer wrote"

step cephfs-mds-loss "a peer reads its file after the active MDS is killed"
sum=$(await 180 files west east one write /dir/file 4) || fail "east does not mount the file system of west"
active=$(active_mds west one)
stop west "mds-$active"
[ "$(await 180 files west east one read /dir/file)" = "$sum" ] || fail "a peer does not read after the failover of the MDS"
[ "$(active_mds west one)" != "$active" ] || fail "no other MDS is active"

step cephfs-mgr "a peer creates subvolumes at the global IP of a mgr, and after its failover"
for m in b a; do
	own_address east "mgr-$m"
	if [ $m = b ]; then start_mgr east b; else stop east mgr-a; fi
	await 180 activate_mgr $m || fail "mgr $m does not become active at its global IP"
	await 180 in_pod east west client ceph fs subvolume create one "volume-$m" || fail "mgr $m does not answer a peer"
done

step cephfs-ranks "a peer writes to a second rank, and reads after standby-replay took over"
client east ceph fs fail two >/dev/null
client east ceph fs set one max_mds 2
await 180 shows east 'up:active.*up:active' fs get one || fail "no second rank is active"
client east ceph fs set one allow_standby_replay true
await 180 shows east '\{([01]):[0-9a-f]+\} state up:standby-replay' fs get one || fail "no MDS is in standby-replay"
rank=${BASH_REMATCH[1]}
files east west one write /pinned/file 1 >/dev/null
files east west one pin /pinned 1
await 180 shows east '"path": "/pinned"' tell mds.one:1 get subtrees || fail "the second rank does not get the directory"
sum=$(files east west one write /pinned/other 4)
client east ceph mds fail "one:$rank"
[ "$(await 180 files east west one read /pinned/other)" = "$sum" ] || fail "a peer does not read after the failover"
