package manifests

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
	flowcontrolv1 "k8s.io/api/flowcontrol/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// flowOf returns the UID of the FlowSchema that the API server uses for a request of the user.
func flowOf(t *testing.T, admin *rest.Config, user string, groups ...string) string {
	t.Helper()
	config := rest.CopyConfig(admin)
	config.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: append(groups, "system:authenticated")}
	c, err := rest.HTTPClientFor(config)
	require.NoError(t, err)
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, config.Host+"/api/v1/namespaces", http.NoBody)
	require.NoError(t, err)
	response, err := c.Do(req)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	return response.Header.Get("X-Kubernetes-Pf-Flowschema-Uid")
}

func TestManagerHasItsOwnPriorityLevel(t *testing.T) {
	config, admin := apiServer(t)
	own := &flowcontrolv1.FlowSchema{}
	require.NoError(t, admin.Get(t.Context(), client.ObjectKey{Name: "rook-clusterset"}, own))
	flow := func(namespace, name string) string {
		return flowOf(t, config, "system:serviceaccount:"+namespace+":"+name, "system:serviceaccounts",
			"system:serviceaccounts:"+namespace)
	}
	require.Eventually(t, func() bool { return flow("rook-clusterset", "rook-clusterset") == string(own.UID) }, timeout,
		interval)
	require.NotEqual(t, string(own.UID), flow("rook-ceph", "rook-ceph-system"),
		"the webhook holds the writes of this client")
	require.NotEqual(t, string(own.UID), flow("rook-clusterset", "default"))
}
