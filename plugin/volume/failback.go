package volume

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/failback"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func failbackCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "failback RETURNED SURVIVOR [PVC...]",
		Short: "Move volumes back to a cluster that has returned after a disaster",
		Long: "End a disaster. Give the same two contexts as for the forced failover: first the cluster that was " +
			"lost and has returned, and then the one that took over.\n" +
			"The command asks for confirmation, discards the outdated images in RETURNED, and waits for new copies " +
			"while the application keeps running. With -A, it asks again before the move. It then tells you when " +
			"to stop the application, and moves the volumes to RETURNED without losing any data. That is the same " +
			"as volume resync, followed by volume failover --wait-for-stop.\n" + stopCaution +
			"It only discards an image if the records in SURVIVOR show that this cluster took the volume over. If " +
			"both clusters have done so, or neither, choose the version to keep with volume resync --discard.\n" +
			"A namespace that SURVIVOR has taken over comes back as a whole, with the PVCs that it has got there. " +
			"Those that have no copy get one before the application has to stop, unless they have opted out. Other " +
			"namespaces stay where they are.\n" +
			"If RETURNED has another volume under the name of one of the PVCs, the command asks a separate question. " +
			"--yes doesn't answer that, but --accept=name-taken does. The other volume then loses its PVC, but " +
			"keeps its PersistentVolume and its data. Otherwise, the namespace stays in SURVIVOR.",
		Example: "  " + output.Program + " volume failback east west -A",
	}
	o.addReleased(cmd)
	o.addMaxRate(cmd)
	o.addAccept(cmd, volume.NameTakenDoubt, volume.SharedDoubt)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	run := func(ctx context.Context, options run.Options, contexts []string) (_ run.Report, err error) {
		var choices failover.Options
		if choices.MaxRate, err = o.parseMaxRate(); err != nil {
			return run.Report{}, err
		}
		if choices.Released, err = o.parseReleased(); err != nil {
			return run.Report{}, err
		}
		o.ending = ending.Failback(contexts[0], contexts[1])
		return failback.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1]), choices), nil
	}
	return o.withPVCSelection(cmd, run)
}
