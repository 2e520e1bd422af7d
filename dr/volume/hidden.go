package volume

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// This file keeps an application from starting on an empty volume in place of its copy. pvc.Volume.IsHidden says how
// that comes about, rebind.go has the way out, and agent_guard.go prevents it where the agent runs.

// UnusedAnnotation returns the annotations for the PersistentVolume of an image that is a copy, or is about to become
// one. There are none if another PVC was there first, because the application may well be using that PVC's volume.
func (s *Side) UnusedAnnotation() map[string]string {
	if s.IsDisplaced() {
		return map[string]string{}
	}
	return map[string]string{v1alpha1.UnusedAnnotation: "true"}
}

// CheckNotHidden refuses a volume that another PVC hides in one of the clusters. A released volume that has a successor
// is exempt, because the application has given it up.
func (v *Volume) CheckNotHidden() error {
	if v.Release != nil && v.HasSuccessor() {
		return nil
	}
	return errors.Join(v.From.CheckNotHidden(), v.To.CheckNotHidden())
}

// CheckHidesNothing refuses a volume that hides another one, so that it isn't protected in that volume's place.
//
// If both clusters have created the PVC on their own, either volume can be the one with the application's data. One
// that a pod uses is accepted then, because it would otherwise have no copy.
func CheckHidesNothing(ctx context.Context, s *Side) error {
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
