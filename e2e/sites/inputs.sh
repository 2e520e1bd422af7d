#!/usr/bin/env bash
# inputs.sh NAMES checks the paths that `make sites-up` and `make e2e-rook` take, before anything is built. NAMES is "sites", or recipes
# separated by commas, or empty for all recipes.
set -euo pipefail
names=$1

fail() {
	cat >&2 <<-TEXT
		$1
		This target needs a release of Rook 1.20 or later, which this repository does not contain:
		  ROOK_EXAMPLES=PATH   the directory deploy/examples of the release, and one of
		  ROOK_IMAGE=PATH      an archive of its image, as \`docker save\` writes it, with the name that operator.yaml uses
		  ROOK_PROGRAM=PATH    its static program, which is /usr/local/bin/rook in the image
		See e2e/README.md#with-the-real-rook.
	TEXT
	exit 1
}

[ -n "$ROOK_EXAMPLES" ] || fail "ROOK_EXAMPLES is not set."
for file in {crds,common,csi-operator,operator,toolbox}.yaml create-external-cluster-resources.py import-external-cluster.sh; do
	[ -f "$ROOK_EXAMPLES/$file" ] || fail "ROOK_EXAMPLES: $ROOK_EXAMPLES has no file $file."
done
image=$(awk '$1 == "image:" {print $2; exit}' "$ROOK_EXAMPLES/operator.yaml")

if [ -n "$ROOK_IMAGE" ] && [ -n "$ROOK_PROGRAM" ]; then
	fail "Both ROOK_IMAGE and ROOK_PROGRAM are set."
elif [ -n "$ROOK_IMAGE" ]; then
	manifest=$(tar -xOf "$ROOK_IMAGE" manifest.json) || fail "ROOK_IMAGE: $ROOK_IMAGE is not the archive of an image."
	# Docker omits the default registry.
	[[ $manifest == *"${image#*/}\""* ]] || fail "ROOK_IMAGE: $ROOK_IMAGE does not have the image $image."
elif [ -n "$ROOK_PROGRAM" ]; then
	version=$("$ROOK_PROGRAM" version 2>&1) || fail "ROOK_PROGRAM: $ROOK_PROGRAM does not run: $version"
	grep -qFw "${image##*:}" <<<"$version" || fail "ROOK_PROGRAM: $ROOK_PROGRAM is not of the release ${image##*:}: $version"
else
	fail "Neither ROOK_IMAGE nor ROOK_PROGRAM is set."
fi

if [[ ,${names:-peers}, =~ ,(sites|submariner|round-trip|peers|outages|host-network|flux|argocd|operators), ]]; then
	"$(dirname "${BASH_SOURCE[0]}")/../support/assets/csi.sh" --check "$CSI" "$ROOK_EXAMPLES"
fi
if [ "$names" = sites ] && ! [[ -x $CSI/snapshot-controller && -d $CSI/snapshot-crds ]]; then
	echo "CSI: for VolumeSnapshots, the sites also need the program $CSI/snapshot-controller, and the CRDs of" \
		"the same release in the directory $CSI/snapshot-crds. See e2e/README.md#with-the-real-rook." >&2
	exit 1
fi
if [[ ,${names:-operators}, == *,operators,* ]]; then
	"$(dirname "${BASH_SOURCE[0]}")/../support/assets/cnpg.sh" --check "$CNPG"
fi
if [[ ,${names:-submariner}, == *,submariner,* ]]; then
	for input in submariner-gateway submariner-route-agent submariner-globalnet lighthouse-agent crds; do
		[ -x "$SUBMARINER/$input" ] && continue
		echo "SUBMARINER: the submariner recipe needs a directory with Submariner's programs and CRDs, but $SUBMARINER/$input" \
			"is missing. See e2e/README.md#with-the-real-rook." >&2
		exit 1
	done
fi
require_gitops() { # RECIPE INPUT...
	[[ ,${names:-$1}, == *,$1,* ]] || return 0
	for input in "${@:2}"; do
		[ -x "$GITOPS/$input" ] && continue
		echo "GITOPS: the $1 recipe needs a directory with the programs and CRDs of that tool and with Rook's charts, but" \
			"$GITOPS/$input is missing. See e2e/README.md#with-the-real-rook." >&2
		exit 1
	done
}
charts=(charts/{rook-ceph,rook-ceph-cluster,ceph-csi-drivers})
require_gitops flux source-controller kustomize-controller helm-controller crds "${charts[@]}"
require_gitops argocd argocd git-verify-wrapper.sh kustomize redis-server crds "${charts[@]}"
