package volume

import (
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

// UniqueName returns the name that selects the volume in its namespace. That of its PVC may stand for another volume
// once it has been released.
func (v *Volume) UniqueName() string {
	if v.Release != nil || v.To.IsMarkedReleased() {
		return pvc.VolumePrefix + v.VolumeName()
	}
	return v.Key.Name
}

// AsOfFlags returns the flags of a failover that goes back to a time.
func AsOfFlags(at time.Time) string { return "--force --as-of " + FormatAsOf(at) }

// FormatAsOf returns a time as a value of --as-of.
func FormatAsOf(at time.Time) string { return at.UTC().Format(time.RFC3339Nano) }

// IsCalled returns whether a name on the command line matches the PVC or one of the PersistentVolumes.
func (v *Volume) IsCalled(name string) bool { return name == v.Key.Name || v.HasVolumeName(name) }

// HasVolumeName returns whether the volume's PersistentVolume has this name in either cluster.
func (v *Volume) HasVolumeName(name string) bool {
	return v.From.HasVolumeName(name) || v.To.HasVolumeName(name)
}

// LabelNamesakes adds the name of the PersistentVolume to the label of each protected volume that has a namesake.
func LabelNamesakes(found []*Volume) {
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

// AmbiguousNameError returns the refusal for a volume that the command can't tell from its namesakes.
func AmbiguousNameError(v *Volume) error {
	return obstacle.Refuse("several volumes have had this PVC. To choose this one, run the command with %s. volume "+
		"status shows when each PVC was deleted", v.Arguments())
}

// Namesakes returns the other protected volumes among all that have the same PVC name.
func (v *Volume) Namesakes(all []*Volume) []*Volume {
	return Filter(all, func(other *Volume) bool { return other != v && other.Key == v.Key && IsProtected(other) })
}

// IsSuperseded returns whether a released volume has lost its name to a volume that is in use. All of the volumes must
// have their Release set.
func (v *Volume) IsSuperseded(all []*Volume) bool {
	isInUse := func(other *Volume) bool { return other.Release == nil }
	return v.Original().Binding() == pvc.Replaced || slices.ContainsFunc(v.Namesakes(all), isInUse)
}

// ListLabels names the volumes that a message applies to. Of more than three, it only names the first one.
func ListLabels(labels []string) string {
	if len(labels) > 3 {
		return fmt.Sprintf("%s and %d more", slices.Min(labels), len(labels)-1)
	}
	return strings.Join(slices.Sorted(slices.Values(labels)), ", ")
}

// Count returns a number of volumes for a message, such as "1 volume" or "6 volumes".
func Count(n int) string {
	if n == 1 {
		return "1 volume"
	}
	return fmt.Sprintf("%d volumes", n)
}
