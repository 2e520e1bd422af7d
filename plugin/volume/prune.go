package volume

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/prune"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func pruneCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "prune CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Delete the volumes whose PVCs have been deleted, in both clusters",
		Long: "Delete released volumes. A protected volume keeps its data in both clusters when its PVC is deleted, " +
			"so it takes up space until you run this command.\n" +
			"The command lists the selected volumes that are released, and asks for confirmation. It then deletes " +
			"their PersistentVolumes, images and recovery points. Ceph keeps each copy in the trash until " +
			"rbd_mirroring_delete_delay has passed. The command needs both clusters, and refuses a volume that is " +
			"in a split-brain, that a client has open, that still has VolumeSnapshots, or that has a recovery " +
			"point in use.\n" +
			"A volume whose name a failback has given to another one is only deleted if you name it.\n" +
			"If a PVC seems to have been deleted by mistake, the command asks a separate question. --yes doesn't " +
			"answer that, but --accept=deleted-by-mistake does.",
		Example: "  " + output.Program + " volume prune east west -n shop --all",
	}
	o.addAccept(cmd, volume.DeletedByMistakeDoubt)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		o.ending = ending.Prune
		return prune.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1])), nil
	}
	return o.withPVCSelection(cmd, run)
}
