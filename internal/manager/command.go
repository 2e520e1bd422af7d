package manager

import (
	"github.com/spf13/cobra"
	"k8s.io/client-go/rest"

	"github.com/rook-clusterset/rook-clusterset/internal/kube/cmdline"
)

// Command returns the "manager" command, which rook-clusterset's Deployment runs.
func Command(version string) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "manager",
		Short:   "Run the exporter and the admission webhook",
		Args:    cmdline.NoArguments,
		Version: version,
	}
	kubeconfig := cmdline.AddKubeconfigFlags(cmd.Flags())
	var options Options
	options.AddFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		restConfig := func() (*rest.Config, error) { return kubeconfig.RESTConfig(version) }
		return Run(cmd.Context(), restConfig, version, options, cmd.ErrOrStderr())
	}
	return cmd
}
