package status

import (
	"io"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// findingsOf returns the states of the clusters, and those of the daemons that no state of their cluster explains. The
// first result has the unhealthy ones, starting with the worst, and the second has all others.
func findingsOf(diagnoses ...health.Diagnosis) (unhealthy, others []output.Finding) {
	type pair struct {
		found   health.Finding
		printed output.Finding
	}
	var ofClusters, ofDaemons []pair
	for _, diagnosis := range diagnoses {
		for _, f := range diagnosis.Findings {
			if f.Code != reason.Served {
				ofClusters = append(ofClusters,
					pair{f, output.Finding{Kind: f.Message, Text: advice.Text{Words: f.Message}, Remedy: f.Advice()}})
			}
		}
		for i := range diagnosis.Daemons {
			if d := &diagnosis.Daemons[i]; d.Code != reason.OK && !isExplained(diagnosis, d.Finding) {
				ofDaemons = append(ofDaemons, pair{d.Finding, output.Finding{
					Kind: string(d.Code) + string(d.Class), Name: diagnosis.Namespace + "/" + d.Observed.Daemon.Name(),
					Text: advice.Text{Words: d.Message}, Remedy: d.Advice(),
				}})
			}
		}
	}
	all := slices.Concat(ofClusters, ofDaemons)
	slices.SortStableFunc(all, func(a, b pair) int { return a.found.Rank() - b.found.Rank() })
	for _, p := range all {
		if p.found.Class == reason.Unhealthy {
			unhealthy = append(unhealthy, p.printed)
		} else {
			others = append(others, p.printed)
		}
	}
	return unhealthy, others
}

// isExplained returns whether a state of the whole cluster already gives the cause of a daemon's state.
func isExplained(d health.Diagnosis, ofDaemon health.Finding) bool {
	hasOldAddress := ofDaemon.Code == reason.KeepsClusterIP || ofDaemon.Code == reason.NotAdvertised
	isUnmigrated := ofDaemon.Class == reason.InProgress && hasOldAddress
	// The cluster and a daemon can be denied different writes.
	isShared := ofDaemon.Code != reason.WriteDenied
	return slices.ContainsFunc(d.Findings, func(f health.Finding) bool {
		hasSameCause := isShared && f.Code == ofDaemon.Code
		preventsMigration := isUnmigrated && f.Code == reason.MigrationOff
		return hasSameCause || preventsMigration
	})
}

// isQuoted returns whether the message of a state of the cluster contains the text.
func isQuoted(d health.Diagnosis, text string) bool {
	return slices.ContainsFunc(d.Findings, func(f health.Finding) bool { return strings.Contains(f.Message, text) })
}

// printFindings prints each kind of finding once. Findings with the same remedy are printed together, followed by that
// remedy, and no command is printed twice. printed has the commands so far.
func printFindings(w io.Writer, findings []output.Finding, printed map[advice.Command]bool) {
	var remedies []advice.Text
	remedyOfKind, byRemedy := map[string]advice.Text{}, map[string][]output.Finding{}
	for _, f := range findings {
		remedy, isKnown := remedyOfKind[f.Kind]
		if !isKnown {
			remedy = f.Remedy
			remedyOfKind[f.Kind] = remedy
		}
		if byRemedy[remedy.Words] == nil && !remedy.IsZero() {
			remedies = append(remedies, remedy)
		}
		f.Remedy = advice.Text{}
		byRemedy[remedy.Words] = append(byRemedy[remedy.Words], f)
	}
	for _, remedy := range remedies {
		output.PrintFindings(w, byRemedy[remedy.Words])
		output.PrintAdvice(w, "  ", withoutRepeats(remedy, printed))
	}
	// These come last, so that the remedy of another finding doesn't seem to be theirs.
	output.PrintFindings(w, byRemedy[""])
}

// withoutRepeats replaces each command that was already printed with a reference to it, and records the others.
func withoutRepeats(text advice.Text, printed map[advice.Command]bool) advice.Text {
	before, command, after, found := text.Cut()
	if !found {
		return text
	}
	if printed[command] {
		return advice.Say("%s (see the command above).%s", strings.TrimRight(before, ": "),
			withoutRepeats(after, printed))
	}
	printed[command] = true
	return advice.Say("%s%s%s", before, command, withoutRepeats(after, printed))
}
