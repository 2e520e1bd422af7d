#!/usr/bin/env bash
# guest.sh [ARCHIVE...] prints a directory with what QEMU needs to run a node: vmlinuz, initramfs and disk. The disk has the modules of
# Debian's Linux 6.12, busybox, the programs of a node, and the images of the archives. It needs root.
#
# With --without-kubernetes as the only argument, the disk lacks the programs that would have to be compiled, and has no images.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# fetch_linux unpacks Debian's packages of the kernel and of busybox into $linux, without installing them.
fetch_linux() {
	local package archive
	apt-get update -q >&2
	package=$(apt-cache depends linux-image-6.12-amd64 | awk '$1 == "Depends:" {print $2}')
	release=${package#linux-image-}
	say "making a guest with Debian's Linux $release (once) ..."
	(cd "$work" && apt-get download -q "$package" busybox-static >&2)
	for archive in "$work"/*.deb; do dpkg --extract "$archive" "$linux"; done
	[ -e "$linux/lib" ] || ln -s usr/lib "$linux/lib"
	depmod --basedir "$linux" "$release"
}

make_initramfs() {
	local files=$work/initramfs module number=10
	mkdir -p "$files"/{dev,modules,root}
	cp "$linux/bin/busybox" "$files/"
	install "$here/guest/initramfs" "$files/init"
	# The numbers keep the order in which the modules must be loaded.
	for module in $(modprobe --dirname "$linux" --set-version "$release" --show-depends --all crc32c_generic virtio_pci virtio_blk ext4 |
		awk '$1 == "insmod" && !seen[$2]++ {print $2}'); do
		xz --decompress --force --stdout "$module" >"$files/modules/$number"
		number=$((number + 1))
	done
	(cd "$files" && find . | ./busybox cpio -o -H newc) >"$building/initramfs"
}

# install_busybox DIRECTORY makes the directory a root file system that has only busybox.
install_busybox() {
	mkdir -p "$1"/{bin,etc,tmp}
	cp "$linux/bin/busybox" "$1/bin/"
	chroot "$1" /bin/busybox --install -s /bin
	echo root:x:0:0::/:/bin/sh >"$1/etc/passwd"
}

# install_programs copies what a node needs from this machine. The programs go to /usr/sbin, where they come before those of busybox.
# That needs another shell, because the one of Debian's busybox prefers its own programs to those in the PATH.
install_programs() {
	local programs=() plugins name
	[ -z "$nodes" ] || programs=("$nodes"/{containerd,containerd-shim-runc-v2,kubelet,kube-proxy})
	for name in sh runc conntrack ip modprobe mount umount losetup ip{,6}tables{,-save,-restore}; do
		programs+=("$(PATH=$PATH:/usr/sbin:/sbin command -v "$name")")
	done
	plugins=(/usr/lib/cni/{bridge,host-local} /usr/lib/*/xtables/*.so)
	install -D --target-directory "$root/usr/sbin" "${programs[@]}"
	# ldd fails for the static programs.
	{ ldd "${programs[@]}" "${plugins[@]}" 2>/dev/null || true; } | awk '{for (i = 1; i < NF; i++) if ($i ~ /^\//) print $i}' | sort -u |
		xargs cp --dereference --parents --target-directory "$root" /etc/protocols "${plugins[@]}"
	# The kernel loads ciphers and the modules of iptables with /sbin/modprobe.
	ln -s usr/sbin "$root/sbin"
}

# unpack_images ARCHIVE... fills the store of the guest's containerd with one that runs here, which is many times faster.
unpack_images() (
	local socket archive
	export CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=true
	socket=$(mktemp -u)
	printf 'version = 3\nimports = []\ndisabled_plugins = ["io.containerd.%s", "io.containerd.%s", "io.containerd.%s"]\n' \
		grpc.v1.cri internal.v1.opt nri.v1.nri >"$work/containerd.toml"
	"$nodes/containerd" --config "$work/containerd.toml" --root "$root/var/lib/containerd" --state "$work/state" --address "$socket" \
		--log-level error >&2 &
	trap 'kill $!; wait' EXIT
	until [ -S "$socket" ]; do kill -0 $! && sleep 0.1 || exit 1; done
	for archive; do
		"$nodes/ctr" --address "$socket" --namespace k8s.io images import --local --discard-unpacked-layers "$archive" >&2
	done
	"$nodes/ctr" --address "$socket" --namespace k8s.io content prune references >&2
)

make_disk() {
	install_busybox "$work/busybox"
	tar --directory "$work/busybox" --numeric-owner -cf "$work/layer.tar" .
	pack busybox:stable "$work/busybox.tar" /bin/sh "$work/layer.tar"

	install_busybox "$root"
	mkdir -p "$root"/{dev,lib,var/log}
	ln -s ../run "$root/var/run"
	echo 127.0.0.1 localhost >"$root/etc/hosts"
	install "$here/guest/init" "$root/"
	mv "$linux/lib/modules" "$root/lib/"
	install_programs
	[ -z "$nodes" ] || unpack_images "$nodes/pause.tar" "$work/busybox.tar" "$@"
	mkfs.ext4 -q -d "$root" "$building/disk" 12G >&2
}

nodes=
if [ "${1:-}" = --without-kubernetes ]; then shift; else nodes=$("$here/nodes.sh"); fi
archives=()
for archive; do archives+=("$(realpath "$archive")"); done
dir=$cache/guest-$(keyed "$nodes" guest.sh guest "${archives[@]}")
one_at_a_time guest
if [ ! -d "$dir" ]; then
	new_directory
	work=$building/work linux=$building/work/linux root=$building/work/root
	mkdir "$work"
	fetch_linux
	mv "$linux/boot/vmlinuz-$release" "$building/vmlinuz"
	make_initramfs
	make_disk "${archives[@]}"
	rm -r "$work"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
