package volume

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func rebindCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "rebind CONTEXT [PVC...]",
		Short: "Bind a PVC to its mirrored volume again, after a new PVC has hidden that volume",
		Long: "Give a protected volume its PVC back. If Flux, Argo CD or Helm deletes a standby PVC and creates it " +
			"again, the new PVC can get an empty volume, which hides the copy from the application.\n" +
			"After asking for confirmation, the command deletes that PVC, and replaces it with one that is bound to " +
			"the mirrored volume. The other volume keeps its data, because its reclaim policy is set to Retain. If " +
			"a pod uses it, the command waits until you have deleted that pod.\n" +
			"You don't have to suspend the tool. The command only needs one cluster, so it also works in a disaster, " +
			"before or after the failover.",
		Example: "  " + output.Program + " volume rebind west -n shop data",
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	o.addSelection(cmd)
	selection := func(args []string) (pvc.Selection, error) {
		if len(args) == 0 || args[0] == "" {
			return pvc.Selection{}, errors.New("specify the context of the cluster in which the volume is hidden")
		}
		return o.selectionIn(args[:1], args[1:])
	}
	run := func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
		return rebind.Run(ctx, options, o.open(contexts[0])), nil
	}
	return o.withRunFlags(cmd, selection, run)
}
