package cli

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/internal/volume"
)

func volumeStatusCommand() *cobra.Command {
	var o volumeOptions
	var maxAge time.Duration
	cmd := &cobra.Command{
		Use:   "status CONTEXT1 CONTEXT2 [CLAIM...]",
		Short: "Show where volumes are primary, and how old their copies are",
		Long: "status shows the age of the newest complete copy of each volume, which is what a disaster would " +
			"lose now. It also works while one cluster is down. By default it shows all RBD volumes of the " +
			"namespace.\n" +
			"The exit code is 1 if a volume has a problem or a copy is older than --max-age, and 2 if neither " +
			"cluster answers or no volume is found.",
		Example: "  " + called + " volume status east west -n shop --max-age 15m",
	}
	o.addSelection(cmd)
	cmd.Flags().DurationVar(&maxAge, "max-age", 0, "report a copy that is older than this")
	output := newOutputFlags(cmd, "")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o.all = o.all || len(args) == 2 && o.selector == ""
		selection, err := o.selection(args)
		if err != nil {
			return err
		}
		first, second, err := o.openBoth(args)
		if err != nil {
			return err
		}
		states, err := volume.ReadStatus(cmd.Context(), first, second, selection)
		if err != nil {
			return err
		}
		return printVolumes(cmd.OutOrStdout(), output, selection.Namespace, withAges(states, time.Now(), maxAge))
	}
	return cmd
}

// agedVolume is the state of a volume at one time.
type agedVolume struct {
	volume.Status

	// AgeSeconds is the age of the data in the copy, or nil without a complete one.
	AgeSeconds *int64 `json:"ageSeconds,omitempty"`
}

// withAges adds a problem to each copy that is not known to be younger than maxAge, unless that is zero.
func withAges(states []volume.Status, now time.Time, maxAge time.Duration) (aged []agedVolume) {
	for _, s := range states {
		v := agedVolume{Status: s}
		if s.Copy != nil {
			age := max(0, now.Sub(s.Copy.Time))
			v.AgeSeconds = new(int64(age.Seconds()))
			if maxAge > 0 && (age > maxAge || s.Copy.IsUpperBound) {
				v.Problems = append(v.Problems,
					fmt.Sprintf("the copy has the data of %s, and --max-age is %s", s.Copy, maxAge))
			}
		}
		aged = append(aged, v)
	}
	return aged
}

func printVolumes(w io.Writer, output *outputFlags, namespace string, volumes []agedVolume) error {
	if len(volumes) == 0 {
		return fmt.Errorf("no claim with an RBD volume was found in namespace %s: check -n and -l", namespace)
	}
	table, failed := newTable(5, "Claim", "Primary", "Copy", "Age", "State", "Image"), 0
	for _, v := range volumes {
		age, state := "", "protected"
		if v.AgeSeconds != nil {
			age = duration.HumanDuration(time.Duration(*v.AgeSeconds) * time.Second)
			if v.Copy.IsUpperBound {
				age = ">" + age
			}
		}
		if len(v.Problems) > 0 {
			state = "problem"
			failed++
		}
		table.Rows = append(table.Rows, newRow("v1 PersistentVolumeClaim", namespace, v.Claim,
			v.Claim, strings.Join(v.Primary, ","), v.CopyIn, age, state, v.Image))
	}
	more, err := output.print(w, map[string]any{"namespace": namespace, "items": volumes}, table, false)
	if err != nil {
		return err
	}
	for _, v := range volumes {
		if more && len(v.Problems) > 0 {
			printText(w, v.Claim+": ", strings.Join(v.Problems, "; "))
		}
	}
	if failed > 0 {
		return unhealthyError{fmt.Errorf("%d of %d volumes have a problem", failed, len(volumes))}
	}
	return nil
}
