package volume

import (
	"context"
	"errors"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// rebind gives a protected volume its PVC back after another PVC has taken the name. It only needs that one cluster, so
// it works during a disaster, both before and after the promotion. It never deletes a volume.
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

// Rebind binds the selected PVCs of a cluster to their protected volumes, after the user has agreed. Unless the PVCs
// are named, it only considers hidden volumes.
func Rebind(ctx context.Context, o Options, c Cluster) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		b := binder{r}
		sides, err := b.findSides(ctx, c)
		if err != nil {
			return err
		}
		if len(sides) == 0 {
			r.announce("None of the selected PVCs in %s hides a protected volume. If a copy has no PersistentVolume "+
				"there yet, run volume protect or the failover first.", c.Name)
		}
		runSteps(ctx, r, sides, b.steps())
		return nil
	})
}

type binder struct{ *runner }

func (b binder) steps() []step[*side] {
	return []step[*side]{
		{name: "lock", all: lockAvailable(b.runner, destinations[*side]), isIndependent: true},
		{name: "check", each: b.check, isIndependent: true},
		{name: "confirm", all: b.showAndConfirm, when: func(s *side) bool { return s.Rival() != nil }},
		{name: "reserve the PV", each: b.reserve, isIndependent: true},
		{name: "bind the PVC", each: b.bind, needsWrites: true, isIndependent: true},
	}
}

func (b binder) findSides(ctx context.Context, c Cluster) ([]*side, error) {
	cluster := readInventory(ctx, c, b.Namespace)
	if cluster.Err != nil {
		return nil, cluster.Err
	}
	selected := filter(cluster.markedSides(), func(s *side) bool { return b.Selects(s.Claim) })
	var chosen []*side
	var errs []error
	for _, s := range selected {
		key := client.ObjectKeyFromObject(s.Claim)
		namesakes := filter(selected, func(other *side) bool { return client.ObjectKeyFromObject(other.Claim) == key })
		if s != namesakes[0] {
			continue
		}
		switch wanted := chooseForRebind(namesakes, len(b.Names) > 0); len(wanted) {
		case 0:
		case 1:
			v := &volume{pair: pair{cluster.emptySide(), wanted[0]}, protection: protected}
			v.identify(key, b.Label(key))
			chosen, b.volumes = append(chosen, v.to), append(b.volumes, v)
		default:
			errs = append(errs, obstacle.Refuse("PersistentVolumes %s and %s in %s are both protected for PVC %s. "+
				"Give the one that you don't need another name in spec.claimRef, and run this command again",
				wanted[0].PV.Name, wanted[1].PV.Name, c.Name, key))
		}
	}
	for _, name := range b.Names {
		if !slices.ContainsFunc(selected, func(s *side) bool { return s.Claim.Name == name }) {
			errs = append(errs, obstacle.Refuse("%s has no protected volume for PVC %s in namespace %s: check the "+
				"name and -n", c.Name, name, b.Namespace))
		}
	}
	slices.SortFunc(b.volumes, func(x, y *volume) int { return strings.Compare(x.label, y.label) })
	return chosen, errors.Join(errs...)
}

// chooseForRebind returns those of the protected volumes for one PVC name that the user can mean.
func chooseForRebind(namesakes []*side, isNamed bool) []*side {
	preferences := []func(*side) bool{(*side).IsHidden}
	if isNamed {
		preferences = append(preferences, (*side).IsClaimed, (*side).AwaitsApplication, (*side).HasPV)
	}
	for _, isPreferred := range preferences {
		if wanted := filter(namesakes, isPreferred); len(wanted) > 0 {
			return wanted
		}
	}
	return nil
}

// check refuses a volume that has no data to offer in place of the other PVC's.
func (b binder) check(ctx context.Context, s *side) error {
	if err := s.read(ctx); err != nil {
		return err
	}
	if _, hasCopy := s.image.NewestComplete(); !s.image.IsPrimary() && !hasCopy {
		return obstacle.Refuse("%s has no complete copy of it, so its PVC stays as it is", s.cluster.Name)
	}
	return nil
}

// showAndConfirm shows which PVCs are replaced, and asks.
func (b binder) showAndConfirm(ctx context.Context, sides []*side) error {
	for _, s := range sides {
		rival := pvc.Volume{Cluster: s.Cluster, Claim: s.Rival()}
		if rival.Claim.Spec.VolumeName == "" {
			b.say(s, "the pending PVC will be bound to PersistentVolume %s", s.PV.Name)
			continue
		}
		b.say(s, "the PVC will be deleted, and created again for PersistentVolume %s. Its present volume keeps its "+
			"data, as PersistentVolume %s with the reclaim policy Retain", s.PV.Name, rival.Claim.Spec.VolumeName)
		pod, err := rival.RunningPod(ctx)
		if err != nil {
			return failureOf(s, err)
		}
		if pod != "" {
			b.warnOf(s, "pod %s uses the present volume, and you will have to delete that pod. What it has "+
				"written stays in that volume", pod)
		}
	}
	return b.confirm("Bind these PVCs in " + sides[0].cluster.Name + " to the mirrored volumes?")
}

func (b binder) reserve(ctx context.Context, s *side) error {
	if s.IsClaimed() {
		return nil
	}
	return writePV(ctx, b.runner, s, map[string]string{
		v1alpha1.UnusedAnnotation: "true", v1alpha1.DeclaredAnnotation: "true", v1alpha1.ReleasedAnnotation: "",
	})
}

func (b binder) bind(ctx context.Context, s *side) error {
	if err := s.Rebind(ctx, b.writer(s)); err != nil {
		return err
	}
	b.conclude(s, "bound to the mirrored volume in %s, PersistentVolume %s", s.cluster.Name, s.PV.Name)
	return nil
}
