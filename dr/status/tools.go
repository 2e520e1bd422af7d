package status

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
)

// This file has the checks of the programs that look after a volume and fail it over.

// checkAgents checks that the volume agents verify the copy.
func checkAgents(v *verdict) {
	for _, d := range v.seen.Directions() {
		s := d.Here
		if !s.IsRead || v.Released != nil || !v.add(s.CheckAgent()) {
			continue
		}
		// The agent itself reports that it can't read the other cluster, and so does the command if it can't either.
		if why := s.Agent.PeerProblem; why != "" && v.Agent == nil && s.Image.IsPrimary() && d.There.IsRead {
			v.addProblem(`the volume agent in %s can't read %s, so nothing verifies the copy: "%s"`, s.Cluster.Name,
				d.There.Cluster.Name, records.QuoteAgent(why))
		}
	}
}

// checkAgentImage passes on what the preflight of the cluster's volume agent has found. That includes an agent that has
// gone silent, because its image is the likely cause.
func checkAgentImage(v *verdict, d observe.Direction) {
	agent, name := d.Here.Agent, "the volume agent in "+d.Here.Cluster.Name
	if agent.ImageFault == "" {
		return
	}
	if agent.IsSilent {
		name += ", which hasn't worked since " + agent.Time.UTC().Format(time.RFC3339) + ","
	}
	v.addProblem("%s", risk.DescribeAgentFault(name, records.QuoteAgent(agent.ImageFault)))
}

// checkToolbox checks that the toolbox could carry out a failover.
func checkToolbox(v *verdict, d observe.Direction) {
	if fault := d.Here.ToolboxFault; fault != "" {
		v.addProblem("%s", risk.DescribeToolboxFault(d.Here.Cluster.Name, fault))
	}
}
