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

// readTools sets Agent and ToolboxFault for a command.
func readTools(ctx context.Context, s *Site) {
	stored, err := Omap(ctx, s.Side, records.Images.Object)
	s.Agent = agentIn(stored, s.ImageName, s.Image)
	s.Agent.IsSilent, s.Agent.Err = time.Since(s.Agent.Time) > agentSilence, err
	// The command warns if the preflight fails.
	if found, err := Preflight(ctx, s.Side); err == nil {
		s.ToolboxFault = found.ImageFault()
	}
}

// LastHeardFromPeer returns when the volume agent of the sides' cluster last read one of their pools in the other
// cluster, or zero if that is unknown.
func LastHeardFromPeer(ctx context.Context, sides []*volume.Side) (heard time.Time) {
	for _, s := range sides {
		// The time only adds to a message, so a pool that can't be read just doesn't count.
		stored, _ := Omap(ctx, s, records.Heartbeats.Object)
		heard = latest(heard, records.Heartbeats.Lookup(stored, "").PeerRead)
	}
	return heard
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
