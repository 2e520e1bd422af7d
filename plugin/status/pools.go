package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// poolKinds are the kinds from which Rook creates pools.
var poolKinds = []string{"CephBlockPool", "CephFilesystem", "CephObjectStore"}

// readPoolWarnings warns of pools that keep only one copy of their data, if the migration restarts OSDs.
func readPoolWarnings(ctx context.Context, c client.Reader, in method.Input) ([]string, error) {
	if !slices.ContainsFunc(in.Remaining(), func(d inventory.Daemon) bool { return d.Daemon.Type == rook.OSD }) {
		return nil, nil
	}
	var objects []unstructured.Unstructured
	for _, kind := range poolKinds {
		list := &unstructured.UnstructuredList{}
		list.SetAPIVersion(rook.CephGroup + "/" + rook.CephAPIVersion)
		list.SetKind(kind + "List")
		if err := c.List(ctx, list, client.InNamespace(in.Namespace)); err != nil && !kube.Absent(err) {
			return poolWarnings(objects, in.Health), fmt.Errorf("list the %ss: %w", kind, err)
		}
		objects = append(objects, list.Items...)
	}
	return poolWarnings(objects, in.Health), nil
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
