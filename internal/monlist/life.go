package monlist

import (
	"net/netip"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// HasHadDeployment returns whether a mon with this ID ever had a Deployment, according to the mon endpoints, which may be nil. Rook
// gives each new mon the next letter. It stores the highest letter after it has created the Deployment, and lowers it again if it gives
// up a new mon.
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

// CreatedWith returns the address that a mon without a Deployment was created with, or none for a new mon. Rook creates a lost
// Deployment again with the address in the mon endpoints.
func CreatedWith(e inventory.Export, endpoints *corev1.ConfigMap, id string) netip.Addr {
	listed := Listed(endpoints)[id]
	if e.Advertised == listed || !e.Advertised.IsValid() && e.WasCreated(HasHadDeployment(endpoints, id)) {
		return listed
	}
	return netip.Addr{}
}
