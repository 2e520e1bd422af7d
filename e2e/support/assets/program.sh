#!/usr/bin/env bash
# Prints the path of each named program, one per line.
#
# etcd, kube-apiserver and kubectl are taken from KUBEBUILDER_ASSETS, then from the PATH if their version is supported, then
# from the archive that setup-envtest downloads. What is still missing, and every other program, is compiled once into a
# cache outside the tree. ENVTEST_INDEX is the URL of another index of archives.
#
# With ROOK_CLUSTERSET_CONDA=1, the older programs of conda.sh come before the archive, if micromamba can download them.
#
# With --exact as the first argument, all programs have the version of apiserver/go.mod or programs/go.mod: none is taken from
# KUBEBUILDER_ASSETS, the PATH or conda-forge.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

dir=$cache/programs-$(keyed "" program.sh common.sh programs apiserver)

# supported PATH succeeds for Kubernetes 1.32 or later and for etcd 3.5 or later.
supported() {
	local text
	text=$("$1" --version 2>/dev/null || "$1" version --client 2>/dev/null) || return 1
	if [[ $text =~ etcd\ Version:\ 3\.([0-9]+) ]]; then
		((BASH_REMATCH[1] >= 5))
	else
		[[ $text =~ v1\.([0-9]+) ]] && ((BASH_REMATCH[1] >= 32))
	fi
}

tried=
exact=
[ "${1:-}" != --exact ] || { exact=1 && shift; }

# installed NAME prints the path of a program that is on the machine.
installed() {
	local path
	[ -z "$exact" ] || return 1
	path=${KUBEBUILDER_ASSETS:-}/$1
	[ -x "$path" ] && printf '%s\n' "$path" && return
	path=$(command -v "$1") && supported "$path" && printf '%s\n' "$path"
}

# packaged NAME prints the path of conda-forge's build of a program.
packaged() {
	local path
	[ -z "$exact" ] && [ -n "${ROOK_CLUSTERSET_CONDA:-}" ] || return 1
	path=$("$here/conda.sh")/$1 && [ -x "$path" ] && printf '%s\n' "$path"
}

# cached NAME prints the path of a program that an earlier run has downloaded or compiled.
cached() { [ -x "$dir/$1" ] && printf '%s\n' "$dir/$1"; }

# download links what setup-envtest installs into the cache. The index is small: without a network its download fails within
# ten seconds, and the archive is not tried.
download() {
	local tool=$dir/setup-envtest version path
	[ -z "$tried" ] || return 1
	tried=1
	version=$(version apiserver k8s.io/kubernetes)
	version=${version#v}
	if [ ! -x "$tool" ]; then
		say "compiling setup-envtest, which downloads etcd, kube-apiserver and kubectl (once) ..."
		build programs "$tool" sigs.k8s.io/controller-runtime/tools/setup-envtest || return 1
	fi
	envtest() { timeout "$1" "$tool" --bin-dir "$cache/envtest" ${ENVTEST_INDEX:+--index "$ENVTEST_INDEX"} "${@:2}" 2>"$dir/download.log"; }
	envtest 10 list "${version%.*}.x" >/dev/null || { say "the download site cannot be reached" && return 1; }
	say "downloading etcd, kube-apiserver and kubectl ${version%.*} ..."
	path=$(envtest 600 use "${version%.*}.x" --print path) || return 1
	ln -sf "$path"/* "$dir/"
}

# compile NAME compiles a program from its Go module.
compile() {
	local version minor package module=programs linker='' name=k8s.io/component-base/version
	[ "$1" != kube-apiserver ] || module=apiserver
	version=$(version "$module" k8s.io/kubernetes)
	minor=${version#v1.}
	case $1 in
	etcd) package=go.etcd.io/etcd/server/v3 version=$(version programs "$package") ;;
	controllers) package=./controllers ;;
	cert-manager) package=./cert-manager version=$(version programs github.com/cert-manager/cert-manager) ;;
	*) package=k8s.io/kubernetes/cmd/$1 linker="-X $name.gitVersion=$version -X $name.gitMajor=1 -X $name.gitMinor=${minor%%.*}" ;;
	esac
	say "compiling $1 $version (once) ..."
	build "$module" "$dir/$1.building" "$package" "$linker" && mv "$dir/$1.building" "$dir/$1" && printf '%s\n' "$dir/$1"
}

mkdir -p "$dir"
touch "$dir"
remove_unused "$dir"
one_at_a_time programs
for name in "$@"; do
	case $name in
	etcd | kube-apiserver | kubectl) installed "$name" || packaged "$name" || cached "$name" || { download && cached "$name"; } || compile "$name" ;;
	*) packaged "$name" || cached "$name" || compile "$name" ;;
	esac
done
