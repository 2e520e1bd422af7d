#!/usr/bin/env bash
# Usage: container.sh ROOT DIRECTORY USER COMMAND...
#
# Runs a command like a container of a mon, in new mount and PID namespaces. ROOT has the programs of Ceph, and is read-only. DIRECTORY has
# the volumes.
set -euo pipefail
root=$1 dir=$2 user=$3
shift 3
mount --bind -o ro "$root" "$dir/root"
mount -t proc proc "$dir/root/proc"
mount --bind -o ro "$dir/etc" "$dir/root/etc/ceph"
mount --bind "$dir/mon" "$dir/root/var/lib/ceph/mon"
mount -t tmpfs tmpfs "$dir/root/dev"
touch "$dir/root/dev/"{null,urandom,termination-log}
for device in null urandom; do mount --bind "/dev/$device" "$dir/root/dev/$device"; done
mount --bind "$dir/termination-log" "$dir/root/dev/termination-log"
exec chroot --userspec="$user:$user" "$dir/root" env -i PATH=/usr/sbin:/usr/bin "$@"
