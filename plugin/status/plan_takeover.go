package status

import (
	"fmt"
	"io"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// takeoverBlockers returns what the admin has to fix before the next step of a takeover. The preconditions of a
// migration don't apply, because Rook restarts the OSDs with its own checks.
func (p planned) takeoverBlockers(t inventory.Takeover) []blocker {
	all := slices.Clone(p.outside)
	if p.Cluster.LacksClusterID {
		f := health.OfTakeover(*p.Cluster, t)
		all = append(all, blocker{Code: f.Code, Message: f.Message, Remedy: f.Remedy})
	} else if t.Obstacle.Code != "" {
		f := health.OfTakeover(*p.Cluster, t)
		all = append(all, blocker{Code: t.Obstacle.Code, Message: f.Message, Remedy: f.Remedy})
	}
	// The first finding only says why the CephCluster is skipped.
	for _, f := range p.Diagnosis.Findings[1:] {
		if f.Class == reason.Unhealthy {
			all = append(all, blocker{Code: f.Code, Message: f.Message, Remedy: f.Remedy})
		}
	}
	return all
}

// printTakeover prints what blocks a takeover, and then its next step.
func printTakeover(w io.Writer, p *planned, t inventory.Takeover) {
	printHeading(w, *p.Cluster)
	if p.Cluster.LacksClusterID {
		printFindings(w, findingsOfBlockers(p.takeoverBlockers(t)), map[advice.Command]bool{})
		return
	}
	if blockers := p.takeoverBlockers(t); len(blockers) > 0 {
		fmt.Fprintln(w, "Fix these problems before you take the next step of the takeover:")
		printFindings(w, findingsOfBlockers(blockers), map[advice.Command]bool{})
		fmt.Fprintln(w)
	}
	if t.Obstacle.Code == "" {
		f := health.OfTakeover(*p.Cluster, t)
		output.PrintText(w, "", f.Message+".")
		output.PrintAdvice(w, "", f.Remedy)
	}
}
