#!/usr/bin/env bash
# Prints the directory that holds the program and the manifests of an earlier commit, for the upgrade test.
# The argument names the commit. The default is the last release before HEAD, or a fixed commit as long as there is no such release.
set -euo pipefail
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"
cd "$here/../../.."

before_first_release=c53e06a7bdd758370d260cb8c084479f4e787403

from=${1:-}
if [ -z "$from" ]; then
	if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
		say "A shallow clone doesn't show the last release. Run: git fetch --unshallow --tags"
		exit 1
	fi
	from=$(git describe --tags --abbrev=0 --match 'v[0-9]*' HEAD^ 2>/dev/null || echo "$before_first_release")
fi
if ! commit=$(git rev-parse --verify --quiet "$from^{commit}"); then
	say "This clone doesn't have the commit $from."
	exit 1
fi
say "the earlier build is that of $from"

dir=$cache/earlier-$commit
one_at_a_time earlier
if [ ! -d "$dir" ]; then
	new_directory
	mkdir "$building/source"
	git archive "$commit" | tar -x -C "$building/source"
	CGO_ENABLED=0 go -C "$building/source" build -buildvcs=false -trimpath -gcflags=all=-dwarf=false -ldflags "-s -w" \
		-o "$building/rook-clusterset" .
	cp "$building"/source/manifests/{install,keep-addresses}.yaml "$building/"
	rm -r "$building/source"
	done_with_directory "$dir"
fi
touch "$dir"
printf '%s\n' "$dir"
