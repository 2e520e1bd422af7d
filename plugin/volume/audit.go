package volume

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/journal"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// markdownFormat makes volume status print the report for an auditor.
const markdownFormat = "markdown"

const auditLegend = `## How to read this report

* The requested RPO is the snapshot interval that the volume was protected with. The present RPO is the age of the data
  that a forced failover would have used when this report was made. It includes the time of a transfer.
* A verification compares a copy with its original, and says nothing about later writes.
* A rehearsal has succeeded when it has created PVCs from the copies, and a failover when the volumes are writable in
  the receiving cluster. The commands don't see whether an application has started from them.
* The duration is that of the whole command, including any time that it has waited for its user. The age of the data
  is counted from the end of the command.
* Only the latest records of each kind are kept, and a command that is killed doesn't leave one. Records aren't signed,
  so anybody who can write to a Ceph pool can change those in it.`

// PrintAudit prints the result of volume status as a Markdown report. The error is the same as that of PrintStatus.
func PrintAudit(w io.Writer, contexts []string, selection pvc.Selection, report status.Report) error {
	a := &audit{now: time.Now()}
	a.write(contexts, selection, report)
	if _, err := io.WriteString(w, a.String()); err != nil {
		return fmt.Errorf("print the output: %w", err)
	}
	return PrintStatus(io.Discard, &output.Flags{}, selection.Namespace, report)
}

type audit struct {
	output.Markdown

	now time.Time
}

func (a *audit) write(contexts []string, selection pvc.Selection, report status.Report) {
	a.Block("# Disaster recovery report")
	a.Block("This is the state of the volumes in %s and %s at %s, for the selection %s.", contexts[0], contexts[1],
		timestamp(a.now), strings.Join(selection.Arguments(), " "))
	a.list("## What couldn't be read", slices.Concat(report.Unknown, report.Journal.Unread))
	a.list("## Notes", report.Notes)

	volumes := volume.GroupBy(report.Volumes, func(v status.Status) string { return v.Namespace })
	entries := volume.GroupBy(report.Journal.Entries, func(e journal.Entry) string { return e.Namespace })
	for _, namespace := range slices.Sorted(maps.Keys(volumes)) {
		a.Block("## Namespace %s", namespace)
		if at, isRehearsed := report.Journal.LastRehearsals[namespace]; isRehearsed {
			a.Block("The last successful rehearsal was at %s.", timestamp(at))
		} else {
			a.Block("No successful rehearsal is on record.")
		}
		a.volumes(volumes[namespace])
		a.records(entries[namespace])
	}
	a.Line(auditLegend)
}

// list adds nothing if there are no items.
func (a *audit) list(heading string, items []string) {
	if len(items) == 0 {
		return
	}
	var rows [][]string
	for _, item := range items {
		rows = append(rows, []string{item})
	}
	a.Block(heading)
	a.Table([]string{"Message"}, rows)
}

func (a *audit) volumes(volumes []status.Status) {
	var rows [][]string
	var findings []string
	concerned := map[string][]string{}
	byClaim := volume.GroupBy(volumes, func(v status.Status) string { return v.Claim })
	for _, v := range volumes {
		name := status.LabelOf(v, byClaim[v.Claim], v.Namespace)
		rows = append(rows, []string{
			name, string(v.State), cmp.Or(strings.Join(v.Primary, ", "), "none seen"),
			cmp.Or(v.PromisedInterval, "none seen"), a.presentRPO(v),
			describeVerification(v.Verification), describePoints(v.RecoveryPoints),
		})
		for _, finding := range findingsOf(v) {
			if concerned[finding] == nil {
				findings = append(findings, finding)
			}
			concerned[finding] = append(concerned[finding], name)
		}
	}
	a.Table([]string{
		"PVC", "State", "Primary in", "Requested RPO", "Present RPO", "Last verification", "Recovery points",
	}, rows)
	if len(findings) == 0 {
		return
	}
	rows = nil
	for _, finding := range findings {
		rows = append(rows, []string{strings.Join(concerned[finding], ", "), finding})
	}
	a.Block("### Findings")
	a.Table([]string{"PVCs", "Finding"}, rows)
}

func findingsOf(v status.Status) (findings []string) {
	add := func(label string, texts ...string) {
		for _, text := range texts {
			findings = append(findings, label+": "+text)
		}
	}
	add("Problem", v.Problems...)
	add("Couldn't be read", v.Unknown...)
	for _, unchecked := range v.NotChecked {
		add("Not checked", unchecked.String())
	}
	add("Warning", v.Warnings...)
	if d := v.Disaster; d != nil && d.Refusal != "" {
		add("A forced failover would refuse it", d.Refusal)
	} else if d != nil {
		for _, doubt := range d.Doubts {
			add("A forced failover would ask about a doubt", string(doubt))
		}
	}
	return findings
}

// presentRPO prefers the choice of a forced failover, because a consistency group can get older data than its copies.
func (a *audit) presentRPO(v status.Status) string {
	switch {
	case v.Disaster != nil && v.Disaster.Data != nil:
		return ageAt(a.now, *v.Disaster.Data)
	case v.Disaster != nil:
		return "no usable copy"
	case v.Copy != nil:
		return ageAt(a.now, *v.Copy)
	}
	return "no copy seen"
}

func describeVerification(v *volume.Verification) string {
	if v == nil {
		return "none seen"
	}
	return fmt.Sprintf("%s, at %s", v.Result, timestamp(v.Time))
}

func describePoints(all []status.Points) string {
	var texts []string
	for _, points := range all {
		texts = append(texts, points.String())
	}
	return cmp.Or(strings.Join(texts, "; "), "none seen")
}

func (a *audit) records(entries []journal.Entry) {
	if len(entries) == 0 {
		return
	}
	var rows [][]string
	for _, e := range entries {
		outcome := e.Outcome
		if e.Message != "" {
			outcome += " (" + e.Message + ")"
		}
		rows = append(rows, []string{
			timestamp(e.Began), string(e.Kind), e.From + " to " + e.To, describeClaims(e.Operation),
			describeData(e.Operation), max(0, e.Ended.Sub(e.Began)).Round(time.Second / 10).String(), outcome,
			strings.Join(e.StoredIn, ", "),
		})
	}
	a.Block("### Rehearsals and failovers")
	a.Table([]string{"Began", "Kind", "Direction", "PVCs", "Oldest data", "Duration", "Outcome", "Recorded in"}, rows)
}

func describeClaims(op records.Operation) string {
	var names []string
	for _, v := range op.Volumes {
		if journal.HasSucceeded(op) {
			names = append(names, v.Claim)
		} else {
			names = append(names, v.Claim+" ("+v.Outcome+")")
		}
	}
	if more := op.VolumeCount - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}

func describeData(op records.Operation) string {
	switch {
	case op.OldestData != nil:
		return fmt.Sprintf("%s (%s old)", op.OldestData, ageAt(op.Ended, *op.OldestData))
	case journal.MovesAllWrites(op.Kind) && journal.HasSucceeded(op):
		return "up to the last write"
	}
	return "not recorded"
}

func ageAt(now time.Time, data rbd.DataTime) string {
	age := duration.HumanDuration(max(0, now.Sub(data.Time)))
	if data.IsUpperBound {
		return "more than " + age
	}
	return age
}

func timestamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }
