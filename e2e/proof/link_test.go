package proof_test

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// linkEnd is a cluster's end of the link between both.
type linkEnd struct {
	node    *node.Node
	device  string
	address netip.Addr
	// global is the range that is routed to the cluster, and egress the global source address of its own traffic.
	global netip.Prefix
	egress netip.Addr
}

// connect creates the link between both clusters. Each end only accepts packets from the range of its peer to its own
// range, and counts the others.
func connect(ctx context.Context, east, west linkEnd) error {
	peer := west.node.NetNS
	if err := east.run(ctx, "ip", "link", "add", east.device, "type", "veth", "peer", "name", west.device, "netns",
		peer); err != nil {
		return err
	}
	if err := east.attach(ctx, west); err != nil {
		return err
	}
	return west.attach(ctx, east)
}

func (e linkEnd) attach(ctx context.Context, peer linkEnd) error {
	// The firewall rules are only for IPv4.
	_ = e.node.InNetNS(func() error {
		return os.WriteFile("/proc/sys/net/ipv6/conf/"+e.device+"/disable_ipv6", []byte("1"), 0o600)
	})
	for _, command := range [][]string{
		{"ip", "addr", "add", e.address.String() + "/30", "dev", e.device},
		{"ip", "link", "set", e.device, "up"},
		{"ip", "route", "add", peer.global.String(), "via", peer.address.String(), "dev", e.device, "onlink"},
		// Globalnet does the same for packets without a global source address. This rule must precede those of
		// kube-proxy.
		{
			"iptables", "-w", "-t", "nat", "-I", "POSTROUTING", "1", "-o", e.device, "-j", "SNAT", "--to-source",
			e.egress.String(),
		},
		{
			"iptables", "-w", "-t", "raw", "-A", "PREROUTING", "-i", e.device, "!", "-s", peer.global.String(), "-j",
			"DROP",
		},
		{"iptables", "-w", "-t", "raw", "-A", "PREROUTING", "-i", e.device, "!", "-d", e.global.String(), "-j", "DROP"},
		{"iptables", "-w", "-t", "raw", "-A", "PREROUTING", "-i", e.device, "-j", "ACCEPT"},
	} {
		if err := e.run(ctx, command[0], command[1:]...); err != nil {
			return err
		}
	}
	return nil
}

// traffic counts the packets that an end has accepted and dropped.
type traffic struct{ accepted, dropped int }

func (e linkEnd) traffic(ctx context.Context) (traffic, error) {
	out, err := e.node.Command(ctx, "iptables", "-w", "-t", "raw", "-nvxL", "PREROUTING").CombinedOutput()
	if err != nil {
		return traffic{}, fmt.Errorf("count the packets of %s: %w: %s", e.node.Name, err, out)
	}
	var t traffic
	for line := range strings.Lines(string(out)) {
		fields := strings.Fields(line)
		if !strings.Contains(line, " "+e.device+" ") || len(fields) < 3 {
			continue
		}
		packets, err := strconv.Atoi(fields[0])
		if err != nil {
			return traffic{}, fmt.Errorf("count the packets of %s: %w", e.node.Name, err)
		}
		if fields[2] == "ACCEPT" {
			t.accepted += packets
		} else {
			t.dropped += packets
		}
	}
	return t, nil
}

func (e linkEnd) run(ctx context.Context, program string, args ...string) error {
	if out, err := e.node.Command(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("connect %s: %s %s: %w: %s", e.node.Name, program, strings.Join(args, " "), err, out)
	}
	return nil
}
