package proof_test

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// backends has the backends of each global IP and port, without duplicates.
type backends map[netip.AddrPort][]string

func (b backends) add(at netip.AddrPort, backend string) {
	if !slices.Contains(b[at], backend) {
		b[at] = append(b[at], backend)
	}
}

// checkUnique returns an error if an address and port has more than one backend.
func (b backends) checkUnique() error {
	for at, all := range b {
		if len(all) > 1 {
			return fmt.Errorf("%s has the backends %v", at, all)
		}
	}
	return nil
}

// backendsInServices returns the daemons that the Services select, such as rook-ceph-osd/0.
func backendsInServices(ctx context.Context, c *rig.Cluster) (backends, error) {
	var services corev1.ServiceList
	if err := c.API.Client.List(ctx, &services); err != nil {
		return nil, fmt.Errorf("list the Services of %s: %w", c.Node.Name, err)
	}
	found := backends{}
	for _, service := range services.Items {
		addresses := slices.Clone(service.Spec.ExternalIPs)
		for _, ingress := range service.Status.LoadBalancer.Ingress {
			addresses = append(addresses, ingress.IP)
		}
		selector := service.Spec.Selector
		for _, address := range addresses {
			for _, port := range service.Spec.Ports {
				found.add(netip.AddrPortFrom(netip.MustParseAddr(address), uint16(port.Port)),
					selector["app"]+"/"+cmp.Or(selector["ceph-osd-id"], selector["ceph_daemon_id"]))
			}
		}
	}
	return found, nil
}

// The parts of a rule of iptables.
var (
	serviceRule = regexp.MustCompile(`^-A KUBE-SERVICES -d ([0-9.]+)/32 .*--dport (\d+) -j (KUBE-\S+)`)
	jumpRule    = regexp.MustCompile(`^-A (KUBE-\S+) .*-j (KUBE-\S+)`)
	podRule     = regexp.MustCompile(`^-A (KUBE-\S+) .*-j DNAT --to-destination ([0-9.]+):`)
)

// backendsInRules returns the pod IPs to which the rules of kube-proxy lead.
func backendsInRules(ctx context.Context, c *rig.Cluster) (backends, error) {
	rules, err := iptablesRules(ctx, c)
	if err != nil {
		return nil, err
	}
	entries, jumps, pods := map[netip.AddrPort][]string{}, map[string][]string{}, map[string]string{}
	for rule := range strings.Lines(rules) {
		if match := serviceRule.FindStringSubmatch(rule); match != nil {
			at := netip.MustParseAddrPort(match[1] + ":" + match[2])
			entries[at] = append(entries[at], match[3])
		} else if match := jumpRule.FindStringSubmatch(rule); match != nil {
			jumps[match[1]] = append(jumps[match[1]], match[2])
		} else if match := podRule.FindStringSubmatch(rule); match != nil {
			pods[match[1]] = match[2]
		}
	}
	found := backends{}
	for at, chains := range entries {
		for c.Global.Contains(at.Addr()) && len(chains) > 0 {
			if pod, ok := pods[chains[0]]; ok {
				found.add(at, pod)
			}
			chains = slices.Concat(chains[1:], jumps[chains[0]])
		}
	}
	return found, nil
}

// iptablesRules returns all rules of iptables on the node.
func iptablesRules(ctx context.Context, c *rig.Cluster) (string, error) {
	out, err := c.Node.Command(ctx, "iptables-save").Output()
	if err != nil {
		return "", fmt.Errorf("read the rules of iptables in %s: %w", c.Node.Name, err)
	}
	return string(out), nil
}
