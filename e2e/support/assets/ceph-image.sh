#!/usr/bin/env bash
# ceph-image.sh ARCHIVE prints a directory whose ceph-root has the file system of a Ceph image. The archive has the format that
# `docker save` writes. It is unpacked once, as root, with skopeo and umoci.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

archive=${1:-}
[ -f "$archive" ] || { say "CEPH_IMAGE has to be the archive of a Ceph image, but '$archive' isn't a file" && exit 1; }
# Each test asks for the directory, so the key doesn't read the whole archive.
dir=$cache/ceph-image-$(keyed "$(realpath "$archive") $(stat -Lc '%s %y' "$archive")" ceph-image.sh)
one_at_a_time ceph-image
if [ ! -d "$dir" ]; then
	say "unpacking $archive (once) ..."
	new_directory
	skopeo copy --quiet "docker-archive:$archive" "oci:$building/oci:ceph" >&2
	umoci raw unpack --image "$building/oci:ceph" "$building/ceph-root" >&2
	rm -r "$building/oci"
	for program in ceph-mon ceph-osd ceph-mgr rbd-mirror rbd python3; do
		chroot "$building/ceph-root" sh -c 'command -v "$0"' "$program" >/dev/null ||
			{ say "the image in $archive doesn't have $program" && exit 1; }
	done
	# A site mounts something on each of these, and its root is read-only.
	mkdir -p "$building"/ceph-root/{proc,dev,mnt,etc/ceph,var/lib/ceph,var/log,run,tmp}
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
