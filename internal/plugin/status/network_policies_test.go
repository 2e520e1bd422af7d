package status

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"
)

func TestNetworkPoliciesThatKeepTheLeaderOut(t *testing.T) {
	policy := func(spec string) networkingv1.NetworkPolicy {
		p := networkingv1.NetworkPolicy{}
		p.Name = "policy"
		require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &p.Spec))
		return p
	}
	allowing := func(rule string) networkingv1.NetworkPolicy {
		return policy("{policyTypes: [Ingress], ingress: [" + rule + "]}")
	}
	text, err := os.ReadFile("../../../examples/network-policy/ceph-daemons.yaml")
	require.NoError(t, err)
	var example networkingv1.NetworkPolicy
	require.NoError(t, yaml.UnmarshalStrict(text, &example))
	// An ipBlock would count as letting everyone in.
	example.Spec.Ingress[0].From = example.Spec.Ingress[0].From[:1]
	deny := policy("{policyTypes: [Ingress]}")
	type policies = []networkingv1.NetworkPolicy
	for name, c := range map[string]struct {
		ofRook, ofLeader policies
		isDenied         bool
	}{
		"none":                       {},
		"deny by default":            {ofRook: policies{deny}, isDenied: true},
		"with our example":           {ofRook: policies{deny, example}},
		"only Rook's own pods":       {ofRook: policies{allowing("{from: [{podSelector: {}}]}")}, isDenied: true},
		"all namespaces":             {ofRook: policies{allowing("{from: [{namespaceSelector: {}}]}")}},
		"another port":               {ofRook: policies{allowing("{ports: [{port: 9283}]}")}, isDenied: true},
		"UDP":                        {ofRook: policies{allowing("{ports: [{protocol: UDP}]}")}, isDenied: true},
		"a range of ports":           {ofRook: policies{allowing("{ports: [{port: 6000, endPort: 7300}]}")}},
		"the leader takes none in":   {ofLeader: policies{deny}},
		"the leader may not connect": {ofLeader: policies{policy("{policyTypes: [Egress]}")}, isDenied: true},
		"the policy is for other pods": {
			ofRook: policies{policy("{policyTypes: [Ingress], podSelector: {matchLabels: {app: rook-ceph-rgw}}}")},
		},
	} {
		t.Run(name, func(t *testing.T) {
			leader := endpoint{
				namespace: "rook-clusterset", labels: labels.Set{"app.kubernetes.io/name": "rook-clusterset"},
				namespaceLabels: labels.Set{"kubernetes.io/metadata.name": "rook-clusterset"}, policies: c.ofLeader,
			}
			osd := endpoint{namespace: "rook-ceph", labels: labels.Set{"app": "rook-ceph-osd"}, policies: c.ofRook}
			require.Equal(t, c.isDenied, len(deniedBy(leader, osd, 6800)) > 0)
		})
	}
}
