package plugin

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/cmdline"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	peering "github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/rbd"
)

// twoContexts has the flag of a command whose arguments begin with contexts.
type twoContexts struct{ kubeconfig string }

func (o *twoContexts) addTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.kubeconfig, "kubeconfig", "", "path to the kubeconfig file that has both contexts")
	cmd.ValidArgsFunction = func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		config, _ := o.cluster("", "").Config.RawConfig()
		return slices.Sorted(maps.Keys(config.Contexts)), cobra.ShellCompDirectiveNoFileComp
	}
}

var errContexts = errors.New("give the contexts of two clusters, as kubectl config get-contexts shows them")

func areTwoContexts(names []string) bool {
	return len(names) == 2 && names[0] != names[1] && !slices.Contains(names, "")
}

// cluster selects a context. kubectl's other flags, such as --server, cannot apply to two clusters.
func (o twoContexts) cluster(name, namespace string) *clusterFlags {
	files := clientcmd.NewDefaultClientConfigLoadingRules()
	files.ExplicitPath = o.kubeconfig
	overrides := &clientcmd.ConfigOverrides{CurrentContext: name}
	overrides.Context.Namespace = namespace
	return &clusterFlags{Kubeconfig: cmdline.Kubeconfig{
		Config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(files, overrides), Overrides: overrides,
	}}
}

// flagsFor returns the connection flags for the commands that are printed about one of the two clusters.
func (o twoContexts) flagsFor(name, peer string) advice.Connection {
	flags := func(name string) []string {
		if o.kubeconfig == "" {
			return []string{"--context=" + name}
		}
		return []string{"--kubeconfig=" + o.kubeconfig, "--context=" + name}
	}
	return advice.Connection{Flags: flags(name), PeerFlags: flags(peer)}
}

// plainClients returns a client for a context, and the way to the Ceph cluster in each of its namespaces. It sends no
// request, and needs nothing of rook-clusterset in the cluster. timeout limits each request to the API server.
func (o twoContexts) plainClients(name string, timeout time.Duration) (client.Client, func(string) rbd.Caller, error) {
	config, err := o.cluster(name, "").Config.ClientConfig()
	if err != nil {
		return nil, nil, fmt.Errorf("read the context %s: %w", name, err)
	}
	config.QPS = -1
	clients, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, nil, fmt.Errorf("create the client for %s: %w", name, err)
	}
	// The discovery of kinds ignores the context of a request.
	limited := rest.CopyConfig(config)
	limited.Timeout = timeout
	objects, err := client.New(limited, client.Options{Scheme: kube.Scheme()})
	if err != nil {
		return nil, nil, fmt.Errorf("create the client for %s: %w", name, err)
	}
	stream, callers := peering.NewStream(config, clients.CoreV1()), map[string]rbd.Caller{}
	var mu sync.Mutex
	return objects, func(namespace string) rbd.Caller {
		mu.Lock()
		defer mu.Unlock()
		if callers[namespace] == nil {
			callers[namespace] = peering.NewRBD(stream, clients.CoreV1(), namespace)
		}
		return callers[namespace]
	}, nil
}
