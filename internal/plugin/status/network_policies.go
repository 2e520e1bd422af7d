package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// endpoint is a pod at one end of a connection, as NetworkPolicies see it.
type endpoint struct {
	namespace               string
	labels, namespaceLabels labels.Set
	// policies are all of its namespace.
	policies []networkingv1.NetworkPolicy
}

// readClosedPorts reports the NetworkPolicies that would keep the leader from checking the daemons. The leader only
// finds that out itself after the migration has begun.
func readClosedPorts(ctx context.Context, c cluster.Connection, in method.Input) (blockers []blocker, _ error) {
	leader, err := readEndpoint(ctx, c, c.ManagerNamespace)
	if err != nil {
		return nil, err
	}
	daemon, err := readEndpoint(ctx, c, in.Namespace)
	if err != nil {
		return nil, err
	}
	if len(leader.policies)+len(daemon.policies) == 0 {
		return nil, nil
	}
	leader.labels = labels.Merge(labels.Set{"app.kubernetes.io/name": v1alpha1.Name}, c.Manager.Spec.Template.Labels)
	for _, kind := range []rook.Type{rook.Mon, rook.OSD, rook.MDS} {
		d, remains := inventory.Find(in.Remaining(), func(d inventory.Daemon) bool { return d.Daemon.Type == kind })
		if !remains {
			continue
		}
		route := reach.RouteTo(*in.Cluster, d.Observed)
		port, allow, isChecked := route.Ports[0], route.Allow(), in.ChecksAddress(d)
		if kind == rook.Mon {
			port, allow = method.Endpoint(d, d.Address).Port(), reach.AllowMons()
			isChecked = !in.MethodFor(kind).Outlook(in, 1).Replaces
		}
		deployment := &appsv1.Deployment{}
		if err := c.Get(ctx, d.Daemon.Key(), deployment); err != nil {
			return nil, fmt.Errorf("read Deployment %s: %w", d.Daemon.Key(), err)
		}
		daemon.labels = deployment.Spec.Template.Labels
		if names := deniedBy(leader, daemon, int32(port)); len(names) > 0 && isChecked {
			blockers = append(blockers, blocker{
				Code: reason.AddressUnchecked, Remedy: reason.AddressUnchecked.Remedy(in.Namespace, ""),
				Message: fmt.Sprintf("NetworkPolicy %s would keep rook-clusterset from checking the new addresses: %s.",
					strings.Join(names, ", "), allow),
			})
		}
	}
	return blockers, nil
}

func readEndpoint(ctx context.Context, c client.Reader, name string) (endpoint, error) {
	policies := &networkingv1.NetworkPolicyList{}
	if err := c.List(ctx, policies, client.InNamespace(name)); err != nil {
		return endpoint{}, fmt.Errorf("list the NetworkPolicies of namespace %s: %w", name, err)
	}
	namespace := &corev1.Namespace{}
	if err := c.Get(ctx, client.ObjectKey{Name: name}, namespace); client.IgnoreNotFound(err) != nil {
		return endpoint{}, fmt.Errorf("read namespace %s: %w", name, err)
	}
	return endpoint{
		namespace: name, policies: policies.Items,
		namespaceLabels: labels.Merge(namespace.Labels, labels.Set{corev1.LabelMetadataName: name}),
	}, nil
}

// deniedBy returns the NetworkPolicies that isolate one end of a TCP connection, if none of them allows it.
func deniedBy(from, to endpoint, port int32) []string {
	ingress := to.isolatedBy(networkingv1.PolicyTypeIngress, func(spec networkingv1.NetworkPolicySpec) bool {
		return slices.ContainsFunc(spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
			return allowsPort(rule.Ports, port) && from.isAmong(rule.From, to.namespace)
		})
	})
	egress := from.isolatedBy(networkingv1.PolicyTypeEgress, func(spec networkingv1.NetworkPolicySpec) bool {
		return slices.ContainsFunc(spec.Egress, func(rule networkingv1.NetworkPolicyEgressRule) bool {
			return allowsPort(rule.Ports, port) && to.isAmong(rule.To, from.namespace)
		})
	})
	return append(ingress, egress...)
}

func (e endpoint) isolatedBy(
	direction networkingv1.PolicyType, allows func(networkingv1.NetworkPolicySpec) bool,
) (names []string) {
	for i := range e.policies {
		spec := e.policies[i].Spec
		if !slices.Contains(spec.PolicyTypes, direction) || !selects(&spec.PodSelector, e.labels) {
			continue
		}
		if allows(spec) {
			return nil
		}
		names = append(names, e.namespace+"/"+e.policies[i].Name)
	}
	return names
}

// isAmong returns whether the peers of a rule in this namespace include the pod. An ipBlock counts as including it,
// because the network plugin decides which address a policy sees.
func (e endpoint) isAmong(peers []networkingv1.NetworkPolicyPeer, namespace string) bool {
	return len(peers) == 0 || slices.ContainsFunc(peers, func(peer networkingv1.NetworkPolicyPeer) bool {
		isInNamespace := e.namespace == namespace
		if peer.NamespaceSelector != nil {
			isInNamespace = selects(peer.NamespaceSelector, e.namespaceLabels)
		}
		return peer.IPBlock != nil || isInNamespace && (peer.PodSelector == nil || selects(peer.PodSelector, e.labels))
	})
}

// allowsPort counts a named port as the right one.
func allowsPort(ports []networkingv1.NetworkPolicyPort, port int32) bool {
	return len(ports) == 0 || slices.ContainsFunc(ports, func(p networkingv1.NetworkPolicyPort) bool {
		if ptr.Deref(p.Protocol, corev1.ProtocolTCP) != corev1.ProtocolTCP {
			return false
		}
		if p.Port == nil || p.Port.Type == intstr.String {
			return true
		}
		return p.Port.IntVal <= port && port <= ptr.Deref(p.EndPort, p.Port.IntVal)
	})
}

func selects(selector *metav1.LabelSelector, set labels.Set) bool {
	// The API server has validated the selector.
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(set)
}
