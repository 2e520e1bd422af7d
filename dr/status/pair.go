package status

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// UnnamedCluster is the name of the second cluster if the user has only given one context.
const UnnamedCluster = "the other cluster"

// Site is what volume status has found out about one cluster as a whole.
type Site struct {
	Name string
	// Err says why none of its images could be read. IsCephSilent is true if its API server has answered.
	Err          error
	IsCephSilent bool
	// LacksAccess is true if Err is about the kubeconfig, a permission or the toolbox, and so doesn't show that the
	// cluster is down.
	LacksAccess bool
	// AgentSeen is the time of its volume agent's last round, and is zero if that agent is silent. PeerProblem says why
	// the agent couldn't read the other cluster in that round.
	AgentSeen   time.Time
	PeerProblem string
}

// read only repeats requests whose results are cached.
func (site *Site) read(ctx context.Context, cluster *volume.Inventory, all []*observe.Observation) {
	answers := func(pool *volume.Side) bool {
		_, err := observe.PoolInfo(ctx, pool)
		return err == nil || rbd.HasNumber(err, rbd.NotFound)
	}
	site.Name, site.Err = cluster.Name, cluster.Err
	site.IsCephSilent = cluster.Err == nil && !slices.ContainsFunc(cluster.Pools(), answers)
	for _, seen := range all {
		for _, s := range seen.Sites {
			switch {
			case s.Side == nil || s.Cluster != cluster:
			case site.IsCephSilent && site.Err == nil:
				site.Err = s.ReadErr
			case s.IsRead && !s.Agent.IsSilent && site.PeerProblem == "":
				site.AgentSeen, site.PeerProblem = s.Agent.Time, s.Agent.PeerProblem
			}
		}
	}
	isToolboxUnusable := errors.Is(site.Err, toolbox.ErrMissing) || rbd.IsKeyRejected(site.Err)
	site.LacksAccess = site.LacksAccess || volume.IsDenied(site.Err) || isToolboxUnusable
}

// describePeerProblem quotes the reason for the alert VolumePeerUnreachable.
func (site *Site) describePeerProblem(peer string) string {
	return fmt.Sprintf(`The volume agent in %s can't read %s: "%s"`, site.Name, peer,
		records.QuoteAgent(site.PeerProblem))
}

// takeover is the forced failover that has made a volume primary.
type takeover struct {
	by, from string
	at       time.Time
	// hasReturned is true if the other cluster answers again, and has the version that volume failback discards.
	hasReturned bool
}

// noteTakeover leaves out a volume that both clusters have taken over, because volume failback refuses that.
func noteTakeover(v *verdict) {
	for _, d := range v.seen.Directions() {
		record := d.Here.LastForcedFailover()
		if record == nil || !d.Here.IsRead || !d.Here.Image.IsPrimary() || d.There.LastForcedFailover() != nil {
			continue
		}
		v.takeover = &takeover{
			by: d.Here.Cluster.Name, from: d.There.Cluster.Name, at: record.At,
			hasReturned: d.There.IsRead && d.Incoming().IsOutdated(),
		}
	}
}
