package monlist

import (
	"net/netip"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// HasHadDeployment returns whether a mon with this ID ever had a Deployment, according to the mon endpoints, which may
// be nil. Rook gives each new mon the next letter. It stores the highest letter after it has created the Deployment,
// and lowers it again if it gives up a new mon.
func HasHadDeployment(endpoints *corev1.ConfigMap, id string) bool {
	if endpoints == nil {
		return false
	}
	highest, err := strconv.Atoi(endpoints.Data[rook.EndpointsMaxMonIDKey])
	index, ok := monIndex(id)
	return err == nil && ok && index <= highest
}

// monIndex returns the number of a mon: a to z, and then aa.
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

// Lifecycle is how far a mon has come. A mon stores the address of its first start, so only a Planned one can get
// another address without a move.
type Lifecycle int

const (
	// Planned is a mon that never had a Deployment.
	Planned Lifecycle = iota
	// Deployed is a mon that has a Deployment.
	Deployed
	// LostDeployment is a mon that had one. Rook creates it again, with the address in the mon list.
	LostDeployment
)

// LifecycleOf returns how far the mon with this ID has come. The mon list can be nil.
func LifecycleOf(mon inventory.Observed, endpoints *corev1.ConfigMap, id string) Lifecycle {
	switch {
	case mon.Deployed:
		return Deployed
	case mon.Export.Advertised.IsValid():
		return LostDeployment
	case mon.Export.New:
		// The leader has seen it before its creation. Its letter can mislead, because a mon with a later one can be
		// created first.
		return Planned
	case HasHadDeployment(endpoints, id):
		return LostDeployment
	}
	return Planned
}

// CreatedWith returns the address that a mon without a Deployment was created with. It returns none for a Planned mon,
// and if the record and the mon list have different addresses.
func CreatedWith(e inventory.Export, endpoints *corev1.ConfigMap, id string) netip.Addr {
	listed := Listed(endpoints)[id]
	isContradicted := e.Advertised.IsValid() && e.Advertised != listed
	if isContradicted || LifecycleOf(inventory.Observed{Export: e}, endpoints, id) == Planned {
		return netip.Addr{}
	}
	return listed
}
