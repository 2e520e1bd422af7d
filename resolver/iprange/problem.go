package iprange

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// network is a range or a single address that something else in the cluster uses.
type network struct {
	prefix netip.Prefix
	// owner describes that user in messages, for example "the pod network of node n1".
	owner string
}

func (n network) String() string {
	if n.prefix.IsSingleIP() {
		return fmt.Sprintf("%s (%s)", n.prefix.Addr(), n.owner)
	}
	return fmt.Sprintf("%s (%s)", n.prefix, n.owner)
}

// networks lists the addresses that are in use in the cluster, other than the global IPs of the namespace that is being
// checked.
type networks struct {
	pods, nodes []network
	// clients are the addresses of the namespace's own pods. They are only read if the namespace has source ranges.
	clients []network
	// others are the Service networks, the external addresses of the nodes, and the addresses of other namespaces.
	others []network
	// routed are the addresses that the leader serves for other namespaces.
	routed []network
	// heldBy maps each address in the status of another Service to a description of that Service.
	heldBy map[netip.Addr]string
}

// ownerOf describes the first network that overlaps with the range, or returns "" if none does.
func (n networks) ownerOf(prefix netip.Prefix) string {
	for _, list := range [][]network{n.others, n.routed, n.pods, n.nodes} {
		for _, used := range list {
			if used.prefix.Overlaps(prefix) {
				return used.String()
			}
		}
	}
	return ""
}

// overlapProblem returns a reason if a namespace's range overlaps with one of the networks, and nil otherwise. With
// such a range, kube-proxy would divert that network's traffic to the daemons.
func (n networks) overlapProblem(namespace string, prefix netip.Prefix) *reason.Reason {
	owner := n.ownerOf(prefix)
	if owner == "" {
		return nil
	}
	hint := ""
	if (networks{nodes: n.nodes}).ownerOf(prefix) == owner {
		hint = ". If the load balancer has put this address on an interface of the node, start the kubelet with " +
			"--node-ip instead"
	}
	return reason.Errorf(reason.RangeInvalid,
		"%s overlaps with %s; set the %s annotation on namespace %s to a range that nothing else uses%s",
		prefix, owner, v1alpha1.CIDRAnnotation, namespace, hint)
}

// splitRanges splits the value of v1alpha1.SourceRangesAnnotation into its entries.
func splitRanges(text string) []string {
	var ranges []string
	for entry := range strings.SplitSeq(text, ",") {
		if entry = strings.TrimSpace(entry); entry != "" {
			ranges = append(ranges, entry)
		}
	}
	return ranges
}

// sourceRangesProblem returns why the source ranges can't be used with a namespace's range, or nil if they can. They
// must include the cluster's own pods and nodes, because kube-proxy also applies them to clients inside the cluster
// (measured with 1.37.2), and could otherwise cut the mons off from each other.
func (n networks) sourceRangesProblem(namespace, text string, prefix netip.Prefix) *reason.Reason {
	refuse := func(format string, args ...any) *reason.Reason {
		return reason.Errorf(reason.RangeInvalid, "annotation %s of namespace %s %s",
			v1alpha1.SourceRangesAnnotation, namespace, fmt.Sprintf(format, args...))
	}
	entries := splitRanges(text)
	if len(entries) == 0 {
		return nil
	}
	if len(entries) > inventory.MaxSourceRanges {
		return refuse("has more than %d ranges: combine them", inventory.MaxSourceRanges)
	}
	var sources []netip.Prefix
	for _, entry := range entries {
		source, err := netip.ParsePrefix(entry)
		if err != nil || source != source.Masked() {
			return refuse("contains %q: use CIDRs with their network address, such as 192.168.0.0/24,10.244.0.0/16",
				reason.Shorten(entry, 64))
		}
		sources = append(sources, source)
	}
	isOfFamily := func(used network) bool { return used.prefix.Addr().Is4() == prefix.Addr().Is4() }
	if !slices.ContainsFunc(n.pods, isOfFamily) {
		return refuse("must include the pod network, but no node reports that network: set --pod-cidr " +
			"(the Helm value range.podCIDRs)")
	}
	for _, used := range slices.Concat(n.pods, n.nodes, n.clients) {
		isIncluded := slices.ContainsFunc(sources, func(source netip.Prefix) bool {
			return covers(source, used.prefix)
		})
		if isOfFamily(used) && !isIncluded {
			return refuse("doesn't include %s: add the whole pod network and node network of this cluster", used)
		}
	}
	return nil
}
