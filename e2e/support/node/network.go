package node

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// Bridge is the device that has the address of a node. That of the first node is a bridge, which the caller can connect
// to other networks.
const Bridge = "node"

// cniDevice is the bridge of the pods.
const cniDevice = "pods"

func namespacePath(name string) string { return filepath.Join("/run/netns", name) }

// namespaces returns the paths of the network namespaces that a cluster has.
func namespaces(name string) []string {
	first, _ := filepath.Glob(namespacePath(name))
	workers, _ := filepath.Glob(namespacePath(name + "-worker?"))
	return append(first, workers...)
}

// podCIDR returns the pod network of the node with this number.
func podCIDR(number int) string { return fmt.Sprintf("10.244.%d.0/24", number) }

// nodeIP returns the address of the node with this number.
func (o Options) nodeIP(number int) netip.Addr {
	address := o.NodeIP
	for range number {
		address = address.Next()
	}
	return address
}

// makeNetwork creates the network namespace of the first node.
func (n *Node) makeNetwork(ctx context.Context) error {
	if err := addNamespace(ctx, n.Name); err != nil {
		return err
	}
	// No packets use the default route, but without it, packets to a ClusterIP do not reach the rules of kube-proxy.
	network := n.networkScript("default dev " + Bridge)
	// Without a MAC address of its own, a bridge takes the lowest one of its ports, which changes when a worker joins.
	return n.runScript(ctx, "ip link add "+Bridge+" address 02:00:00:00:00:01 type bridge\n"+network)
}

func addNamespace(ctx context.Context, name string) error {
	if out, err := exec.CommandContext(ctx, "ip", "netns", "add", name).CombinedOutput(); err != nil {
		return fmt.Errorf("create network namespace %s: %w: %s", name, err, out)
	}
	return nil
}

// networkScript returns the shell commands that configure the network of a node, which has the device Bridge.
func (n *Node) networkScript(defaultRoute string) string {
	lines := []string{
		"ip link set lo up",
		fmt.Sprintf("ip address add %s/24 dev %s", n.NodeIP, Bridge),
		"ip link set " + Bridge + " up",
		"ip route add " + defaultRoute,
		// The rules of kube-proxy must apply to the responses between two pods. They must not apply to the bridge of
		// the first node, which is also the switch between the workers.
		"ip link add " + cniDevice + " type bridge nf_call_iptables 1",
		"echo 0 >/proc/sys/net/bridge/bridge-nf-call-iptables",
		"echo 1 >/proc/sys/net/ipv4/ip_forward",
		// Accept responses that arrive at another device.
		"echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter",
		"echo 0 >/proc/sys/net/ipv4/conf/default/rp_filter",
	}
	// On a detour, a node would see only one direction of a connection, and kube-proxy would drop it.
	for other := range 1 + maxWorkers {
		if other != n.number {
			lines = append(lines, fmt.Sprintf("ip route add %s via %s", podCIDR(other), n.options.nodeIP(other)))
		}
	}
	return strings.Join(lines, "\n")
}

// ConfigurePodBridge gives the bridge of the pods its address, which it otherwise only gets with the first pod.
func (n *Node) ConfigurePodBridge(ctx context.Context) error {
	return n.runScript(ctx, fmt.Sprintf("ip address replace 10.244.%d.1/24 dev %s; ip link set %[2]s up",
		n.number, cniDevice))
}

// MasqueradeRule has the arguments of iptables with which pods leave their cluster with the address of their node.
// Workers have this rule. The first node only gets it from the caller.
const MasqueradeRule = "-w -t nat -A POSTROUTING -s " + PodCIDR + " ! -d " + PodCIDR + " -o " + Bridge +
	" -j MASQUERADE"

// runScript runs shell commands in the network namespace of the node until one fails.
func (n *Node) runScript(ctx context.Context, script string) error {
	if out, err := n.Command(ctx, "sh", "-exc", script).CombinedOutput(); err != nil {
		return fmt.Errorf("configure the network of %s: %w: %s", n.Name, err, out)
	}
	return nil
}

// InNetNS calls the function on a thread in the network namespace of the node. Goroutines that it starts run outside.
func (n *Node) InNetNS(f func() error) error { return inNamespace(n.NetNS, f) }

func inNamespace(path string, f func() error) error {
	result := make(chan error, 1)
	go func() {
		// The thread stays locked, so that it ends with the goroutine.
		runtime.LockOSThread()
		result <- func() error {
			file, err := os.Open(path)
			if err != nil {
				return fmt.Errorf("open the network namespace: %w", err)
			}
			defer func() { _ = file.Close() }()
			if err := unix.Setns(int(file.Fd()), unix.CLONE_NEWNET); err != nil {
				return fmt.Errorf("enter network namespace %s: %w", path, err)
			}
			return f()
		}()
	}()
	return <-result
}

// DialContext connects from the network namespace to an IP address with a port.
func (n *Node) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	var conn net.Conn
	err := n.InNetNS(func() error {
		var err error
		conn, err = (&net.Dialer{}).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}
