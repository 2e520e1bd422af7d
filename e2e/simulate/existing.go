package main

import (
	"context"
	"errors"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// createBeforeEnabling lets Rook create a cluster with mons at ClusterIPs and OSDs at pod IPs, and then enables its
// namespace.
func (w *world) createBeforeEnabling(ctx context.Context, c *simulatedCluster) error {
	w.setEnabled(ctx, c, "false")
	c.run(ctx)
	if c.reconciled == 0 {
		return errors.New("the first reconcile of Rook failed without rook-clusterset")
	}
	w.setEnabled(ctx, c, "true")
	return nil
}

func (w *world) setEnabled(ctx context.Context, c *simulatedCluster, value string) {
	namespace := w.namespace(c.namespace).DeepCopy()
	namespace.Labels[v1alpha1.EnabledLabel] = value
	w.logf("an admin sets the label enabled of %s to %s", c.namespace, value)
	w.noError(w.api.Update(asActor(ctx, actorAdmin), namespace))
}

// notMigrated returns the daemons of a cluster at ClusterIPs or pod IPs. Rook cannot replace a single mon, so that one
// is omitted.
func (w *world) notMigrated(c *simulatedCluster) []types.NamespacedName {
	return slices.DeleteFunc(w.running.keys(c.namespace), func(key types.NamespacedName) bool {
		return isInRange(w.running.at[key]) || isMon(key) && c.mons == 1
	})
}

func (w *world) migrateOSD(ctx context.Context) bool {
	osds := slices.DeleteFunc(w.notMigrated(w.randomCluster()), isMon)
	if len(osds) == 0 {
		return false
	}
	w.ask(ctx, osds[w.rng.IntN(len(osds))])
	return true
}

// ask annotates an OSD as the migration does, so that admission gives it its address.
func (w *world) ask(ctx context.Context, osd types.NamespacedName) {
	asked := w.store.get(deploymentKind, osd).(*appsv1.Deployment).DeepCopy()
	metav1.SetMetaDataAnnotation(&asked.ObjectMeta, v1alpha1.AskedAnnotation, "version "+asked.ResourceVersion)
	w.logf("an admin asks for the address of %s", osd)
	w.ignoreRefusal(w.clientOf(osd.Namespace).Update(asActor(ctx, actorAdmin), asked))
}

// migrate does by hand what the migration does: it has Rook replace one mon after the other, and annotates each OSD.
func (w *world) migrate(ctx context.Context, c *simulatedCluster) {
	for _, key := range w.notMigrated(c) {
		if isMon(key) {
			w.failMon(c, key.Name[len(monPrefix):])
			for i := 0; i < finalRounds && w.hasFailedMon(c) && w.violation == ""; i++ {
				c.run(ctx)
			}
		} else {
			w.ask(ctx, key)
		}
		if w.awaitHealth(ctx); w.violation != "" {
			return
		}
	}
	if remaining := w.notMigrated(c); len(remaining) > 0 {
		w.violate("%s could not be migrated", remaining)
	}
}
