package status

import (
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
)

// This file has the checks of the programs that look after a volume and fail it over.

// checkAgents checks that the volume agents verify the copy.
func checkAgents(v *verdict) {
	for _, d := range v.seen.Directions() {
		s := d.Here
		if !s.IsRead || v.Released != nil {
			continue
		}
		if hasReturned := d.There.IsRead && d.Incoming().Reversed().IsOutdated(); hasReturned {
			// The agent has been down with its cluster, and there is no copy to verify before the resync.
			v.aboutTransfers(func() { v.add(s.CheckAgent()) })
		}
		if !v.add(s.CheckAgent()) {
			continue
		}
		// The agent itself reports that it can't read the other cluster, and so does the command if it can't either.
		if v.Agent == nil && d.There.IsRead {
			v.aboutTransfers(func() { v.add(risk.CheckAgentReads(s, d.There.Cluster.Name)) })
		}
	}
}

func checkAgentImage(v *verdict, d observe.Direction) { v.add(risk.CheckAgentImage(d.Here)) }

func checkToolbox(v *verdict, d observe.Direction) { v.add(risk.CheckToolbox(d.Here)) }
