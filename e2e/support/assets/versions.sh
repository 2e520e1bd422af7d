#!/usr/bin/env bash
# Fails if Go would compile a package of the product twice: because a test program uses another version of its module, or because
# common.sh gives it other flags. All packages that import it would be compiled twice, too.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# modules DIRECTORY PACKAGE... prints the modules that the packages use, with their versions.
modules() { (cd "$here/$1" && go list -deps -test -f '{{with .Module}}{{.Path}} {{.Version}}{{end}}' "${@:2}" | sort -u); }

product=$(modules ../../.. ./...)

# compare DIRECTORY PACKAGE... fails if the packages use another version of a module than the product.
compare() {
	local used different
	used=$(modules "$@")
	different=$(join <(echo "$product") <(echo "$used") | awk '$2 != $3')
	[ -n "$different" ] || return 0
	say "go.mod and $(realpath --relative-to="$here/../../.." "$here/$1")/go.mod require different versions:"
	say "$different"
	say "Run \`go get MODULE@VERSION\` and \`go mod tidy\` in the directory with the older version."
	return 1
}

compare programs ./... k8s.io/kubernetes/cmd/kubectl go.etcd.io/etcd/server/v3
compare ../../../.ci/tools/chart ./... helm.sh/helm/v4/cmd/helm

for pattern in "${not_inlined[@]}"; do
	if grep -q "^${pattern}[/ ]" <<<"$product"; then
		say "The product or its tests import $pattern. Remove it from not_inlined in e2e/support/assets/common.sh."
		exit 1
	fi
done
