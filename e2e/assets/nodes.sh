#!/usr/bin/env bash
# Prints the directory that holds the programs of a real node: those of Kubernetes, containerd with its shim and ctr, and the
# images pause.tar, cert-manager.tar and ceph.tar, with ceph-root/ for chroot. What is missing is built once, into the same
# cache.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build_containerd() {
	local program version module=github.com/containerd/containerd/v2
	# Other programs use other versions of these packages.
	local not_inlined=("${not_inlined[@]}" github.com/containerd github.com/prometheus go.opentelemetry.io k8s.io)
	# No test uses these plug-ins. The three snapshotters also need C libraries or kernel modules.
	local unused=no_btrfs,no_devmapper,no_zfs,no_rdt,no_tracing,nri_no_wasm
	version=$(version containerd $module)
	for program in containerd containerd-shim-runc-v2 ctr; do
		say "compiling $program $version (once) ..."
		build containerd "$building/$program" "$module/cmd/$program" "-X $module/version.Version=$version" "$unused"
	done
}

# pack_program NAME PROGRAM packs a static program as the image localhost/NAME:e2e.
pack_program() {
	local staging=$building/staging
	mkdir -p "$staging/root/usr/local/bin" "$staging/root/tmp"
	chmod 1777 "$staging/root/tmp"
	cp --dereference "$2" "$staging/root/usr/local/bin/$1"
	tar --directory "$staging/root" --numeric-owner --owner=0 --group=0 -cf "$staging/layer.tar" .
	pack "localhost/$1:e2e" "$building/$1.tar" "/usr/local/bin/$1" "$staging/layer.tar"
	rm -r "$staging"
}

kubernetes=(etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl controllers)
mapfile -t programs < <("$here/program.sh" --exact "${kubernetes[@]}")
[ "${#programs[@]}" -eq "${#kubernetes[@]}" ]
ceph=$("$here/ceph.sh")
key=$(keyed "${programs[*]} $ceph" nodes.sh common.sh containerd pause)
dir=$cache/nodes-$key
one_at_a_time nodes
if [ ! -d "$dir" ]; then
	new_directory
	ln -s "$ceph"/* "$building/"
	for i in "${!kubernetes[@]}"; do ln -s "${programs[$i]}" "$building/${kubernetes[$i]}"; done
	build_containerd
	build pause "$building/pause" .
	pack_program pause "$building/pause"
	pack_program cert-manager "$building/controllers"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
