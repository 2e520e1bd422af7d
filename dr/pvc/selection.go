package pvc

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
)

// Selection selects volumes by their PVCs, which have the same namespace and name in both clusters.
type Selection struct {
	// Namespace is empty for all namespaces.
	Namespace string
	// Names lists the PVCs by name. If it is empty, Labels selects them instead, and a nil selector matches all PVCs.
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

// Rank helps to choose between several PersistentVolumes for the same image: the one with the highest rank is most
// likely the one that the user means. A selected volume whose PVC exists comes first, then a selected volume that is
// protected, then any selected volume, and then one that isn't selected.
func (s Selection) Rank(v *Volume) int {
	switch {
	case v.PV == nil:
		return 0
	case !s.Selects(v.Claim):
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
