package resolver

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// MonIndex is the name of the index that finds the objects of the few mons among those of many OSDs.
const MonIndex = "type"

// OnlyMons selects the objects in MonIndex.
var OnlyMons = client.MatchingFields{MonIndex: string(rook.Mon)}

// IndexMons returns the keys of an object in MonIndex. The object has the name of its daemon, or of its
// LoadBalancer Service.
func IndexMons(object client.Object) []string {
	if kind, _, isDaemon := rook.ParseName(inventory.DaemonName(object.GetName())); isDaemon && kind == rook.Mon {
		return []string{string(kind)}
	}
	return nil
}
