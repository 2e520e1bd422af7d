package status

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Split is a namespace whose protected PVCs are primary in different clusters, so that neither cluster can run an
// application that needs all of them.
type Split struct {
	Namespace string `json:"namespace"`
	// Claims has the names of the PVCs by the cluster in which they are primary.
	Claims map[string][]string `json:"claims"`
}

// Splits returns the namespaces that are split between the clusters, in the order of their names. Released volumes
// don't count, and neither do those that are primary in both clusters or in none, which is a problem of its own.
func (report *Report) Splits() []Split {
	byNamespace := map[string]map[string][]string{}
	for _, v := range report.Volumes {
		if v.Released != nil || len(v.Primary) != 1 {
			continue
		}
		if byNamespace[v.Namespace] == nil {
			byNamespace[v.Namespace] = map[string][]string{}
		}
		claims := byNamespace[v.Namespace]
		claims[v.Primary[0]] = append(claims[v.Primary[0]], v.Claim)
	}
	var splits []Split
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		if claims := byNamespace[namespace]; len(claims) > 1 {
			splits = append(splits, Split{Namespace: namespace, Claims: claims})
		}
	}
	return splits
}

func describeSplits(splits []Split) string {
	if len(splits) == 1 {
		return fmt.Sprintf("Namespace %s is split between the clusters.", splits[0].Namespace)
	}
	return fmt.Sprintf("%d namespaces are split between the clusters.", len(splits))
}

// explainSplit recommends the move to the cluster that has more of the PVCs, unless a volume has a problem for which a
// failover may refuse it.
func (report *Report) explainSplit(split Split, isVerbose bool) advice.Text {
	to, from := report.Sites[0].Name, report.Sites[1].Name
	if len(split.Claims[from]) > len(split.Claims[to]) {
		to, from = from, to
	}
	text := advice.Say("Namespace %s has PVCs that are primary in %s (%s), and others in %s (%s).", split.Namespace,
		to, volume.ListClaims(split.Claims[to], isVerbose), from, volume.ListClaims(split.Claims[from], isVerbose))
	mayBeRefused := func(v Status) bool { return v.Namespace == split.Namespace && len(v.Primary) > 0 && hasFailed(v) }
	if slices.ContainsFunc(report.Volumes, mayBeRefused) {
		return text
	}
	next := pvc.CautionForClaims(split.Claims[from]...).Before(
		fmt.Sprintf("To have all of them in %s, stop the applications in %s and run", to, from))
	return advice.Join(text, advice.Volume("failover", from, to, "-n", split.Namespace, "--all").After(next))
}
