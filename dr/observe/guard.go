package observe

import (
	"context"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// Guard is the admission policy that refuses a new PVC which would shadow a standby copy. It is installed with the
// volume agent, which lists the names of the standby PVCs for it in a StandbyClaims object.
type Guard struct {
	// HasPolicy is true if the policy exists, and HasBinding if a binding makes it deny requests with the agent's list.
	HasPolicy, HasBinding bool
	// Volumes is the agent's list. It is nil if that doesn't exist.
	Volumes map[string]string
}

// readGuard reads the guard of the site's cluster once.
func readGuard(ctx context.Context, s *Site) {
	guard, err := Once(s.Side, "guard", func() (*Guard, error) {
		return fetchGuard(ctx, s.Cluster.Client, s.RookNamespace)
	})
	if apierrors.IsForbidden(err) {
		s.NotChecked = append(s.NotChecked, volume.Guard)
	} else if s.keep(s.Cluster.Unreadable("read the guard of the standby PVCs", err)) {
		s.Guard = guard
	}
}

func fetchGuard(ctx context.Context, c client.Client, rookNamespace string) (*Guard, error) {
	name := client.ObjectKey{Name: v1alpha1.GuardPolicyName}
	policyErr := c.Get(ctx, name, &admissionregistrationv1.ValidatingAdmissionPolicy{})
	if err := ignoreAbsent(policyErr); err != nil {
		return nil, err
	}
	binding := &admissionregistrationv1.ValidatingAdmissionPolicyBinding{}
	if err := ignoreAbsent(c.Get(ctx, name, binding)); err != nil {
		return nil, err
	}
	// The plugin's scheme only has the built-in kinds.
	list := &unstructured.Unstructured{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("StandbyClaims"))
	err := c.Get(ctx, client.ObjectKey{Namespace: rookNamespace, Name: v1alpha1.AgentName}, list)
	if err := ignoreAbsent(err); err != nil {
		return nil, err
	}

	params := ptr.Deref(binding.Spec.ParamRef, admissionregistrationv1.ParamRef{})
	bindsPolicy := binding.Spec.PolicyName == v1alpha1.GuardPolicyName
	readsList := params.Namespace == rookNamespace && params.Name == v1alpha1.AgentName
	denies := slices.Contains(binding.Spec.ValidationActions, admissionregistrationv1.Deny)
	volumes, _, _ := unstructured.NestedStringMap(list.Object, "volumes")
	return &Guard{HasPolicy: policyErr == nil, HasBinding: bindsPolicy && readsList && denies, Volumes: volumes}, nil
}

// ignoreAbsent returns nil if the object or its whole API doesn't exist.
func ignoreAbsent(err error) error {
	if kube.Absent(err) {
		return nil
	}
	return client.IgnoreNotFound(err)
}
