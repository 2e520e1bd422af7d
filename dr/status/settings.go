package status

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// addIneffectiveSettings names the settings that don't do what their author expects. shown are those of the found
// volumes that the report has, in the same order. The others count too, because a misplaced key can be the very reason
// why a PVC isn't shown.
func (report *Report) addIneffectiveSettings(ctx context.Context, found, shown []*volume.Volume) {
	statuses := map[*volume.Volume]*Status{}
	for i, v := range shown {
		statuses[v] = &report.Volumes[i]
	}
	for _, v := range found {
		for _, text := range describeKeysOf(v) {
			if s := statuses[v]; s != nil && !s.IsOnlyCounted {
				s.Warnings = append(s.Warnings, text)
			} else {
				report.Notes = append(report.Notes, v.Label+": "+text)
			}
		}
	}
	ofNamespace := volume.GroupBy(report.Volumes, func(s Status) string { return s.Namespace })
	byNamespace := volume.GroupBy(found, func(v *volume.Volume) string { return v.Key.Namespace })
	for _, name := range slices.Sorted(maps.Keys(byNamespace)) {
		for _, s := range byNamespace[name][0].Sides() {
			if s.Cluster.Err != nil {
				continue
			}
			// The command reports namespaces that it can't read elsewhere.
			namespace, _ := s.Cluster.Namespace(ctx, name)
			where := fmt.Sprintf("namespace %s in %s", name, s.Cluster.Name)
			for _, text := range describeStrayKeys(namespace, onNamespace, where) {
				report.Notes = append(report.Notes, strings.ToUpper(text[:1])+text[1:]+".")
			}
			report.Notes = append(report.Notes, describeShortPeriods(namespace, where, ofNamespace[name])...)
		}
	}
}

// describeKeysOf covers the PVCs and the PersistentVolumes of a volume. A standby PVC gets the keys of its original
// from us, so it only counts with those that the original lacks. The PVC of a rehearsal has no others.
func describeKeysOf(v *volume.Volume) (found []string) {
	first, second := v.From, v.To
	if second.Image.IsPrimary() {
		first, second = second, first
	}
	for _, s := range []*volume.Side{first, second} {
		if s.HasClaim() && !pvc.IsOfRehearsal(s.Claim.Spec.VolumeName) {
			claim := s.Claim.ObjectMeta
			if s == second && first.HasClaim() {
				claim.Labels = withoutKeys(claim.Labels, first.Claim.Labels)
				claim.Annotations = withoutKeys(claim.Annotations, first.Claim.Annotations)
			}
			found = append(found, describeStrayKeys(&claim, onClaim, "its PVC in "+s.Cluster.Name)...)
		}
		if s.HasPV() {
			found = append(found, describeStrayKeys(s.PV, onVolume, "its PersistentVolume in "+s.Cluster.Name)...)
		}
	}
	return found
}

func withoutKeys(values, others map[string]string) map[string]string {
	values = maps.Clone(values)
	for key := range others {
		delete(values, key)
	}
	return values
}

// describeShortPeriods returns a note for each item in a namespace's list of recovery points that asks for more points
// than one of its volumes has snapshots.
func describeShortPeriods(namespace *corev1.Namespace, where string, volumes []Status) (notes []string) {
	var longest rbd.Interval
	var claim string
	for _, v := range volumes {
		if interval := rbd.ParseInterval(cmp.Or(v.Interval, v.PromisedInterval)); interval > longest {
			longest, claim = interval, v.Claim
		}
	}
	// checkPoints reports an invalid annotation.
	policy, _ := points.PolicyOf(namespace)
	for _, tier := range policy.ShorterThan(longest.Duration()) {
		note := fmt.Sprintf("The item %s in the annotation %s of %s has a shorter period than the snapshot interval "+
			"of %s, which is %s, so it only keeps the latest snapshots. Use a period of at least %[5]s.", tier,
			v1alpha1.RecoveryPointsAnnotation, where, claim, longest)
		if months, isPlausible := tier.AsMonths(); isPlausible {
			note += fmt.Sprintf(" The unit m means minutes, so write %s if you mean months.", months)
		}
		notes = append(notes, note)
	}
	return notes
}
