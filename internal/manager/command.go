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
		// Run sets up logging, and controller-runtime only accepts the first logger. This empty hook takes the place of
		// any that a parent command has, so that the parent can't set another logger first.
		PersistentPreRun: func(*cobra.Command, []string) {},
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
