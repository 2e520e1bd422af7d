package resolver

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// MonIndex is the name of a cache index that finds the objects of the few mons without going through those of the many
// OSDs.
const MonIndex = "type"

// OnlyMons is a list option that selects the objects of mons through MonIndex.
var OnlyMons = client.MatchingFields{MonIndex: string(rook.Mon)}

// IndexMons is the index function for MonIndex. It recognizes an object that is named after a mon or after a mon's
// LoadBalancer Service.
func IndexMons(object client.Object) []string {
	if kind, _, isDaemon := rook.ParseName(inventory.DaemonName(object.GetName())); isDaemon && kind == rook.Mon {
		return []string{string(kind)}
	}
	return nil
}
