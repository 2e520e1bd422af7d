#!/usr/bin/env bash
# Installs the missing Debian packages for `make e2e`, and those in the arguments. It needs root.
set -euo pipefail

packages=(
	runc                       # starts the containers
	containernetworking-plugins # pod network: bridge, host-local
	iptables conntrack         # for kube-proxy
	iproute2 util-linux mount  # ip, nsenter, losetup
	kmod                       # modprobe
	ethtool socat              # for the kubelet
	debootstrap debian-archive-keyring # for the root directory of Ceph
	"$@"
)

missing=()
for package in "${packages[@]}"; do
	[ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
done
[ "${#missing[@]}" -gt 0 ] || exit 0
if [ "$(id -u)" != 0 ]; then
	echo "missing packages: ${missing[*]}. Run this script as root to install them." >&2
	exit 1
fi
echo "installing ${missing[*]} ..." >&2
export DEBIAN_FRONTEND=noninteractive
apt-get update -q >&2
apt-get install -qy --no-install-recommends "${missing[@]}" >&2
