package volume

import (
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// The checks in this file keep an application from starting on an empty volume instead of its copy. That happens when a
// new PVC takes the name of a standby PVC (see pvc.Volume.IsHidden). Package rebind repairs it, and the volume agent
// prevents it (dr/agent/guard.go).

// UnusedAnnotation returns the annotation that marks a PersistentVolume as unused, for an image that is a copy or is
// about to become one. The map is empty if another PVC had the name first, because the application may well be using
// that PVC's volume.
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
