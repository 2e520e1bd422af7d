package volume

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func rebindCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "rebind CONTEXT [PVC...]",
		Short: "Give a released or shadowed volume its PVC back",
		Long: "Give a protected volume its PVC back. A volume is released if its PVC has been deleted, for example " +
			"by mistake. It is shadowed if Flux, Argo CD or Helm has deleted a standby PVC and created it again " +
			"with an empty volume. If several volumes have had the same PVC, name the one that you want as pv/NAME.\n" +
			"If another volume has the PVC now, the command asks for confirmation, deletes that PVC, and replaces it " +
			"with one that is bound to the mirrored volume. The other volume keeps its data, because its reclaim " +
			"policy is set to Retain. If a pod uses it, the command waits until you have deleted that pod.\n" +
			"You don't have to suspend the tool. The command only needs one cluster, so it also works in a disaster, " +
			"before or after the failover.",
		Example: "  " + output.Program + " volume rebind west -n shop data\n" +
			"  # Choose one of several volumes that have had the same PVC.\n" +
			"  " + output.Program + " volume rebind east -n shop pv/pvc-0c7d5e1a-4b0e-4d56-9d4b-2f6a1c3e8b70",
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	o.addSelection(cmd)
	selection := func(args []string) (pvc.Selection, error) {
		if len(args) == 0 || args[0] == "" {
			return pvc.Selection{}, errors.New("specify the context of the cluster that should get the PVC")
		}
		return o.selectionIn(args[:1], args[1:])
	}
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		o.ending = ending.Rebind(contexts[0])
		return rebind.Run(ctx, options, o.open(contexts[0])), nil
	}
	return o.withRunFlags(cmd, selection, run)
}
