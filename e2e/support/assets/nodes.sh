#!/usr/bin/env bash
# Prints the directory that holds the programs of a real node: those of Kubernetes, containerd with its shim and ctr, and the
# images pause.tar and cert-manager.tar. What is missing is built once, into the same cache.
#
# If micromamba is installed, the kubelet, the scheduler and the controller manager come from conda-forge, which has Kubernetes 1.34.
# Otherwise they are compiled. The version skew policy allows 1.34 only for the kubelet, but the tests need the three only to start pods.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

build_containerd() {
	local program version module=github.com/containerd/containerd/v2
	# Other programs use other versions of these packages.
	local not_inlined=("${not_inlined[@]}" github.com/containerd github.com/prometheus go.opentelemetry.io google.golang.org/grpc k8s.io)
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

packaged=(kube-controller-manager kube-scheduler kubelet)
# kube-proxy 1.34 lacks the feature gate AllowServiceExternalIPs, which a test disables.
current=(etcd kube-apiserver kube-proxy kubectl cert-manager)
mapfile -t programs < <(
	ROOK_CLUSTERSET_CONDA=1 "$here/program.sh" "${packaged[@]}"
	"$here/program.sh" --exact "${current[@]}"
)
[ "${#programs[@]}" -eq $((${#packaged[@]} + ${#current[@]})) ]
key=$(keyed "${programs[*]}" nodes.sh common.sh containerd pause)
dir=$cache/nodes-$key
one_at_a_time nodes
if [ ! -d "$dir" ]; then
	new_directory
	ln -s "${programs[@]}" "$building/"
	build_containerd
	build pause "$building/pause" .
	pack_program pause "$building/pause"
	pack_program cert-manager "$building/cert-manager"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
