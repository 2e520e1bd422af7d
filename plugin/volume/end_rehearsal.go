package volume

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func endRehearsalCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "end-rehearsal CONTEXT (-n NAMESPACE | -A)",
		Short: "Delete the PVCs and clones of a rehearsal",
		Long: "End the rehearsal in a namespace, or all rehearsals with -A. After asking for confirmation, the " +
			"command deletes the PVCs, PersistentVolumes, images and test pods that volume rehearse has created, " +
			"and nothing else. Stop the applications first. A namespace stays, even if volume rehearse has created " +
			"it, because it holds your application.\n" +
			"The command also works after an interrupted rehearsal, and after the namespace has been deleted.",
		Example: "  " + output.Program + " volume end-rehearsal west -n shop-rehearsal\n" +
			"  " + output.Program + " volume end-rehearsal west -A",
	}
	o.AddTo(cmd)
	cmd.Flags().StringVarP(&o.namespace, "namespace", "n", "", "namespace in which the rehearsal runs")
	cmd.Flags().BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "end the rehearsals in all namespaces")
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	o.addRequestTimeout(cmd)
	selection := func(args []string) (pvc.Selection, error) {
		hasOneSelection := (o.namespace != "") != o.allNamespaces
		if len(args) != 1 || args[0] == "" || !hasOneSelection {
			return pvc.Selection{}, errors.New("specify the context in which the rehearsal runs, and either its " +
				"namespace with -n, or -A")
		}
		return pvc.Selection{Namespace: o.namespace}, nil
	}
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		return rehearse.End(ctx, options, o.open(contexts[0])), nil
	}
	return o.withRunFlags(cmd, selection, run)
}
