package rig

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

const (
	// RouterID names the network namespace of the router.
	RouterID = "router"
	// HostID names the network namespace of a host outside both clusters.
	HostID = "host"
)

// HostIP is the address of the host outside both clusters.
var HostIP = netip.MustParseAddr("198.51.100.1")

// routerIP returns the address of the router in the network of a node or of the host.
func routerIP(neighbor netip.Addr) netip.Addr {
	octets := neighbor.As4()
	octets[3] = 254
	return netip.AddrFrom4(octets)
}

// CreateRoutedNetwork connects the nodes and the host to a router. The router knows only their three networks, so it
// drops packets to pod IPs and ClusterIPs.
func (p *Rig) CreateRoutedNetwork(ctx context.Context) error {
	router, host := p.Paths.Name(RouterID), p.Paths.Name(HostID)
	if err := CreateRouter(ctx, router, p.Clusters()...); err != nil {
		return err
	}
	if err := RunIP(ctx, "netns add "+host); err != nil {
		return err
	}
	return attach(ctx, router, HostID, host, HostIP, fmt.Sprintf("address add %s/24 dev uplink", HostIP))
}

// CreateRouter creates a network namespace that forwards packets, and connects the clusters to it.
func CreateRouter(ctx context.Context, router string, clusters ...*Cluster) error {
	if err := RunIP(ctx, "netns add "+router); err != nil {
		return err
	}
	forward := exec.CommandContext(ctx, "ip", "netns", "exec", router, "sh", "-c",
		"echo 1 >/proc/sys/net/ipv4/ip_forward")
	if out, err := forward.CombinedOutput(); err != nil {
		return fmt.Errorf("enable forwarding in the router: %w: %s", err, out)
	}
	for _, c := range clusters {
		if err := AttachNode(ctx, router, c); err != nil {
			return err
		}
	}
	return nil
}

// AttachNode connects a cluster to a router. Pods leave their cluster with the address of their node.
func AttachNode(ctx context.Context, router string, c *Cluster) error {
	if err := attach(ctx, router, c.ID, c.Node.Name, c.Node.NodeIP, "link set uplink master "+node.Bridge); err != nil {
		return err
	}
	return c.Run(ctx, "iptables", strings.Fields(node.MasqueradeRule)...)
}

// attach links a device of the router with the device uplink in a network namespace, which gets its default route.
func attach(ctx context.Context, router, device, namespace string, address netip.Addr, configure string) error {
	return RunIP(ctx,
		fmt.Sprintf("-n %s link add %s type veth peer name uplink netns %s", router, device, namespace),
		fmt.Sprintf("-n %s address add %s/24 dev %s", router, routerIP(address), device),
		fmt.Sprintf("-n %s link set %s up", router, device),
		fmt.Sprintf("-n %s %s", namespace, configure),
		fmt.Sprintf("-n %s link set uplink up", namespace),
		fmt.Sprintf("-n %s route replace default via %s", namespace, routerIP(address)))
}

// AddRoute adds a static route for the range of a cluster to the router.
func (p *Rig) AddRoute(ctx context.Context, to *Cluster) error {
	return RunIP(ctx, fmt.Sprintf("-n %s route add %s via %s", p.Paths.Name(RouterID), to.Global, to.Node.NodeIP))
}

// removeRoutedNetwork removes the routers and the host if they exist.
func (p *Rig) removeRoutedNetwork() error {
	var failures []error
	for _, id := range []string{HostID, RouterID, RouterID + "-east", RouterID + "-west"} {
		namespace := p.Paths.Name(id)
		if _, err := os.Stat("/run/netns/" + namespace); err == nil {
			failures = append(failures, RunIP(context.Background(), "netns delete "+namespace))
		}
	}
	return errors.Join(failures...)
}

// RunIP runs the program ip with each line of arguments.
func RunIP(ctx context.Context, commands ...string) error {
	for _, command := range commands {
		if out, err := exec.CommandContext(ctx, "ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			return fmt.Errorf("run ip %s: %w: %s", command, err, out)
		}
	}
	return nil
}
