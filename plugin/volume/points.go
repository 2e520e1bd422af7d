package volume

import (
	"fmt"
	"io"

	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// PrintPoints prints the lists of volume status --points.
func PrintPoints(w io.Writer, report status.Report) {
	for _, timeline := range report.Timelines() {
		fmt.Fprintln(w)
		if len(timeline.Times) == 0 {
			output.PrintText(w, "", fmt.Sprintf("No recovery points were found for namespace %s (%s).",
				timeline.Namespace, points.Page))
			continue
		}
		output.PrintText(w, "", fmt.Sprintf("With the recovery points in %s, namespace %s can go back to these "+
			"values of --as-of:", timeline.Cluster, timeline.Namespace))
		for _, t := range timeline.Times {
			label := "  " + volume.FormatAsOf(t.AsOf)
			if remarks := t.Remarks(); remarks != "" {
				output.PrintText(w, label+"  ", remarks)
			} else {
				fmt.Fprintln(w, label)
			}
		}
	}
}
