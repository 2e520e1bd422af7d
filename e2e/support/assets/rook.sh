#!/usr/bin/env bash
# rook.sh [PROGRAM] prints a directory like that of ceph.sh, with the newest Ceph and with the wrappers of the directory rook in its image. If
# the path of Rook's static program is given, the image has it too, and can run Rook's operator.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

program=${1:-}
ceph=$("$here/ceph.sh" newest)
dir=$cache/rook-$(keyed "$ceph" rook.sh rook ${program:+"$(realpath "$program")"})
one_at_a_time rook
if [ ! -d "$dir" ]; then
	new_directory
	install -D --target-directory "$building/added/usr/local/bin" "$here"/rook/*
	[ -z "$program" ] || install "$program" "$building/added/usr/local/bin/rook"
	tar --numeric-owner -cf "$building/layer.tar" --directory "$ceph/ceph-root" . --directory "$building/added" ./usr/local/bin
	pack localhost/ceph:e2e "$building/ceph.tar" /usr/local/bin/rook "$building/layer.tar"
	rm -r "$building/added" "$building/layer.tar"
	ln -s "$ceph/ceph-root" "$building/"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
