package loadbalancer

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

// network is a range or a single address that something else in the cluster has.
type network struct {
	prefix netip.Prefix
	// owner names it in messages, for example: the pod network of node n1.
	owner string
}

func (n network) String() string {
	if n.prefix.IsSingleIP() {
		return fmt.Sprintf("%s (%s)", n.prefix.Addr(), n.owner)
	}
	return fmt.Sprintf("%s (%s)", n.prefix, n.owner)
}

// networks are the addresses that are in use in the cluster, apart from those of one namespace.
type networks struct {
	pods, nodes []network
	// clients are the pods of the namespace itself. They are only read if it has source ranges.
	clients []network
	// others are the networks of Services, the external addresses of nodes, and the addresses of other namespaces.
	others []network
	// routed are the addresses that the leader serves for other namespaces.
	routed []network
	// held names the other Service that has an address in its status.
	held map[netip.Addr]string
}

// ownerOf returns the first network that overlaps with the range, or "".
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

// overlapProblem returns why the range of a namespace cannot be used beside the networks, or nil. kube-proxy would take
// their traffic.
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

// splitRanges returns the entries of v1alpha1.SourceRangesAnnotation.
func splitRanges(text string) []string {
	var ranges []string
	for entry := range strings.SplitSeq(text, ",") {
		if entry = strings.TrimSpace(entry); entry != "" {
			ranges = append(ranges, entry)
		}
	}
	return ranges
}

// sourceRangesProblem returns why the source ranges cannot be used for the range of a namespace, or nil. kube-proxy
// also applies them to clients in the cluster (measured with 1.37.2), so they could cut off the mons from each other.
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
			"(the Helm value loadBalancer.podCIDRs)")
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
