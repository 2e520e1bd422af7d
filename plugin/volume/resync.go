package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/resync"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func resyncCommand() *cobra.Command {
	var o volumeOptions
	var discard string
	var isPermanent bool
	cmd := &cobra.Command{
		Use:   "resync CONTEXT1 CONTEXT2 [PVC...] --discard CONTEXT",
		Short: "Resolve a split-brain by discarding one cluster's version of the volumes",
		Long: "Resolve a split-brain, for example when a cluster comes back after a forced failover. The cluster " +
			"that you name with --discard drops its version of each volume and copies the other cluster's version.\n" +
			"The command lists the images that it will discard, asks for confirmation, and waits until the new " +
			"copies are complete. It refuses to discard a volume that is in use, or that isn't primary in the other " +
			"cluster. If you discard the cluster that took a volume over, or if nothing shows which one did, the " +
			"command asks a separate question. --yes doesn't answer that, but --accept=newer-data does.\n" +
			"Ceph keeps the discarded images in the trash until rbd_mirroring_delete_delay has passed, so the pool " +
			"needs room for both versions. The recovery points in that cluster are kept, and a discarded image " +
			"stays in the trash for as long as any of them depends on it. With --permanently, the command deletes " +
			"those points and each image before its new copy begins.",
		Example: "  " + output.Program + " volume resync east west -n shop --all --discard east",
	}
	cmd.Flags().StringVar(&discard, "discard", "", "context of the cluster whose version is discarded")
	cluster.CompleteWithContexts(cmd, "discard")
	cmd.Flags().BoolVar(&isPermanent, "permanently", false, "delete the images instead of keeping them in the trash")
	o.addAccept(cmd, volume.NewerDataDoubt)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		i := slices.Index(contexts, discard)
		if i < 0 {
			return run.Report{}, fmt.Errorf("choose which version to discard with --discard %s "+
				"or --discard %s", contexts[0], contexts[1])
		}
		o.ending = ending.Resync(contexts[1-i], discard)
		return resync.Run(ctx, options, o.open(contexts[1-i]), o.open(discard), isPermanent), nil
	}
	return o.withPVCSelection(cmd, run)
}
