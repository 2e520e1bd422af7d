package plugintest

import (
	"context"
	"encoding/json"
	"net/http"
	"path"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// WithoutInstall serves the API of a cluster without rook-clusterset. It only has the namespace rook-ceph.
func WithoutInstall(w http.ResponseWriter, r *http.Request) {
	group := func(name string) metav1.APIGroup {
		v1 := metav1.GroupVersionForDiscovery{GroupVersion: name + "/v1", Version: "v1"}
		return metav1.APIGroup{Name: name, Versions: []metav1.GroupVersionForDiscovery{v1}, PreferredVersion: v1}
	}
	resources := func(all ...metav1.APIResource) metav1.APIResourceList {
		return metav1.APIResourceList{APIResources: all}
	}
	answer, found := map[string]any{
		"/version": version.Info{Major: "1", Minor: "34", GitVersion: "v1.34.2"},
		"/api":     metav1.APIVersions{Versions: []string{"v1"}},
		"/apis": metav1.APIGroupList{
			Groups: []metav1.APIGroup{group("apps"), group("ceph.rook.io"), group("admissionregistration.k8s.io")},
		},
		"/api/v1": resources(
			metav1.APIResource{Name: "namespaces", Kind: "Namespace"},
			metav1.APIResource{Name: "services", Kind: "Service", Namespaced: true},
			metav1.APIResource{Name: "configmaps", Kind: "ConfigMap", Namespaced: true},
		),
		"/apis/apps/v1": resources(metav1.APIResource{Name: "deployments", Kind: "Deployment", Namespaced: true}),
		"/apis/admissionregistration.k8s.io/v1": resources(
			metav1.APIResource{Name: "mutatingwebhookconfigurations", Kind: "MutatingWebhookConfiguration"}),
		"/api/v1/namespaces/default":   corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "default"}},
		"/api/v1/namespaces/rook-ceph": corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "rook-ceph"}},
	}[r.URL.Path]
	w.Header().Set("Content-Type", "application/json")
	switch path.Base(r.URL.Path) {
	case "namespaces", "services", "configmaps", "deployments", "mutatingwebhookconfigurations":
		answer, found = metav1.List{}, true
	}
	if !found {
		w.WriteHeader(http.StatusNotFound)
		answer = metav1.Status{
			Status: metav1.StatusFailure, Reason: metav1.StatusReasonNotFound, Code: http.StatusNotFound,
		}
	}
	_ = json.NewEncoder(w).Encode(answer)
}

// InstalledIn returns a client for which the webhook configuration names the namespace.
func InstalledIn(namespace string, api client.WithWatch) client.Client {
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
