package volume

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// stopCaution is a paragraph for the help of each command that needs a stopped application.
const stopCaution = "Before you scale down or delete a StatefulSet, make sure that its " +
	"persistentVolumeClaimRetentionPolicy is Retain. Otherwise, that deletes its PVCs.\n"

func failoverCommand() *cobra.Command {
	var o volumeOptions
	var choices failover.Options
	var force bool
	var asOf asOfFlag
	cmd := &cobra.Command{
		Use:   "failover FROM TO [PVC...]",
		Short: "Move volumes to the other cluster, as planned or after a disaster",
		Long: "Move volumes from the cluster FROM to the cluster TO. To move them back, swap the two " +
			"contexts, or run volume failback after a disaster.\n" +
			"A planned failover doesn't lose any data. Stop the application first: the command refuses to start " +
			"while a volume is in use or its mirror isn't working. It compares the data in both clusters, sends " +
			"anything that the copy is missing, and then demotes the volumes in the first cluster and promotes them " +
			"in the second.\n" +
			"The comparison can take a long time for large volumes. With --wait-for-stop, you can start the command " +
			"while the application is still running. It estimates the downtime, tells you when to stop the " +
			"application, and then only reads what has changed. If a copy differs by then, the volumes go back to " +
			"the first cluster for a repair, and fail over a second time.\n" +
			"After a disaster, add --force, which only needs the second cluster. The command shows how old the " +
			"newest complete copy of each volume is, and asks for confirmation. Everything written after that copy " +
			"is lost. The first cluster isn't demoted, so keep the application from running there. If the " +
			"image of a volume has been deleted, the command offers its copy from the trash. The volumes of a " +
			"namespace are a consistency group, and get the data of the newest set that all of them have.\n" +
			"A forced failover asks separately about each kind of doubt, and leaves a volume alone unless you accept " +
			"its doubts. --yes doesn't do that, but --accept does. A volume is outdated if the first cluster took " +
			"it over earlier and the second one hasn't been resynced, in-use if the first cluster answers and a pod " +
			"uses it there, damaged if a verification has found that, and unverified if rbd-mirror may have " +
			"resumed a transfer that hasn't been compared yet. no-set means that the volumes of a " +
			"consistency group wouldn't get data from one instant, and interrupted that a command with --as-of " +
			"hasn't finished.\n" +
			"If the data itself is wrong and volume restore isn't possible, add --force and --as-of to go back to a " +
			"recovery point in the second cluster. Stop the application in both clusters first. The data that is " +
			"discarded becomes a recovery point too, and the command prints the time that brings it back. If any of " +
			"the volumes has no point, none of them is changed.\n" +
			stopCaution +
			"A volume whose PVC has been deleted is released. It only moves if you name it, answer yes when a " +
			"planned failover asks about it, or add --released=move. --yes doesn't answer that question.",
		Example: "  " + output.Program + " volume failover east west -n shop --all\n" +
			"  # Fail over all volumes while east is down.\n" +
			"  " + output.Program + " volume failover east west -A --force\n" +
			"  # Go back to the data from before a mistake.\n" +
			"  " + output.Program + " volume failover east west db -n shop --force --as-of 2027-01-31T14:00:00Z",
	}
	cmd.Flags().BoolVar(&force, "force", false, "promote the copies even though the first cluster is down; writes "+
		"that haven't been mirrored are lost")
	asOf.addTo(cmd, "with --force, go back to")
	cmd.Flags().BoolVar(&choices.SkipComparison, "skip-comparison", false,
		"don't compare the data first; this is faster for large volumes, but relies on Ceph's report that the copies "+
			"are complete")
	cmd.Flags().BoolVar(&choices.WaitsForStop, "wait-for-stop", false,
		"compare the data while the application is still running, and then wait for you to stop it")
	o.addReleased(cmd)
	o.addMaxRate(cmd)
	o.addAccept(cmd, volume.OutdatedDoubt, volume.InUseDoubt, volume.DamagedDoubt, volume.UnverifiedDoubt,
		volume.NoSetDoubt, volume.InterruptedDoubt)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		var err error
		if choices.MaxRate, err = o.parseMaxRate(); err != nil {
			return run.Report{}, err
		}
		if choices.Released, err = o.parseReleased(); err != nil {
			return run.Report{}, err
		}
		choices.Wish = asOf.Wish
		switch {
		case !asOf.IsNewest() && !force:
			return run.Report{}, errors.New("--as-of discards newer data, so it only works together with --force. " +
				"To go back without moving the application, run volume restore")
		case len(options.AcceptedDoubts) > 0 && !force:
			return run.Report{}, errors.New("a planned failover has no doubts to accept, so --accept only works " +
				"together with --force")
		case force && choices.WaitsForStop:
			return run.Report{}, errors.New(
				"--wait-for-stop is for a planned failover, so it doesn't work with --force")
		case choices.MaxRate > 0 && !choices.WaitsForStop:
			return run.Report{}, errors.New("--max-rate only works together with --wait-for-stop")
		}
		from, to := o.open(contexts[0]), o.open(contexts[1])
		if force {
			o.ending = ending.Forced(from.Name, to.Name)
			if !asOf.IsNewest() {
				o.ending = ending.ForcedAsOf(from.Name, to.Name)
			}
			return failover.Forced(ctx, options, from, to, choices), nil
		}
		o.ending = ending.Planned(from.Name, to.Name)
		return failover.Planned(ctx, options, from, to, choices), nil
	}
	return o.withPVCSelection(cmd, run)
}
