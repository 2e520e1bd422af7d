#!/usr/bin/env bash
# Prints a directory with conda-forge's builds of etcd and of the servers of Kubernetes. They are older than the versions in
# programs/go.mod, but need no compiling. It fails if micromamba is not installed, or if the download fails.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

kubernetes=1.34.3 etcd=3.4.16
programs=(etcd kube-apiserver kube-controller-manager kube-scheduler kubelet)

dir=$cache/conda-$(keyed "" conda.sh)
one_at_a_time conda
if [ ! -d "$dir" ]; then
	command -v micromamba >/dev/null || exit 1
	say "downloading Kubernetes $kubernetes and etcd $etcd from conda-forge (once) ..."
	new_directory
	timeout 600 micromamba create -qy -p "$building/env" --override-channels -c conda-forge \
		"kubernetes-server==$kubernetes" "etcd==$etcd" >&2
	mv "${programs[@]/#/$building/env/bin/}" "$building/"
	rm -r "$building/env"
	# Both features need a newer etcd. With WatchList, each watch without a resource version would fail.
	mv "$building/kube-apiserver" "$building/kube-apiserver-$kubernetes"
	cat >"$building/kube-apiserver" <<-SCRIPT
		#!/bin/sh
		exec "\$0-$kubernetes" --feature-gates=WatchList=false,SizeBasedListCostEstimate=false "\$@"
	SCRIPT
	# This runs the same controllers as programs/controllers.
	cat >"$building/controllers" <<-'SCRIPT'
		#!/bin/sh
		exec "$(dirname "$0")/kube-controller-manager" --leader-elect=false --secure-port=0 --kube-api-qps=500 --kube-api-burst=1000 \
		--controllers=deployment,replicaset,serviceaccount,endpointslice,namespace,garbagecollector \
		--concurrent-deployment-syncs=1 --concurrent-replicaset-syncs=1 "$@"
	SCRIPT
	chmod +x "$building/kube-apiserver" "$building/controllers"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
