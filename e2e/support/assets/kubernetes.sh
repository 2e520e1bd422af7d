#!/usr/bin/env bash
# Prints a directory with the kube-apiserver of the given version, such as v1.32.9. It is compiled once. If KUBEBUILDER_ASSETS is this
# directory, tests run on that version.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

result=$cache/kubernetes-$1
one_at_a_time kubernetes
if [ ! -d "$result" ]; then
	published=$(go mod download -json "k8s.io/kubernetes@$1" | sed -n 's/.*"GoMod": "\(.*\)".*/\1/p')
	# Kubernetes replaces its libraries by directories, which are not in its module.
	mapfile -t libraries < <(sed -nE "s#^\s*(replace )?(k8s.io/\S+) => \./staging/.*#-replace=\2=\2@v0${1#v1}#p" "$published")
	new_directory
	printf 'module kubernetes\n' >"$building/go.mod"
	go -C "$building" mod edit -go=1.22 -require="k8s.io/kubernetes@$1" "${libraries[@]}"
	say "compiling kube-apiserver $1 (once) ..."
	GOFLAGS=-mod=mod build "$(realpath --relative-to="$here" "$building")" "$building/kube-apiserver" k8s.io/kubernetes/cmd/kube-apiserver \
		"-X k8s.io/component-base/version.gitVersion=$1"
	done_with_directory "$result"
fi
printf '%s\n' "$result"
