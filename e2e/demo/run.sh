#!/usr/bin/env bash
# Compiles the demo and the programs that it starts, and runs it with the arguments.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../support/assets/common.sh"
programs=(etcd kube-apiserver controllers)
# Only the playground has arguments, and only it needs these.
[ $# -eq 0 ] || programs+=(kubectl cert-manager)
"$here/program.sh" "${programs[@]}" >/dev/null
"$here/skipped.sh"
demo=$(cd "$here/../../.." && pwd)/bin/e2e/demo
say "compiling rook-clusterset ..."
export ROOK_CLUSTERSET_PROGRAM=${demo%/*}/rook-clusterset
build ../../.. "$ROOK_CLUSTERSET_PROGRAM" .
say "compiling the stand-ins ..."
build ../../.. "$demo" ./e2e/demo
exec "$demo" "$@"
