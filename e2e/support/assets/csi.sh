#!/usr/bin/env bash
# csi.sh INPUTS EXAMPLES prints a directory with an archive NAME.tar for each image of the CSI driver. For each of them, the directory
# INPUTS has that archive, or the program NAME, which this script packs as an image. EXAMPLES is Rook's directory deploy/examples.
# With --check before the arguments, it only checks the inputs.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
source "$here/unpack.sh"

names=(cephcsi ceph-csi-operator csi-attacher csi-node-driver-registrar csi-provisioner csi-resizer csi-snapshotter)

fail() {
	cat >&2 <<-TEXT
		$1
		This test needs the CSI driver of Rook's release, which this repository doesn't contain. Set CSI=PATH to a directory that has,
		for each of the following names, either the image as NAME.tar (as \`docker save\` writes it) or its program as NAME:
		  ${names[*]}
		See e2e/README.md#with-the-real-rook.
	TEXT
	exit 1
}

# image_of NAME prints the name that the image has in Rook's manifests.
image_of() { grep -m 1 -F "/$1:" "$examples/images.txt" || fail "ROOK_EXAMPLES: $examples/images.txt doesn't list an image $1."; }

check_input() {
	local image manifest
	image=$(image_of "$1")
	if [ -e "$inputs/$1.tar" ]; then
		[ ! -e "$inputs/$1" ] || fail "CSI: $inputs has both $1 and $1.tar."
		manifest=$(tar -xOf "$inputs/$1.tar" manifest.json) || fail "CSI: $inputs/$1.tar isn't the archive of an image."
		[[ $manifest == *"\"$image\""* ]] || fail "CSI: $inputs/$1.tar doesn't have the image $image."
		files+=("$(realpath "$inputs/$1.tar")")
	else
		[ -f "$inputs/$1" ] || fail "CSI: $inputs has neither $1.tar nor the program $1."
		[ "$(head -c 4 "$inputs/$1" | tail -c 3)" = ELF ] || fail "CSI: $inputs/$1 isn't a program for Linux."
		files+=("$(realpath "$inputs/$1")")
	fi
}

# add_xfs adds the programs of XFS to the driver's image, with the libraries that Ceph's root directory lacks.
add_xfs() {
	local library
	unpack_packages "$building/xfs" xfsprogs
	find "$building/xfs" -type f \( -name mkfs.xfs -o -name fsck.xfs -o -name xfs_growfs -o -name xfs_io \) \
		-exec install -D --target-directory "$building/added/usr/sbin" {} +
	while read -r library; do
		[ -n "$(find "$ceph/ceph-root/usr/lib" -maxdepth 2 -name "${library##*/}")" ] || install -D --target-directory "$building/added/usr/lib" "$library"
	done < <(find "$building/xfs" -regex '.*/lib\(inih\|urcu\|edit\|bsd\|md\)\.so\.[0-9]+')
	rm -r "$building/xfs"
}

pack_program() {
	local entrypoint=/$1 base=()
	case $1 in
	ceph-csi-operator) entrypoint=/manager ;;
	# The driver needs Ceph's libraries, rbd, mount and e2fsprogs.
	cephcsi) base=(--directory "$ceph/ceph-root" .) && add_xfs ;;
	esac
	install -D "$inputs/$1" "$building/added$entrypoint"
	tar --numeric-owner -cf "$building/layer.tar" "${base[@]}" --directory "$building/added" .
	pack "$(image_of "$1")" "$building/$1.tar" "$entrypoint" "$building/layer.tar"
	rm -r "$building/added" "$building/layer.tar"
}

only_check=
[ "$1" != --check ] || { only_check=1 && shift; }
inputs=$1 examples=$2 files=()
[ -n "$inputs" ] || fail "CSI is not set."
for name in "${names[@]}"; do check_input "$name"; done
[ -z "$only_check" ] || exit 0

ceph=$("$here/ceph.sh" newest)
dir=$cache/csi-$(keyed "$ceph" csi.sh unpack.sh "$(realpath "$examples/images.txt")" "${files[@]}")
one_at_a_time csi
if [ ! -d "$dir" ]; then
	new_directory
	for name in "${names[@]}"; do
		if [ -e "$inputs/$name.tar" ]; then cp "$inputs/$name.tar" "$building/"; else pack_program "$name"; fi
	done
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
