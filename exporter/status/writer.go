package status

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/recorder"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/internal/state/report"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// Writer is the controller that writes the status of CephClusterAddresses objects. It runs on the leader.
type Writer struct {
	view  *view.View
	store *store.Store
	now   func() time.Time
	// reach and events are optional.
	reach  *Reach
	events recorder.EventRecorder
	// reconciles rate-limits the reconciles of each namespace.
	reconciles *kube.Limiters
	// mu is held from reading a namespace until its status is written. Otherwise an older snapshot could overwrite the
	// records from a newer one.
	mu sync.Mutex
	// blocked has the text of the last event of reportBlockedRook in each namespace.
	blocked map[string]string
}

// NewWriter returns a Writer. Call Setup to run it. The permissions that it needs are listed in
// manifests/chart/templates/rbac.yaml.
func NewWriter(v *view.View, s *store.Store) *Writer {
	return &Writer{
		view: v, store: s, now: time.Now, reconciles: kube.NewLimiters(minDelay), blocked: map[string]string{},
	}
}

// Write updates the status of the CephClusterAddresses objects in a namespace, and creates the object for the
// CephCluster if it is missing. It blocks until the leader's rate limit allows another write.
func (w *Writer) Write(ctx context.Context, namespace string) error {
	if !w.store.IsInstalled() {
		return fmt.Errorf("CRD %s.%s is not installed: apply your installation of rook-clusterset again",
			v1alpha1.AddressesResource, v1alpha1.AddressesKind.Group)
	}
	_, err := w.readAndWrite(ctx, namespace)
	return err
}

// readAndWrite does the work of Write, and also returns what it has read.
func (w *Writer) readAndWrite(ctx context.Context, namespace string) (Input, error) {
	if err := w.store.WaitForWrite(ctx, namespace); err != nil {
		return Input{}, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	snapshot, err := w.view.Snapshot(ctx, namespace)
	if err != nil {
		return Input{}, fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	in := Input{
		Snapshot: snapshot, Attempts: w.reach.Attempts(namespace), Routes: w.reach.Routes(namespace),
		Node: w.reach.Node(), Migration: w.store.MigrationStatus(namespace),
	}
	in.Unserved, _ = w.view.Unserved(ctx, snapshot)
	return in, w.writeAll(ctx, in)
}

func (w *Writer) writeAll(ctx context.Context, in Input) error {
	objects, err := w.store.Objects(ctx, in.Namespace)
	if err != nil {
		return err
	}
	isOwn := func(o store.Object) bool { return in.Cluster != nil && o.Name == in.Cluster.Name }
	if in.Enabled && in.Cluster != nil && !slices.ContainsFunc(objects, isOwn) {
		created, err := w.store.Create(ctx, *in.Cluster)
		if err != nil {
			// If admission has just created the object, it will be in the cache by the next reconcile.
			return client.IgnoreAlreadyExists(err)
		}
		objects = append(objects, created)
	}
	others := 0
	for _, object := range objects {
		if isOwn(object) {
			w.store.NoteObject(object)
		} else {
			others++
			if others > maxUnmatchedObjects {
				continue
			}
		}
		needsRetry := isOwn(object) || in.Cluster == nil
		if err := w.write(ctx, in, object); err != nil && needsRetry {
			return err
		} else if err != nil {
			// Nothing depends on this object, so the failure isn't worth a retry.
			logf.FromContext(ctx).Error(err, "Failed to write the status of an object without a CephCluster")
		}
	}
	return nil
}

// maxUnmatchedObjects limits how many CephClusterAddresses objects get a status although no CephCluster has their name.
// Their status only serves to tell the admin that the name is wrong.
const maxUnmatchedObjects = 4

// write updates the status of one object if it has changed. It preserves the fields that admission writes.
func (w *Writer) write(ctx context.Context, in Input, object store.Object) error {
	in.Name = object.Name
	in.Generation = object.Generation
	in.RookMemory = monlist.ReadRookMemory(object.Status.RookMemory, object.ResourceVersion, in.NamespaceUID)
	now := w.now()
	after := Decide(in, object.Status, now)
	after.ObjectUID = object.UID
	if object.IsRestored {
		// The status was written by another client, and a field keeps its field manager unless its value changes. To
		// take ownership, remove the records now and let the next reconcile write them again.
		after.Daemons = nil
		after.Details = nil
		after.Guarded = nil
		after.Denied = nil
	}
	written, err := w.store.WriteStatus(ctx, object, after)
	if written && w.events != nil {
		w.reportUnreachableMons(in.Cluster, object.Status.UnreachableMons, after.UnreachableMons)
		w.reportPeerTokens(in.Cluster, object.Status, after)
		w.reportMissingMons(in.Snapshot, object.Status, after)
	}
	if err == nil && w.events != nil && len(after.Rejected) > 0 {
		w.reportBlockedRook(*in.Cluster, health.Diagnose(in.healthInput(after, after, now)))
	}
	return err
}

// reportBlockedRook emits an event when admission has blocked Rook for too long, and again for each further attempt.
func (w *Writer) reportBlockedRook(cluster inventory.Cluster, diagnosis health.Diagnosis) {
	for _, f := range diagnosis.Findings {
		if f.Code == reason.RookBlocked && f.Class == reason.Unhealthy && w.blocked[cluster.Namespace] != f.Message {
			w.blocked[cluster.Namespace] = f.Message
			report.Event(w.events, report.ClusterReference(cluster), nil, f.Code, "Admit", f.Advised())
		}
	}
}

// reportMissingMons emits an event for each mon that has just got the state reason.MonNotCreated.
func (w *Writer) reportMissingMons(s inventory.Snapshot, before, after v1alpha1.CephClusterAddressesStatus) {
	code := reason.MonNotCreated
	for _, d := range s.Daemons {
		name := d.Daemon.Name()
		if key := store.Key(name); after.Unhealthy[key] == code && before.Unhealthy[key] != code {
			report.Event(w.events, report.ClusterReference(*s.Cluster), report.ExportReference(*s.Cluster, name), code,
				"Observe", advice.Say("%s %s. %s", d.Daemon, code.Sentence(), code.Remedy(s.Namespace, name)))
		}
	}
}

// reportUnreachableMons emits an event when mons become unreachable, and again when the reason changes.
func (w *Writer) reportUnreachableMons(cluster *inventory.Cluster, before, after *v1alpha1.UnreachableMons) {
	if after == nil {
		return
	}
	if before == nil || before.Reason != after.Reason {
		w.events.Eventf(report.ClusterReference(*cluster), nil, corev1.EventTypeWarning, after.Reason.Event(),
			"Connect", "%s", after.Message)
	}
}

// reportPeerTokens emits an event when the PeersUpToDate condition becomes False, changes its reason or returns to
// True.
func (w *Writer) reportPeerTokens(cluster *inventory.Cluster, before, after v1alpha1.CephClusterAddressesStatus) {
	was := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionPeersUpToDate)
	is := meta.FindStatusCondition(after.Conditions, v1alpha1.ConditionPeersUpToDate)
	if is == nil {
		return
	}
	isFirstAndHealthy := was == nil && is.Status == metav1.ConditionTrue
	isUnchanged := was != nil && was.Reason == is.Reason
	if isFirstAndHealthy || isUnchanged {
		return
	}
	kind := corev1.EventTypeNormal
	if is.Status != metav1.ConditionTrue {
		kind = corev1.EventTypeWarning
	}
	w.events.Eventf(report.ClusterReference(*cluster), nil, kind, is.Reason, "CompareTokens", "%s",
		report.Note(advice.Text{Words: is.Message}))
}
