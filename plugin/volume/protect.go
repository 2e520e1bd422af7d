package volume

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func protectCommand() *cobra.Command {
	var o volumeOptions
	var choices protect.Options
	var interval string
	cmd := &cobra.Command{
		Use:   "protect FROM TO [PVC...]",
		Short: "Start mirroring volumes and create their PVCs in the other cluster",
		Long: "Start mirroring PVCs from the cluster FROM to the cluster TO. For each PVC, the command enables " +
			"snapshot mirroring of its RBD image, schedules the snapshots, and waits until a new snapshot has " +
			"arrived.\n" +
			"It then creates a matching PersistentVolume and PVC in the second cluster, so that your application " +
			"finds its data when you deploy it there. The reclaim policy of both PersistentVolumes is set to " +
			"Retain.\nEach image gets the settings that keep its copy correct, after which fstrim frees no space. An " +
			"application that already uses a volume without them needs one restart, and the command says so.\n" +
			"A PVC that can't be protected doesn't hold up the others. A clone that is less than four " +
			"hours old may belong to a backup tool, so the command skips it with a warning, unless you name it, " +
			"a DataVolume owns it, or a pod uses it together with a protected volume. If a volume's PVC has been " +
			"deleted in the cluster where it is primary, the command marks its standby as released. To keep PVCs " +
			"protected without running this command, use the volume agent.",
		Example: "  " + output.Program + " volume protect east west -n shop data",
	}
	cmd.Flags().StringVar(&interval, "interval", "",
		"time between snapshots, which determines the RPO; defaults to the annotation of the PVC or its namespace, "+
			"the volume's current interval, or "+volume.DefaultInterval.String())
	cmd.Flags().StringVar(&choices.StorageClass, "storage-class", "",
		"StorageClass in the second cluster to take the CSI driver and Secrets from, if several use the pool")
	cmd.Flags().BoolVar(&choices.Flatten, "flatten", false,
		"give a PVC that is a clone or was restored from a snapshot its own copy of the data, so that it can be "+
			"mirrored")
	cmd.Flags().BoolVar(&choices.OnlyProtected, "only-protected", false,
		"skip the PVCs that haven't been protected before; use this after you have rebuilt the second cluster")
	o.addAccept(cmd, volume.SharedDoubt)
	o.CompleteFlag(cmd, "storage-class", cluster.StorageClassNames)
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		choices.Interval = rbd.ParseInterval(interval)
		if interval != "" && choices.Interval == 0 {
			return run.Report{}, fmt.Errorf(
				"--interval is %q, but it must be in minutes, hours or days, such as 5m, 2h or 1d", interval)
		}
		o.ending = ending.Protect(contexts[0], contexts[1])
		return protect.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1]), choices), nil
	}
	return o.withPVCSelection(cmd, run)
}
