package status

import (
	"context"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// poolKinds are the kinds from which Rook creates pools.
var poolKinds = []string{"CephBlockPool", "CephFilesystem", "CephObjectStore"}

// poolRisks warns of pools that keep only one copy of their data if the migration restarts OSDs, and of mirrored pools
// if it changes the addresses of the mons.
func poolRisks(ctx context.Context, s *surroundings) (warnings []string) {
	var objects []unstructured.Unstructured
	for _, kind := range poolKinds {
		objects = append(objects, s.list(ctx,
			schema.GroupVersionKind{Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: kind},
			client.InNamespace(s.in.Namespace))...)
	}
	if len(s.remaining(rook.OSD)) > 0 {
		warnings = poolWarnings(objects, s.in.Health)
	}
	if len(s.remaining(rook.Mon)) > 0 && s.in.Cluster.WantsGlobalIPs() {
		warnings = append(warnings, mirrorWarnings(objects)...)
	}
	return warnings
}

// mirrorWarnings names the objects that a peer may be mirroring with a token that lists the present mon addresses.
func mirrorWarnings(objects []unstructured.Unstructured) []string {
	var names []string
	for i := range objects {
		if isMirrored, _, _ := unstructured.NestedBool(objects[i].Object, "spec", "mirroring", "enabled"); isMirrored {
			names = append(names, objects[i].GetKind()+" "+objects[i].GetName())
		}
	}
	return warnAbout(names, "Mirroring is turned on for %s. If a peer already mirrors from this cluster, its token "+
		"has the old mon addresses, so renew it after the migration ("+advice.Docs+"set-up/connect.md#renew-a-token).")
}

// poolWarnings names the objects that have a pool of size 1. Ceph's health check is often turned off and doesn't name
// the pool, so it only stands in for pools that Rook hasn't created.
func poolWarnings(objects []unstructured.Unstructured, health rook.Health) []string {
	var names []string
	for i := range objects {
		if hasSingleCopy(objects[i].Object["spec"]) {
			names = append(names, objects[i].GetKind()+" "+objects[i].GetName())
		}
	}
	found := "These pools have no redundancy: " + strings.Join(names, ", ") + "."
	if len(names) == 0 {
		if !slices.Contains(health.Checks, "POOL_NO_REDUNDANCY") {
			return nil
		}
		found = "A pool has no redundancy. Run ceph osd pool ls detail in the toolbox, and look for size 1."
	}
	return []string{found + " Either Ceph will say that the OSDs aren't ok-to-stop, so that Rook won't restart them, " +
		"or the data in such a pool will be unavailable during each restart. Give the pool more replicas first, or " +
		"plan for that outage."}
}

// hasSingleCopy returns whether replicated.size is 1 anywhere in a spec. A file system or an object store has several
// pools.
func hasSingleCopy(value any) bool {
	switch value := value.(type) {
	case []any:
		return slices.ContainsFunc(value, hasSingleCopy)
	case map[string]any:
		if size, _, _ := unstructured.NestedInt64(value, "replicated", "size"); size == 1 {
			return true
		}
		return slices.ContainsFunc(slices.Collect(maps.Values(value)), hasSingleCopy)
	}
	return false
}
