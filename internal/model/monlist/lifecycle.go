package monlist

import (
	"net/netip"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// HasHadDeployment reports whether the mon with this ID has ever had a Deployment, according to the ConfigMap, which
// may be nil. Rook gives each new mon the next letter. It stores the index of the highest letter after it has created
// that mon's Deployment, and lowers it again if it gives up on the mon.
func HasHadDeployment(endpoints *corev1.ConfigMap, id string) bool {
	if endpoints == nil {
		return false
	}
	highest, err := strconv.Atoi(strings.TrimSpace(endpoints.Data[rook.EndpointsMaxMonIDKey]))
	index, ok := monIndex(id)
	return err == nil && ok && index <= highest
}

// monIndex converts a mon's ID into its index: 0 for a, 25 for z, 26 for aa, and so on.
func monIndex(id string) (int, bool) {
	const longest = 6
	if !rook.Mon.IsID(id) || len(id) > longest {
		return 0, false
	}
	index := 0
	for _, letter := range id {
		index = index*26 + int(letter-'a') + 1
	}
	return index - 1, true
}

// Lifecycle says whether a mon has ever been deployed. A mon stores the address of its first start, so only a Planned
// mon can be given a different address without a move.
type Lifecycle int

const (
	// Planned means that the mon has never had a Deployment.
	Planned Lifecycle = iota
	// Deployed means that the mon has a Deployment.
	Deployed
	// LostDeployment means that the mon's Deployment was deleted. Rook recreates it with the address in the mon list.
	LostDeployment
)

// LifecycleOf returns the Lifecycle of the mon with this ID. The ConfigMap may be nil.
func LifecycleOf(mon inventory.Observed, endpoints *corev1.ConfigMap, id string) Lifecycle {
	switch {
	case mon.Deployed:
		return Deployed
	case mon.Export.Advertised.IsValid():
		return LostDeployment
	case mon.Export.New:
		// The leader saw this mon before it was created. That is more reliable than its letter, because Rook can create
		// a mon with a later letter first.
		return Planned
	case HasHadDeployment(endpoints, id):
		return LostDeployment
	}
	return Planned
}

// CreatedWith returns the original address of a mon that has lost its Deployment. The result is invalid for a Planned
// mon, and if the record and the mon list disagree.
func CreatedWith(e inventory.Export, endpoints *corev1.ConfigMap, id string) netip.Addr {
	listed := Listed(endpoints)[id]
	isContradicted := e.Advertised.IsValid() && e.Advertised != listed
	if isContradicted || LifecycleOf(inventory.Observed{Export: e}, endpoints, id) == Planned {
		return netip.Addr{}
	}
	return listed
}
