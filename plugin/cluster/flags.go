package cluster

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// Flags are the flags of kubectl that select a cluster and a namespace.
type Flags struct {
	cmdline.Kubeconfig
	AllNamespaces bool
}

// AddFlags adds the flags with -n, and -A for a command that can read all namespaces.
func AddFlags(cmd *cobra.Command, all bool) *Flags {
	c := &Flags{Kubeconfig: cmdline.AddKubeconfigFlags(cmd.Flags())}
	cmd.Flags().StringVarP(&c.Overrides.Context.Namespace, "namespace", "n", "",
		"namespace to use (default: the namespace of the context)")
	if all {
		cmd.Flags().BoolVarP(&c.AllNamespaces, "all-namespaces", "A", false, "all namespaces")
	}
	output.CompleteFlag(cmd, "context", func() []string {
		config, _ := c.Config.RawConfig()
		return slices.Sorted(maps.Keys(config.Contexts))
	})
	output.CompleteFlag(cmd, "namespace", func() []string { return c.Names(cmd.Context(), NamespaceNames) })
	return c
}

// RunConnected makes a command run with a connection to the selected cluster.
func RunConnected(
	cmd *cobra.Command, version string, all bool, run func(*cobra.Command, Connection) error,
) *cobra.Command {
	clusterFlags := AddFlags(cmd, all)
	cmd.Args = cmdline.NoArguments
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		c, err := clusterFlags.Connect(cmd.Context(), version, "")
		if err != nil {
			return err
		}
		c.AdaptAdvice(cmd)
		return run(cmd, c)
	}
	return cmd
}
