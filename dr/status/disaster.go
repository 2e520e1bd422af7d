package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Disaster is the choice that a forced failover would make for a volume. That command also scans a half-copied image,
// and checks the free space, so it can end up with older data, or without a set.
type Disaster struct {
	Cluster string `json:"cluster"`
	// Source and Data are empty if the volume would be refused, and Refusal then says why.
	Source  state.Source  `json:"source,omitempty"`
	Data    *rbd.DataTime `json:"data,omitempty"`
	Refusal string        `json:"refusal,omitempty"`
	// Doubts are the kinds of doubt about that data.
	Doubts []volume.DoubtKind `json:"doubts,omitempty"`

	// withoutSet says why the volume's consistency group wouldn't get a set, or is empty.
	withoutSet string
}

// Describe returns a note about the volume's namespace, or "" if the table or the volume's problems already show what
// it would get.
func (d *Disaster) Describe(namespace string) string {
	switch {
	case d == nil:
	case d.withoutSet != "":
		return fmt.Sprintf("In a forced failover to %s, %s.", d.Cluster, d.withoutSet)
	case d.Source == state.Point:
		return fmt.Sprintf("A forced failover to %s would give namespace %s the set of %s.",
			d.Cluster, namespace, d.Data)
	}
	return ""
}

// addDisasters sets Disaster in the statuses, which are those of the observations.
func addDisasters(ctx context.Context, statuses []Status, observations []*observe.Observation) {
	byCluster := map[*volume.Inventory][]*state.Listing{}
	statusOf := map[*state.Listing]*Status{}
	for i, seen := range observations {
		if !volume.IsProtected(seen.Volume) || seen.Release != nil {
			continue
		}
		standby, read := seen.Standby(), seen.ReadSides()
		if !slices.Contains(read, standby) || standby.Image.IsPrimary() {
			continue
		}
		l := &state.Listing{Side: standby}
		if slices.Contains(read, seen.Original()) {
			l.Peer = seen.Original()
		}
		byCluster[standby.Cluster], statusOf[l] = append(byCluster[standby.Cluster], l), &statuses[i]
	}
	for _, listings := range byCluster {
		// The choices have the errors too.
		namespaces, _ := state.List(ctx, listings, nil)
		for _, n := range namespaces {
			set, why := n.NewestSet()
			for i, choice := range state.Choose(n, state.Wish{}) {
				status := statusOf[n.Selected[i]]
				if status.Disaster = describeChoice(choice, n.Selected[i].Cluster.Name); status.Group != nil {
					// The agent's record is up to a round old.
					status.Group = groupWithSet(set.Time, time.Now())
					status.Group.IsLeftOut = set.Exists() && !set.Has(n.Selected[i].Location)
					if status.Group.IsLeftOut && why == nil && status.Disaster.withoutSet != "" {
						status.Disaster.withoutSet = "PVC " + status.Claim + " wouldn't get a part of its group's set"
					}
				}
			}
		}
	}
}

func describeChoice(choice state.Choice, cluster string) *Disaster {
	if choice.Err != nil {
		return &Disaster{Cluster: cluster, Refusal: choice.Err.Error()}
	}
	d := &Disaster{Cluster: cluster, Source: choice.Source, Data: &choice.Time}
	if choice.IsInCopy {
		d.Source = state.Copy
	}
	for _, doubt := range choice.Doubts {
		if d.Doubts = append(d.Doubts, doubt.Kind); doubt.Kind == volume.NoSetDoubt {
			d.withoutSet = doubt.Text
		}
	}
	return d
}
