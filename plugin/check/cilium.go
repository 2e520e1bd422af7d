package check

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/network/cilium"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// CiliumCheck is the name of the check for the settings and policies that work differently with Cilium.
const CiliumCheck = "cilium"

// ciliumExample is the name of both CiliumNetworkPolicies in examples/network-policy.
const ciliumExample = "allow-rook-clusterset"

// guardedPods are the pods of a namespace that nodes have to reach, with the policies of that namespace.
type guardedPods struct {
	namespace string
	// description names the pods, and clients those who would be shut out.
	description, clients string
	labels               []labels.Set
	policies             []networkingv1.NetworkPolicy
	// ciliumPolicies has the names of the CiliumNetworkPolicies.
	ciliumPolicies []string
}

func checkCilium(ctx context.Context, e *Env) (outcome.Outcome, error) {
	config, err := cilium.Read(ctx, e.Client)
	if err != nil {
		return outcome.Outcome{}, err
	}
	if config == nil {
		return outcome.Pass("not needed, because Cilium is not installed"), nil
	}
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	all := []guardedPods{{
		namespace: e.ManagerNamespace, description: "the webhook", clients: "API servers on other nodes",
		labels: []labels.Set{{"app.kubernetes.io/name": v1alpha1.Name}},
	}}
	for _, namespace := range namespaces {
		daemons, err := e.readDaemonPods(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		all = append(all, daemons)
	}
	for i := range all {
		if err := e.addPolicies(ctx, &all[i]); err != nil {
			return outcome.Outcome{}, err
		}
	}
	return ciliumOutcome(*config, e.Settings, all), nil
}

// readDaemonPods reads the labels of one mon and one OSD.
func (e *Env) readDaemonPods(ctx context.Context, namespace string) (guardedPods, error) {
	pods := guardedPods{
		namespace: namespace, description: "Ceph's daemons", clients: "the peer, and the CSI driver on other nodes",
	}
	for _, app := range []string{rook.MonApp, rook.OSDApp} {
		found := &appsv1.DeploymentList{}
		err := e.Client.List(ctx, found, client.InNamespace(namespace), client.MatchingLabels{rook.AppLabel: app},
			client.Limit(1))
		if err != nil {
			return guardedPods{}, kube.Failed(err, "list the Deployments of daemons")
		}
		podLabels := labels.Set{rook.AppLabel: app}
		if len(found.Items) > 0 {
			podLabels = found.Items[0].Spec.Template.Labels
		}
		pods.labels = append(pods.labels, podLabels)
	}
	return pods, nil
}

func (e *Env) addPolicies(ctx context.Context, pods *guardedPods) error {
	policies := &networkingv1.NetworkPolicyList{}
	if err := e.Client.List(ctx, policies, client.InNamespace(pods.namespace)); err != nil {
		return kube.Failed(err, "list the NetworkPolicies of namespace %s", pods.namespace)
	}
	pods.policies = policies.Items
	ofCilium := &unstructured.UnstructuredList{}
	ofCilium.SetAPIVersion("cilium.io/v2")
	ofCilium.SetKind("CiliumNetworkPolicyList")
	if err := e.Client.List(ctx, ofCilium, client.InNamespace(pods.namespace)); err != nil && !kube.Absent(err) {
		return kube.Failed(err, "list the CiliumNetworkPolicies of namespace %s", pods.namespace)
	}
	for i := range ofCilium.Items {
		pods.ciliumPolicies = append(pods.ciliumPolicies, ofCilium.Items[i].GetName())
	}
	return nil
}

// ciliumOutcome reports all risks together, so that one that the admin has accepted doesn't hide another. The range of
// the peer isn't known here, but it is usually among those that the installation allows.
func ciliumOutcome(config cilium.Config, settings v1alpha1.ManagerSettings, all []guardedPods) outcome.Outcome {
	var risks, remedies []string
	for _, pods := range all {
		if risk := pods.risk(); risk != "" {
			risks = append(risks, risk)
		}
	}
	if len(risks) > 0 {
		remedies = append(remedies, "Add the CiliumNetworkPolicy "+ciliumExample+" from examples/network-policy to "+
			"each of these namespaces ("+cilium.Docs+").")
	}
	allowed, _ := resolver.ParseCIDRs(settings.RangeCIDRs...)
	if found, isAtRisk := config.ReturnPath(allowed); isAtRisk {
		risks, remedies = append(risks, found.Found), append(remedies, found.Do.Words)
	}
	switch {
	case len(risks) > 0:
		return outcome.Warn(strings.Join(remedies, " "), "%s", strings.Join(risks, ". "))
	case config.ReplacesKubeProxy:
		return outcome.Pass("Cilium replaces kube-proxy, and none of its settings is known to cut off Ceph's clients")
	}
	return outcome.Pass("Cilium is installed, and none of its settings is known to cut off Ceph's clients")
}

// risk returns why the policies may keep nodes away from the pods, or "". Policies only add to what is allowed, so the
// others don't matter once our example is there.
func (p guardedPods) risk() string {
	if slices.Contains(p.ciliumPolicies, ciliumExample) {
		return ""
	}
	for i := range p.policies {
		if policy := &p.policies[i]; p.reliesOnIPBlock(policy.Spec) {
			return fmt.Sprintf("NetworkPolicy %s/%s admits clients to %s by ipBlock, but Cilium doesn't match nodes "+
				"that way, so it can shut out %s", p.namespace, policy.Name, p.description, p.clients)
		}
	}
	if len(p.ciliumPolicies) > 0 {
		return fmt.Sprintf("CiliumNetworkPolicy %s/%s can shut out %s if it selects %s, which this check doesn't "+
			"examine", p.namespace, p.ciliumPolicies[0], p.clients, p.description)
	}
	return ""
}

func (p guardedPods) reliesOnIPBlock(spec networkingv1.NetworkPolicySpec) bool {
	selector, err := metav1.LabelSelectorAsSelector(&spec.PodSelector)
	if err != nil || !slices.ContainsFunc(p.labels, func(set labels.Set) bool { return selector.Matches(set) }) {
		return false
	}
	return slices.ContainsFunc(spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		return slices.ContainsFunc(rule.From, func(peer networkingv1.NetworkPolicyPeer) bool {
			return peer.IPBlock != nil
		})
	})
}
