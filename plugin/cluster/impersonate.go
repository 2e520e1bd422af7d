package cluster

import (
	"context"
	"errors"
	"fmt"

	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// DryRunAsManager returns a client that impersonates the ServiceAccount of rook-clusterset, and sends every write as a
// dry run. The user's own identity would say little, because admission policies and RBAC treat the two differently.
func (c Connection) DryRunAsManager(ctx context.Context) (client.Client, error) {
	if c.Config == nil {
		return nil, errors.New("this connection can't impersonate a ServiceAccount")
	}
	// The new client replaces the identity from --as, so only this question keeps that identity's limits.
	review := &authorizationv1.SelfSubjectAccessReview{}
	review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{
		Verb: "impersonate", Resource: "serviceaccounts", Namespace: c.ManagerNamespace, Name: v1alpha1.Name,
	}
	if err := c.Create(ctx, review); err != nil {
		return nil, fmt.Errorf("ask for your permissions: %w", err)
	}
	if !review.Status.Allowed {
		return nil, fmt.Errorf("you may not impersonate ServiceAccount %s/%s", c.ManagerNamespace, v1alpha1.Name)
	}
	config := rest.CopyConfig(c.Config)
	config.Impersonate = rest.ImpersonationConfig{
		UserName: "system:serviceaccount:" + c.ManagerNamespace + ":" + v1alpha1.Name,
	}
	api, err := client.New(config, client.Options{Scheme: c.Scheme(), Mapper: c.RESTMapper(), DryRun: new(true)})
	if err != nil {
		return nil, fmt.Errorf("impersonate the ServiceAccount of rook-clusterset: %w", err)
	}
	return api, nil
}
