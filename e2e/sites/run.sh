#!/usr/bin/env bash
# run.sh up starts the process that keeps the sites running, and follows its log until they are ready. run.sh down ends it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
dir=/var/tmp/clusterset-sites

# The process holds the lock of its PID file, so a PID is only used while that process lives.
is_running() { ! flock --nonblock "$dir.pid" true; }

up() {
	! is_running || { echo "The sites are already running. To start again, run: make sites-down" >&2; exit 1; }
	go test -c -o "$dir.test" .
	rm -f "$dir/heal"
	: >"$dir.log"
	# shellcheck disable=SC2016
	setsid flock --close "$dir.pid" sh -c 'echo $$ >"$0.pid"; exec "$0.test" -test.run=TestUp -test.v -test.timeout=0' "$dir" \
		</dev/null >>"$dir.log" 2>&1 &
	local holder=$!
	tail --pid=$$ --lines=+1 --follow "$dir.log" &
	until [ -x "$dir/heal" ]; do
		kill -0 "$holder" 2>/dev/null || { sleep 2; echo "The sites haven't started." >&2; exit 1; }
		sleep 1
	done
	kill $!
	printf '\n%s\n' "The sites are ready after $SECONDS s, and run until make sites-down. To look at them:" \
		"  kubectl --kubeconfig $dir/kubeconfig --context east get pods -A"
}

down() {
	if is_running; then
		kill "$(<"$dir.pid")"
		flock "$dir.pid" true
		sed -n '/^== Result/,$p' "$dir.log"
	fi
	go test -count=1 -run '^TestDown$' .
	rm -f "$dir".{pid,test,log}
}

case ${1:-} in
up | down) "$1" ;;
*) echo "usage: run.sh up|down" >&2 && exit 2 ;;
esac
