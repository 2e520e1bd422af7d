package ceph

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Network simulates kube-proxy and the sockets of the mons. A connection to the ClusterIP, an external IP or the load
// balancer address of a Service gets the greeting of the mon that the Service selects, if that mon runs. OSDs
// answer in the same way, and at their pod IPs.
type Network struct {
	services client.Reader
	// clusters has the Ceph clusters by namespace, and cut the addresses that lead nowhere.
	clusters, cut sync.Map
	onlyPodIPs    atomic.Bool
}

// Listen starts a Network on the ports of mons and OSDs at all local addresses, until ctx ends. The process needs a
// network namespace of its own, in which the addresses of Services are local.
func Listen(ctx context.Context, services client.Reader) (*Network, error) {
	n := &Network{services: services}
	for _, port := range []int{shapes.Msgr1Port, shapes.Msgr2Port, osdPortV2, osdPortV1} {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", fmt.Sprintf(":%d", port))
		if err != nil {
			return nil, fmt.Errorf("listen for the clients of the mons: %w", err)
		}
		context.AfterFunc(ctx, func() { _ = listener.Close() })
		go func() {
			for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
				go n.greet(ctx, conn)
			}
		}()
	}
	return n, nil
}

// Add connects the mons of a cluster to the network.
func (n *Network) Add(c *Cluster) { n.clusters.Store(c.namespace, c) }

// OnlyPodIPs ends the simulation of kube-proxy, so that the real one can do its work. Mons and OSDs then answer at
// their pod IPs, and nowhere else.
func (n *Network) OnlyPodIPs() { n.onlyPodIPs.Store(true) }

// Cut makes an address lead nowhere, until Restore.
func (n *Network) Cut(address netip.Addr) { n.cut.Store(address, true) }

// Restore ends the effect of Cut.
func (n *Network) Restore(address netip.Addr) { n.cut.Delete(address) }

func (n *Network) greet(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	dialled := netip.MustParseAddrPort(conn.LocalAddr().String())
	daemonAt := n.monAt
	if dialled.Port() == osdPortV2 || dialled.Port() == osdPortV1 {
		daemonAt = n.osdAt
	}
	if n.onlyPodIPs.Load() {
		daemonAt = n.podAt
	}
	advertised, answers := daemonAt(ctx, dialled.Addr())
	switch {
	case !answers:
	case dialled.Port() == shapes.Msgr2Port, dialled.Port() == osdPortV2:
		// The banner is followed by the length of the supported and the required features, and by these.
		_, _ = conn.Write(append([]byte("ceph v2\n\x10\x00"), make([]byte, 16)...))
	default:
		_, _ = conn.Write(slices.Concat([]byte("ceph v027"),
			legacyAddress(netip.AddrPortFrom(advertised, dialled.Port())),
			legacyAddress(netip.MustParseAddrPort(conn.RemoteAddr().String()))))
	}
}

// monAt returns the address that the mon behind an address advertises. It returns false if no mon runs there.
func (n *Network) monAt(ctx context.Context, address netip.Addr) (netip.Addr, bool) {
	services := &corev1.ServiceList{}
	if _, cut := n.cut.Load(address); cut || n.services.List(ctx, services) != nil {
		return netip.Addr{}, false
	}
	for i := range services.Items {
		s := &services.Items[i]
		if c, known := n.clusters.Load(s.Namespace); known && serves(s, address.String()) {
			if s.Spec.Selector["app"] != shapes.MonApp {
				break
			}
			return c.(*Cluster).greeting(s.Spec.Selector["ceph_daemon_id"])
		}
	}
	return netip.Addr{}, false
}

// podAt returns the address that the mon or OSD with this pod IP advertises. It returns false if none runs there.
func (n *Network) podAt(ctx context.Context, podIP netip.Addr) (netip.Addr, bool) {
	pods := &corev1.PodList{}
	_ = n.services.List(ctx, pods, client.MatchingFields{"status.podIP": podIP.String()})
	for i := range pods.Items {
		pod := &pods.Items[i]
		c, known := n.clusters.Load(pod.Namespace)
		switch app := pod.Labels["app"]; {
		case !known || pod.DeletionTimestamp != nil:
		case app == shapes.MonApp:
			return c.(*Cluster).greeting(pod.Labels["ceph_daemon_id"])
		case app == shapes.OSDApp:
			return cmp.Or(PublicAddr(pod.Spec.Containers, "osd"), podIP), true
		}
	}
	return netip.Addr{}, false
}

const osdPortV2, osdPortV1 = 6800, 6801

// osdAt returns the address that the OSD behind an address advertises. It returns false if no OSD runs there.
func (n *Network) osdAt(ctx context.Context, address netip.Addr) (netip.Addr, bool) {
	services, pods := &corev1.ServiceList{}, &corev1.PodList{}
	if _, cut := n.cut.Load(address); cut || n.services.List(ctx, services) != nil {
		return netip.Addr{}, false
	}
	selected := []client.ListOption{client.MatchingFields{"status.podIP": address.String()}}
	for i := range services.Items {
		if s := &services.Items[i]; serves(s, address.String()) {
			selected = []client.ListOption{client.InNamespace(s.Namespace), client.MatchingLabels(s.Spec.Selector)}
		}
	}
	_ = n.services.List(ctx, pods, selected...)
	for i := range pods.Items {
		pod := &pods.Items[i]
		podIP, err := netip.ParseAddr(pod.Status.PodIP)
		if err == nil && pod.DeletionTimestamp == nil && pod.Labels["app"] == shapes.OSDApp {
			return cmp.Or(PublicAddr(pod.Spec.Containers, "osd"), podIP), true
		}
	}
	return netip.Addr{}, false
}

func serves(s *corev1.Service, address string) bool {
	return slices.Contains(s.Spec.ClusterIPs, address) || slices.Contains(s.Spec.ExternalIPs, address) ||
		slices.ContainsFunc(s.Status.LoadBalancer.Ingress, func(entry corev1.LoadBalancerIngress) bool {
			return entry.IP == address
		})
}

// greeting returns the address that a mon advertises. It returns false if the mon does not run.
func (c *Cluster) greeting(id string) (netip.Addr, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isRunning(id) {
		return netip.Addr{}, false
	}
	return c.mons[id].address, true
}

// legacyAddress encodes an IPv4 address for msgr1: a type, a nonce and a sockaddr_storage.
func legacyAddress(address netip.AddrPort) []byte {
	const familyIPv4 = 2
	encoded := make([]byte, 4+4+128)
	binary.BigEndian.PutUint16(encoded[8:], familyIPv4)
	binary.BigEndian.PutUint16(encoded[10:], address.Port())
	copy(encoded[12:], address.Addr().AsSlice())
	return encoded
}
