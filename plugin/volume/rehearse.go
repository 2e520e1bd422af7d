package volume

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// rehearsalInterval is the time between two checks for a snapshot, which usually arrives within a few seconds.
const rehearsalInterval = time.Second / 2

func rehearseCommand() *cobra.Command {
	var o volumeOptions
	var into string
	var asOf asOfFlag
	cmd := &cobra.Command{
		Use:   "rehearse FROM TO [PVC...]",
		Short: "Create throwaway PVCs from the copies, to rehearse a disaster",
		Long: "Rehearse a disaster without touching production. For each selected PVC, the command creates a PVC " +
			"with the same name, labels and size in another namespace of the cluster TO. That PVC is a writable " +
			"clone of the copy in TO, and the command shows how recent its data is. The application in FROM keeps " +
			"running, and so does the mirroring.\n" +
			"The PVCs go into the namespace NAMESPACE-rehearsal, unless you choose one with --into. With -A, all " +
			"protected namespaces are rehearsed side by side, and one that fails doesn't stop the others.\n" +
			"With --as-of, each PVC gets the data of the volume's newest recovery point at or before that time " +
			"instead. That only needs the cluster TO, and also works if the original has been deleted. If a " +
			"volume has no such point, the command leaves out its namespace, and lists the times that exist. To try " +
			"another time, end the rehearsal or use another namespace.\n" +
			"The application has real data in a rehearsal, so it could send real mail or write to real backups. If " +
			"the namespace doesn't exist, the command therefore creates it with a NetworkPolicy that doesn't let its " +
			"pods open connections, and keeps other pods out. A short-lived pod tests that TO enforces the policy. " +
			"If the namespace isn't isolated, or the test can't tell, the command asks whether to go ahead, " +
			"unless you add --accept=not-isolated. See " +
			advice.Docs + "use/failover.md#rehearse-a-disaster\n" +
			"The command needs Ceph 19 or later in TO. Run volume end-rehearsal when you have finished.",
		Example: "  " + output.Program + " volume rehearse east west -n shop --all --into shop-rehearsal\n" +
			"  # Rehearse the loss of the whole site.\n" +
			"  " + output.Program + " volume rehearse east west -A\n" +
			"  # Look at the data from before a mistake.\n" +
			"  " + output.Program + " volume rehearse east west -n shop --all --into before \\\n" +
			"    --as-of 2027-01-31T14:00:00Z",
	}
	cmd.Flags().StringVar(&into, "into", "", "namespace for the PVCs in the second cluster, created if it is missing "+
		"(default: NAMESPACE-rehearsal)")
	asOf.addTo(cmd, "use")
	o.addAccept(cmd, volume.NotIsolatedDoubt)
	o.CompleteFlag(cmd, "into", cluster.NamespaceNames)
	run := func(ctx context.Context, options run.Options, contexts []string) (run.Report, error) {
		switch {
		case !cmd.Flags().Changed("into"):
		case options.Namespace == "":
			return run.Report{}, errors.New("with -A, each namespace gets one of its own, so leave out --into")
		case len(validation.IsDNS1123Label(into)) > 0:
			return run.Report{}, fmt.Errorf(
				"--into is %q, but it must be the namespace in %s to create the PVCs in", into, contexts[1])
		}
		options.Interval = rehearsalInterval
		if !asOf.IsNewest() {
			return rehearse.StartAsOf(ctx, options, contexts[0], o.open(contexts[1]), into, asOf.Wish), nil
		}
		return rehearse.Start(ctx, options, o.open(contexts[0]), o.open(contexts[1]), into), nil
	}
	return o.withPVCSelection(cmd, run)
}
