// Package rebind gives a protected volume its PVC back after that was deleted or another PVC has taken the name, for
// volume rebind and the failovers. Detecting a released or shadowed volume belongs in package pvc, and preventing it in
// package agent.
package rebind

import (
	"context"
	"errors"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume rebind only needs the cluster that should get the PVC, so it works during a disaster, both before and after
// the promotion. It never deletes a volume.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock            An entry in the ConfigMap of locks, which expires after 30 seconds.
//	check           Nothing.
//	confirm         Nothing.
//	reserve the PV  A pending PVC names the protected volume. Otherwise, the next PVC of the name binds to it,
//	                unless a controller owns the present one and would fill its successor.
//	bind the PVC    This step makes three writes. The other PVC's volume gets the reclaim policy Retain, that PVC is
//	                deleted, and a PVC for the protected volume is created, unless a tool has been faster.

// Run binds the selected PVCs of a cluster to their protected volumes, after the user has agreed. Unless the user
// names them, it only considers shadowed volumes.
func Run(ctx context.Context, o run.Options, c volume.Cluster) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		b := binder{r}
		r.WayBack.Text = "No data has been deleted. A volume that has lost its PVC keeps its PersistentVolume, " +
			"so you can go back by binding the PVC to that again"
		sides, err := b.findSides(ctx, c)
		if err != nil {
			return err
		}
		if len(sides) == 0 {
			r.Announce("None of the selected PVCs in %s shadows a protected volume. If a copy has no PersistentVolume "+
				"there yet, run volume protect or the failover first. To bring a released volume back, name it.",
				c.Name)
		}
		run.Steps(ctx, r, sides, b.steps())
		return nil
	})
}

type binder struct{ *run.Runner }

func (b binder) steps() []run.Step[*volume.Side] {
	return []run.Step[*volume.Side]{
		{Name: "lock", All: run.LockAvailable(b.Runner, volume.Destinations[*volume.Side]), IsIndependent: true},
		{Name: "check", Each: b.check, IsIndependent: true},
		{Name: "confirm", All: b.confirm, When: func(s *volume.Side) bool { return s.Rival() != nil }},
		{Name: "reserve the PV", Each: b.reserve, IsIndependent: true},
		{Name: "bind the PVC", Each: b.bind, NeedsWrites: true, IsIndependent: true},
	}
}

func (b binder) findSides(ctx context.Context, c volume.Cluster) ([]*volume.Side, error) {
	cluster := observe.ReadInventory(ctx, c, b.Namespace)
	if cluster.Err != nil {
		return nil, cluster.Err
	}
	unused := volume.NewInventory(volume.Cluster{Name: "the other cluster", Err: errors.New("it isn't needed")})
	found := run.Find(ctx, b.Runner, unused, cluster)
	if err := run.CheckNames(b.Runner, found, volume.IsProtected); err != nil {
		return nil, err
	}
	var chosen []*volume.Volume
	var errs []error
	for _, v := range volume.Filter(found, volume.IsProtected) {
		isChosen, err := b.choose(v)
		if isChosen && err == nil {
			err = observe.PlanMissingObjects(ctx, v.Pair, "")
		}
		if isChosen {
			chosen = append(chosen, v)
			errs = append(errs, volume.FailureOf(v, err))
		}
	}
	b.Volumes = chosen
	return volume.Destinations(chosen), errors.Join(errs...)
}

// choose returns whether the user means the volume, and a refusal if they could just as well mean a namesake.
func (b binder) choose(v *volume.Volume) (bool, error) {
	if len(b.Names) == 0 && v.To.Binding() != pvc.Shadowed {
		return false, nil
	}
	candidates := append(b.Namesakes(v), v)
	for _, isPreferred := range []func(*volume.Volume) bool{b.NamesVolumeOf, isWaitingForClaim} {
		if preferred := volume.Filter(candidates, isPreferred); len(preferred) > 0 {
			candidates = preferred
			break
		}
	}
	switch {
	case !slices.Contains(candidates, v):
		return false, nil
	case len(candidates) > 1:
		return true, volume.AmbiguousNameError(v)
	}
	return true, nil
}

// isWaitingForClaim returns whether the PersistentVolume is being kept for a PVC that it doesn't have, because it is
// shadowed or an interrupted run has reserved it.
func isWaitingForClaim(v *volume.Volume) bool {
	isBound := v.To.Binding() == pvc.Claimed && v.To.Claim.Status.Phase == corev1.ClaimBound
	isWanted := v.To.AwaitsApplication() && !v.To.IsMarkedReleased()
	isUnfinished := isWanted && !isBound
	return v.To.Binding() == pvc.Shadowed || isUnfinished
}

// check refuses a volume that has no data to offer, or that wouldn't keep its PVC.
func (b binder) check(ctx context.Context, s *volume.Side) error {
	if err := observe.ReadImage(ctx, s); err != nil {
		return err
	}
	if _, hasCopy := s.Image.NewestComplete(); !s.Image.IsPrimary() && !hasCopy {
		return obstacle.Refuse("%s has no complete copy of it, so its PVC stays as it is", s.Cluster.Name)
	}
	isGivenUp := s.IsMarkedReleased() && !s.IsUnused() && s.Binding() != pvc.Claimed
	// The volume remains released, so its PVC is only useful to make way for a failover.
	makesWay := s.Rival() != nil && !isLiveStandby(s)
	if isGivenUp && !s.Image.IsPrimary() && !makesWay {
		return obstacle.Refuse("it is released, and %s only has its copy. Run this command for the cluster where it "+
			"is primary, and then volume protect. If that cluster is down, first run volume failover --force with %s",
			s.Cluster.Name, s.Owner.Arguments())
	}
	return s.CheckRivalReplaceable()
}

// isLiveStandby returns whether the rival PVC is the standby of a volume that is in use in the other cluster. The agent
// or the next command would give that volume the name back.
func isLiveStandby(s *volume.Side) bool {
	return slices.ContainsFunc(s.Cluster.MarkedSides(), func(other *volume.Side) bool {
		return other.Claim == s.Rival() && other.IsUnused() && !other.IsMarkedReleased()
	})
}

// confirm asks about all PVCs, and then again about those that have got a volume while the user was answering.
func (b binder) confirm(ctx context.Context, sides []*volume.Side) error {
	for len(sides) > 0 {
		if err := b.showAndConfirm(ctx, sides); err != nil {
			return err
		}
		var changed []*volume.Side
		for _, s := range sides {
			hasGotVolume, err := s.RefreshRival(ctx)
			if err != nil {
				return err
			}
			if hasGotVolume && s.Rival() != nil && s.Rival().Spec.VolumeName != s.PV.Name {
				b.Say(s, "the PVC has got a volume in the meantime")
				changed = append(changed, s)
			}
		}
		sides = changed
	}
	return nil
}

// showAndConfirm shows which PVCs are replaced, and asks.
func (b binder) showAndConfirm(ctx context.Context, sides []*volume.Side) error {
	for _, s := range sides {
		rival := pvc.Volume{Cluster: s.Cluster.Inventory, Claim: s.Rival()}
		if rival.Claim.Spec.VolumeName == "" {
			b.Say(s, "the pending PVC will be bound to PersistentVolume %s", s.PV.Name)
			continue
		}
		b.Say(s, "the PVC will be deleted, and created again for PersistentVolume %s. Its present volume keeps its "+
			"data, as PersistentVolume %s with the reclaim policy Retain", s.PV.Name, rival.Claim.Spec.VolumeName)
		if owner := s.RivalOperator(); owner != "" {
			b.WarnOf(s, "the PVC belongs to %s, whose operator may not adopt the new one, or may initialize it. "+
				"Afterwards, delete %[1]s and create it again before the application starts here (%s)", owner,
				pvc.OperatorsPage)
		}
		pod, err := rival.RunningPod(ctx)
		if err != nil {
			return volume.FailureOf(s, err)
		}
		if pod != "" {
			b.WarnOf(s, "pod %s uses the present volume, and you will have to delete that pod. What it has "+
				"written stays in that volume", pod)
		}
	}
	return b.RequireConfirmation("Bind these PVCs in " + sides[0].Cluster.Name + " to the mirrored volumes?")
}

func (b binder) reserve(ctx context.Context, s *volume.Side) error {
	if s.Claim.DeletionTimestamp != nil {
		// A pod keeps the deleted PVC alive. Its successor has to find the volume reserved as soon as it is gone.
		s.Claim = pvc.FormerClaim(s.PV)
	}
	if s.Binding() == pvc.Claimed && s.Claim.Status.Phase == corev1.ClaimBound {
		return nil
	}
	if s.Image.IsPrimary() && s.Release(nil, time.Now()) != nil {
		b.WarnOf(s, "the other cluster may still take it for released, and give the PVC to another volume in a "+
			"disaster. Unless the volume agent runs, run volume protect for the PVC next")
	}
	annotations := map[string]string{
		v1alpha1.UnusedAnnotation: "true", v1alpha1.ReleasedAnnotation: "", v1alpha1.SetAsideAnnotation: "",
	}
	isContestedCopy := s.Rival() != nil && !s.Image.IsPrimary()
	if isContestedCopy || s.Binding() == pvc.Shadowed {
		// Something has deployed a PVC of this name, and may do so again, so the standby PVC has to stay.
		annotations[v1alpha1.DeclaredAnnotation] = "true"
	}
	if err := s.BindPendingRival(ctx, b.Writer(s)); err != nil {
		return err
	}
	return change.WritePV(ctx, b.Runner, s, annotations)
}

func (b binder) bind(ctx context.Context, s *volume.Side) error {
	if err := change.CorrectCSIImageID(ctx, b.Runner, s); err != nil {
		return err
	}
	if err := s.Rebind(ctx, b.Writer(s)); err != nil {
		return err
	}
	// The user has now chosen the mirrored volume, whatever has been written to those that a failover had found empty.
	for _, pv := range s.FoundEmpty() {
		if err := s.ForgetFoundEmpty(ctx, b.Writer(s), pv); err != nil {
			return err
		}
	}
	b.Conclude(s, "bound to the mirrored volume in %s, PersistentVolume %s", s.Cluster.Name, s.PV.Name)
	return nil
}
