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
	// Names are those of the PVCs. Without them, Labels selects.
	Names  []string
	Labels labels.Selector
}

func (s Selection) Label(key types.NamespacedName) string {
	if s.Namespace == "" {
		return key.String()
	}
	return key.Name
}

func (s Selection) Selects(claim *corev1.PersistentVolumeClaim) bool {
	switch {
	case claim == nil, s.Namespace != "" && claim.Namespace != s.Namespace:
		return false
	case len(s.Names) > 0:
		return slices.Contains(s.Names, claim.Name)
	}
	return s.Labels == nil || s.Labels.Matches(labels.Set(claim.Labels))
}

// Rank prefers the PersistentVolume of an image that the user means.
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

// MaySelect returns whether the labels of a protected volume are lost with its PVC, so that a selector can't rule it
// out.
func (s Selection) MaySelect(v *Volume) bool {
	if !v.IsMarked() || v.HasClaim() || len(s.Names) > 0 {
		return false
	}
	_, hasRecord := claimRecordOf(v.PV)
	return !hasRecord && Selection{Namespace: s.Namespace}.Selects(v.Claim)
}
