package volume

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func restoreCommand() *cobra.Command {
	var o volumeOptions
	var asOf asOfFlag
	cmd := &cobra.Command{
		Use:   "restore PRIMARY STANDBY [PVC...] --as-of TIME",
		Short: "Undo a mistake by taking volumes back to a recovery point",
		Long: "Give volumes the data of an earlier time, in the cluster where the application runs. Stop the " +
			"application, run the command, and start the application again in the same cluster.\n" +
			"The command shows the time of each volume's recovery point, and asks once. The data that it discards " +
			"becomes a recovery point too, and it prints the command that brings that data back. If any of the " +
			"volumes has no point, none of them is changed.\n" +
			"volume status --points lists the times that you can choose. With --dry-run, which works while the " +
			"application runs, the command shows the points that it would use, how much good data that loses, and " +
			"the workloads that have to stop.\n" + stopCaution +
			"The points are in the cluster STANDBY, so both clusters have to work, and the pool has to be mirrored " +
			"in both directions. The command compares both copies of each volume, and then only sends what differs " +
			"from the point. If a restore isn't possible, it prints the forced failover that you can use instead.\n" +
			"If the command is interrupted, run it again. It leaves the volumes alone that it has finished. If " +
			"you repeat a finished restore after the application has written, that is the doubt \"repeated\".",
		Example: "  " + output.Program + " volume restore east west -n shop --all --as-of 2h\n" +
			"  " + output.Program + " volume restore east west db -n shop --as-of 2027-01-31T14:00Z",
	}
	asOf.addTo(cmd, "go back to")
	o.addAccept(cmd, volume.DamagedDoubt, volume.NoSetDoubt, volume.RepeatedDoubt)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		if asOf.IsNewest() {
			return run.Report{}, errors.New("choose the time to go back to with --as-of, " + timeExamples +
				". volume status --points shows the times of the recovery points")
		}
		return failover.Restore(ctx, options, o.open(contexts[0]), o.open(contexts[1]), asOf.Wish), nil
	}
	return o.withPVCSelection(cmd, run)
}
