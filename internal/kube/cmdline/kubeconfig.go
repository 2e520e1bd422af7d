package cmdline

import (
	"fmt"

	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// Kubeconfig selects a cluster with the same flags as kubectl. It doesn't use k8s.io/cli-runtime, because that would
// link Kustomize into the program.
type Kubeconfig struct {
	// Config is the kubeconfig with the overrides applied.
	Config clientcmd.ClientConfig
	// Overrides has the values of the flags.
	Overrides *clientcmd.ConfigOverrides
}

// AddKubeconfigFlags adds the connection flags of kubectl, without -n.
func AddKubeconfigFlags(f *pflag.FlagSet) Kubeconfig {
	files := clientcmd.NewDefaultClientConfigLoadingRules()
	overrides := &clientcmd.ConfigOverrides{ClusterDefaults: clientcmd.ClusterDefaults}
	// Without this, the default server address would take precedence over a pod's in-cluster configuration.
	files.DefaultClientConfig = &clientcmd.DefaultClientConfig
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ContextOverrideFlags.Namespace.LongName = ""
	names.ClusterOverrideFlags.APIServer.ShortName = "s"
	names.AuthOverrideFlags.Username.LongName = ""
	names.AuthOverrideFlags.Password.LongName = ""
	kubectls := pflag.NewFlagSet("", pflag.ContinueOnError)
	kubectls.StringVar(&files.ExplicitPath, "kubeconfig", "", "Path to the kubeconfig file to use for CLI requests.")
	clientcmd.BindOverrideFlags(overrides, kubectls, names)
	kubectls.VisitAll(func(flag *pflag.Flag) { flag.Hidden = flag.Name != "kubeconfig" && flag.Name != "context" })
	f.AddFlagSet(kubectls)
	return Kubeconfig{
		Config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(files, overrides), Overrides: overrides,
	}
}

// RESTConfig returns how to reach the cluster: by the flags, the kubeconfig, or the ServiceAccount of a pod.
func (k Kubeconfig) RESTConfig(version string) (*rest.Config, error) {
	config, err := k.Config.ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("find the cluster: %w", err)
	}
	config = rest.CopyConfig(config)
	config.UserAgent = "rook-clusterset/" + version
	// The API server limits requests itself. The default of five requests per second would delay the responses of the
	// webhook.
	config.QPS = -1
	return config, nil
}
