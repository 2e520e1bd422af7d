package failback

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rebind"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// If a PVC had no copy in the survivor, the application has created it again there, and the returned cluster still has
// the old one. Either of them can hold the data that matters, so that is a doubt. If the user accepts it, the volume in
// the returned cluster is set aside. These are the steps, and what an interruption after each one leaves behind:
//
//	lock ... confirm  Nothing.
//	set aside         This step makes up to three writes. If the other volume is protected, its standby in the
//	                  survivor is released. Its own PV then gets the reclaim policy Retain and our annotation, and
//	                  only after that its PVC is deleted.
//	wait for the PVC  The name is free.

// conflict is a volume that comes back, and the other volume that has the name of its PVC in the returned cluster.
type conflict struct {
	*volume.Volume

	// other has copies of the sides of that volume. They belong to the volume that comes back, as do their errors.
	other volume.Pair
	// isMirrored is true if the other volume is protected.
	isMirrored bool
}

// findConflicts leaves out a volume that is primary in the survivor. The application has deleted its PVC there, and
// the returned cluster only has its standby, which loses the PVC like that of any released volume. It also
// leaves out an empty volume, whose PVC the failover takes.
func (p *plan) findConflicts(ctx context.Context, r *run.Runner) ([]*conflict, error) {
	holders := map[types.NamespacedName]*volume.Volume{}
	for _, v := range slices.Concat(p.volumes, p.others) {
		if s := v.To; s.HasPV() && s.HasClaim() && s.Claim.Spec.VolumeName == s.PV.Name {
			holders[client.ObjectKeyFromObject(s.Claim)] = v
		}
	}
	var conflicts []*conflict
	for _, v := range p.volumes {
		holder := holders[v.Key]
		if holder == nil || holder == v || !p.leavesSurvivor(v) || !v.From.HasClaim() {
			continue
		}
		from, to := *holder.From, *holder.To
		from.Owner, to.Owner = v, v
		c := &conflict{Volume: v, other: volume.Pair{From: &from, To: &to}, isMirrored: volume.IsProtected(holder)}
		if !c.isMirrored && rebind.CheckEmpty(ctx, r, &to) == nil {
			continue
		}
		if c.hasStandby() {
			if err := observe.ReadImage(ctx, &from); err != nil {
				return nil, volume.FailureOf(v, err)
			}
		}
		if !from.Image.IsPrimary() {
			conflicts = append(conflicts, c)
		}
	}
	return conflicts, nil
}

func (c *conflict) hasStandby() bool { return c.isMirrored && c.other.From.HasPV() }

// setAside frees the names for which the user accepts the doubt, and refuses the other volumes.
func setAside(ctx context.Context, r *run.Runner, conflicts []*conflict) {
	r.WayBack.Text = "No data has been deleted. A volume that has lost its PVC keeps its PersistentVolume"
	checkUnused := func(ctx context.Context, conflicts []*conflict) error {
		var sides []*volume.Side
		for _, c := range conflicts {
			sides = append(sides, c.other.To)
		}
		return run.AwaitUnused(ctx, r, sides)
	}
	confirm := func(_ context.Context, conflicts []*conflict) error {
		for _, c := range conflicts {
			c.AddDoubt(c.doubt())
		}
		run.SettleDoubts(r, conflicts, "give these names to the volumes from "+conflicts[0].From.Cluster.Name)
		return nil
	}
	write := func(ctx context.Context, c *conflict) error { return c.setAside(ctx, r) }
	checkGone := func(ctx context.Context, c *conflict) error { return c.other.To.CheckClaimGone(ctx) }
	run.Steps(ctx, r, conflicts, []run.Step[*conflict]{
		{Name: "lock", All: run.LockAvailable(r, sidesToLock), IsIndependent: true},
		{Name: "wait until unused", All: checkUnused, IsIndependent: true},
		{Name: "confirm", All: confirm},
		{Name: "check again", All: checkUnused, IsIndependent: true},
		{Name: "set aside", Each: write, IsIndependent: true},
		{Name: "wait for the PVC", Each: checkGone, NeedsWrites: true, IsIndependent: true},
	})
}

func sidesToLock(conflicts []*conflict) []*volume.Side {
	sides := volume.Sources(conflicts)
	for _, c := range conflicts {
		if c.isMirrored {
			sides = append(sides, c.other.To)
		}
		if c.hasStandby() {
			sides = append(sides, c.other.From)
		}
	}
	return sides
}

func (c *conflict) doubt() volume.Doubt {
	survivor, returned := c.From.Cluster.Name, c.To.Cluster.Name
	return volume.Doubt{
		Kind: volume.NameTakenDoubt,
		Text: fmt.Sprintf("the PVC of this name in %[1]s has another volume, PersistentVolume %[2]s, which can hold "+
			"data that %[3]s never had. The failback would keep that volume, but the application in %[1]s would get "+
			"the one from %[3]s", returned, c.other.To.PV.Name, survivor),
		Remedy: fmt.Sprintf("If the application needs the data in %s, first copy it into the PVC in %s", returned,
			survivor),
	}
}

func (c *conflict) setAside(ctx context.Context, r *run.Runner) error {
	standby, s := c.other.From, c.other.To
	if c.hasStandby() && !standby.HasClaim() {
		// The PVC that comes back would otherwise count as shadowing that standby.
		if err := standby.Retire(ctx, r.Writer(standby), pvc.Release{Since: time.Now()}); err != nil {
			return err
		}
	}
	if err := s.SetAside(ctx, r.Writer(s)); err != nil || r.DryRun {
		return err
	}
	r.Say(c, "the volume that had this name in %s keeps its data until you delete it, as PersistentVolume %s",
		s.Cluster.Name, s.PV.Name)
	return nil
}
