#!/usr/bin/env bash
# cnpg.sh INPUTS prints the path of an archive with the image of CloudNativePG's operator. The directory INPUTS has the release
# manifest as cnpg.yaml, and either that archive as manager.tar or the program manager, which this script packs as an image.
# With --check before the argument, it only checks the inputs.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

only_check=
[ "$1" != --check ] || { only_check=1 && shift; }
inputs=$1
if ! [[ -f $inputs/cnpg.yaml && (-f $inputs/manager.tar || -x $inputs/manager) ]]; then
	cat >&2 <<-TEXT
		The operators recipe needs a release of CloudNativePG, which this repository doesn't contain. Set CNPG=PATH to a directory that
		has its manifest as cnpg.yaml, and either its image as manager.tar (as \`docker save\` writes it) or its program as manager.
		See e2e/README.md#with-the-real-rook.
	TEXT
	exit 1
fi
[ -z "$only_check" ] || exit 0
if [ -f "$inputs/manager.tar" ]; then
	realpath "$inputs/manager.tar"
	exit 0
fi

dir=$cache/cnpg-$(keyed "" cnpg.sh "$(realpath "$inputs/cnpg.yaml")" "$(realpath "$inputs/manager")")
one_at_a_time cnpg
if [ ! -d "$dir" ]; then
	new_directory
	# The operator copies itself into each instance's pod, and looks for one program for each architecture.
	program=operator/manager_$(go env GOARCH)
	install -D "$inputs/manager" "$building/root/$program"
	ln -s "$program" "$building/root/manager"
	tar --numeric-owner -cf "$building/layer.tar" --directory "$building/root" .
	pack "$(awk '$1 == "image:" && $2 {print $2}' "$inputs/cnpg.yaml" | tail -n 1)" "$building/cnpg.tar" /manager "$building/layer.tar"
	rm -r "$building/root" "$building/layer.tar"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir/cnpg.tar"
