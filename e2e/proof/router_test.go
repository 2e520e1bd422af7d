package proof_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// routerID and hostID name the network namespaces of the router, and of a host outside both clusters.
const routerID, hostID = "router", "host"

var hostIP = netip.MustParseAddr("198.51.100.1")

// routerIP returns the address of the router in the network of a node or of the host.
func routerIP(neighbor netip.Addr) netip.Addr {
	octets := neighbor.As4()
	octets[3] = 254
	return netip.AddrFrom4(octets)
}

// createRoutedNetwork connects the nodes and the host to a router. The router knows only their three networks, so it
// drops packets to pod IPs and ClusterIPs.
func (p *proof) createRoutedNetwork(ctx context.Context) error {
	router, host := p.paths.name(routerID), p.paths.name(hostID)
	if err := createRouter(ctx, router, p.clusters()...); err != nil {
		return err
	}
	if err := runIP(ctx, "netns add "+host); err != nil {
		return err
	}
	return attach(ctx, router, hostID, host, hostIP, fmt.Sprintf("address add %s/24 dev uplink", hostIP))
}

// createRouterPair gives each cluster a router, and links both, as in the tutorial. It adds no route.
func (p *proof) createRouterPair(ctx context.Context) error {
	link := []string{
		fmt.Sprintf("-n %s link add wan type veth peer name wan netns %s", p.routerOf(p.east), p.routerOf(p.west)),
	}
	for i, c := range p.clusters() {
		if err := createRouter(ctx, p.routerOf(c), c); err != nil {
			return err
		}
		link = append(link, fmt.Sprintf("-n %s address add 172.16.0.%d/30 dev wan", p.routerOf(c), i+1),
			fmt.Sprintf("-n %s link set wan up", p.routerOf(c)))
	}
	return runIP(ctx, link...)
}

// routerOf returns the network namespace of a router of createRouterPair.
func (p *proof) routerOf(c *cluster) string { return p.paths.name(routerID + "-" + c.id) }

func createRouter(ctx context.Context, router string, clusters ...*cluster) error {
	if err := runIP(ctx, "netns add "+router); err != nil {
		return err
	}
	forward := exec.CommandContext(ctx, "ip", "netns", "exec", router, "sh", "-c",
		"echo 1 >/proc/sys/net/ipv4/ip_forward")
	if out, err := forward.CombinedOutput(); err != nil {
		return fmt.Errorf("enable forwarding in the router: %w: %s", err, out)
	}
	for _, c := range clusters {
		if err := attachNode(ctx, router, c); err != nil {
			return err
		}
	}
	return nil
}

// attachNode connects a cluster to a router. Pods leave their cluster with the address of their node.
func attachNode(ctx context.Context, router string, c *cluster) error {
	if err := attach(ctx, router, c.id, c.node.Name, c.node.NodeIP, "link set uplink master "+node.Bridge); err != nil {
		return err
	}
	return c.run(ctx, "iptables", strings.Fields(node.MasqueradeRule)...)
}

// attach links a device of the router with the device uplink in a network namespace, which gets its default route.
func attach(ctx context.Context, router, device, namespace string, address netip.Addr, configure string) error {
	return runIP(ctx,
		fmt.Sprintf("-n %s link add %s type veth peer name uplink netns %s", router, device, namespace),
		fmt.Sprintf("-n %s address add %s/24 dev %s", router, routerIP(address), device),
		fmt.Sprintf("-n %s link set %s up", router, device),
		fmt.Sprintf("-n %s %s", namespace, configure),
		fmt.Sprintf("-n %s link set uplink up", namespace),
		fmt.Sprintf("-n %s route replace default via %s", namespace, routerIP(address)))
}

// addRoute adds a static route for the range of a cluster to the router.
func (p *proof) addRoute(ctx context.Context, to *cluster) error {
	return runIP(ctx, fmt.Sprintf("-n %s route add %s via %s", p.paths.name(routerID), to.global, to.node.NodeIP))
}

// removeRoutedNetwork removes the routers and the host if they exist.
func (p *proof) removeRoutedNetwork() error {
	var failures []error
	for _, id := range []string{hostID, routerID, routerID + "-east", routerID + "-west"} {
		namespace := p.paths.name(id)
		if _, err := os.Stat("/run/netns/" + namespace); err == nil {
			failures = append(failures, runIP(context.Background(), "netns delete "+namespace))
		}
	}
	return errors.Join(failures...)
}

// runIP runs the program ip with each line of arguments.
func runIP(ctx context.Context, commands ...string) error {
	for _, command := range commands {
		if out, err := exec.CommandContext(ctx, "ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			return fmt.Errorf("run ip %s: %w: %s", command, err, out)
		}
	}
	return nil
}

// host runs the programs of Ceph outside both clusters.
type host struct {
	namespace, cephRoot string
	access              access
}

func (h host) Run(ctx context.Context, stdin io.Reader, args ...string) (string, error) {
	command := append([]string{"netns", "exec", h.namespace, "chroot", h.cephRoot},
		shell{access: h.access}.command(args)...)
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, "ip", command...)
	cmd.Stdin, cmd.Stderr = stdin, &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("run %s on the host: %w: %s", strings.Join(args, " "), err, &stderr)
	}
	return string(out), nil
}
