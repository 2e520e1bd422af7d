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
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the warnings about data that may not be what the user expects after a disaster.

// maxTimeSpread is how far the snapshots of one schedule can be apart. The mgr takes ten of them at a time.
const maxTimeSpread = 5 * time.Second

// maxNamed is the number of volumes that a warning about a namespace names. The report has the time of each.
const maxNamed = 3

// ShowTimes sums up the times of the data that the volumes get, and warns of those that don't fit together.
func (p *Promoter) ShowTimes(copies []*Promotion) {
	if p.HasDigest() {
		byTime := func(a, b *Promotion) int { return a.finalTime().Time.Compare(b.finalTime().Time) }
		oldest, newest := slices.MinFunc(copies, byTime), slices.MaxFunc(copies, byTime)
		p.Announce("Of %d volumes, %s gets the oldest data, as of %s. The newest is as of %s.", len(copies),
			oldest.Owner.Label, oldest.finalTime(), newest.finalTime())
	}
	// The lost cluster's pods are unknown, so any volumes of one namespace can belong together.
	namespaces := byNamespace(copies)
	for _, namespace := range slices.Sorted(maps.Keys(namespaces)) {
		if spread := describeTimeSpread(namespaces[namespace]); spread != "" {
			p.Warn("in namespace %s, %s. If one application uses several of them, their data may not fit together "+
				"(%s).", namespace, spread, group.Page)
			p.warnOfReplicas(namespace, namespaces[namespace])
		}
	}
}

// warnOfReplicas warns of each operator's object that has several of these volumes. A database replica whose copy is
// even one commit ahead of the primary's looks healthy, but no longer follows it.
func (p *Promoter) warnOfReplicas(namespace string, copies []*Promotion) {
	counts := map[string]int{}
	for _, t := range copies {
		counts[cmp.Or(t.PV.Annotations[v1alpha1.OwnerAnnotation], t.Operator())]++
	}
	for _, owner := range slices.Sorted(maps.Keys(counts)) {
		if owner != "" && counts[owner] > 1 {
			p.Warn("%s in namespace %s has several of these volumes. If they are replicas of a database, rebuild all "+
				"but the primary, even if they look healthy (%s).", owner, namespace,
				pvc.OperatorsPage+"#after-a-disaster")
		}
	}
}

// withEarlierRuns adds the volumes that an earlier run has promoted to the copies of the same namespace, so that
// ShowTimes can tell whether they fit together.
func withEarlierRuns(copies, all []*Promotion) []*Promotion {
	namespaces, found := byNamespace(copies), slices.Clone(copies)
	for _, t := range all {
		record := t.LastForcedFailover()
		if record != nil && namespaces[t.Owner.Key.Namespace] != nil && !slices.Contains(copies, t) {
			t.DataTime, found = record.Data, append(found, t)
		}
	}
	return found
}

// describeTimeSpread says how the data of a namespace's volumes differs in time. It returns "" if it is known to be
// from one instant.
func describeTimeSpread(copies []*Promotion) string {
	isOfOtherSet := func(t *Promotion) bool { return t.Set.IsZero() || !t.Set.Equal(copies[0].Set) }
	if len(copies) == 1 || !slices.ContainsFunc(copies, isOfOtherSet) {
		return ""
	}
	// Ceph doesn't know the time of the snapshot that a volume falls back to.
	knownTime := func(t *Promotion) time.Time {
		if t.recovery != nil && t.recovery.IsOlder {
			return time.Time{}
		}
		return t.finalTime().Time
	}
	slices.SortStableFunc(copies, func(a, b *Promotion) int { return knownTime(a).Compare(knownTime(b)) })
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
		return "the volumes have data from about the same time, but not from the same instant"
	}
	if len(older) > maxNamed+1 {
		older = append(older[:maxNamed], fmt.Sprintf("and %d more", len(older)-maxNamed))
	}
	return fmt.Sprintf("these volumes have older data than %s: %s", newest.Owner.Key.Name, strings.Join(older, ", "))
}

// showVerification says when the copy was last verified.
func (p *Promoter) showVerification(t *Promotion) {
	last := t.Owner.Verification
	switch {
	case t.verificationErr != nil:
		p.Say(t, "it is unknown whether the copy has been verified: %v", t.verificationErr)
	case last == nil:
		p.Say(t, "the copy has never been verified")
	case last.Result == volume.Different:
		// That is a doubt.
	case last.Result == volume.Outdated:
		p.WarnOf(t, "rbd-mirror has restarted since the copy was last verified, which can damage a copy. Check the "+
			"data before you use it")
	case last.TrimmedBytes > 0:
		p.Say(t, "when it was verified at %s, the only difference was that %s", last.Time.Format(time.RFC3339),
			last.DescribeTrimmed())
	default:
		p.Say(t, "the copy matched its original when it was verified at %s", last.Time.Format(time.RFC3339))
	}
}
