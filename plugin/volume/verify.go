package volume

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func verifyCommand() *cobra.Command {
	var o volumeOptions
	var choices verify.Options
	cmd := &cobra.Command{
		Use:   "verify CONTEXT1 CONTEXT2 [PVC...]",
		Short: "Check that the copies have the right data, and repair them",
		Long: "Compare the copy of each volume with its original, while your application keeps running. Ceph can " +
			"report a copy as complete even though part of it is wrong, and after a disaster there is nothing left " +
			"to compare it with.\n" +
			"The OSDs of both clusters read all of the volume's data, so use --max-rate to limit the load. The " +
			"result is recorded in both clusters, where volume status and a forced failover show it.\n" +
			"With --repair, the command writes the ranges that differ to the original again, with the same data, so " +
			"that the next snapshot repairs the copy.\n" +
			"The exit code is 0 if all copies are equal, 1 if one is different or couldn't be checked in time, and 2 " +
			"for any other error.",
		Example: "  " + output.Program + " volume verify east west -A --max-rate 100Mi",
	}
	cmd.Flags().BoolVar(&choices.Repair, "repair", false, "repair the copies that differ from their originals")
	cmd.Flags().BoolVar(&choices.FillZeroed, "fill-zeroed", false,
		"with --repair, also write zeros into space that the file system has trimmed; this allocates it again")
	o.addMaxRate(cmd)
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		var err error
		if choices.MaxRate, err = o.parseMaxRate(); err != nil {
			return run.Report{}, err
		}
		if choices.FillZeroed && !choices.Repair {
			return run.Report{}, errors.New("--fill-zeroed only works together with --repair")
		}
		o.ending = ending.Verify
		return verify.Run(ctx, options, o.open(contexts[0]), o.open(contexts[1]), choices), nil
	}
	return o.withPVCSelection(cmd, run)
}
