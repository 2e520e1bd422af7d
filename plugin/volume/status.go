package volume

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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
	cmd := &cobra.Command{
		Use:   "status CONTEXT1 [CONTEXT2 [PVC...]]",
		Short: "Show which cluster each volume is primary in, and how old its copy is",
		Long: "Show the mirroring state of PVCs. AGE is the age of the newest complete copy, so it tells you how " +
			"much data a disaster would lose right now (the actual RPO). VERIFIED says when the copy was last " +
			"compared with its original, and how far the volume agent is with the next comparison. The command also " +
			"works while one cluster is down or missing from the kubeconfig.\n" +
			"For a volume with recovery points, it shows the oldest and the newest one, and -o json lists them all. " +
			"For a consistency group, it shows the age of the newest set, which is the RPO of that group.\n" +
			"It also lists each PVC that has no copy, on any storage, unless the PVC or its namespace has the label " +
			v1alpha1.ProtectLabel + "=false. With -A, it sums those PVCs up by namespace. A volume is released if " +
			"its PVC has been deleted in the cluster where it is primary.\n" +
			"The exit code is 0 if all volumes are known to be protected or released, 1 if at least one isn't, and 2 " +
			"if neither cluster responds or no volume is found. A clone without a copy has the state new-clone " +
			"for its first four hours, because it may belong to a backup tool. During that time, it only affects " +
			"the exit code if you name it.",
		Example: "  " + output.Program + " volume status east west -A",
	}
	o.addSelection(cmd)
	cmd.Flags().DurationVar(&maxAge, "max-age", 0, "report copies that are older than this (default: three snapshot "+
		"intervals)")
	outputFlags := output.AddFlags(cmd, "")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		hasOneContext := len(args) == 1
		if hasOneContext {
			args = append(args, "the other cluster")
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
		return PrintStatus(cmd.OutOrStdout(), outputFlags, selection.Namespace, report)
	}
	return cmd
}

// statusList is a status.Report in the formats for programs, such as JSON.
type statusList struct {
	output.List[status.Status]

	Uncopied       []status.Uncopied    `json:"withoutCopy,omitempty"`
	Rehearsals     []rehearse.Rehearsal `json:"rehearsals,omitempty"`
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
	failed := 0
	for _, v := range volumes {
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
		if !slices.Contains([]status.State{status.Protected, status.Released, status.NewClone}, v.State) {
			failed++
		}
		if v.IsOnlyCounted && namespace == "" {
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
	}
	more, err := outputFlags.Print(w, list, table, namespace == "")
	if err != nil {
		return err
	}
	if more {
		printDetails(w, namespace, report)
	}
	switch {
	case failed > 0 && len(volumes) == 1:
		return output.Unhealthy(errors.New("the volume may not be protected"))
	case failed > 0:
		return output.Unhealthy(fmt.Errorf("%d of %d volumes may not be protected", failed, len(volumes)))
	case len(report.Unknown) > 0:
		return output.Unhealthy(errors.New("the list may be incomplete"))
	}
	return nil
}

// printDetails prints the lines below the table.
func printDetails(w io.Writer, namespace string, report status.Report) {
	var warnings []advice.Warning
	claimOf := func(v status.Status) string { return v.Namespace + "/" + v.Claim }
	byClaim := volume.GroupBy(report.Volumes, claimOf)
	for _, v := range report.Volumes {
		if v.IsOnlyCounted && namespace == "" {
			continue
		}
		name := labelOf(v, byClaim[claimOf(v)], namespace)
		for _, text := range slices.Concat(v.Problems, v.Unknown) {
			output.PrintAdvice(w, name+": ", advice.Text{Words: text, Commands: v.Commands})
		}
		for _, kept := range v.RecoveryPoints {
			output.PrintText(w, name+": ", kept.String())
		}
		for _, text := range v.Warnings {
			warnings = append(warnings, advice.Warning{Subject: name, Text: text, IsUnlabelled: true})
		}
		for _, unchecked := range v.NotChecked {
			warnings = append(warnings, advice.Warning{Subject: name, Text: unchecked.String(), IsUnlabelled: true})
		}
	}
	output.Warn(w, warnings...)
	notes := slices.Concat(report.Unknown, report.Notes, status.DescribeDiscarded(report.Discarded))
	described := sets.New[string]()
	for _, v := range report.Volumes {
		if v.Group != nil && !described.Has(v.Namespace) {
			described.Insert(v.Namespace)
			notes = append(notes, v.Group.Describe(v.Namespace))
		}
		if note := v.Disaster.Describe(v.Namespace); note != "" && !described.Has(note) {
			described.Insert(note)
			notes = append(notes, note)
		}
	}
	for _, orphaned := range report.OrphanedPoints {
		notes = append(notes, orphaned.DescribeOrphaned())
	}
	for _, room := range report.Rooms {
		notes = append(notes, room.String())
	}
	for _, exposure := range report.Exposures {
		notes = append(notes, exposure.String())
	}
	for _, rehearsal := range report.Rehearsals {
		notes = append(notes, rehearsal.Describe(time.Now()))
	}
	if sums := status.SumUpUncopied(report.Volumes); len(sums) > 0 && namespace == "" {
		for _, sum := range sums {
			notes = append(notes, sum.String())
		}
		notes = append(notes, status.UncopiedAdvice)
	}
	for _, note := range notes {
		output.PrintText(w, "", note)
	}
}

// labelOf returns the name of a volume in messages. It includes the PersistentVolume if another volume is among those
// that have had the same PVC.
func labelOf(v status.Status, ofSameClaim []status.Status, namespace string) string {
	label := v.Claim
	if namespace == "" {
		label = v.Namespace + "/" + label
	}
	hasNamesake := slices.ContainsFunc(ofSameClaim,
		func(other status.Status) bool { return other.PersistentVolume != v.PersistentVolume })
	if hasNamesake && v.PersistentVolume != "" {
		return volume.LabelWithVolume(label, v.PersistentVolume)
	}
	return label
}
