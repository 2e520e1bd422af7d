package rook

import (
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// The msgr1 and msgr2 ports of every daemon other than a mon. Ceph takes the first free ports from 6800, and each pod
// has its own network namespace, so the ports are always the same.
//
// Since 1.21.2, Rook turns msgr1 off once msgr2 is required and no mon has the msgr1 port. An OSD then uses PortV1 for
// replication, and answers there with msgr2. Only the banner tells which protocol a port has.
const (
	PortV1 = 6801
	PortV2 = 6800
)

// ClusterIPs returns the Service's own addresses.
func ClusterIPs(service *corev1.Service) []netip.Addr {
	texts := service.Spec.ClusterIPs
	if len(texts) == 0 {
		texts = []string{service.Spec.ClusterIP}
	}
	var addrs []netip.Addr
	for _, text := range texts {
		if addr := AddressOrNone(text); addr.IsValid() {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// The msgr2 and msgr1 ports of a mon (rook v1.19 pkg/operator/ceph/cluster/mon/service.go).
const (
	MonPortV2 = 3300
	MonPortV1 = 6789
	// monPortV1Old is the port of msgr1 of mons that Rook 0.9 created. Rook keeps it in their Services until it
	// replaces them.
	monPortV1Old = 6790
)

// MonSelector returns the selector that Rook gives the Service of a mon.
func MonSelector(mon Daemon) map[string]string {
	return map[string]string{
		AppLabel: MonApp, DaemonIDLabel: mon.ID, string(Mon): mon.ID, ClusterLabel: mon.Namespace,
		monClusterLabel: mon.Namespace,
	}
}

// MonPort returns the port that Rook's mon list has for the mon behind a Service. That is the msgr1 port, or the msgr2
// port if the mon doesn't serve msgr1. It returns zero if the ports or the selector differ from Rook's, because
// exporting such a Service could expose something other than a mon.
func MonPort(service *corev1.Service) uint16 {
	kind, id, ok := ParseName(service.Name)
	if !ok || kind != Mon || service.Labels[AppLabel] != MonApp {
		return 0
	}
	if !maps.Equal(service.Spec.Selector, MonSelector(Daemon{Type: Mon, ID: id, Namespace: service.Namespace})) {
		return 0
	}
	port := uint16(0)
	for _, p := range service.Spec.Ports {
		hasV1Target := p.TargetPort.IntVal == p.Port || p.TargetPort.IntVal == MonPortV1
		isV1 := slices.Contains([]int32{MonPortV1, monPortV1Old}, p.Port) && hasV1Target
		isV2 := p.Port == MonPortV2 && p.TargetPort.IntVal == MonPortV2
		switch {
		case p.Protocol != corev1.ProtocolTCP:
			return 0
		case isV1:
			port = uint16(p.Port) //nolint:gosec // It is one of two constants.
		case isV2:
			port = max(port, MonPortV2)
		default:
			return 0
		}
	}
	return port
}

// OwnerCluster returns the UID of the CephCluster that owns an object, or "".
func OwnerCluster(object metav1.Object) types.UID {
	for _, owner := range object.GetOwnerReferences() {
		if isCephCluster(owner) {
			return owner.UID
		}
	}
	return ""
}
