package rehearse

import (
	"net/netip"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

const dnsPort = 53

// privateRanges are those of RFC 1918 and RFC 4193.
var privateRanges = []netip.Prefix{
	netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("172.16.0.0/12"),
	netip.MustParsePrefix("192.168.0.0/16"), netip.MustParsePrefix("fc00::/7"),
}

// isolation is what the NetworkPolicies of a namespace do to the connections that its pods open.
type isolation struct {
	// restrictsAllPods is true if a policy of the type Egress selects all pods.
	restrictsAllPods bool
	// openedBy names the first policy that allows connections to the outside, if there is one.
	openedBy string
}

func (i isolation) isIsolated() bool { return i.restrictsAllPods && i.openedBy == "" }

// isolationOf judges all NetworkPolicies of a namespace. Policies add up, so a single rule can open the way out.
func isolationOf(policies []networkingv1.NetworkPolicy) isolation {
	var found isolation
	for _, policy := range policies {
		spec := policy.Spec
		selectsAll := len(spec.PodSelector.MatchLabels) == 0 && len(spec.PodSelector.MatchExpressions) == 0
		if selectsAll && slices.Contains(spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
			found.restrictsAllPods = true
		}
		if found.openedBy == "" && slices.ContainsFunc(spec.Egress, opensWayOut) {
			found.openedBy = policy.Name
		}
	}
	return found
}

// firstAllowing returns the name of the first policy that allows any egress, or "".
func firstAllowing(policies []networkingv1.NetworkPolicy) string {
	for _, policy := range policies {
		if len(policy.Spec.Egress) > 0 {
			return policy.Name
		}
	}
	return ""
}

func opensWayOut(rule networkingv1.NetworkPolicyEgressRule) bool {
	// An empty list of ports or of destinations matches all of them.
	isOnlyDNS := len(rule.Ports) > 0 && !slices.ContainsFunc(rule.Ports, allowsMoreThanDNS)
	leadsOutside := len(rule.To) == 0 || slices.ContainsFunc(rule.To, reachesPublicAddresses)
	return leadsOutside && !isOnlyDNS
}

func allowsMoreThanDNS(p networkingv1.NetworkPolicyPort) bool {
	beginsAtDNS := p.Port != nil && *p.Port == intstr.FromInt32(dnsPort)
	return !beginsAtDNS || ptr.Deref(p.EndPort, dnsPort) != dnsPort
}

// reachesPublicAddresses ignores the exceptions of an ipBlock, which in practice only take out the private ranges.
func reachesPublicAddresses(peer networkingv1.NetworkPolicyPeer) bool {
	if peer.IPBlock == nil {
		return false
	}
	block, err := netip.ParsePrefix(peer.IPBlock.CIDR)
	if err != nil {
		return true
	}
	return !slices.ContainsFunc(privateRanges, func(private netip.Prefix) bool {
		return private.Bits() <= block.Bits() && private.Contains(block.Addr())
	})
}
