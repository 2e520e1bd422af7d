#!/usr/bin/env bash
# Finds out which TCP ports accept a connection, and prints the result as JSON. Nothing is sent to them.
#
#   probe.sh SECONDS ADDRESS,PORT,NODE...
#
# A network plugin can take a moment to apply a policy to a new pod, so the script tries again for SECONDS while any port answers. NODE is
# empty unless the address is that of a node.
set -euo pipefail

# A lost packet, or a network that is still coming up, mustn't pass for a policy. SECONDS counts whole seconds, so this is at least three.
readonly quiet_seconds=4
readonly patience=$1
shift

targets=()
for target; do
	# A NetworkPolicy doesn't have to keep a pod from its own node.
	if [ -z "${OWN_NODE:-}" ] || [ "${target##*,}" != "$OWN_NODE" ]; then targets+=("$target"); fi
done

# answering prints the targets that answer. Some network plugins drop a packet, and others reject it.
answering() {
	local target address port
	for target in "${targets[@]}"; do
		IFS=, read -r address port _ <<<"$target"
		# shellcheck disable=SC2016 # The inner shell expands its arguments.
		if timeout 1 bash -c ': 3<>"/dev/tcp/$0/$1"' "$address" "$port" 2>/dev/null; then echo "$target"; fi &
	done
	wait
}

last_answer=0
while :; do
	mapfile -t answered < <(answering)
	if [ "${#answered[@]}" -gt 0 ]; then
		last_answer=$SECONDS
		[ "$SECONDS" -lt "$patience" ] || break
	fi
	[ $((SECONDS - last_answer)) -lt "$quiet_seconds" ] || break
	sleep 0.25
done

list() {
	local items=
	[ $# -eq 0 ] || printf -v items '"%s",' "$@"
	echo "[${items%,}]"
}
result="{\"tried\":$(list "${targets[@]}"),\"answered\":$(list "${answered[@]}")}"
echo "$result"
[ -z "${RESULT_FILE:-}" ] || echo "$result" >"$RESULT_FILE"
