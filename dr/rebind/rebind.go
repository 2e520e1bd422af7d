// Package rebind gives a protected volume its PVC back after another PVC has taken the name, for volume rebind.
// Detecting such a hidden volume belongs in package pvc, and preventing it in package agent.
package rebind

import (
	"context"
	"errors"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// volume rebind only needs the cluster in which the volume is hidden, so it works during a disaster, both before and
// after the promotion. It never deletes a volume.
//
// Running the command again continues after an interruption. These are the steps, and what an interruption after each
// one leaves behind:
//
//	lock            An entry in the ConfigMap of locks, which expires after 30 seconds.
//	check           Nothing.
//	confirm         Nothing.
//	reserve the PV  The next PVC of the name binds to the protected volume, whoever creates it.
//	bind the PVC    This step makes three writes. The other PVC's volume gets the reclaim policy Retain, that PVC is
//	                deleted, and a PVC for the protected volume is created, unless a tool has been faster.

// Run binds the selected PVCs of a cluster to their protected volumes, after the user has agreed. Unless the PVCs
// are named, it only considers hidden volumes.
func Run(ctx context.Context, o volume.Options, c volume.Cluster) volume.Report {
	return o.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		b := binder{r}
		sides, err := b.findSides(ctx, c)
		if err != nil {
			return err
		}
		if len(sides) == 0 {
			r.Announce("None of the selected PVCs in %s hides a protected volume. If a copy has no PersistentVolume "+
				"there yet, run volume protect or the failover first.", c.Name)
		}
		volume.RunSteps(ctx, r, sides, b.steps())
		return nil
	})
}

type binder struct{ *volume.Runner }

func (b binder) steps() []volume.Step[*volume.Side] {
	return []volume.Step[*volume.Side]{
		{Name: "lock", All: volume.LockAvailable(b.Runner, volume.Destinations[*volume.Side]), IsIndependent: true},
		{Name: "check", Each: b.check, IsIndependent: true},
		{Name: "confirm", All: b.showAndConfirm, When: func(s *volume.Side) bool { return s.Rival() != nil }},
		{Name: "reserve the PV", Each: b.reserve, IsIndependent: true},
		{Name: "bind the PVC", Each: b.bind, NeedsWrites: true, IsIndependent: true},
	}
}

func (b binder) findSides(ctx context.Context, c volume.Cluster) ([]*volume.Side, error) {
	cluster := volume.ReadInventory(ctx, c, b.Namespace)
	if cluster.Err != nil {
		return nil, cluster.Err
	}
	selected := volume.Filter(cluster.MarkedSides(), func(s *volume.Side) bool { return b.Selects(s.Claim) })
	var chosen []*volume.Side
	var errs []error
	for _, s := range selected {
		key := client.ObjectKeyFromObject(s.Claim)
		hasSameName := func(other *volume.Side) bool { return client.ObjectKeyFromObject(other.Claim) == key }
		namesakes := volume.Filter(selected, hasSameName)
		if s != namesakes[0] {
			continue
		}
		switch wanted := chooseForRebind(namesakes, len(b.Names) > 0); len(wanted) {
		case 0:
		case 1:
			v := &volume.Volume{
				Pair:       volume.Pair{From: cluster.EmptySide(), To: wanted[0]},
				Protection: volume.Protected,
			}
			v.Identify(key, b.Label(key))
			chosen = append(chosen, v.To)
			b.Volumes = append(b.Volumes, v)
		default:
			errs = append(errs, obstacle.Refuse("PersistentVolumes %s and %s in %s are both protected for PVC %s. "+
				"Give the one that you don't need another name in spec.claimRef, and run this command again",
				wanted[0].PV.Name, wanted[1].PV.Name, c.Name, key))
		}
	}
	for _, name := range b.Names {
		if !slices.ContainsFunc(selected, func(s *volume.Side) bool { return s.Claim.Name == name }) {
			errs = append(errs, obstacle.Refuse("%s has no protected volume for PVC %s in namespace %s: check the "+
				"name and -n", c.Name, name, b.Namespace))
		}
	}
	slices.SortFunc(b.Volumes, func(v, other *volume.Volume) int { return strings.Compare(v.Label, other.Label) })
	return chosen, errors.Join(errs...)
}

// chooseForRebind returns the volumes that the user most likely means, among the protected volumes that have the same
// PVC name. Unless the user has named the PVC, only hidden volumes qualify.
func chooseForRebind(namesakes []*volume.Side, isNamed bool) []*volume.Side {
	preferences := []func(*volume.Side) bool{(*volume.Side).IsHidden}
	if isNamed {
		preferences = append(preferences, (*volume.Side).IsClaimed, (*volume.Side).AwaitsApplication,
			(*volume.Side).HasPV)
	}
	for _, isPreferred := range preferences {
		if wanted := volume.Filter(namesakes, isPreferred); len(wanted) > 0 {
			return wanted
		}
	}
	return nil
}

// check refuses a volume that has no data to offer in place of the other PVC's.
func (b binder) check(ctx context.Context, s *volume.Side) error {
	if err := s.ReadImage(ctx); err != nil {
		return err
	}
	if _, hasCopy := s.Image.NewestComplete(); !s.Image.IsPrimary() && !hasCopy {
		return obstacle.Refuse("%s has no complete copy of it, so its PVC stays as it is", s.Cluster.Name)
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
	if s.IsClaimed() {
		return nil
	}
	return volume.WritePV(ctx, b.Runner, s, map[string]string{
		v1alpha1.UnusedAnnotation: "true", v1alpha1.DeclaredAnnotation: "true", v1alpha1.ReleasedAnnotation: "",
	})
}

func (b binder) bind(ctx context.Context, s *volume.Side) error {
	if err := s.Rebind(ctx, b.Writer(s)); err != nil {
		return err
	}
	b.Conclude(s, "bound to the mirrored volume in %s, PersistentVolume %s", s.Cluster.Name, s.PV.Name)
	return nil
}
