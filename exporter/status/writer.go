package status

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// Writer writes the status of CephClusterAddresses on the leader: the records of all daemons, and the conditions.
type Writer struct {
	view   *view.View
	writer kube.Writer
	now    func() time.Time
	// reach and events can be nil.
	reach  *Reach
	events recorder.EventRecorder
	// gap is the minimum time between two writes in a namespace. Each write sends the whole object to every watcher.
	gap time.Duration

	mu sync.Mutex
	// next has the earliest time of the next reconcile of each namespace, and written the time of the last write.
	next, written map[string]time.Time
}

// NewWriter returns a Writer, which Setup runs. Its rights are in manifests/base/rbac.yaml, and their limits in
// manifests/base/policy-addresses.yaml.
func NewWriter(writer kube.Writer, v *view.View) *Writer {
	return &Writer{view: v, writer: writer, now: time.Now, next: map[string]time.Time{}, written: map[string]time.Time{}}
}

// Write writes the status of the CephClusterAddresses in a namespace, and creates that of the CephCluster if there is none. After
// Setup, it waits until the last write is a second old.
func (w *Writer) Write(ctx context.Context, namespace string) error {
	if !w.view.CanStore() {
		return fmt.Errorf("CRD %s.%s is not installed: apply your installation of rook-clusterset again", v1alpha1.AddressesResource, v1alpha1.AddressesKind.Group)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	time.Sleep(w.remainingGap(namespace))
	snapshot, err := w.view.Snapshot(ctx, namespace)
	if err != nil {
		return fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	return w.writeSnapshot(ctx, snapshot)
}

// Throttle runs another write of the leader, and keeps the same gap before and after it.
func (w *Writer) Throttle(namespace string, write func() error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	time.Sleep(w.remainingGap(namespace))
	err := write()
	if err == nil {
		w.written[namespace] = w.now()
	}
	return err
}

func (w *Writer) remainingGap(namespace string) time.Duration {
	return w.written[namespace].Add(w.gap).Sub(w.now())
}

func (w *Writer) writeSnapshot(ctx context.Context, snapshot view.Snapshot) error {
	facts := Input{Snapshot: snapshot, Attempts: w.reach.Attempts(snapshot.Namespace)}
	objects, err := w.view.Addresses(ctx, facts.Namespace)
	if err != nil {
		return err
	}
	isOwn := func(o unstructured.Unstructured) bool {
		return facts.Cluster != nil && o.GetName() == facts.Cluster.Name
	}
	if facts.Enabled && facts.Cluster != nil && !slices.ContainsFunc(objects, isOwn) {
		created := view.NewAddresses(*facts.Cluster)
		err := w.writer.Create(ctx, created, client.FieldOwner(v1alpha1.Manager))
		if apierrors.IsAlreadyExists(err) {
			// Admission has created it, and the cache has it at the next reconcile.
			return nil
		}
		if err != nil {
			return fmt.Errorf("create %s %s/%s: %w", v1alpha1.AddressesKind.Kind, facts.Namespace, facts.Cluster.Name, err)
		}
		objects = append(objects, *created)
	}
	others := 0
	for i := range objects {
		if !isOwn(objects[i]) {
			if others++; others > maxOthers {
				continue
			}
		}
		if err := w.write(ctx, facts, &objects[i]); err != nil {
			return err
		}
	}
	return nil
}

// maxOthers limits how many objects without a CephCluster of their name get a status. It shows an admin that the name is wrong.
const maxOthers = 4

// write updates the status of an object if it differs. It does not touch what admission writes.
func (w *Writer) write(ctx context.Context, facts Input, object *unstructured.Unstructured) error {
	facts.Name, facts.Generation = object.GetName(), object.GetGeneration()
	before := view.ReadAddresses(object)
	facts.RookMemory = monlist.ReadRookMemory(before.RookMemory, object.GetResourceVersion(), facts.NamespaceUID)
	after := Decide(facts, before, w.now())
	after.ObjectUID = object.GetUID()
	if view.IsRestored(object) {
		// A field keeps its manager if its value does not change. So remove the records first; the next reconcile writes them.
		after.Daemons, after.Details, after.Denied = nil, nil, nil
	}
	if before.Equal(&after) {
		return nil
	}
	updated := object.DeepCopy()
	if err := view.SetAddresses(updated, after); err != nil {
		return err
	}
	patch := client.MergeFromWithOptions(object, client.MergeFromWithOptimisticLock{})
	if err := w.writer.Status().Patch(ctx, updated, patch, client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("write the status of %s %s/%s: %w", v1alpha1.AddressesKind.Kind, facts.Namespace, facts.Name,
			inventory.DeniedWrite(v1alpha1.AddressesKind.Kind, facts.Name, err))
	}
	w.written[facts.Namespace] = w.now()
	w.reportReach(facts.Cluster, before, after)
	return nil
}

// reportReach creates an event if the mons became unreachable, or can be reached again.
func (w *Writer) reportReach(cluster *inventory.Cluster, before, after Status) {
	was, is := meta.FindStatusCondition(before.Conditions, Reachable), meta.FindStatusCondition(after.Conditions, Reachable)
	if w.events == nil || is == nil || was == nil && is.Status == metav1.ConditionTrue || was != nil && was.Reason == is.Reason {
		return
	}
	kind := corev1.EventTypeNormal
	if is.Status != metav1.ConditionTrue {
		kind = corev1.EventTypeWarning
	}
	w.events.Eventf(view.ClusterReference(*cluster), nil, kind, is.Reason, "Connect", "%s", is.Message)
}
