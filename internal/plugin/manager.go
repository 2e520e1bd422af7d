package plugin

import (
	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/rook-clusterset/rook-clusterset/internal/manager"
)

func managerCommand(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "manager",
		Short:   "Run the exporter and the admission webhook",
		Args:    noArguments,
		Version: version,
	}
	cluster := newClusterFlags(cmd.Flags())
	var options manager.Options
	options.AddFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		restConfig := func() (*rest.Config, error) { return cluster.restConfig(version) }
		return manager.Run(cmd.Context(), restConfig, version, options, cmd.ErrOrStderr())
	}
	return cmd
}
