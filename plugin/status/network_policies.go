package status

import (
	"context"
	"fmt"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// readPolicyWarnings returns one warning if the namespace has NetworkPolicies. What they allow depends on the network
// plugin, so only real connections can tell whether they get in the way.
func readPolicyWarnings(ctx context.Context, c client.Reader, namespace string) ([]string, error) {
	policies := &networkingv1.NetworkPolicyList{}
	if err := c.List(ctx, policies, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("list the NetworkPolicies of namespace %s: %w", namespace, err)
	}
	if len(policies.Items) == 0 {
		return nil, nil
	}
	return []string{fmt.Sprintf("Namespace %s has NetworkPolicies, so make sure that they let the manager, your nodes "+
		"and the peer reach the daemons (%sset-up/migration.md#network-policies).", namespace, advice.Docs)}, nil
}
