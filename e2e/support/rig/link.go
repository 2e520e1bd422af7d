package rig

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// LinkEnd is a cluster's end of the link between both.
type LinkEnd struct {
	Node    *node.Node
	device  string
	address netip.Addr
	// Global is the range that is routed to the cluster, and egress the global source address of its own traffic.
	Global netip.Prefix
	egress netip.Addr
}

// connect creates the link between both clusters. Each end only accepts packets from the range of its peer to its own
// range, and counts the others.
func connect(ctx context.Context, east, west LinkEnd) error {
	peer := west.Node.NetNS
	if err := east.Run(ctx, "ip", "link", "add", east.device, "type", "veth", "peer", "name", west.device, "netns",
		peer); err != nil {
		return err
	}
	if err := east.attach(ctx, west); err != nil {
		return err
	}
	return west.attach(ctx, east)
}

func (e LinkEnd) attach(ctx context.Context, peer LinkEnd) error {
	// The firewall rules are only for IPv4.
	_ = e.Node.InNetNS(func() error {
		return os.WriteFile("/proc/sys/net/ipv6/conf/"+e.device+"/disable_ipv6", []byte("1"), 0o600)
	})
	for _, command := range [][]string{
		{"ip", "addr", "add", e.address.String() + "/30", "dev", e.device},
		{"ip", "link", "set", e.device, "up"},
		{"ip", "route", "add", peer.Global.String(), "via", peer.address.String(), "dev", e.device, "onlink"},
		// Globalnet does the same for packets without a global source address. This rule must precede those of
		// kube-proxy.
		{
			"iptables", "-w", "-t", "nat", "-I", "POSTROUTING", "1", "-o", e.device, "-j", "SNAT", "--to-source",
			e.egress.String(),
		},
		{
			"iptables", "-w", "-t", "raw", "-A", "PREROUTING", "-i", e.device, "!", "-s", peer.Global.String(), "-j",
			"DROP",
		},
		{"iptables", "-w", "-t", "raw", "-A", "PREROUTING", "-i", e.device, "!", "-d", e.Global.String(), "-j", "DROP"},
		{"iptables", "-w", "-t", "raw", "-A", "PREROUTING", "-i", e.device, "-j", "ACCEPT"},
	} {
		if err := e.Run(ctx, command[0], command[1:]...); err != nil {
			return err
		}
	}
	return nil
}

// traffic counts the packets that an end has accepted and dropped.
type traffic struct{ accepted, dropped int }

func (e LinkEnd) traffic(ctx context.Context) (traffic, error) {
	out, err := e.Node.Command(ctx, "iptables", "-w", "-t", "raw", "-nvxL", "PREROUTING").CombinedOutput()
	if err != nil {
		return traffic{}, fmt.Errorf("count the packets of %s: %w: %s", e.Node.Name, err, out)
	}
	var t traffic
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if !strings.Contains(line, " "+e.device+" ") || len(fields) < 3 {
			continue
		}
		packets, err := strconv.Atoi(fields[0])
		if err != nil {
			return traffic{}, fmt.Errorf("count the packets of %s: %w", e.Node.Name, err)
		}
		if fields[2] == "ACCEPT" {
			t.accepted += packets
		} else {
			t.dropped += packets
		}
	}
	return t, nil
}

// Run runs a program in the node's network namespace.
func (e LinkEnd) Run(ctx context.Context, program string, args ...string) error {
	if out, err := e.Node.Command(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("connect %s: %s %s: %w: %s", e.Node.Name, program, strings.Join(args, " "), err, out)
	}
	return nil
}
