# What the scripts of this directory share: the cache, and how a program is compiled and an image is packed.
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cache=${ROOK_CLUSTERSET_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/rook-clusterset}
mkdir -p "$cache"
# A workspace of the user would select other versions.
export GOWORK=off

say() { printf '%s\n' "$*" >&2; }

# keyed TEXT NAME... prints a hash of the text and of the named files and directories beside this one.
keyed() {
	{
		printf '%s\n' "$1"
		shift
		(cd "$here" && find "$@" -type f -print0 | sort -z | xargs -0 cat)
	} | sha256sum | cut -c1-16
}

# one_at_a_time NAME waits until no other build of that name runs. The other build's result is then in the cache.
one_at_a_time() {
	exec 9>"$cache/$1.lock"
	flock --nonblock 9 || { say "waiting for another build ..." && flock 9; }
}

# new_directory creates a directory, $building, to build in. done_with_directory DIR moves it to its final path.
new_directory() {
	building=$(mktemp -d "$cache/building.XXXXXX")
	trap 'rm -rf "$building"' EXIT
	chmod 755 "$building"
}

done_with_directory() {
	mv "$building" "$1"
	say "built into $1"
	remove_unused "$1"
}

# remove_unused DIR removes what a month ago was last used in place of the directory, whose name ends with a hash.
remove_unused() {
	find "$cache" -maxdepth 1 \( -name "$(basename "${1%-*}")-*" -mtime +30 -o -name 'building.*' -mtime +1 \) -exec rm -rf {} +
}

# version MODULE-DIRECTORY MODULE prints the version of a module that the module in the directory requires.
version() { (cd "$here/$1" && go list -m -f '{{.Version}}' "$2"); }

# build MODULE-DIRECTORY PROGRAM PACKAGE [LINKER-FLAGS] [TAGS] compiles a static program and reports progress. Packages in the build
# cache are not compiled, so they do not count.
#
# The flags are those of the Makefile, so that a package that two programs or a test import is compiled once. The compiler collects
# garbage less often than by default, because memory is cheaper here than CPU time, and runs one thread for each package.
build() {
	local packages pattern flags=(-buildvcs=false -trimpath -tags "${5:-}" -gcflags=all=-dwarf=false)
	for pattern in "${not_inlined[@]}"; do flags+=("-gcflags=$pattern/...=-dwarf=false -l"); done
	(
		cd "$here/$1"
		export CGO_ENABLED=0 GOGC=${GOGC:-400}
		packages=$(go list -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "${flags[@]}" "$3" | wc -l)
		GOMAXPROCS=1 go build -p "$(nproc)" -v "${flags[@]}" -ldflags "-s -w ${4:-}" -o "$2" "$3" 2>&1 | progress "$packages"
	)
}

# Compiling without inlining takes less CPU time. Only programs of this directory import these packages, so they are compiled once.
# versions.sh checks that.
not_inlined=(k8s.io/kubernetes k8s.io/kube-aggregator go.etcd.io)

# progress TOTAL reads the output of `go build -v`, which names each package that it compiles, and reports each tenth of
# the total. Other lines are errors.
progress() {
	local total=$1 began=$SECONDS count=0 reported=0 line
	while read -r line; do
		case $line in
		'go: downloading '*) ;;
		*' '*) say "$line" ;;
		*)
			count=$((count + 1))
			if ((10 * count / total > reported)); then
				reported=$((10 * count / total))
				say "  ${reported}0 %, about $(((SECONDS - began) * (total - count) / count)) s left"
			fi
			;;
		esac
	done
}

# pack NAME ARCHIVE ENTRYPOINT LAYER packs an uncompressed layer as an image, in the format that `docker save` writes and
# containerd imports.
pack() {
	local name=$1 archive=$2 entrypoint=$3 layer=$4 dir
	dir=$(dirname "$layer")
	printf '{"architecture":"%s","os":"linux","config":{"Entrypoint":["%s"],"Env":["PATH=%s"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
		"$(go env GOARCH)" "$entrypoint" /usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$(sha256sum "$layer" | cut -d ' ' -f 1)" >"$dir/config.json"
	printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["%s"]}]' "$name" "$(basename "$layer")" >"$dir/manifest.json"
	tar --directory "$dir" --numeric-owner --owner=0 --group=0 -cf "$archive" manifest.json config.json "$(basename "$layer")"
	rm "$dir/config.json" "$dir/manifest.json"
}
