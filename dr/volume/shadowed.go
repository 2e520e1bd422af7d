package volume

import (
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// The checks in this file keep an application from starting on an empty volume instead of its copy. That happens when a
// new PVC takes the name of a standby PVC (see pvc.Shadowed). Package rebind repairs it, and the volume agent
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

// IsGivenUp returns whether the volume is released, and the application has moved on to a new volume of the same name.
// A new PVC doesn't shadow such a volume.
func (v *Volume) IsGivenUp() bool { return v.Release != nil && v.Original().Binding() == pvc.Replaced }

// CheckNotShadowed refuses a volume that another PVC shadows in one of the clusters.
func (v *Volume) CheckNotShadowed() error {
	if v.IsGivenUp() {
		return nil
	}
	return errors.Join(v.From.CheckNotShadowed(), v.To.CheckNotShadowed())
}
