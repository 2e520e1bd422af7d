package volume

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file has the warnings about data that may not be what the user expects after a disaster.

// maxTimeSpread is how far the snapshots of one schedule can be apart. The mgr takes ten of them at a time.
const maxTimeSpread = 5 * time.Second

const severalVolumesPage = advice.Docs + "use/failover.md#applications-with-several-volumes"

// warnOfSharedPods warns once if a pod uses several of the volumes. Each image is transferred by itself, so their
// copies can be a whole interval apart.
func warnOfSharedPods(ctx context.Context, r *runner, sides []*side) {
	if len(sides) == 0 {
		return
	}
	// The volumes that were protected earlier count too.
	all := slices.Concat(sides, sides[0].cluster.markedSides())
	pods := &corev1.PodList{}
	// Without the permission to list pods, there is only no warning.
	_ = sides[0].cluster.Client.List(ctx, pods, client.InNamespace(r.Namespace))
	var found []string
	for _, pod := range pods.Items {
		isUsed := func(s *side) bool { return s.IsUsedBy(pod) }
		if !slices.ContainsFunc(sides, isUsed) {
			continue
		}
		claims := sets.New[string]()
		for _, s := range filter(all, isUsed) {
			claims.Insert(s.Claim.Name)
		}
		if claims.Len() > 1 {
			found = append(found, fmt.Sprintf("%s (%s)", r.Label(client.ObjectKeyFromObject(&pod)),
				strings.Join(sets.List(claims), ", ")))
		}
	}
	if len(found) > 0 {
		r.warn("these pods use several volumes: %s. After a disaster, the data of those volumes can be "+
			"from different times, and may not fit together (%s).", strings.Join(found, ", "), severalVolumesPage)
	}
}

// describeTimeSpreads returns a warning for each namespace whose volumes have data from different times. The lost
// cluster's pods are unknown, so any volumes of one namespace can belong together.
func describeTimeSpreads(copies []*takeover) []string {
	byNamespace := map[string][]*takeover{}
	for _, t := range copies {
		byNamespace[t.owner.key.Namespace] = append(byNamespace[t.owner.key.Namespace], t)
	}
	// Ceph doesn't know the time of the snapshot that a volume falls back to.
	knownTime := func(t *takeover) time.Time {
		if t.recovery != nil && t.recovery.IsOlder {
			return time.Time{}
		}
		return t.dataTime.Time
	}
	var warnings []string
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		group := byNamespace[namespace]
		slices.SortStableFunc(group, func(a, b *takeover) int { return knownTime(a).Compare(knownTime(b)) })
		newest := group[len(group)-1]
		var older []string
		for _, t := range group[:len(group)-1] {
			if knownTime(t).IsZero() {
				older = append(older, t.owner.key.Name+" (by an unknown time)")
			} else if behind := newest.dataTime.Time.Sub(t.dataTime.Time); behind > maxTimeSpread {
				older = append(older, fmt.Sprintf("%s (by %s)", t.owner.key.Name, duration.HumanDuration(behind)))
			}
		}
		if len(older) > 0 {
			warnings = append(warnings, fmt.Sprintf("in namespace %s, these volumes have older data than %s: "+
				"%s. If one application uses several of them, their data may not fit together (%s).",
				namespace, newest.owner.key.Name, strings.Join(older, ", "), severalVolumesPage))
		}
	}
	return warnings
}

// describeClock says that the clock of the primary's cluster is ahead of that in the cluster with the copy.
func describeClock(at rbd.DataTime, copyIn string) string {
	return fmt.Sprintf("the clocks of the two clusters disagree: the other cluster's is at least %s ahead of the one "+
		"in %s, so only the start of the last transfer is known. Synchronize the clocks of their nodes",
		duration.HumanDuration(time.Duration(at.ClockAheadSeconds)*time.Second), copyIn)
}

// showVerification says when the copy was last verified, and warns of known damage.
func (f *forcedFailover) showVerification(t *takeover) {
	last := t.owner.verification
	switch {
	case t.verificationErr != nil:
		f.say(t, "it is unknown whether the copy has been verified: %v", t.verificationErr)
	case last == nil:
		f.say(t, "the copy has never been verified")
	case last.Result == Different:
		f.warnOf(t, "when the copy was verified at %s, %s of it didn't match the original. Check the data "+
			"before you use it", last.Time.Format(time.RFC3339), formatBytes(last.damage(pvc.IsBlock(t.PV))))
	case last.ZeroedBytes > 0:
		f.say(t, "when it was verified at %s, the only difference was that %s", last.Time.Format(time.RFC3339),
			last.describeZeroed())
	default:
		f.say(t, "the copy matched its original when it was verified at %s", last.Time.Format(time.RFC3339))
	}
}

// warnOfUserIDs warns once for each namespace whose pods would run as another user in the other cluster.
func warnOfUserIDs[V member](ctx context.Context, r *runner, volumes []V) {
	var warnings []advice.Warning
	warned := sets.New[string]()
	for _, member := range volumes {
		v, name := member.whole(), member.whole().key.Namespace
		if warned.Has(name) || v.from.cluster.Err != nil || v.to.cluster.Err != nil {
			continue
		}
		warned.Insert(name)
		// Without the permission to list namespaces, there is only no warning.
		first, _ := v.from.cluster.Namespace(ctx, name)
		second, _ := v.to.cluster.Namespace(ctx, name)
		if keys := pvc.DifferentUserIDs(first, second); len(keys) > 0 {
			warnings = append(warnings, advice.Warning{
				Subject: "namespace " + name,
				Text: fmt.Sprintf("the pods run as different users in %s and %s, so they may not be able to open "+
					"their files after a failover", v.from.cluster.Name, v.to.cluster.Name),
				Remedy: fmt.Sprintf("Copy these annotations of the namespace to the standby cluster: %s (%s).",
					strings.Join(keys, ", "), advice.Docs+"set-up/openshift.md#user-ids-after-a-failover"),
			})
		}
	}
	r.warnOfAll(warnings)
}
