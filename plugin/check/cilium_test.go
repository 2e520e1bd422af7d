package check

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/network/cilium"
)

func readExample(t *testing.T, name string) (policy networkingv1.NetworkPolicy) {
	t.Helper()
	text, err := os.ReadFile("../../examples/network-policy/" + name)
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(text, &policy))
	return policy
}

func TestSettingsOfCiliumThatCutOffClients(t *testing.T) {
	byIPBlock := readExample(t, "ceph-daemons.yaml")
	ofOtherPods := *byIPBlock.DeepCopy()
	ofOtherPods.Spec.PodSelector.MatchLabels = map[string]string{"app": "shop"}
	type config = map[string]string
	type policies = []networkingv1.NetworkPolicy
	for name, c := range map[string]struct {
		config         config
		policies       policies
		ciliumPolicies []string
		warning        string
	}{
		"the defaults":                       {},
		"native routing for the pod network": {config: config{"ipv4-native-routing-cidr": "10.244.0.0/16"}},
		"native routing that covers the global IPs": {
			config: config{"ipv4-native-routing-cidr": "10.0.0.0/8"}, warning: "overlaps with the global IPs",
		},
		"no masquerading":           {config: config{"enable-ipv4-masquerade": "false"}, warning: "doesn't masquerade"},
		"our example NetworkPolicy": {policies: policies{byIPBlock}, warning: "the CSI driver on other nodes"},
		"both of our examples": {
			policies: policies{byIPBlock}, ciliumPolicies: []string{readExample(t, "cilium-ceph-daemons.yaml").Name},
		},
		"a NetworkPolicy for other pods": {policies: policies{ofOtherPods}},
		"the admin's own Cilium policy":  {ciliumPolicies: []string{"strict"}, warning: "rook-ceph/strict"},
	} {
		t.Run(name, func(t *testing.T) {
			found := ciliumOutcome(cilium.Parse(c.config),
				v1alpha1.ManagerSettings{RangeCIDRs: []string{"10.200.0.0/16"}},
				[]guardedPods{{
					namespace: "rook-ceph", clients: "the peer, and the CSI driver on other nodes",
					labels:   []labels.Set{{"app": "rook-ceph-mon", "rook_cluster": "rook-ceph"}},
					policies: c.policies, ciliumPolicies: c.ciliumPolicies,
				}})
			require.Equal(t, c.warning != "", found.Verdict == outcome.Warning, found)
			require.Contains(t, found.Found, c.warning)
		})
	}
}
