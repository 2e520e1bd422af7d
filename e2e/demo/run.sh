#!/usr/bin/env bash
# Compiles the demo and the programs that it starts, and runs it with the arguments.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/../assets/common.sh"
programs=(etcd kube-apiserver controllers)
# Only the playground has arguments, and only it needs kubectl.
[ $# -eq 0 ] || programs+=(kubectl)
"$here/program.sh" "${programs[@]}" >/dev/null
demo=$(cd "$here/../.." && pwd)/bin/e2e/demo
say "compiling rook-clusterset and the stand-ins ..."
build ../.. "$demo" ./e2e/demo
exec "$demo" "$@"
