#!/usr/bin/env bash
# Prints the directory that holds the programs of a real node: those of Kubernetes, containerd with its shim and ctr, and the
# images pause.tar, cert-manager.tar and ceph.tar, with ceph-root/ for chroot. What is missing is built once, into the same
# cache.
#
# If micromamba is installed, the kubelet, the scheduler and the controller manager come from conda-forge, which has Kubernetes 1.34.
# Otherwise they are compiled. The version skew policy allows 1.34 only for the kubelet, but the tests need the three only to start pods.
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

# download_kubernetes prints the path of each program in $packaged, one per line. It fails if they cannot be downloaded.
download_kubernetes() (
	version=1.34.3
	dir=$cache/conda-kubernetes-$version
	one_at_a_time nodes
	if [ ! -d "$dir" ]; then
		command -v micromamba >/dev/null || exit 1
		say "downloading ${packaged[*]} $version from conda-forge (once) ..."
		new_directory
		timeout 600 micromamba create -qy -p "$building/env" --override-channels -c conda-forge "kubernetes-server==$version" >&2 || exit 1
		mv "${packaged[@]/#/$building/env/bin/}" "$building/" || exit 1
		rm -r "$building/env"
		done_with_directory "$dir"
	fi
	touch "$dir"
	printf '%s\n' "${packaged[@]/#/$dir/}"
)

packaged=(kube-controller-manager kube-scheduler kubelet)
# kube-proxy 1.34 lacks the feature gate AllowServiceExternalIPs, which a test disables.
current=(etcd kube-apiserver kube-proxy kubectl controllers)
mapfile -t programs < <(
	download_kubernetes || "$here/program.sh" --exact "${packaged[@]}"
	"$here/program.sh" --exact "${current[@]}"
)
[ "${#programs[@]}" -eq $((${#packaged[@]} + ${#current[@]})) ]
ceph=$("$here/ceph.sh")
key=$(keyed "${programs[*]} $ceph" nodes.sh common.sh containerd pause)
dir=$cache/nodes-$key
one_at_a_time nodes
if [ ! -d "$dir" ]; then
	new_directory
	ln -s "$ceph"/* "$building/"
	ln -s "${programs[@]}" "$building/"
	build_containerd
	build pause "$building/pause" .
	pack_program pause "$building/pause"
	pack_program cert-manager "$building/controllers"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
