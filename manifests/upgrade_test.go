package manifests

import (
	"context"
	"slices"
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

// Helm 4 and `kubectl apply --server-side` apply without force.
func TestUpgradeAfterAKSHasChangedTheWebhooks(t *testing.T) {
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
	// An older installation selects namespaces only by the label rook-clusterset.io/enabled, and has no heartbeat.
	before := current.DeepCopy()
	before.Webhooks = slices.DeleteFunc(before.Webhooks,
		func(hook admissionregistrationv1.MutatingWebhook) bool { return hook.Name == heartbeat })
	before.Annotations = nil
	for i := range before.Webhooks {
		selector := before.Webhooks[i].NamespaceSelector
		selector.MatchExpressions = selector.MatchExpressions[:1]
	}
	require.NoError(t, apply(before))
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), current)) })
	enforceAdmissions(t, admin, current.Name)
	require.ErrorContains(t, apply(before), "conflict")
	for range 2 {
		require.NoError(t, apply(current))
		enforceAdmissions(t, admin, current.Name)
	}
}
