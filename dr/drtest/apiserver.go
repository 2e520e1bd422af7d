package drtest

import (
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
)

// StartAPIServer replaces the fake client of a new site with a real API server, and returns its admin's configuration.
func (s *Site) StartAPIServer() *rest.Config {
	s.T.Helper()
	environment, err := controlplane.NewEnvironment(s.T.Context())
	require.NoError(s.T, err)
	config, err := environment.Start()
	require.NoError(s.T, err)
	s.T.Cleanup(func() { require.NoError(s.T, environment.Stop()) })
	s.Admin, err = client.NewWithWatch(config, client.Options{})
	require.NoError(s.T, err)
	s.addRook()
	s.Add(&corev1.Namespace{Name: "shop"})
	return config
}
