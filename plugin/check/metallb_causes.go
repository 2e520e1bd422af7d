package check

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
)

// unannounced is why MetalLB doesn't announce an address, and what to do about it.
type unannounced struct{ cause, remedy string }

// outcome reports each cause once, with the first Service that it affects.
func (m metalLB) outcome(assigned []assignedService) outcome.Outcome {
	var causes []unannounced
	affected := map[unannounced][]string{}
	for _, service := range assigned {
		why := m.whyUnannounced(service)
		if why.cause == "" {
			continue
		}
		if affected[why] == nil {
			causes = append(causes, why)
		}
		affected[why] = append(affected[why], service.Namespace+"/"+service.Name)
	}
	if len(causes) == 0 {
		return outcome.Pass("MetalLB is set up to announce the addresses, but only probe can test the route to them")
	}
	var found, remedies []string
	for _, why := range causes {
		subject := "the address of Service " + affected[why][0]
		if more := len(affected[why]) - 1; more > 0 {
			subject = fmt.Sprintf("the addresses of Service %s and %d more", affected[why][0], more)
		}
		found = append(found, fmt.Sprintf("MetalLB doesn't announce %s, because %s", subject, why.cause))
		if !slices.Contains(remedies, why.remedy) {
			remedies = append(remedies, why.remedy)
		}
	}
	return outcome.Warn(strings.Join(remedies, " "),
		"%s. Clients in this cluster aren't affected, but peers can't connect", strings.Join(found, ". "))
}

// whyUnannounced returns the first reason why no node announces the address of a Service, or the zero value. The rules
// are those of MetalLB's speaker (read in 0.16).
func (m metalLB) whyUnannounced(service assignedService) unannounced {
	advertisements := m.advertisementsOf(service)
	if len(advertisements) == 0 {
		return unannounced{
			"no L2Advertisement or BGPAdvertisement applies to its IPAddressPool " + service.pool,
			"Create an advertisement for the pool in MetalLB's namespace, and make sure that any serviceSelectors " +
				"match the Services (" + advice.Docs + "set-up/range.md#metallb).",
		}
	}
	if advertisements = slices.DeleteFunc(advertisements, m.lacksPeer); len(advertisements) == 0 {
		return unannounced{
			"the BGPAdvertisement of its IPAddressPool " + service.pool + " has no BGPPeer to announce it to",
			"Create a BGPPeer for your router in MetalLB's namespace, and make sure that any peers that the " +
				"advertisement lists exist (" + advice.Docs + "set-up/range.md#metallb).",
		}
	}
	if len(service.podNodes) == 0 {
		// The daemon has no pod, so there is nothing to announce, and Ceph itself reports the daemon.
		return unannounced{}
	}
	if why := m.whyNoNode(service, advertisements); why.cause != "" {
		return why
	}
	usesBGP := slices.ContainsFunc(advertisements, func(a metalLBObject) bool { return a.Kind != l2Advertisement })
	// A ServiceL2Status can outlive its speaker, so only its absence proves anything.
	hasStatus := slices.ContainsFunc(m.l2Statuses, func(s metalLBObject) bool {
		return s.Status.ServiceNamespace == service.Namespace && s.Status.ServiceName == service.Name
	})
	if m.hasL2Statuses && !usesBGP && !hasStatus {
		return unannounced{
			"no speaker has created a ServiceL2Status for it",
			"If the daemon has only just started, check again. Otherwise, read the logs of MetalLB's speakers.",
		}
	}
	return unannounced{}
}

// advertisementsOf returns the advertisements that apply to a Service and to its pool.
func (m metalLB) advertisementsOf(service assignedService) (found []metalLBObject) {
	for _, pool := range m.pools {
		if pool.Name != service.pool {
			continue
		}
		for _, a := range m.advertisements {
			selectsService := len(a.Spec.ServiceSelectors) == 0 || matchesAny(a.Spec.ServiceSelectors, service.Labels)
			if selectsService && a.covers(pool) {
				found = append(found, a)
			}
		}
	}
	return found
}

// lacksPeer returns whether an advertisement is for BGP, and none of the BGPPeers that it is meant for exists.
func (m metalLB) lacksPeer(a metalLBObject) bool {
	return a.Kind != l2Advertisement && !slices.ContainsFunc(m.peers, func(peer metalLBObject) bool {
		isMeant := len(a.Spec.Peers) == 0 || slices.Contains(a.Spec.Peers, peer.Name)
		return peer.Namespace == a.Namespace && isMeant
	})
}

// covers returns whether an advertisement applies to a pool. MetalLB only reads the objects in its own namespace.
func (o metalLBObject) covers(pool metalLBObject) bool {
	coversAll := len(o.Spec.Pools) == 0 && len(o.Spec.PoolSelectors) == 0
	isSelected := slices.Contains(o.Spec.Pools, pool.Name) || matchesAny(o.Spec.PoolSelectors, pool.Labels)
	isCovered := coversAll || isSelected
	return o.Namespace == pool.Namespace && isCovered
}

// whyNoNode applies each requirement to the nodes that could announce an address, and returns the one that rules out
// the last of them. It returns the zero value if a node meets them all.
func (m metalLB) whyNoNode(service assignedService, advertisements []metalLBObject) unannounced {
	nodes := slices.Clone(m.nodes)
	candidates := "every node that could announce it"
	if service.isLocal {
		nodes = slices.DeleteFunc(nodes, func(n corev1.Node) bool { return !slices.Contains(service.podNodes, n.Name) })
		candidates = "the traffic policy is Local, and the daemon's node " + service.podNodes[0]
	}
	isUnselected := func(node corev1.Node) bool {
		return !slices.ContainsFunc(advertisements, func(a metalLBObject) bool {
			return len(a.Spec.NodeSelectors) == 0 || matchesAny(a.Spec.NodeSelectors, node.Labels)
		})
	}
	for _, rule := range []struct {
		rulesOut        func(corev1.Node) bool
		problem, remedy string
	}{
		{
			isUnselected, "is left out by the nodeSelectors of the advertisements",
			"Extend the nodeSelectors of the pool's advertisement.",
		},
		{
			m.lacksSpeaker, "lacks a ready speaker pod",
			"Check that MetalLB's speaker DaemonSet runs there, and that it tolerates the node's taints.",
		},
		{
			m.isExcluded, "has the label " + corev1.LabelNodeExcludeBalancers,
			"Remove the label, or start MetalLB's speakers with --ignore-exclude-lb.",
		},
		{hasNoNetwork, "has the NetworkUnavailable condition", "Repair the network plugin of the node."},
	} {
		if nodes = slices.DeleteFunc(nodes, rule.rulesOut); len(nodes) == 0 {
			return unannounced{candidates + " " + rule.problem, rule.remedy}
		}
	}
	return unannounced{}
}

func (m metalLB) lacksSpeaker(node corev1.Node) bool {
	return !slices.ContainsFunc(m.speakers, func(pod corev1.Pod) bool { return pod.Spec.NodeName == node.Name })
}

// isExcluded returns whether the node has the label that keeps load balancers away, and its speaker respects that.
func (m metalLB) isExcluded(node corev1.Node) bool {
	_, hasLabel := node.Labels[corev1.LabelNodeExcludeBalancers]
	return hasLabel && !slices.ContainsFunc(m.speakers, func(pod corev1.Pod) bool {
		return pod.Spec.NodeName == node.Name && slices.ContainsFunc(pod.Spec.Containers, ignoresExclusion)
	})
}

func ignoresExclusion(container corev1.Container) bool {
	return slices.ContainsFunc(slices.Concat(container.Command, container.Args), func(arg string) bool {
		return strings.TrimSuffix(strings.TrimLeft(arg, "-"), "=true") == "ignore-exclude-lb"
	})
}

func hasNoNetwork(node corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeNetworkUnavailable && c.Status == corev1.ConditionTrue
	})
}

func matchesAny(selectors []metav1.LabelSelector, set labels.Set) bool {
	return slices.ContainsFunc(selectors, func(s metav1.LabelSelector) bool {
		selector, err := metav1.LabelSelectorAsSelector(&s)
		return err == nil && selector.Matches(set)
	})
}
