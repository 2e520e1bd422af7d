package status

import (
	"io"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
)

// printDaemonFindings prints each state of the daemons besides ok once, with its remedy.
func printDaemonFindings(w io.Writer, diagnoses []health.Diagnosis) {
	var findings []output.Finding
	for _, diagnosis := range diagnoses {
		for i := range diagnosis.Daemons {
			if d := &diagnosis.Daemons[i]; d.Code != reason.OK {
				findings = append(findings, output.Finding{
					Kind: string(d.Code) + string(d.Class), Name: diagnosis.Namespace + "/" + d.Observed.Daemon.Name(),
					Text: d.Message, Remedy: d.Advice(),
				})
			}
		}
	}
	output.PrintFindings(w, findings)
}

// printClusterFindings prints the states of a cluster with their remedies, and then the class of its namespace.
func printClusterFindings(w io.Writer, d health.Diagnosis) {
	for _, f := range d.Findings {
		if f.Code != reason.Served {
			output.PrintFindings(w, []output.Finding{{Text: f.Message, Remedy: f.Advice()}})
		}
	}
	output.PrintText(w, "", d.Summary())
}
