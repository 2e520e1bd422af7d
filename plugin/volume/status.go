package volume

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rehearse"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func statusCommand() *cobra.Command {
	var o volumeOptions
	var maxAge time.Duration
	var listsPoints bool
	cmd := &cobra.Command{
		Use:   "status CONTEXT1 [CONTEXT2 [PVC...]]",
		Short: "Show which cluster each volume is primary in, and how old its copy is",
		Long: "Show the mirroring state of PVCs. The output begins with the state of the two clusters, names each " +
			"cause once, and ends with the command to run next, such as the failover when a cluster is down.\n" +
			"AGE is the age of the newest complete copy, so it tells you how " +
			"much data a disaster would lose right now (the actual RPO). VERIFIED says when the copy was last " +
			"compared with its original, and how far the volume agent is with the next comparison. The command also " +
			"works while one cluster is down or missing from the kubeconfig.\n" +
			"A long table only has the volumes that need attention, unless you add -o wide or --verbose. --verbose " +
			"also shows the oldest and the newest recovery point of each volume, the age of each consistency " +
			"group's newest set, the space in the pools and their trash, and what the other cluster's key can " +
			"write. -o json has everything.\n" +
			"--points lists the times to which each namespace can go back with --as-of.\n" +
			"With -o markdown, it prints a report for an auditor, which includes past rehearsals and failovers.\n" +
			"It also lists each PVC that has no copy, on any storage, unless the PVC or its namespace has the label " +
			v1alpha1.ProtectLabel + "=false. With -A, it sums those PVCs up by namespace. A volume is released if " +
			"its PVC has been deleted in the cluster where it is primary. One line sums the released volumes up, " +
			"with their provisioned size, and more than three of them are only listed with -o wide or --verbose.\n" +
			"The exit code is 0 if all volumes are known to be protected or released, 1 if at least one isn't, and 2 " +
			"if neither cluster responds or no volume is found. A clone without a copy has the state new-clone " +
			"for its first four hours, because it may belong to a backup tool. During that time, it only affects " +
			"the exit code if you name it.",
		Example: "  " + output.Program + " volume status east west -A",
	}
	o.addSelection(cmd)
	cmd.Flags().DurationVar(&maxAge, "max-age", 0, "report copies that are older than this (default: three snapshot "+
		"intervals)")
	cmd.Flags().BoolVar(&listsPoints, "points", false, "list the times of each namespace's recovery points")
	outputFlags := output.AddFlags(cmd, "", markdownFormat)
	cmd.Flags().BoolVar(&outputFlags.Verbose, "verbose", false,
		"show all volumes and messages, and the details that don't need attention")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		hasOneContext := len(args) == 1
		if hasOneContext {
			args = append(args, status.UnnamedCluster)
		}
		hasNoSelection := len(args) == 2 && o.selector == ""
		o.all = o.all || hasNoSelection
		selection, err := o.selection(args)
		if err != nil {
			return err
		}
		if maxAge < 0 {
			return fmt.Errorf("--max-age is %s, but it must be a positive duration, such as 15m", maxAge)
		}
		if listsPoints && outputFlags.Format == markdownFormat {
			return errors.New("the report for an auditor doesn't list the recovery points, so use either --points " +
				"or -o markdown")
		}
		second := volume.Cluster{Name: args[1], Err: errors.New("no second context was specified")}
		if !hasOneContext {
			second = o.open(args[1])
		}
		ctx := toolbox.WithRequestTimeout(cmd.Context(), o.requestTimeout)
		report, err := status.Read(ctx, run.Options{Selection: selection}, o.open(args[0]), second, maxAge)
		if err != nil {
			// Exit code 1 is for volumes that were found.
			return printAllButLast(cmd, err)
		}
		if outputFlags.Format == markdownFormat {
			return PrintAudit(cmd.OutOrStdout(), args[:2], selection, report)
		}
		err = PrintStatus(cmd.OutOrStdout(), outputFlags, selection.Namespace, report)
		// The formats for programs always have the points.
		if listsPoints && outputFlags.ForPeople() {
			PrintPoints(cmd.OutOrStdout(), report)
		}
		return err
	}
	return cmd
}

// statusList is a status.Report in the formats for programs, such as JSON.
type statusList struct {
	output.List[status.Status]

	Uncopied       []status.Uncopied    `json:"withoutCopy,omitempty"`
	Split          []status.Split       `json:"splitNamespaces,omitempty"`
	Rehearsals     []rehearse.Rehearsal `json:"rehearsals,omitempty"`
	Journal        journal.Journal      `json:"journal,omitzero"`
	Discarded      []status.Discarded   `json:"discarded,omitempty"`
	OrphanedPoints []status.ImagePoints `json:"orphanedRecoveryPoints,omitempty"`
	Rooms          []points.Room        `json:"roomForRecoveryPoints,omitempty"`
	Exposures      []status.Exposure    `json:"exposureOfRecoveryPoints,omitempty"`
	Unknown        []string             `json:"unknown,omitempty"`
	Notes          []string             `json:"notes,omitempty"`
}

// PrintStatus prints the result of volume status. namespace is the selected namespace, and if it is empty, each volume
// is shown with its own. The error has exit code 1 if a volume may not be protected, or if the list may be incomplete.
func PrintStatus(w io.Writer, outputFlags *output.Flags, namespace string, report status.Report) error {
	volumes := report.Volumes
	table := output.NewTable(7, "PVC", "Primary", "Copy", "Age", "Interval", "State", "Verified", "PV", "Image")
	hasText := outputFlags.ForPeople() && !outputFlags.NoHeaders
	var summary status.Summary
	if hasText {
		summary = report.Summarize(status.View{
			Namespace: namespace, IsVerbose: outputFlags.Verbose, HasAllRows: outputFlags.Format == output.Wide,
		}, time.Now())
		printVerdict(w, summary)
	}
	for i, v := range volumes {
		age := ""
		if v.AgeSeconds != nil {
			age = duration.HumanDuration(time.Duration(*v.AgeSeconds) * time.Second)
			if v.Copy.IsUpperBound {
				age = ">" + age
			}
		}
		verified := "never"
		if v.Verification != nil {
			verified = duration.HumanDuration(max(0, time.Since(v.Verification.Time))) + " ago"
			if v.Verification.Result == volume.Outdated {
				verified += " (outdated)"
			}
		}
		if v.Verifying != nil {
			verified += fmt.Sprintf(" (next: %d%%)", v.Verifying.Percent())
		}
		if v.IsOnlyCounted && namespace == "" || summary.LeftOut.Has(i) {
			continue
		}
		table.Rows = append(table.Rows, output.NewRow("v1 PersistentVolumeClaim", v.Namespace, v.Claim,
			v.Claim, strings.Join(v.Primary, ","), v.CopyIn, age, v.Interval, string(v.State), verified,
			v.PersistentVolume, v.Image))
	}
	list := statusList{
		List: output.NewList("VolumeList", volumes), Rehearsals: report.Rehearsals, Unknown: report.Unknown,
		Discarded: report.Discarded, OrphanedPoints: report.OrphanedPoints, Notes: report.Notes,
		Rooms: report.Rooms, Exposures: report.Exposures, Uncopied: status.SumUpUncopied(volumes),
		Journal: report.Journal, Split: report.Splits(),
	}
	if _, err := outputFlags.Print(w, list, table, namespace == ""); err != nil {
		return err
	}
	printDetails(w, summary)
	switch failed := report.CountFailed(); {
	case hasText && (failed > 0 || len(report.Unknown) > 0):
		return output.ErrShownUnhealthy
	case failed > 0 && len(volumes) == 1:
		return output.Unhealthy(errors.New("the volume may not be protected"))
	case failed > 0:
		return output.Unhealthy(fmt.Errorf("%d of %d volumes may not be protected", failed, len(volumes)))
	case len(report.Unknown) > 0:
		return output.Unhealthy(errors.New("the list may be incomplete"))
	}
	return nil
}

// printVerdict prints the lines above the table.
func printVerdict(w io.Writer, summary status.Summary) {
	for _, text := range summary.Verdict {
		output.PrintText(w, "", text)
	}
	fmt.Fprintln(w)
}

// printDetails prints the lines below the table.
func printDetails(w io.Writer, summary status.Summary) {
	for _, text := range summary.Details {
		output.PrintAdvice(w, "", text)
	}
	if !summary.Next.IsZero() {
		fmt.Fprintln(w)
		output.PrintAdvice(w, "", summary.Next)
	}
}
