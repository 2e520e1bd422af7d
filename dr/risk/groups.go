package risk

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// maxListBytes keeps a list of names in a warning short.
const maxListBytes = 200

// forEachNamespace calls a function with the sides of each namespace, in the order of the names.
func forEachNamespace(sides []*volume.Side, do func(namespace string, sides []*volume.Side)) {
	byNamespace := map[string][]*volume.Side{}
	for _, s := range sides {
		byNamespace[s.Owner.Key.Namespace] = append(byNamespace[s.Owner.Key.Namespace], s)
	}
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		do(namespace, byNamespace[namespace])
	}
}

// WarnOfPartialGroups warns of each consistency group that has other volumes than these.
func WarnOfPartialGroups(ctx context.Context, r *run.Runner, sides []*volume.Side) {
	forEachNamespace(sides, func(namespace string, selected []*volume.Side) {
		var missing []string
		for _, member := range group.Members(selected[0].Cluster, namespace) {
			if !slices.ContainsFunc(selected, func(s *volume.Side) bool { return s.Location == member.Location }) {
				missing = append(missing, member.Claim.Name)
			}
		}
		if len(missing) == 0 {
			return
		}
		annotations, _ := observe.GroupAnnotations(ctx, selected[0])
		if annotations.IsGroup(len(selected) + len(missing)) {
			slices.Sort(missing)
			r.Warn("namespace %s is a consistency group, but the command leaves out these volumes of it: %s", namespace,
				reason.Shorten(strings.Join(missing, ", "), maxListBytes))
		}
	})
}
