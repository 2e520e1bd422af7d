package manifests

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// enforceAdmissions does what the admissions enforcer of AKS does to the webhooks (github.com/Azure/AKS/issues/1771).
func enforceAdmissions(t *testing.T, admin client.Client, name string) {
	t.Helper()
	found := &admissionregistrationv1.MutatingWebhookConfiguration{}
	require.NoError(t, admin.Get(t.Context(), client.ObjectKey{Name: name}, found))
	if found.Annotations["admissions.enforcer/disabled"] == "true" {
		return
	}
	for i := range found.Webhooks {
		selector := found.Webhooks[i].NamespaceSelector
		selector.MatchExpressions = append(selector.MatchExpressions,
			metav1.LabelSelectorRequirement{
				Key: "control-plane", Operator: metav1.LabelSelectorOpNotIn, Values: []string{"true"},
			},
			metav1.LabelSelectorRequirement{
				Key: "kubernetes.azure.com/managedby", Operator: metav1.LabelSelectorOpNotIn, Values: []string{"aks"},
			})
	}
	require.NoError(t, admin.Update(t.Context(), found, client.FieldOwner("admissionsenforcer")))
}

// Helm 4 and `kubectl apply --server-side` apply without force, so they can't change a selector that AKS has changed.
func TestNamespacesCanBeChangedOnAKS(t *testing.T) {
	_, admin := apiServer(t)
	current := one[*admissionregistrationv1.MutatingWebhookConfiguration](t, "rook-clusterset")
	current.Name = "upgraded"
	current.SetGroupVersionKind(admissionregistrationv1.SchemeGroupVersion.WithKind("MutatingWebhookConfiguration"))
	apply := func(c *admissionregistrationv1.MutatingWebhookConfiguration) error {
		object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(c)
		require.NoError(t, err)
		return admin.Apply(t.Context(),
			client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: object}),
			client.FieldOwner("helm"))
	}
	require.NoError(t, apply(current))
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), current)) })
	enforceAdmissions(t, admin, current.Name)
	changed := current.DeepCopy()
	for _, hook := range changed.Webhooks {
		nameTestNamespaces(hook.NamespaceSelector)
	}
	require.NoError(t, apply(changed))

	changed.Annotations = nil
	require.NoError(t, apply(changed))
	enforceAdmissions(t, admin, current.Name)
	require.ErrorContains(t, apply(current), "conflict", "the annotation is what keeps AKS from changing the selectors")
}
