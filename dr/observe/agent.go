package observe

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// agentSilence is the age of its heartbeat at which an agent counts as stopped, as in the alert VolumeAgentMissing.
const agentSilence = 10 * time.Minute

// agentPage says how to install the volume agent.
const agentPage = advice.Docs + "use/protect.md#install-the-volume-agent"

// readAgent returns what the volume agent of the side's cluster has published about it.
func readAgent(ctx context.Context, s *volume.Side) Agent {
	stored, err := Omap(ctx, s, records.Images.Object)
	agent := agentIn(stored, s.ImageName, s.Image)
	agent.IsSilent, agent.Err = time.Since(agent.Time) > agentSilence, err
	return agent
}

// CheckAgent is Site.CheckAgent for a side that hasn't been observed.
func CheckAgent(ctx context.Context, s *volume.Side) error {
	return (&Site{Side: s, Agent: readAgent(ctx, s)}).CheckAgent()
}

// CheckAgent refuses a volume that no agent looks after in this site, so that nothing would find damage in its copy.
func (s *Site) CheckAgent() error {
	switch {
	case s.Agent.Err != nil || !s.Agent.IsSilent:
		return s.Agent.Err
	case s.Agent.Time.IsZero():
		return obstacle.Refuse("no volume agent looks after pool %s in %s, so nothing verifies the copy. Install the "+
			"agent with the Helm chart or agent.yaml, and then run connect (%s)", s.PoolName, s.Cluster.Name, agentPage)
	}
	return obstacle.Refuse("the volume agent in %s hasn't worked on pool %s since %s, so nothing verifies the copy. "+
		"Check its Deployment %s", s.Cluster.Name, s.PoolName, s.Agent.Time.UTC().Format(time.RFC3339),
		v1alpha1.AgentName)
}
