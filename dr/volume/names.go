package volume

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// Several volumes have the same PVC name after a protected PVC has been deleted and created again. Such volumes are
// namesakes. The name of the PVC then means the one that is in use, and the user names any other as pv/NAME.

// VolumeName returns the name of the PersistentVolume, or "" if neither side has one. If the two names differ, it is
// the one in the cluster where the volume is primary.
func (v *Volume) VolumeName() string {
	for _, s := range []*Side{v.Original(), v.Standby()} {
		if s.PV != nil {
			return s.PV.Name
		}
	}
	return ""
}

// Arguments returns the command-line arguments that select exactly this volume.
func (v *Volume) Arguments() string {
	return fmt.Sprintf("-n %s %s%s", v.Key.Namespace, pvc.VolumePrefix, v.VolumeName())
}

// IsCalled returns whether a name on the command line matches the PVC or one of the PersistentVolumes.
func (v *Volume) IsCalled(name string) bool { return name == v.Key.Name || v.hasVolumeName(name) }

func (v *Volume) hasVolumeName(name string) bool {
	return v.From.HasVolumeName(name) || v.To.HasVolumeName(name)
}

// labelNamesakes adds the name of the PersistentVolume to the label of each protected volume that has a namesake.
func labelNamesakes(found []*Volume) {
	protected := Filter(found, IsProtected)
	counts := map[types.NamespacedName]int{}
	for _, v := range protected {
		counts[v.Key]++
	}
	for _, v := range protected {
		if counts[v.Key] > 1 {
			v.Label = LabelWithVolume(v.Label, v.VolumeName())
		}
	}
}

// LabelWithVolume returns the name under which a volume is shown if the name of its PVC is ambiguous.
func LabelWithVolume(label, volumeName string) string {
	return fmt.Sprintf("%s (%s%s)", label, pvc.VolumePrefix, volumeName)
}

// Namesakes returns the other selected volumes that are protected and have the same PVC name.
func (r *Runner) Namesakes(v *Volume) []*Volume {
	return Filter(r.Volumes, func(other *Volume) bool { return other != v && other.Key == v.Key && IsProtected(other) })
}

// NamesVolumeOf returns whether the user has named the volume by its PersistentVolume.
func (r *Runner) NamesVolumeOf(v *Volume) bool { return slices.ContainsFunc(r.Names, v.hasVolumeName) }

// IsNamed returns whether the user has asked for this very volume by name. The name of a PVC doesn't stand for a
// released volume or an unbound PVC as long as the command works on another volume of that name.
func (r *Runner) IsNamed(v *Volume) bool {
	if r.NamesVolumeOf(v) {
		return true
	}
	if !slices.Contains(r.Names, v.Key.Name) {
		return false
	}
	isReleased := v.Release != nil || v.FindRelease(time.Now()) != nil
	hasActiveNamesake := slices.ContainsFunc(r.Volumes, func(other *Volume) bool {
		return other != v && other.Key == v.Key && other.isAccepted() && other.IsActive()
	})
	hasNoVolume := v.VolumeName() == ""
	mayMeanAnother := isReleased || hasNoVolume
	return !mayMeanAnother || !hasActiveNamesake
}

// AmbiguousNameError returns the refusal for a volume that the command can't tell from its namesakes.
func AmbiguousNameError(v *Volume) error {
	return obstacle.Refuse("several volumes have had this PVC. To choose this one, run the command with %s. volume "+
		"status shows when each PVC was deleted", v.Arguments())
}

// CheckNames returns a refusal for each name on the command line that doesn't match a volume which the command accepts.
func CheckNames(r *Runner, found []*Volume, accepts func(*Volume) bool) error {
	var errs []error
	for _, name := range r.Names {
		named := Filter(found, func(v *Volume) bool { return v.IsCalled(name) })
		switch {
		case slices.ContainsFunc(named, accepts):
		case len(named) > 0 && named[0].Reason != nil:
			errs = append(errs, FailureOf(named[0], named[0].Reason))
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
