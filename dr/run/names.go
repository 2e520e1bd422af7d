package run

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Namesakes returns the other selected volumes that are protected and have the same PVC name.
func (r *Runner) Namesakes(v *volume.Volume) []*volume.Volume { return v.Namesakes(r.Volumes) }

// NamesVolumeOf returns whether the user has named the volume by its PersistentVolume.
func (r *Runner) NamesVolumeOf(v *volume.Volume) bool {
	return slices.ContainsFunc(r.Names, v.HasVolumeName)
}

// IsNamed returns whether the user has asked for this very volume by name. The name of a PVC doesn't stand for a
// released volume or an unbound PVC as long as the command works on another volume of that name.
func (r *Runner) IsNamed(v *volume.Volume) bool {
	if r.NamesVolumeOf(v) {
		return true
	}
	if !slices.Contains(r.Names, v.Key.Name) {
		return false
	}
	isReleased := v.Release != nil || v.FindRelease(time.Now()) != nil
	hasActiveNamesake := slices.ContainsFunc(r.Volumes, func(other *volume.Volume) bool {
		return other != v && other.Key == v.Key && other.IsAccepted() && other.IsActive()
	})
	hasNoVolume := v.VolumeName() == ""
	mayMeanAnother := isReleased || hasNoVolume
	return !mayMeanAnother || !hasActiveNamesake
}

// CheckNames returns a refusal for each name on the command line that doesn't match a volume which the command accepts.
func CheckNames(r *Runner, found []*volume.Volume, accepts func(*volume.Volume) bool) error {
	if r.Only != nil {
		return nil
	}
	var errs []error
	for _, name := range r.Names {
		named := volume.Filter(found, func(v *volume.Volume) bool { return v.IsCalled(name) })
		switch {
		case slices.ContainsFunc(named, accepts):
		case len(named) > 0 && named[0].Reason != nil:
			errs = append(errs, volume.FailureOf(named[0], named[0].Reason))
		case strings.HasPrefix(name, pvc.VolumePrefix):
			errs = append(errs, obstacle.Refuse("%s isn't a protected volume of namespace %s: check the name, and "+
				"specify the namespace of its PVC with -n", name, r.Namespace))
		default:
			errs = append(errs, obstacle.Refuse(
				"there is no PVC or protected volume %s in namespace %s: check the name and -n", name, r.Namespace))
		}
	}
	return errors.Join(errs...)
}

// IsSuperseded returns whether a released volume has lost its name to one of the selected volumes.
func IsSuperseded(r *Runner, v *volume.Volume) bool { return v.IsSuperseded(r.Volumes) }
