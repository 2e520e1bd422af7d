package sites

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

func TestOnlyNamedContextsAreUsed(t *testing.T) {
	all := clientcmdapi.NewConfig()
	all.CurrentContext = "production"
	for _, name := range []string{"production", "east", "lab-1", "lab-2"} {
		all.Clusters[name] = &clientcmdapi.Cluster{Server: "https://" + name}
		all.AuthInfos[name] = &clientcmdapi.AuthInfo{Token: name}
		all.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name, Namespace: "mine"}
	}
	env := map[string]string{"KUBECONFIG": "mine"}
	getenv := func(name string) string { return env[name] }

	s, err := selectSites(getenv)
	require.NoError(t, err)
	require.Equal(t, "/var/tmp/clusterset-sites/kubeconfig", s.kubeconfig, "the user's context east isn't a default")

	env["EAST"], env["CUT"] = "lab-1", "./cut"
	_, err = selectSites(getenv)
	require.ErrorContains(t, err, "also set WEST, HEAL")

	env["WEST"], env["HEAL"] = "lab-2", "./heal"
	s, err = selectSites(getenv)
	require.NoError(t, err)
	config, err := s.narrow(all)
	require.NoError(t, err)
	require.Empty(t, config.CurrentContext)
	require.Equal(t, []string{"east", "west"}, slices.Sorted(maps.Keys(config.Clusters)))
	require.Equal(t, []string{"east", "west"}, slices.Sorted(maps.Keys(config.AuthInfos)))
	require.Equal(t, "https://lab-1", config.Clusters[config.Contexts["east"].Cluster].Server)
	require.Equal(t, "lab-2", config.AuthInfos[config.Contexts["west"].AuthInfo].Token)

	_, err = selection{east: "lab-1", west: "lab-3"}.narrow(all)
	require.ErrorContains(t, err, `no context "lab-3"`)
	_, err = selection{east: "lab-1", west: "lab-1"}.narrow(all)
	require.ErrorContains(t, err, "the same cluster")
}
