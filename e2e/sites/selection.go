package sites

import (
	"fmt"
	"path/filepath"
	"slices"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// selection says which sites a test uses.
type selection struct {
	// east and west are contexts, and cut and heal are shell commands.
	east, west, cut, heal string
	// kubeconfig is empty for the user's own.
	kubeconfig string
}

// selectSites reads the variables of the Makefile. Without any of them, it selects the sites of `make sites-up`. It
// never falls back on a context of the user's kubeconfig.
func selectSites(getenv func(string) string) (selection, error) {
	names := []string{"EAST", "WEST", "CUT", "HEAL"}
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return getenv(name) != "" })
	switch {
	case len(missing) == len(names):
		dir := rig.RunDir(RunName)
		return selection{
			east: "east", west: "west", cut: filepath.Join(dir, "cut"), heal: filepath.Join(dir, "heal"),
			kubeconfig: filepath.Join(dir, "kubeconfig"),
		}, nil
	case len(missing) > 0:
		return selection{}, fmt.Errorf("to use your own clusters, also set %s", rig.Join(missing))
	}
	return selection{east: getenv("EAST"), west: getenv("WEST"), cut: getenv("CUT"), heal: getenv("HEAL")}, nil
}

func (s selection) load() (*clientcmdapi.Config, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = s.kubeconfig
	all, err := rules.Load()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig (run make sites-up, or set EAST, WEST, CUT and HEAL): %w", err)
	}
	return s.narrow(all)
}

// narrow returns a kubeconfig that has nothing but the selected contexts, under the names east and west. No command of
// a test can then reach another cluster.
func (s selection) narrow(all *clientcmdapi.Config) (*clientcmdapi.Config, error) {
	config := clientcmdapi.NewConfig()
	for _, names := range [][2]string{{"east", s.east}, {"west", s.west}} {
		site, context := names[0], all.Contexts[names[1]]
		if context == nil || all.Clusters[context.Cluster] == nil || all.AuthInfos[context.AuthInfo] == nil {
			return nil, fmt.Errorf("the kubeconfig has no context %q with a cluster and a user", names[1])
		}
		config.Clusters[site], config.AuthInfos[site] = all.Clusters[context.Cluster], all.AuthInfos[context.AuthInfo]
		config.Contexts[site] = &clientcmdapi.Context{Cluster: site, AuthInfo: site}
	}
	if config.Clusters["east"].Server == config.Clusters["west"].Server {
		return nil, fmt.Errorf("the contexts %q and %q are the same cluster, but the tests need two", s.east, s.west)
	}
	return config, nil
}
