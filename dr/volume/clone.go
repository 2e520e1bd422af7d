package volume

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file is about clones that have no copy. Backup tools create temporary clones all the time, and often only its
// age tells such a clone from a PVC that an admin has restored for good.

// CloneGracePeriod is the age of its PVC at which a clone without a copy becomes a problem.
const CloneGracePeriod = 4 * time.Hour

// NewCloneNotice explains why a volume for which IsNewClone is true isn't reported as a problem.
var NewCloneNotice = fmt.Sprintf("it has no copy. Backup tools create temporary clones, so this only counts as a "+
	"problem once the PVC is %.0f hours old", CloneGracePeriod.Hours())

// IsNewClone returns whether a volume that isn't mirrored is a clone whose PVC is younger than CloneGracePeriod. If the
// image has been read, it counts as a clone while it has a parent. Otherwise, the data source of the PVC decides.
//
// It returns false for a volume that has been protected before, that shadows a mirrored volume, or that is evidently
// a part of an application.
func (v *Volume) IsNewClone(now time.Time) bool {
	s := v.From
	if !s.HasClaim() {
		s = v.To
	}
	if !s.HasClaim() || now.Sub(s.Claim.CreationTimestamp.Time) >= CloneGracePeriod {
		return false
	}
	if v.IsMarked() || s.Shadows() != nil || v.Need.SharesPod || pvc.IsOfDataVolume(s.Claim) {
		return false
	}
	if s.Image.Exists() {
		return s.Image.Parent != nil
	}
	return pvc.IsClone(s.Claim)
}

// cloneError is the result of RefuseClone.
type cloneError struct{ error }

func (e cloneError) Unwrap() error { return e.error }

// RefuseClone returns the refusal of an image that has a parent. It offers to opt out first, because a flattened clone
// takes space in both clusters and outlives its PVC. preparations are sentences that say what has to be done before the
// image can be flattened.
func RefuseClone(parent *rbd.Parent, preparations ...string) error {
	cause := fmt.Sprintf("it is a clone of %s/%s, and Ceph can't mirror a clone without its parent. If it doesn't "+
		"need a copy, give the PVC the label %s=false", parent.Pool, parent.Image, v1alpha1.ProtectLabel)
	remedies := slices.Concat(preparations,
		[]string{"To protect it, run volume protect with --flatten for this PVC, which gives it its own data. The " +
			"volume agent does that if the namespace has the annotation " + v1alpha1.FlattenClonesAnnotation +
			"=true, or says in an Event of the PVC why it can't"})
	return cloneError{obstacle.NeedsProtectAs(cause, strings.Join(remedies, ". "))}
}

// OffersOptOut returns whether the reason why a PVC has no copy already says what OptOutAdvice says.
func OffersOptOut(reason error) bool {
	_, isClone := errors.AsType[cloneError](reason)
	return isClone
}
