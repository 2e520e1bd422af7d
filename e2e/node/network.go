package node

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// Bridge is the device that has the address of the node. A caller can connect it to other networks.
const Bridge = "node"

// cniDevice is the bridge of the pods.
const cniDevice = "pods"

func namespacePath(name string) string { return filepath.Join("/run/netns", name) }

// makeNetwork creates the network namespace with the address of the node.
func (n *Node) makeNetwork(ctx context.Context) error {
	for _, command := range []string{
		"netns add " + n.Name,
		"-n " + n.Name + " link set lo up",
		"-n " + n.Name + " link add " + Bridge + " type bridge",
		"-n " + n.Name + " address add " + n.NodeIP.String() + "/24 dev " + Bridge,
		"-n " + n.Name + " link set " + Bridge + " up",
		// No packets use this route, but without it, packets to a ClusterIP do not reach the rules of kube-proxy.
		"-n " + n.Name + " route add default dev " + Bridge,
	} {
		if out, err := exec.CommandContext(ctx, "ip", strings.Fields(command)...).CombinedOutput(); err != nil {
			return fmt.Errorf("create the network: ip %s: %w: %s", command, err, out)
		}
	}
	return n.InNetNS(func() error {
		for _, setting := range [][2]string{
			{"net/ipv4/ip_forward", "1"},
			// Apply the rules of kube-proxy to the responses between two pods too.
			{"net/bridge/bridge-nf-call-iptables", "1"},
			// Accept responses that arrive at another device.
			{"net/ipv4/conf/all/rp_filter", "0"},
			{"net/ipv4/conf/default/rp_filter", "0"},
		} {
			if err := os.WriteFile(filepath.Join("/proc/sys", setting[0]), []byte(setting[1]), 0o600); err != nil {
				return fmt.Errorf("create the network: %w", err)
			}
		}
		return nil
	})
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
