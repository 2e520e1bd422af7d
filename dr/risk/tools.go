package risk

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// CheckToolbox refuses a site whose toolbox couldn't carry out a failover.
func CheckToolbox(s *observe.Site) error {
	if s.ToolboxFault == "" {
		return nil
	}
	return obstacle.Refuse("the image of Rook's toolbox in %s %s. %s", s.Cluster.Name, s.ToolboxFault, toolboxRemedy)
}

// CheckAgentImage passes on what the preflight of the site's volume agent has found. That includes an agent that has
// gone silent, because its image is the likely cause.
func CheckAgentImage(s *observe.Site) error {
	agent, name := s.Agent, "the volume agent in "+s.Cluster.Name
	if agent.ImageFault == "" {
		return nil
	}
	if agent.IsSilent {
		name += ", which hasn't worked since " + agent.Time.UTC().Format(time.RFC3339) + ","
	}
	return obstacle.Refuse("%s", DescribeAgentFault(name, records.QuoteAgent(agent.ImageFault)))
}

// CheckAgentReads refuses a primary image whose agent can't read the named cluster of the copy.
func CheckAgentReads(s *observe.Site, peer string) error {
	if s.Agent.PeerProblem == "" || s.Agent.IsSilent || !s.Image.IsPrimary() {
		return nil
	}
	return obstacle.Refuse(`the volume agent in %s can't read %s, so nothing verifies the copy: "%s"`, s.Cluster.Name,
		peer, records.QuoteAgent(s.Agent.PeerProblem))
}
