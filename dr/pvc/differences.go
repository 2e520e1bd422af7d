package pvc

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"
)

// This file compares a standby with the one that PeerPV and PeerClaim would create today. It compares all fields of
// both specs, so a field that nobody has thought of is reported instead of being lost.

// uncomparedFields are the fields in which a difference doesn't matter, or is found by a check of its own.
var uncomparedFields = struct{ volume, claim []string }{
	volume: []string{
		// WritePV keeps these up to date.
		"capacity", "claimRef", "persistentVolumeReclaimPolicy",
		// CheckSpec, CheckDependencies and the check of the handle refuse a difference that matters.
		"volumeMode", "nodeAffinity", "csi.fsType", "csi.volumeHandle", "csi.readOnly",
		// Apart from the mapAttributes, these describe how the image was created.
		"csi.volumeAttributes",
	},
	// The PVC gets its size and its class in a failover, and Kubernetes copies dataSourceRef to dataSource.
	claim: []string{"resources", "volumeAttributesClassName", "volumeName", "volumeMode", "dataSource"},
}

// Difference says how a standby differs from the one that would be created today.
type Difference struct {
	Text string
	// IsApplied is true if the volume agent, volume protect or a failover is going to remove the difference.
	IsApplied bool
}

// Differences compares the volume, which has to have a PersistentVolume, with its source. LacksMetadata does that for
// the labels and annotations of the PVC.
func (v *Volume) Differences(ctx context.Context, source *Volume) []Difference {
	if !v.HasPV() || source.Binding() != Claimed {
		return nil
	}
	var found []Difference
	add := func(isApplied bool, format string, args ...any) {
		found = append(found, Difference{Text: fmt.Sprintf(format, args...), IsApplied: isApplied})
	}
	cluster, followed := v.Cluster.Name, v.PV.DeepCopy()
	v.fieldsToFollow(ctx, source).applyTo(followed)
	fields := differingFields(&v.PV.Spec, &followed.Spec, nil)
	if !maps.Equal(v.PV.Labels, followed.Labels) {
		fields = append(fields, "labels")
	}
	if len(fields) > 0 {
		add(true, "its PersistentVolume in %s hasn't got the change of %s yet. Run volume protect, or wait for the "+
			"volume agent", cluster, strings.Join(fields, ", "))
	}
	var inClaim []string
	if v.HasClaim() {
		inClaim = v.differingClaimFields(source)
	}
	if len(inClaim) > 0 {
		add(false, "the PVC in %s has a different %s than in %s, so the same manifest can't be applied to both. To "+
			"correct that, delete the PVC in %[1]s and run volume protect", cluster, strings.Join(inClaim, ", "),
			source.Cluster.Name)
	}
	// A new PVC also corrects these fields of the PersistentVolume.
	isNew := func(field string) bool { return slices.Contains(inClaim, field) }
	if fields := slices.DeleteFunc(v.differingVolumeFields(followed, source), isNew); len(fields) > 0 {
		add(false, "PersistentVolume %s in %s has a different %s than a new one would get from the original and from "+
			"the StorageClass. To replace it, delete it and its PVC, which keeps the copy, and run volume protect",
			v.PV.Name, cluster, strings.Join(fields, ", "))
	}
	class := followed.Spec.VolumeAttributesClassName
	if class != nil && v.HasClaim() && !ptr.Equal(class, v.Claim.Spec.VolumeAttributesClassName) {
		add(true, "the PVC in %s only gets the VolumeAttributesClass %q in a failover, because the CSI driver can't "+
			"modify a copy", cluster, *class)
	}
	return found
}

func (v *Volume) differingClaimFields(source *Volume) []string {
	ignored := uncomparedFields.claim
	if isGenerated(source.Claim) || isGenerated(v.Claim) {
		// A controller chooses where each of its PVCs gets its first data from.
		ignored = append(slices.Clone(ignored), "dataSourceRef", "selector")
	}
	var fields []string
	for _, path := range differingFields(&v.Claim.Spec, &source.Claim.Spec, ignored) {
		field, _, _ := strings.Cut(path, ".")
		fields = append(fields, field)
	}
	// A smaller request is only behind, but a larger one can't be bound or applied again.
	if v.Claim.Spec.Resources.Requests.Storage().Cmp(*source.Claim.Spec.Resources.Requests.Storage()) > 0 &&
		v.Claim.Spec.Resources.Requests.Storage().Cmp(*v.PV.Spec.Capacity.Storage()) > 0 {
		fields = append(fields, "resources")
	}
	return slices.Compact(fields)
}

// differingVolumeFields compares a PersistentVolume of this volume with a new one. The user can have chosen any
// StorageClass of the pool for it, so the one that fits best counts.
func (v *Volume) differingVolumeFields(pv *corev1.PersistentVolume, source *Volume) []string {
	at := Copy{Pool: pv.Spec.CSI.VolumeAttributes["pool"], Handle: pv.Spec.CSI.VolumeHandle}
	ignored := slices.Clone(uncomparedFields.volume)
	if IsStatic(pv) {
		// Its author has chosen these, and a record of the other cluster isn't trusted with them.
		at.Handle, ignored = "", append(ignored, "csi", "mountOptions")
	}
	if pv.Spec.VolumeAttributesClassName == nil && !isFromManifest(pv) {
		// It would have followed its source if the API server had the field. DeploymentWarnings reports that.
		ignored = append(ignored, "volumeAttributesClassName")
	}
	var candidates [][]string
	for _, class := range v.Cluster.Classes {
		if _, err := v.Cluster.ClassFor(source, at.Pool, class.Name); err != nil {
			continue
		}
		wanted := PeerPV(source, class, at)
		if isRecord := source.Cluster.Client == nil; isRecord && !hasOptionsFor(class, wanted) {
			wanted.Spec.MountOptions = pv.Spec.MountOptions
		}
		fields := differingFields(&pv.Spec, &wanted.Spec, ignored)
		for _, key := range mapAttributes {
			if !IsStatic(pv) && pv.Spec.CSI.VolumeAttributes[key] != wanted.Spec.CSI.VolumeAttributes[key] {
				fields = append(fields, "csi.volumeAttributes."+key)
			}
		}
		candidates = append(candidates, fields)
	}
	if len(candidates) == 0 {
		// No standby could be created today, which DeploymentWarnings reports.
		return nil
	}
	return slices.MinFunc(candidates, func(a, b []string) int { return len(a) - len(b) })
}

// differingFields returns the sorted paths of the fields in which two specs differ, such as csi.driver. It leaves out
// the ignored fields, and all that are below them.
func differingFields(a, b any, ignored []string) []string {
	// The types of the API can always be converted.
	first, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(a)
	second, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(b)
	return differingPaths("", first, second, ignored)
}

func differingPaths(prefix string, a, b map[string]any, ignored []string) []string {
	var paths []string
	for _, key := range sets.List(sets.KeySet(a).Union(sets.KeySet(b))) {
		first, isNested := a[key].(map[string]any)
		second, isAlsoNested := b[key].(map[string]any)
		switch path := prefix + key; {
		case slices.Contains(ignored, path):
		case isNested && isAlsoNested:
			paths = append(paths, differingPaths(path+".", first, second, ignored)...)
		case !reflect.DeepEqual(a[key], b[key]):
			paths = append(paths, path)
		}
	}
	return paths
}
