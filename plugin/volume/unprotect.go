package volume

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/unprotect"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func unprotectCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "unprotect CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Stop mirroring volumes and delete their copies",
		Long: "Stop mirroring PVCs. Each volume stays in the cluster where it is primary. After asking for " +
			"confirmation, the command deletes the PVC and the PersistentVolume in the other cluster, and Ceph " +
			"keeps the copy in the trash at least until rbd_mirroring_delete_delay has passed. If that delay is 0, " +
			"the command deletes the copy. It also deletes the volume's recovery points in both clusters, and " +
			"refuses while one of them is in use.\n" +
			"If the remaining PersistentVolume is bound to its PVC, it gets its original reclaim policy back. The " +
			"command refuses a PVC that still asks the volume agent for protection.",
		Example: "  " + output.Program + " volume unprotect east west -n shop data",
	}
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		o.ending = ending.Unprotect
		return unprotect.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1])), nil
	}
	return o.withPVCSelection(cmd, run)
}
