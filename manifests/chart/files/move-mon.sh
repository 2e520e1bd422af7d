#!/usr/bin/env bash
# Usage: move-mon.sh MON ADDRESS
#
# Gives a stopped mon another IP address in the monmap of the quorum, and then in its own store. Ports and protocols stay.
# It runs as the last init container of the mon, and ends with exit code 0 and one of these termination messages:
#
#   moved ADDRESS      the mon starts at the new address
#   not-moved ADDRESS  nothing has changed, and the mon starts at this address, which can be "unknown"
#   removed            the monmap of the quorum no longer has the mon
#
# The mark is a file that exists while the quorum and the store can have different addresses for the mon. With a mark, the script does
# not give up, because only the quorum knows where the mon must start.
set -uo pipefail
umask 022

mon=$1
to=$2
data=/var/lib/ceph/mon/ceph-$mon
mark=$data/rook-clusterset-moving
# The root file system can be read-only, so these files are on the volume too.
monmap=$data/rook-clusterset-monmap
output=$data/rook-clusterset-output
# Without a mark, the script gives up after this many seconds. The other mons need about 15 s to form a quorum without this one.
deadline=40
# The address in the store.
stored=unknown
# An earlier run can have sent another address that the mons have not yet committed. Only a later write overrides it for sure.
must_send=false
[[ ! -e $mark ]] || must_send=true

# finish ends the script with a termination message.
finish() {
  rm -f "$monmap" "$output"
  echo "$*"
  echo "$*" >/dev/termination-log
  exit 0
}

# run runs a command for at most $1 seconds (0: no limit). Without a mark, the deadline limits it too.
run() {
  local limit=$1 left=$((deadline - SECONDS))
  shift
  if [[ ! -e $mark ]]; then
    ((left > 0)) || return 1
    ((limit > 0 && limit < left)) || limit=$left
  fi
  # Bash delays a trap until a command in the foreground has ended.
  timeout --foreground --signal=KILL "$limit" "$@" &
  wait $!
}

# store opens the store as the same user as the mon. Ceph ignores --setuser if it does not run as root.
store() {
  run 0 ceph-mon --id="$mon" --setuser=ceph --setgroup=ceph --setuser-match-path="$data/store.db" \
    --no-mon-config --log-to-file=false "$@"
}

# ask sends a command to the other mons. The log of the client is off, because it can contain the key.
ask() {
  run 20 ceph --name=mon. --keyring=/etc/ceph/keyring-store/keyring --mon-host="$peers" \
    --log-to-file=false --log-to-stderr=false --err-to-stderr=false "$@"
}

# parse_monmap sets epoch, own and others. own has the addresses of this mon, such as [v2:10.0.0.1:3300,v1:10.0.0.1:6789], or is empty.
# others has those of all other mons.
parse_monmap() {
  local text first addresses name
  text=$(monmaptool --print "$monmap") || return 1
  epoch='' own='' others=''
  while read -r first addresses name _; do
    [[ $first != epoch ]] || epoch=$addresses
    [[ $first =~ ^[0-9]+:$ ]] || continue
    addresses=${addresses//\/0/}
    [[ $addresses == \[* ]] || addresses="[$addresses]"
    if [[ ${name%;} == "mon.$mon" ]]; then
      own=$addresses
    else
      others+=${others:+,}$addresses
    fi
  done <<<"$text"
  [[ -n $own$others ]]
}

# first_ip prints the first IP address of a mon, without brackets.
first_ip() { sed -E 's/^\[v[12]:\[?([0-9a-f.:]+)\]?:[0-9]+[],].*/\1/' <<<"$1"; }

# read_store sets stored and peers. The other mons come from the store, because mon_host is old until Rook reconciles.
read_store() {
  rm -f "$monmap"
  store --extract-monmap "$monmap" && parse_monmap || return 1
  if [[ $epoch == 0 || -z $own ]]; then
    echo "The store of mon $mon has never had a monmap of the quorum with this mon"
    return 1
  fi
  stored=$(first_ip "$own")
  peers=$others
}

# others_have_quorum fails while the quorum includes this mon: the others have not yet noticed that it has stopped.
others_have_quorum() {
  local names
  ask quorum_status --format=json -o "$output" || return 1
  names=$(grep -o '"quorum_names":\[[^]]*\]' "$output") || return 1
  [[ $names != *\"$mon\"* ]]
}

# read_quorum fetches and parses the monmap of the quorum.
read_quorum() {
  rm -f "$monmap"
  ask mon getmap -o "$monmap" && parse_monmap || return 1
  if [[ -z $own ]]; then
    rm -f "$mark"
    finish removed
  fi
  peers=$others
}

# write_mark fails, and leaves no mark, unless the mark would survive a crash of the node.
write_mark() {
  [[ ! -e $mark ]] || return 0
  echo "$to" >"$mark" && sync "$mark" "$data" && return 0
  rm -f "$mark"
  return 1
}

# move succeeds if the quorum and the store have the new address. It can be repeated after a failure at any point.
move() {
  local host=$to wanted
  [[ $to != *:* ]] || host="[$to]"
  read_quorum || return 1
  if [[ $others == *v[12]:"$host":* ]]; then
    echo "Another mon has the address $to"
    [[ -e $mark ]] || finish not-moved "$stored"
    return 1
  fi
  write_mark || finish not-moved "$stored"
  if [[ $(first_ip "$own") != "$to" ]] || $must_send; then
    wanted=$(sed -E "s/(v[12]):(\[[^]]+\]|[0-9.]+):/\1:$host:/g" <<<"$own")
    echo "Changing the addresses of mon $mon from $own to $wanted"
    ask mon set-addrs "$mon" "$wanted" || return 1
    must_send=false
    read_quorum || return 1
    [[ $(first_ip "$own") == "$to" ]] || return 1
  fi
  # Each injection increases the epoch in the store. A needless one would put the store ahead of the quorum.
  if [[ $stored != "$to" ]]; then
    stored=unknown
    store --inject-monmap "$monmap" && read_store || return 1
  fi
  [[ $stored == "$to" ]]
}

trap 'kill $(jobs -p) 2>/dev/null; exit 143' TERM

if [[ ! -e $mark ]]; then
  read_store || finish not-moved unknown
  [[ $stored != "$to" ]] || finish moved "$to"
  echo "Waiting for a quorum of the other mons: $peers"
fi
while true; do
  if [[ -e $mark ]]; then
    echo "The move of mon $mon has begun. Waiting until the quorum has the address $to"
    [[ $stored != unknown ]] || read_store
    [[ $stored != unknown ]] && move && break
  else
    ((SECONDS < deadline)) || finish not-moved "$stored"
    others_have_quorum && move && break
  fi
  run 0 sleep 1
done
rm -f "$mark"
sync "$data"
finish moved "$to"
