#!/usr/bin/env bash
# ceph.sh [18|newest|NUMBER] prints the directory that holds Debian's build of a release of Ceph: ceph-root/, for chroot, and ceph.tar,
# the same as a container image. It is made once, with debootstrap, as root. The mirror is the one that the machine's own apt uses.
#
# newest is the release that Debian sid has when the directory is made. Any number other than 18 means the same directory, but the script
# then fails unless it has that release.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

wanted=${1:-18}
packages=(ceph-mon ceph-osd ceph-mgr ceph-common rbd-mirror iproute2 procps)
case $wanted in
18) name=18 suite=trixie ;;
newest | [2-9][0-9])
	name=-newest suite=sid
	# Rook's operator prepares disks with ceph-volume, and its probe of an MDS needs jq.
	packages+=(ceph-mds python3-cephfs ceph-volume lvm2 gdisk parted udev cryptsetup-bin jq)
	;;
*) say "Ceph $wanted is not available: use 18 or newest" && exit 1 ;;
esac
image=localhost/ceph:e2e

# mirror prints the mirror of the machine's apt, from the files that name it.
mirror() {
	local files=(/etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources /etc/apt/mirrors/*.list) found
	found=$(cat "${files[@]}" 2>/dev/null | grep -v '^#' | grep -oE 'https?://[^ ]+/debian/?( |$)' | head -n 1 | tr -d ' ' || true)
	[ -n "$found" ] || { say "no mirror of Debian is named in ${files[*]}" && return 1; }
	printf '%s\n' "$found"
}

# inside runs a command in the new root. Some packages need /proc while they are configured.
inside() {
	unshare --mount-proc="$root/proc" chroot "$root" /usr/bin/env -i PATH=/usr/sbin:/usr/bin LC_ALL=C DEBIAN_FRONTEND=noninteractive \
		${http_proxy:+http_proxy="$http_proxy"} ${https_proxy:+https_proxy="$https_proxy"} "$@"
}

make_root() {
	say "installing Ceph of Debian $suite (minutes, once) ..."
	debootstrap --variant=minbase --include=ca-certificates "$suite" "$root" "$(mirror)" >&2
	# A service that a package would start has no place in an image.
	printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
	chmod +x "$root/usr/sbin/policy-rc.d"
	# What is never read is not unpacked: an image is imported into every node anew.
	printf 'path-exclude /usr/share/%s/*\n' doc info locale man lintian >"$root/etc/dpkg/dpkg.cfg.d/small"
	# The lists of sid expire after a week, and a mirror can be older. apt still verifies their signatures.
	inside apt-get update -q -o Acquire::Check-Valid-Until=false >&2
	inside apt-get install -qy --no-install-recommends "${packages[@]}" >&2
	inside dpkg-query -W -f '${Version}' ceph-mon >"$building/version"
	if [ "$wanted" = 18 ]; then
		# Each module of the mgr imports this package, which fails in the mgr's Python. No test needs a password hash.
		rm -r "$root/usr/lib/python3/dist-packages/bcrypt"
		touch "$root/usr/lib/python3/dist-packages/bcrypt.py"
	fi
	inside apt-get clean >&2
	rm -rf "$root"/var/lib/apt/lists/* "$root"/usr/share/{doc,info,locale,man}/*
	find "$root/var/cache" "$root/var/log" -type f -delete
	rm -f "$root/etc/resolv.conf" "$root/etc/hostname"
}

# common.sh has no part in the key: Ceph is made anew only if what goes into it changes.
key=$(keyed "" ceph.sh)
dir=$cache/ceph$name-$key
one_at_a_time "ceph$name"
if [ ! -d "$dir" ]; then
	[ "$(id -u)" = 0 ] || { say "Ceph's root directory has to be made as root" && exit 1; }
	new_directory
	root=$building/ceph-root
	make_root
	say "packing $(inside dpkg-query -W -f '${Package} ${Version}' ceph-mon) as an image ..."
	tar --directory "$root" --numeric-owner -cf "$building/layer.tar" .
	pack "$image" "$building/ceph.tar" /bin/sh "$building/layer.tar"
	rm "$building/layer.tar"
	done_with_directory "$dir"
fi
installed=$(<"$dir/version")
if [ "$wanted" != newest ] && [[ $installed != "$wanted".* ]]; then
	say "$dir has Ceph $installed from Debian $suite, not Ceph $wanted. Use the release newest, or that number."
	exit 1
fi
touch "$dir"
printf '%s\n' "$dir"
