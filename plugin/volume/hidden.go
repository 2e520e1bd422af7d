package volume

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// This file keeps an application from starting on an empty volume in place of its copy. pvc.Volume.IsHidden says how
// that comes about, rebind.go has the way out, and agent_guard.go prevents it where the agent runs.

// unusedAnnotation returns the annotations for the PersistentVolume of an image that is a copy, or is about to become
// one. There are none if another PVC was there first, because the application may well be using that PVC's volume.
func (s *side) unusedAnnotation() map[string]string {
	if s.IsDisplaced() {
		return map[string]string{}
	}
	return map[string]string{v1alpha1.UnusedAnnotation: "true"}
}

// checkNotHidden refuses a volume that another PVC hides in one of the clusters. A released volume that has a successor
// is exempt, because the application has given it up.
func (v *volume) checkNotHidden() error {
	if v.release != nil && v.hasSuccessor() {
		return nil
	}
	return errors.Join(v.from.CheckNotHidden(), v.to.CheckNotHidden())
}

// checkHidesNothing refuses a volume that hides another one, so that it isn't protected in that volume's place.
//
// If both clusters have created the PVC on their own, either volume can be the one with the application's data. One
// that a pod uses is accepted then, because it would otherwise have no copy.
func checkHidesNothing(ctx context.Context, s *side) error {
	hidden := s.Hides()
	if hidden == nil {
		return nil
	}
	if !hidden.IsUnused() {
		if pod, err := s.RunningPod(ctx); err != nil || pod != "" {
			return err
		}
	}
	return hidden.CheckNotHidden()
}

// warnOfImmediateBinding warns once for each StorageClass that would give a PVC from Git an empty volume before the
// copy has arrived. Either cluster can become the standby.
func warnOfImmediateBinding(r *runner, sides []*side) {
	classes := map[string]bool{}
	for _, s := range sides {
		if s.PV == nil || s.cluster.Err != nil || !s.BindsImmediately() {
			continue
		}
		isAtRisk := func(one *side) bool {
			_, isFromGit := one.GitOpsOwner()
			return isFromGit || one.PV != nil && one.IsDisplaced()
		}
		if slices.ContainsFunc(s.owner.sides(), isAtRisk) {
			classes["StorageClass "+s.PV.Spec.StorageClassName+" in "+s.cluster.Name] = true
		}
	}
	var warnings []advice.Warning
	for _, class := range slices.Sorted(maps.Keys(classes)) {
		warnings = append(warnings, advice.Warning{
			Subject: class,
			Text: "without volumeBindingMode: WaitForFirstConsumer, a PVC that you deploy to both clusters gets an " +
				"empty volume in the standby cluster, which hides its copy (" +
				advice.Docs + "set-up/gitops.md#the-storageclass).",
		})
	}
	r.warnOfAll(warnings)
}
