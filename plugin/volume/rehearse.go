package volume

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// rehearsalInterval is the time between two checks for a snapshot, which usually arrives within a few seconds.
const rehearsalInterval = time.Second / 2

func rehearseCommand() *cobra.Command {
	var o volumeOptions
	var into string
	cmd := &cobra.Command{
		Use:   "rehearse FROM TO [PVC...] --into NAMESPACE",
		Short: "Create throwaway PVCs from the copies, to rehearse a disaster",
		Long: "Rehearse a disaster without touching production. For each selected PVC, the command creates a PVC " +
			"with the same name, labels and size in another namespace of the cluster TO. That PVC is a writable " +
			"clone of the copy in TO, and the command shows how recent its data is. The application in FROM keeps " +
			"running, and so does the mirroring.\n" +
			"The namespace must already exist. An application that you start there has real data, so it may send " +
			"real mail or write to real backups. Keep it from doing so first: see " +
			advice.Docs + "use/rehearsal.md\n" +
			"The command needs Ceph 19 or later in TO. Run volume end-rehearsal when you have finished.",
		Example: "  " + output.Program + " volume rehearse east west -n shop --all --into shop-rehearsal",
	}
	cmd.Flags().StringVar(&into, "into", "", "namespace in the second cluster to create the PVCs in")
	o.CompleteFlag(cmd, "into", cluster.NamespaceNames)
	return o.withPVCSelection(cmd,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			switch {
			case options.Namespace == "":
				return volume.Report{}, errors.New("a rehearsal is for one namespace, so use -n instead of -A")
			case len(validation.IsDNS1123Label(into)) > 0:
				return volume.Report{},
					fmt.Errorf("--into is %q, but it must be the namespace in %s to create the PVCs in", into,
						contexts[1])
			}
			options.Interval = rehearsalInterval
			return rehearse.Start(ctx, options, o.open(contexts[0]), o.open(contexts[1]), into), nil
		})
}

func endRehearsalCommand() *cobra.Command {
	var o volumeOptions
	cmd := &cobra.Command{
		Use:   "end-rehearsal CONTEXT -n NAMESPACE",
		Short: "Delete the PVCs and clones of a rehearsal",
		Long: "End the rehearsal in a namespace. After asking for confirmation, the command deletes the PVCs, " +
			"PersistentVolumes and images that volume rehearse has created for that namespace, and nothing else. " +
			"Stop the application first.\n" +
			"The command also works after an interrupted rehearsal, and after the namespace has been deleted.",
		Example: "  " + output.Program + " volume end-rehearsal west -n shop-rehearsal",
	}
	o.AddTo(cmd)
	cmd.Flags().StringVarP(&o.namespace, "namespace", "n", "", "namespace in which the rehearsal runs")
	o.CompleteFlag(cmd, "namespace", cluster.NamespaceNames)
	cmd.Flags().BoolVar(&o.yes, "yes", false, "don't ask for confirmation")
	o.addRequestTimeout(cmd)
	selection := func(args []string) (pvc.Selection, error) {
		if len(args) != 1 || args[0] == "" || o.namespace == "" {
			return pvc.Selection{}, errors.New("specify the context in which the rehearsal runs, and its " +
				"namespace with -n")
		}
		return pvc.Selection{Namespace: o.namespace}, nil
	}
	return o.withRunFlags(cmd, selection,
		func(ctx context.Context, options volume.Options, contexts []string) (volume.Report, error) {
			return rehearse.End(ctx, options, o.open(contexts[0])), nil
		})
}
