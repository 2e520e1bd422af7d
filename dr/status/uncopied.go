package status

import (
	"fmt"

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
const UncopiedAdvice = "To protect a namespace, give it the label " + v1alpha1.ProtectLabel + "=true in both " +
	"clusters. If a namespace or a PVC doesn't need a copy, give it the label " + v1alpha1.ProtectLabel +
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
	type place struct{ cluster, namespace string }
	var sums []Uncopied
	positions := map[place]int{}
	for _, v := range volumes {
		if v.State != Unprotected || v.ClaimIn == "" {
			continue
		}
		at := place{v.ClaimIn, v.Namespace}
		i, isKnown := positions[at]
		if !isKnown {
			i, sums = len(sums), append(sums, Uncopied{Cluster: v.ClaimIn, Namespace: v.Namespace})
			positions[at] = i
		}
		sums[i].Claims = append(sums[i].Claims, v.Claim)
	}
	return sums
}
