package cluster

import (
	"errors"
	"maps"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// TwoContexts has the flag of a command whose arguments begin with contexts.
type TwoContexts struct{ Kubeconfig string }

// AddTo adds --kubeconfig to the command, and lets the shell complete its arguments with the names of contexts.
func (o *TwoContexts) AddTo(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.Kubeconfig, "kubeconfig", "", "path to the kubeconfig file that has both contexts")
	cmd.ValidArgsFunction = func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		return o.unusedContexts(args), cobra.ShellCompDirectiveNoFileComp
	}
}

// unusedContexts returns the contexts that can follow the arguments.
func (o TwoContexts) unusedContexts(args []string) []string {
	if len(args) >= 2 {
		return nil
	}
	config, _ := o.Select("", "").Config.RawConfig()
	return without(slices.Sorted(maps.Keys(config.Contexts)), args)
}

// ErrContexts is the error for arguments that don't name two contexts.
var ErrContexts = errors.New("specify the kubeconfig contexts of two different clusters")

// AreTwoContexts returns whether there are exactly two names, and they are different and not empty.
func AreTwoContexts(names []string) bool {
	return len(names) == 2 && names[0] != names[1] && !slices.Contains(names, "")
}

// Select returns the flags that select a context. kubectl's other flags, such as --server, cannot apply to
// two clusters.
func (o TwoContexts) Select(name, namespace string) *Flags {
	files := clientcmd.NewDefaultClientConfigLoadingRules()
	files.ExplicitPath = o.Kubeconfig
	overrides := &clientcmd.ConfigOverrides{CurrentContext: name}
	overrides.Context.Namespace = namespace
	return &Flags{
		Config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(files, overrides), Overrides: overrides,
	}
}

// FlagsFor returns the connection flags for the commands that are printed about one of the two clusters.
func (o TwoContexts) FlagsFor(name, peer string) advice.Connection {
	flags := func(name string) []string {
		if o.Kubeconfig == "" {
			return []string{"--context=" + name}
		}
		return []string{"--kubeconfig=" + o.Kubeconfig, "--context=" + name}
	}
	return advice.Connection{Flags: flags(name), PeerFlags: flags(peer)}
}
