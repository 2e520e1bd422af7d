package failover

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the warnings about volumes whose data may not fit together.

// maxTimeSpread is how far the snapshots of one schedule can be apart. The mgr takes ten of them at a time.
const maxTimeSpread = 5 * time.Second

// maxNamed is the number of volumes that a warning about a namespace names. The report has the time of each.
const maxNamed = 3

// showTimes sums up the times of the data that the volumes get, and warns of those that don't fit together.
func showTimes(r *run.Runner, copies []*delivery) {
	if r.HasDigest() {
		byTime := func(a, b *delivery) int { return a.choice.Time.Time.Compare(b.choice.Time.Time) }
		oldest, newest := slices.MinFunc(copies, byTime), slices.MaxFunc(copies, byTime)
		r.Announce("Of %d volumes, %s gets the oldest data, as of %s. The newest is as of %s.", len(copies),
			oldest.Owner.Label, oldest.choice.Time, newest.choice.Time)
	}
	// The lost cluster's pods are unknown, so any volumes of one namespace can belong together.
	namespaces := byNamespace(copies)
	for _, namespace := range slices.Sorted(maps.Keys(namespaces)) {
		if isOneInstant(namespaces[namespace]) {
			continue
		}
		if spread := describeTimeSpread(namespaces[namespace]); spread != "" {
			r.Warn("in namespace %s, %s. If one application uses several of them, their data may not fit together "+
				"(%s).", namespace, spread, group.Page)
		}
		warnOfReplicas(r, namespace, namespaces[namespace])
	}
}

// warnOfReplicas warns of each operator's object that has several of these volumes. A database replica whose copy is
// even one commit ahead of the primary's looks healthy, but no longer follows it.
func warnOfReplicas(r *run.Runner, namespace string, copies []*delivery) {
	counts := map[string]int{}
	for _, t := range copies {
		counts[cmp.Or(t.PV.Annotations[v1alpha1.OwnerAnnotation], t.Operator())]++
	}
	for _, owner := range slices.Sorted(maps.Keys(counts)) {
		if owner != "" && counts[owner] > 1 {
			r.Warn("%s in namespace %s has several of these volumes. If they are replicas of a database, rebuild all "+
				"but the primary, even if they look healthy (%s).", owner, namespace,
				pvc.OperatorsPage+"#after-a-disaster")
		}
	}
}

func byNamespace[T volume.Item](items []T) map[string][]T {
	found := map[string][]T{}
	for _, item := range items {
		namespace := item.GetVolume().Key.Namespace
		found[namespace] = append(found[namespace], item)
	}
	return found
}

func isOneInstant(copies []*delivery) bool {
	isOfOtherSet := func(t *delivery) bool { return t.choice.Set.IsZero() || !t.choice.Set.Equal(copies[0].choice.Set) }
	return len(copies) == 1 || !slices.ContainsFunc(copies, isOfOtherSet)
}

// describeTimeSpread says which volumes of a namespace get older data than the others, or returns "" if none does.
func describeTimeSpread(copies []*delivery) string {
	// Ceph doesn't know the time of the snapshot that a volume falls back to.
	knownTime := func(t *delivery) time.Time {
		if t.choice.Recovery.IsOlder {
			return time.Time{}
		}
		return t.choice.Time.Time
	}
	slices.SortStableFunc(copies, func(a, b *delivery) int { return knownTime(a).Compare(knownTime(b)) })
	newest := copies[len(copies)-1]
	var older []string
	for _, t := range copies[:len(copies)-1] {
		if knownTime(t).IsZero() {
			older = append(older, t.Owner.Key.Name+" (by an unknown time)")
		} else if behind := knownTime(newest).Sub(knownTime(t)); behind > maxTimeSpread {
			older = append(older, fmt.Sprintf("%s (by %s)", t.Owner.Key.Name, duration.HumanDuration(behind)))
		}
	}
	if len(older) == 0 {
		return ""
	}
	if len(older) > maxNamed+1 {
		older = append(older[:maxNamed], fmt.Sprintf("and %d more", len(older)-maxNamed))
	}
	return fmt.Sprintf("these volumes have older data than %s: %s", newest.Owner.Key.Name, strings.Join(older, ", "))
}
