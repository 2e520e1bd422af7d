package plugin

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// withoutInstall serves the API of a cluster without rook-clusterset. It only has the namespace rook-ceph.
func withoutInstall(w http.ResponseWriter, r *http.Request) {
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

func TestMissingInstallOrNamespaceIsReportedBriefly(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(withoutInstall))
	defer server.Close()
	notInstalled := "error: rook-clusterset is not installed. To install it:\n" +
		"    kubectl --kubeconfig=" + os.DevNull + " --server=" + server.URL + " apply -f manifests/install.yaml\n"
	const notFound = "error: namespace \"typo\" not found\n"
	for command, want := range map[string]struct {
		line string
		code int
	}{
		"status":              {notInstalled, 1},
		"status -n rook-ceph": {notInstalled, 1},
		"status -o json":      {notInstalled, 1},
		"check":               {notInstalled, 1},
		"check -n rook-ceph":  {notInstalled, 1},
		"status -n typo":      {notFound, 2},
		"check -n typo":       {notFound, 2},
		"plan -n typo":        {notFound, 2},
	} {
		t.Run(command, func(t *testing.T) {
			var out, errOut bytes.Buffer
			args := append([]string{"rook-clusterset"}, strings.Fields(command)...)
			code := execute(t, "test", append(args, "--kubeconfig", os.DevNull, "--server", server.URL), nil,
				&out, &errOut)
			require.Equal(t, want.line, errOut.String())
			require.Empty(t, out.String())
			require.Equal(t, want.code, code)
		})
	}

	t.Run("check --pre examines a cluster without rook-clusterset", func(t *testing.T) {
		out, errOut, err := command(t, "", "check", "--pre", "-n", "typo", "--kubeconfig", os.DevNull, "--server",
			server.URL)
		require.Error(t, err)
		require.Empty(t, errOut)
		require.Regexp(t, `^ok +kubernetes: Kubernetes v1.34.2\n`, out)
	})
}

func TestWebhookConfigurationWithoutDeploymentIsNotReportedAsNotInstalled(t *testing.T) {
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "rook-clusterset"},
	}
	c := fake.NewClientBuilder().WithScheme(newScheme()).WithObjects(configuration).
		WithIndex(configuration, "metadata.name", func(o client.Object) []string { return []string{o.GetName()} }).
		Build()
	require.NoError(t, requireInstall(t.Context(), connect(t.Context(), c, "")))
	require.NoError(t, c.Delete(t.Context(), configuration))
	require.ErrorContains(t, requireInstall(t.Context(), connect(t.Context(), c, "")), "not installed")
}
