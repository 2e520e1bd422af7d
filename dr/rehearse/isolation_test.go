package rehearse

import (
	"testing"

	"github.com/stretchr/testify/require"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/yaml"
)

func policyWith(t *testing.T, name, spec string) networkingv1.NetworkPolicy {
	t.Helper()
	policy := networkingv1.NetworkPolicy{Name: name}
	require.NoError(t, yaml.UnmarshalStrict([]byte(spec), &policy.Spec))
	return policy
}

func TestIsolationNeedsAnEgressPolicyForAllPods(t *testing.T) {
	require.False(t, isolationOf(nil).isIsolated())
	for spec, want := range map[string]bool{
		`{policyTypes: [Egress]}`: true,
		`{policyTypes: [Ingress, Egress], podSelector: {matchLabels: {}}}`:   true,
		`{policyTypes: [Egress], egress: [{to: [{podSelector: {}}]}]}`:       true,
		`{policyTypes: [Egress], egress: [{}]}`:                              false,
		`{policyTypes: [Ingress]}`:                                           false,
		`{policyTypes: [Egress], podSelector: {matchLabels: {app: mailer}}}`: false,

		`{policyTypes: [Egress], podSelector: {matchExpressions: [{key: app, operator: Exists}]}}`: false,
	} {
		other := policyWith(t, "other", `{policyTypes: [Ingress]}`)
		policies := []networkingv1.NetworkPolicy{policyWith(t, "first", spec), other}
		require.Equal(t, want, isolationOf(policies).isIsolated(), spec)
	}
}

func TestARuleOfAnyPolicyCanOpenTheWayOut(t *testing.T) {
	for _, c := range []struct {
		rules string
		opens bool
	}{
		{`{to: [{podSelector: {}}, {namespaceSelector: {}}]}`, false},
		{`{to: [{ipBlock: {cidr: 10.0.0.0/8}}, {ipBlock: {cidr: 172.31.0.1/32}}]}`, false},
		{`{to: [{ipBlock: {cidr: 192.168.4.0/24}}, {ipBlock: {cidr: "fd00::/8"}}]}`, false},
		{`{ports: [{protocol: UDP, port: 53}, {protocol: TCP, port: 53, endPort: 53}]}`, false},
		{`{to: [{ipBlock: {cidr: 0.0.0.0/0}}], ports: [{port: 53}]}`, false},
		{`{}`, true},
		{`{to: []}`, true},
		{`{ports: [{port: 25}]}`, true},
		{`{ports: [{port: 53}, {port: 443}]}`, true},
		{`{ports: [{port: 53, endPort: 587}]}`, true},
		{`{ports: [{protocol: TCP}]}`, true},
		{`{ports: [{port: smtp}]}`, true},
		{`{ports: [{port: 53}]}, {ports: [{port: 25}]}`, true},
		{`{to: [{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}]}`, true},
		{`{to: [{ipBlock: {cidr: "::/0"}}]}`, true},
		{`{to: [{ipBlock: {cidr: 10.0.0.0/7}}]}`, true},
		{`{to: [{ipBlock: {cidr: 172.32.0.0/16}}]}`, true},
		{`{to: [{podSelector: {}}, {ipBlock: {cidr: 203.0.113.7/32}}]}`, true},
		{`{to: [{ipBlock: {cidr: 010.0.0.0/8}}]}`, true},
	} {
		spec := `{policyTypes: [Egress], podSelector: {matchLabels: {app: mailer}}, egress: [` + c.rules + `]}`
		want := isolation{restrictsAllPods: true}
		if c.opens {
			want.openedBy = "mailer"
		}
		got := isolationOf([]networkingv1.NetworkPolicy{policyWith(t, "mailer", spec), *newPolicy("trial")})
		require.Equal(t, want, got, c.rules)
	}
}
