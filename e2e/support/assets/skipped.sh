#!/usr/bin/env bash
# Says what does not run if the API server of the tests is too old for it.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

release=$("$("$here/program.sh" kube-apiserver)" --version)
if [[ $release =~ v1\.([0-9]+) ]] && ((BASH_REMATCH[1] < 36)); then
	say "Kubernetes 1.${BASH_REMATCH[1]} serves no MutatingAdmissionPolicy, so this run skips manifests/keep-addresses.yaml:"
	say "Rook's updates of OSDs while the webhook is down, and moves of mons. make test-all tests both."
fi
