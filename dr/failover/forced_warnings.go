package failover

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the warnings about data that may not be what the user expects after a disaster.

// maxTimeSpread is how far the snapshots of one schedule can be apart. The mgr takes ten of them at a time.
const maxTimeSpread = 5 * time.Second

// maxNamed is the number of volumes that a warning about a namespace names. The report has the time of each.
const maxNamed = 3

// ShowTimes sums up the times of the data that the volumes get, and warns of those that don't fit together.
func (p *Promoter) ShowTimes(copies []*Takeover) {
	if p.HasDigest() {
		byTime := func(a, b *Takeover) int { return a.DataTime.Time.Compare(b.DataTime.Time) }
		oldest, newest := slices.MinFunc(copies, byTime), slices.MaxFunc(copies, byTime)
		p.Announce("Of %d volumes, %s gets the oldest data, as of %s. The newest is as of %s.", len(copies),
			oldest.Owner.Label, oldest.DataTime, newest.DataTime)
	}
	for _, spread := range describeTimeSpreads(copies) {
		p.Warn("%s. If one application uses several of them, their data may not fit together (%s).", spread,
			risk.SeveralVolumesPage)
	}
}

// describeTimeSpreads returns a warning for each namespace whose volumes have data from different times. The lost
// cluster's pods are unknown, so any volumes of one namespace can belong together.
func describeTimeSpreads(copies []*Takeover) []string {
	byNamespace := map[string][]*Takeover{}
	for _, t := range copies {
		byNamespace[t.Owner.Key.Namespace] = append(byNamespace[t.Owner.Key.Namespace], t)
	}
	// Ceph doesn't know the time of the snapshot that a volume falls back to.
	knownTime := func(t *Takeover) time.Time {
		if t.recovery != nil && t.recovery.IsOlder {
			return time.Time{}
		}
		return t.DataTime.Time
	}
	var warnings []string
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		group := byNamespace[namespace]
		slices.SortStableFunc(group, func(a, b *Takeover) int { return knownTime(a).Compare(knownTime(b)) })
		newest := group[len(group)-1]
		var older []string
		for _, t := range group[:len(group)-1] {
			if knownTime(t).IsZero() {
				older = append(older, t.Owner.Key.Name+" (by an unknown time)")
			} else if behind := newest.DataTime.Time.Sub(t.DataTime.Time); behind > maxTimeSpread {
				older = append(older, fmt.Sprintf("%s (by %s)", t.Owner.Key.Name, duration.HumanDuration(behind)))
			}
		}
		if len(older) > maxNamed+1 {
			older = append(older[:maxNamed], fmt.Sprintf("and %d more", len(older)-maxNamed))
		}
		if len(older) > 0 {
			warnings = append(warnings, fmt.Sprintf("in namespace %s, these volumes have older data than %s: %s",
				namespace, newest.Owner.Key.Name, strings.Join(older, ", ")))
		}
	}

	return warnings
}

// showVerification says when the copy was last verified, and warns of known damage.
func (p *Promoter) showVerification(t *Takeover) {
	last := t.Owner.Verification
	switch {
	case t.verificationErr != nil:
		p.Say(t, "it is unknown whether the copy has been verified: %v", t.verificationErr)
	case last == nil:
		p.Say(t, "the copy has never been verified")
	case last.Result == volume.Different:
		p.WarnOf(t, "when the copy was verified at %s, %s of it didn't match the original. Check the data "+
			"before you use it", last.Time.Format(time.RFC3339), volume.FormatBytes(last.DifferentBytes))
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
