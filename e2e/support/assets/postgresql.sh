#!/usr/bin/env bash
# Prints the path of an image archive with Debian 12's PostgreSQL, whose name is postgres:15. It needs root.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
source "$here/unpack.sh"

dir=$cache/postgresql-$(keyed "" postgresql.sh unpack.sh)
one_at_a_time postgresql
if [ ! -d "$dir" ]; then
	new_directory
	say "making an image with Debian's PostgreSQL (once) ..."
	root=$building/root
	unpack_packages "$root" postgresql dash coreutils util-linux
	# An emulated guest is better off without the JIT compiler.
	rm -rf "$root"/usr/share/{doc,i18n,locale,man,perl*} "$root"/usr/lib/*/{perl*,libLLVM*,libz3*} "$root"/usr/lib/postgresql/*/lib/{bitcode,llvmjit*}
	mkdir -p "$root"/usr/local/bin "$root"/run/postgresql
	install -d -m 1777 "$root/tmp"
	for program in "$root"/usr/lib/postgresql/*/bin/*; do ln -s "${program#"$root"}" "$root/usr/local/bin/"; done
	[ -e "$root/bin/sh" ] || ln -s dash "$root/bin/sh"
	# CloudNativePG runs it as user 26.
	printf '%s\n' root:x:0:0::/:/bin/sh postgres:x:{999:999,26:26}::/tmp:/bin/sh >"$root/etc/passwd"
	# A new database takes an emulated guest minutes, so the tests copy this one.
	install -d -o 999 -g 999 -m 700 "$root/seed"
	mkdir "$root/dev"
	unshare --mount sh -c 'mount --rbind /dev "$0/dev" && exec chroot --userspec=999:999 "$0" "$@"' "$root" /usr/bin/env -i \
		/usr/local/bin/initdb --auth=trust --data-checksums --wal-segsize=1 --no-sync /seed >/dev/null
	tar --directory "$root" --numeric-owner -cf "$building/layer.tar" .
	pack postgres:15 "$building/postgresql.tar" /bin/sh "$building/layer.tar"
	rm -r "$root" "$building/layer.tar"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir/postgresql.tar"
