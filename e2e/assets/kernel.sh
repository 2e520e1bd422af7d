#!/usr/bin/env bash
# Prints a directory with the files of a Linux guest for QEMU: vmlinuz, and root/ with busybox and the modules for RBD, CephFS and ext4.
# The names of the modules have the order in which they must be loaded. Debian's packages are only unpacked, not installed.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# Without modprobe, the kernel loads no cipher by itself.
modules=(crc32c_generic ghash-generic gcm ctr cbc virtio_pci virtio_net ext4 rbd ceph)

dir=$cache/kernel-$(keyed "" kernel.sh)
one_at_a_time kernel
if [ ! -d "$dir" ]; then
	new_directory
	apt-get update -q >&2
	package=$(apt-cache depends linux-image-6.12-amd64 | awk '$1 == "Depends:" {print $2}')
	release=${package#linux-image-} unpacked=$building/unpacked
	say "fetching Debian's package of Linux $release (once) ..."
	(cd "$building" && apt-get download -q "$package" busybox-static >&2)
	for archive in "$building"/*.deb; do dpkg --extract "$archive" "$unpacked"; done
	[ -e "$unpacked/lib" ] || ln -s usr/lib "$unpacked/lib"
	mkdir -p "$building/root/"{bin,modules}
	mv "$unpacked/boot/vmlinuz-$release" "$building/vmlinuz"
	mv "$unpacked/bin/busybox" "$building/root/bin/"
	depmod --basedir "$unpacked" "$release"
	number=10
	modprobe --dirname "$unpacked" --set-version "$release" --show-depends --all "${modules[@]}" |
		awk '$1 == "insmod" && !seen[$2]++ {print $2}' | while read -r module; do
		xz --decompress --force --stdout "$module" >"$building/root/modules/$number-$(basename "$module" .xz)"
		number=$((number + 1))
	done
	rm -r "$unpacked" "$building"/*.deb
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
