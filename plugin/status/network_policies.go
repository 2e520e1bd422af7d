package status

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	seePolicies    = " (" + advice.Docs + "set-up/migration.md#network-policies)."
	seeConnections = " (" + advice.Docs + "set-up/install.md#networkpolicies-and-service-meshes)."
)

func (s *surroundings) policies(ctx context.Context, namespace string) []networkingv1.NetworkPolicy {
	policies := &networkingv1.NetworkPolicyList{}
	s.read(ctx, "NetworkPolicies of namespace "+namespace, policies, client.InNamespace(namespace))
	return policies.Items
}

// policyRisks returns one warning if Rook's namespace has NetworkPolicies. What they allow depends on the network
// plugin, so only real connections can tell for certain whether they get in the way.
func policyRisks(ctx context.Context, s *surroundings) []string {
	policies := s.policies(ctx, s.in.Namespace)
	if len(policies) == 0 {
		return nil
	}
	pods := &corev1.PodList{}
	s.read(ctx, "pods of namespace "+s.in.Namespace, pods, client.InNamespace(s.in.Namespace))
	var names []string
	for i := range pods.Items {
		if app := pods.Items[i].Labels[rook.AppLabel]; app == rook.MonApp || app == rook.OSDApp {
			names = append(names, policiesAgainstNodes(policies, pods.Items[i].Labels)...)
		}
	}
	if len(names) == 0 || !s.in.Cluster.WantsGlobalIPs() {
		return []string{"Namespace " + s.in.Namespace + " has NetworkPolicies, so make sure that they let the " +
			"manager, your nodes and the peer reach the daemons" + seePolicies}
	}
	return warnAbout(names, "Namespace "+s.in.Namespace+" has NetworkPolicies that let nothing but pods reach the "+
		"mons or OSDs: %s. With kube-proxy, all connections to global IPs come from the addresses of nodes, so allow "+
		"those with an ipBlock, or clients will be cut off"+seePolicies)
}

// policiesAgainstNodes names the policies that restrict a pod's ingress, unless one of them admits more than pods.
func policiesAgainstNodes(policies []networkingv1.NetworkPolicy, ofPod labels.Set) (names []string) {
	isAddress := func(peer networkingv1.NetworkPolicyPeer) bool { return peer.IPBlock != nil }
	for i := range policies {
		name, spec := policies[i].Name, policies[i].Spec
		selector, err := metav1.LabelSelectorAsSelector(&spec.PodSelector)
		isSelected := err == nil && selector.Matches(ofPod)
		if !isSelected || !slices.Contains(spec.PolicyTypes, networkingv1.PolicyTypeIngress) {
			continue
		}
		for _, rule := range spec.Ingress {
			admitsNodes := len(rule.From) == 0 || slices.ContainsFunc(rule.From, isAddress)
			if admitsNodes && (len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, mayBeOfCeph)) {
				return nil
			}
		}
		names = append(names, name)
	}
	return names
}

// mayBeOfCeph reports whether a rule's port can be one of a mon or an OSD. Only the pod resolves a named port.
func mayBeOfCeph(port networkingv1.NetworkPolicyPort) bool {
	if port.Port == nil || port.Port.StrVal != "" {
		return true
	}
	first, last := port.Port.IntVal, ptr.Deref(port.EndPort, port.Port.IntVal)
	return slices.ContainsFunc([]int32{rook.MonPortV2, rook.MonPortV1, rook.PortV2},
		func(ofCeph int32) bool { return first <= ofCeph && ofCeph <= last })
}

// egressRisks warns of the policies that may keep the leader from testing the new addresses.
func egressRisks(ctx context.Context, s *surroundings) []string {
	if s.managerNamespace == "" {
		return nil
	}
	policies := s.policies(ctx, s.managerNamespace)
	var names []string
	for i := range policies {
		if slices.Contains(policies[i].Spec.PolicyTypes, networkingv1.PolicyTypeEgress) {
			names = append(names, nameOf("NetworkPolicy", &policies[i]))
		}
	}
	return warnAbout(names, "The egress of rook-clusterset's namespace is restricted (%s). The migration waits "+
		"unless its pods may connect to the mons and OSDs"+seeConnections)
}

// meshRisks warns if rook-clusterset's namespace is part of an Istio or Linkerd mesh.
func meshRisks(ctx context.Context, s *surroundings) []string {
	if s.managerNamespace == "" {
		return nil
	}
	namespace, err := kube.Get(ctx, s.Reader, "", s.managerNamespace, "Namespace", &corev1.Namespace{})
	s.errs = append(s.errs, err)
	if namespace == nil {
		return nil
	}
	injection := namespace.Labels["istio-injection"]
	hasRevision := injection == "" && namespace.Labels["istio.io/rev"] != ""
	isInIstio := injection == "enabled" || hasRevision || namespace.Labels["istio.io/dataplane-mode"] == "ambient"
	if !isInIstio && namespace.Annotations["linkerd.io/inject"] != "enabled" {
		return nil
	}
	return []string{"Namespace " + s.managerNamespace + " is part of a service mesh. If the mesh enforces mutual " +
		"TLS, exclude the namespace from it" + seeConnections}
}
