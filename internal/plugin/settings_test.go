package plugin

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// installedIn returns a client for which the webhook configuration names the namespace.
func installedIn(namespace string, api client.WithWatch) client.Client {
	hooks := []admissionregistrationv1.MutatingWebhook{{ClientConfig: admissionregistrationv1.WebhookClientConfig{
		Service: &admissionregistrationv1.ServiceReference{Namespace: namespace},
	}}}
	return interceptor.NewClient(api, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if found, ok := list.(*admissionregistrationv1.MutatingWebhookConfigurationList); ok {
				found.Items = []admissionregistrationv1.MutatingWebhookConfiguration{{Webhooks: hooks}}
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	})
}

func TestCommandsUseThePublishedSettings(t *testing.T) {
	const (
		slack   = "If the mon is not replaced 7m0s later"
		assumed = "the default settings of the manager are assumed"
	)
	for name, tc := range map[string]struct {
		// published is empty if no leader has run yet.
		namespace, published string
		hasSlack, isAssumed  bool
	}{
		"the manager has the defaults":  {namespace: v1alpha1.Name, published: `{}`},
		"it has another setting":        {namespace: v1alpha1.Name, published: `{"migrateSlack": "7m"}`, hasSlack: true},
		"another namespace is used":     {namespace: "tools", published: `{"migrateSlack": "7m"}`, hasSlack: true},
		"no settings are published yet": {namespace: v1alpha1.Name, isAssumed: true},
	} {
		t.Run(name, func(t *testing.T) {
			settings := &corev1.ConfigMap{}
			settings.Namespace = tc.namespace
			settings.Name = v1alpha1.SettingsName
			if tc.published != "" {
				settings.Data = map[string]string{v1alpha1.SettingsKey: tc.published}
			}
			deployment := &appsv1.Deployment{
				ObjectMeta: metav1.ObjectMeta{Namespace: tc.namespace, Name: v1alpha1.Name},
			}
			service := &corev1.Service{
				ObjectMeta: metav1.ObjectMeta{
					Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{"app": "rook-ceph-mon"},
				},
				Spec: corev1.ServiceSpec{ClusterIP: clusterIP, ClusterIPs: []string{clusterIP}},
			}
			oldMon := daemonObjects{export: exported(nil), valid: "True", advertised: clusterIP, listed: clusterIP}
			c := connect(t.Context(), installedIn(tc.namespace, oldMon.stored(t, settings, deployment, service)), "")

			form, err := gatherStatus(t.Context(), c, "rook-ceph", nil)
			require.NoError(t, err)
			warnings := strings.Join(form.Warnings, "\n")
			require.Equal(t, tc.isAssumed, strings.Contains(warnings, assumed), warnings)

			c.namespace = "rook-ceph"
			plans, err := c.readPlans(t.Context())
			require.NoError(t, err)
			var plan bytes.Buffer
			require.NoError(t, printPlans(&plan, as(""), plans))
			words := strings.Join(strings.Fields(plan.String()), " ")
			require.Equal(t, tc.hasSlack, strings.Contains(words, slack), words)
		})
	}
}
