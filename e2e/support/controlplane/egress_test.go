package controlplane

import (
	"net"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// listen starts a server on loopback and returns its address.
func listen(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	return listener.Addr().String()
}

func TestEgressConnectsAServiceLikeKubeProxy(t *testing.T) {
	port, err := FreePort(t.Context())
	require.NoError(t, err)
	first, second, closed := listen(t), listen(t), loopback(port)
	for name, c := range map[string]struct {
		backends  []string
		connected map[string]int
	}{
		"no endpoint":         {nil, map[string]int{}},
		"two endpoints":       {[]string{first, second}, map[string]int{first: 2, second: 2}},
		"one refuses":         {[]string{first, closed}, map[string]int{first: 2}},
		"only one is reached": {[]string{second}, map[string]int{second: 4}},
	} {
		t.Run(name, func(t *testing.T) {
			service := &corev1.Service{}
			service.Namespace, service.Name, service.Spec.ClusterIP = "default", "webhook", "10.96.0.7"
			services := fake.NewClientBuilder().WithObjects(service).Build()
			e, err := startEgress(filepath.Join(t.TempDir(), "socket"))
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, e.server.Close()) })
			e.services.Store(&services)
			p := &Plane{egress: e}
			p.Route(types.NamespacedName{Namespace: service.Namespace, Name: service.Name}, c.backends...)

			connected := map[string]int{}
			for range 4 {
				if conn, err := e.dial(t.Context(), "10.96.0.7:443"); err == nil {
					connected[conn.RemoteAddr().String()]++
					require.NoError(t, conn.Close())
				}
			}
			require.Equal(t, c.connected, connected)
		})
	}
}
