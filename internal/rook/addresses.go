package rook

import (
	"net/netip"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

// AddressText returns the address as text, or "" if it is invalid.
func AddressText(addr netip.Addr) string {
	text, _ := addr.MarshalText()
	return string(text)
}

// AddressOrNone parses an IP address, and returns the zero value if the text isn't one.
func AddressOrNone(text string) netip.Addr {
	addr, _ := netip.ParseAddr(text)
	return addr.Unmap()
}

// The containers, flags and variables that Rook uses in the pod of a daemon.
const (
	InitMonFSContainer = "init-mon-fs"

	PublicAddrFlag     = "--public-addr"
	PublicBindAddrFlag = "--public-bind-addr"
	ClusterAddrFlag    = "--cluster-addr"
	BindIPv4Flag       = "--ms-bind-ipv4"
	BindIPv6Flag       = "--ms-bind-ipv6"

	PodIPEnv   = "ROOK_POD_IP"
	PodIPValue = "$(" + PodIPEnv + ")"
)

// Address returns the value of --public-addr in the daemon's main container. It returns false if the flag is missing or
// isn't a literal IP address.
func Address(d *appsv1.Deployment) (netip.Addr, bool) {
	kind, _, isDaemon := ParseName(d.Name)
	all := d.Spec.Template.Spec.Containers
	own := slices.IndexFunc(all, func(c corev1.Container) bool { return c.Name == string(kind) })
	if !isDaemon || own < 0 {
		return netip.Addr{}, false
	}
	text, _ := cephflag.Value(all[own].Args, PublicAddrFlag)
	addr := AddressOrNone(text)
	return addr, addr.IsValid()
}
