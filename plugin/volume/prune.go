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
	var olderThan olderThanFlag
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
			"If a PVC seems to have been deleted by mistake, or was deleted within the last hour, the command asks " +
			"a separate question. --yes doesn't answer that, but --accept=deleted-by-mistake does.\n" +
			"To run the command on a schedule, add --older-than, which takes the place of that hour. It also skips " +
			"volumes whose time of release is unknown, and namespaces whose recovery points are on hold in either " +
			"cluster. The exit code is 0 if there is nothing to delete.",
		Example: "  " + output.Program + " volume prune east west -n shop --all\n" +
			"  " + output.Program + " volume prune east west -A --older-than 7d --yes",
	}
	o.addAccept(cmd, volume.DeletedByMistakeDoubt)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	cmd.Flags().Var(&olderThan, "older-than", "only delete volumes that were released longer ago than this, such as 7d")
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		o.ending = ending.Prune
		return prune.RunOlderThan(ctx, options, o.open(contexts[0]), o.open(contexts[1]), olderThan.age), nil
	}
	return o.withPVCSelection(cmd, run)
}
