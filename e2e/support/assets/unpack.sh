# unpack_packages DIRECTORY PACKAGE... unpacks Debian's packages with all their dependencies, without installing them.
unpack_packages() {
	local target=$1 archives archive
	shift
	archives=$(mktemp -d)
	mkdir -p "$archives/partial" "$target"
	apt-get update -q >&2
	# With an empty status, apt doesn't leave out what this machine has installed.
	apt-get install -qy --download-only --no-install-recommends -o Dir::State::status=/dev/null -o Dir::Cache::archives="$archives" \
		-o Dir::Cache::pkgcache= -o APT::Sandbox::User=root "$@" >&2
	for archive in "$archives"/*.deb; do dpkg --extract "$archive" "$target"; done
	rm -r "$archives"
}
