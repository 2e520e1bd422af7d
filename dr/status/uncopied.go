package status

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Uncopied are the PVCs that have no copy in one namespace of one cluster.
type Uncopied struct {
	Cluster   string   `json:"cluster"`
	Namespace string   `json:"namespace"`
	Claims    []string `json:"claims"`
}

// UncopiedAdvice follows the lines about the namespaces.
const UncopiedAdvice = "If a namespace or a PVC doesn't need a copy, give it the label " + v1alpha1.ProtectLabel +
	"=false. -o json says why each of these PVCs has none."

func (u Uncopied) String() string {
	count := fmt.Sprintf("%d PVCs", len(u.Claims))
	if len(u.Claims) == 1 {
		count = "a PVC"
	}
	return fmt.Sprintf("Namespace %s in %s has %s without a copy: %s", u.Namespace, u.Cluster, count,
		volume.ListClaims(u.Claims, false))
}

// SumUpUncopied returns the unprotected PVCs among the volumes, by namespace and in the same order.
func SumUpUncopied(volumes []Status) []Uncopied {
	var sums []Uncopied
	for _, v := range volumes {
		if v.State != Unprotected || v.ClaimIn == "" {
			continue
		}
		i := slices.IndexFunc(sums,
			func(u Uncopied) bool { return u.Namespace == v.Namespace && u.Cluster == v.ClaimIn })
		if i < 0 {
			i, sums = len(sums), append(sums, Uncopied{Cluster: v.ClaimIn, Namespace: v.Namespace})
		}
		sums[i].Claims = append(sums[i].Claims, v.Claim)
	}
	return sums
}
