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

	"github.com/rook-clusterset/rook-clusterset/e2e/node"
)

// The network namespaces of the router, and of a host outside both clusters.
const routerNamespace, hostNamespace = "clusterset-router", "clusterset-host"

var hostIP = netip.MustParseAddr("198.51.100.1")

// routerIP returns the address of the router in the network of a node or of the host.
func routerIP(neighbor netip.Addr) netip.Addr {
	octets := neighbor.As4()
	octets[3] = 254
	return netip.AddrFrom4(octets)
}

// createRoutedNetwork connects the nodes and the host to a router. The router knows only their three networks, so it
// drops packets to pod IPs and ClusterIPs. Pods leave their cluster with the address of their node.
func createRoutedNetwork(ctx context.Context, nodes ...*node.Node) error {
	commands := []string{"netns add " + routerNamespace, "netns add " + hostNamespace}
	attach := func(device, namespace string, address netip.Addr, configure string) {
		commands = append(commands,
			fmt.Sprintf("-n %s link add %s type veth peer name uplink netns %s", routerNamespace, device, namespace),
			fmt.Sprintf("-n %s address add %s/24 dev %s", routerNamespace, routerIP(address), device),
			fmt.Sprintf("-n %s link set %s up", routerNamespace, device),
			fmt.Sprintf("-n %s %s", namespace, configure),
			fmt.Sprintf("-n %s link set uplink up", namespace),
			fmt.Sprintf("-n %s route replace default via %s", namespace, routerIP(address)))
	}
	attach("host", hostNamespace, hostIP, fmt.Sprintf("address add %s/24 dev uplink", hostIP))
	for i, n := range nodes {
		attach(fmt.Sprintf("node%d", i), n.Name, n.NodeIP, "link set uplink master "+node.Bridge)
		masquerade := "iptables -w -t nat -A POSTROUTING -s " + node.PodCIDR + " -o " + node.Bridge + " -j MASQUERADE"
		commands = append(commands, "netns exec "+n.Name+" "+masquerade)
	}
	if err := runIP(ctx, commands...); err != nil {
		return err
	}
	forward := exec.CommandContext(ctx, "ip", "netns", "exec", routerNamespace, "sh", "-c",
		"echo 1 >/proc/sys/net/ipv4/ip_forward")
	if out, err := forward.CombinedOutput(); err != nil {
		return fmt.Errorf("enable forwarding in the router: %w: %s", err, out)
	}
	return nil
}

// addRoute adds a static route to the router.
func addRoute(ctx context.Context, cidr netip.Prefix, to *node.Node) error {
	return runIP(ctx, fmt.Sprintf("-n %s route add %s via %s", routerNamespace, cidr, to.NodeIP))
}

// removeRoutedNetwork removes the router and the host if they exist.
func removeRoutedNetwork() error {
	var failures []error
	for _, namespace := range []string{routerNamespace, hostNamespace} {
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
	cephRoot string
	access   access
}

func (h host) Run(ctx context.Context, stdin io.Reader, args ...string) (string, error) {
	command := append([]string{"netns", "exec", hostNamespace, "chroot", h.cephRoot},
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
