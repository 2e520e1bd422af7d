package pvc

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
)

// VolumePrefix marks a name in Selection.Names as that of a PersistentVolume.
const VolumePrefix = "pv/"

// Selection selects volumes by their PVCs, which have the same namespace and name in both clusters.
type Selection struct {
	// Namespace is empty for all namespaces.
	Namespace string
	// Names lists PVCs by name, and PersistentVolumes as pv/NAME. If it is empty, Labels selects the PVCs instead, and
	// a nil selector matches all of them.
	Names  []string
	Labels labels.Selector
}

// Label returns the name under which a PVC is shown to the user. It only includes the namespace if the selection covers
// all namespaces.
func (s Selection) Label(key types.NamespacedName) string {
	if s.Namespace == "" {
		return key.String()
	}
	return key.Name
}

// Arguments returns the command-line arguments that make this selection.
func (s Selection) Arguments() []string {
	args := []string{"-n", s.Namespace}
	if s.Namespace == "" {
		args = []string{"-A"}
	}
	switch {
	case len(s.Names) > 0:
		return append(args, s.Names...)
	case s.Labels != nil && !s.Labels.Empty():
		return append(args, "-l", s.Labels.String())
	case s.Namespace != "":
		return append(args, "--all")
	}
	return args
}

// Selects returns whether the PVC is part of the selection. It returns false for nil.
func (s Selection) Selects(claim *corev1.PersistentVolumeClaim) bool {
	switch {
	case claim == nil:
		return false
	case s.Namespace != "" && claim.Namespace != s.Namespace:
		return false
	case len(s.Names) > 0:
		return slices.Contains(s.Names, claim.Name)
	}
	return s.Labels == nil || s.Labels.Matches(labels.Set(claim.Labels))
}

// SelectsVolume returns whether the volume is part of the selection, through its PVC or its PersistentVolume. The PVC
// has to be in the selected namespace either way.
func (s Selection) SelectsVolume(v *Volume) bool {
	if slices.ContainsFunc(s.Names, v.HasVolumeName) {
		return Selection{Namespace: s.Namespace}.Selects(v.Claim)
	}
	return s.Selects(v.Claim)
}

// HasVolumeName returns whether an entry of Selection.Names is pv/NAME for the volume's PersistentVolume.
func (v *Volume) HasVolumeName(name string) bool {
	return v.PV != nil && name == VolumePrefix+v.PV.Name
}

// Rank helps to choose between several PersistentVolumes for the same image: the one with the highest rank is most
// likely the one that the user means. A selected volume whose PVC exists comes first, then a selected volume that is
// protected, then any selected volume, and then one that isn't selected.
func (s Selection) Rank(v *Volume) int {
	switch {
	case v.PV == nil:
		return 0
	case !s.SelectsVolume(v):
		return 1
	case v.HasClaim():
		return 4
	case v.IsMarked():
		return 3
	}
	return 2
}

// MaySelect returns whether a protected volume might match the label selector, although Selects can't tell. That is the
// case if the volume's PVC has been deleted, and the PersistentVolume has no record of the PVC's labels.
func (s Selection) MaySelect(v *Volume) bool {
	if !v.IsMarked() || v.HasClaim() || len(s.Names) > 0 {
		return false
	}
	_, hasRecord := claimRecordOf(v.PV)
	return !hasRecord && Selection{Namespace: s.Namespace}.Selects(v.Claim)
}
