package view

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// records holds the records of the daemons. Those of the leader are newer than the stored ones.
type records struct {
	mu sync.RWMutex
	// cached reads the objects that hold the records.
	cached kube.Reader
	// leads returns whether this process is the leader; nil means never.
	leads func() bool
	// own are the records of the leader, and read the stored ones, by namespace.
	own, read map[string]versioned
}

// versioned are the records of a namespace, by name.
type versioned struct {
	// version has the resource versions of the objects. For the leader it is the UID of the namespace, because one that is deleted and created
	// again has other daemons.
	version string
	of      map[string]inventory.Record
}

// Lead makes the view keep the records itself until the context ends. Call it first in everything that only the leader runs.
func (v *View) Lead(ctx context.Context) {
	v.records.mu.Lock()
	defer v.records.mu.Unlock()
	v.records.leads = func() bool { return ctx.Err() == nil }
}

// SetRecord sets the record of a daemon except for its migration. An empty record removes everything. Only the leader may call it.
func (v *View) SetRecord(ctx context.Context, daemon rook.Daemon, record inventory.Record) error {
	return v.changeRecord(ctx, daemon, func(r *inventory.Record) {
		if record != (inventory.Record{}) {
			record.Migration, record.Asked = r.Migration, r.Asked
		}
		*r = record
	})
}

// SetMigration sets the progress of the migration of a daemon. Only the leader may call it.
func (v *View) SetMigration(ctx context.Context, daemon rook.Daemon, migration inventory.Migration, asked inventory.Asked) error {
	return v.changeRecord(ctx, daemon, func(r *inventory.Record) { r.Migration, r.Asked = migration, asked })
}

func (v *View) changeRecord(ctx context.Context, daemon rook.Daemon, change func(*inventory.Record)) error {
	if err := v.loadRecords(ctx, daemon.Namespace); err != nil {
		return err
	}
	r, name := v.records, daemon.Name()
	r.mu.Lock()
	defer r.mu.Unlock()
	own := r.own[daemon.Namespace].of
	before := own[name]
	after := before
	change(&after)
	if own == nil || after == before {
		return nil
	}
	own[name] = after
	if after == (inventory.Record{}) {
		delete(own, name)
	}
	v.Notify(daemon.Namespace)
	return nil
}

func (r *records) isLeader() bool {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.leads != nil && r.leads()
}

// loadRecords reads the records of a namespace from the API server, once for each leader: those of the last leader may not be in the
// cache yet.
func (v *View) loadRecords(ctx context.Context, namespace string) error {
	r := v.records
	cached, err := get(ctx, r.cached.Objects, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil {
		return err
	}
	uid := string(cmp.Or(cached, &corev1.Namespace{}).UID)
	isLoaded := func() bool {
		own, loaded := r.own[namespace]
		return loaded && (cached == nil || own.version == uid)
	}
	r.mu.RLock()
	loaded := isLoaded()
	r.mu.RUnlock()
	if loaded {
		return nil
	}
	found, err := v.latestAddresses(ctx, namespace)
	if err != nil {
		return err
	}
	stored, err := v.recordsIn(ctx, namespace, found)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if !isLoaded() {
		r.own[namespace] = versioned{version: uid, of: stored}
	}
	return nil
}

// latestAddresses returns the CephClusterAddresses of a namespace from the API server, or nothing if the CRD is not installed.
func (v *View) latestAddresses(ctx context.Context, namespace string) ([]unstructured.Unstructured, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(v1alpha1.AddressesKind.GroupVersion().WithKind(v1alpha1.AddressesKind.Kind + "List"))
	err := v.from.Live.List(ctx, list, client.InNamespace(namespace), client.Limit(maxAddresses))
	if err != nil && !kube.Absent(err) {
		return nil, fmt.Errorf("list the CephClusterAddresses of %s: %w", namespace, err)
	}
	return list.Items, nil
}

// recordsIn returns the records in CephClusterAddresses. It omits a status that cannot be read, which the leader overwrites, and one that was
// written for another namespace of this name, which a backup can restore.
func (v *View) recordsIn(ctx context.Context, namespace string, found []unstructured.Unstructured) (map[string]inventory.Record, error) {
	all := map[string]inventory.Record{}
	if len(found) == 0 {
		return all, nil
	}
	uid, err := v.namespaceUID(ctx, namespace)
	for i := range found {
		if status := ReadAddresses(&found[i]); status.NamespaceUID == uid {
			maps.Copy(all, status.Records())
		}
	}
	return all, err
}

// CanStore returns whether the CRD of CephClusterAddresses is installed.
func (v *View) CanStore() bool {
	_, served := v.kinds.Installed.InstalledAs(v1alpha1.AddressesKind.GroupKind())
	return served
}

// Addresses returns the CephClusterAddresses of a namespace, as the cache has them.
func (v *View) Addresses(ctx context.Context, namespace string) ([]unstructured.Unstructured, error) {
	return v.kinds.List(ctx, v1alpha1.AddressesKind.GroupKind(), client.InNamespace(namespace))
}

// maxAddresses limits how many objects of a namespace are read. Usually there is one.
const maxAddresses = 100

// ReadAddresses returns the status of a CephClusterAddresses, or an empty one if it is malformed or was restored.
func ReadAddresses(object *unstructured.Unstructured) (status inventory.AddressesStatus) {
	text, err := json.Marshal(object.Object["status"])
	if err != nil || IsRestored(object) || json.Unmarshal(text, &status) != nil {
		return inventory.AddressesStatus{}
	}
	return status
}

// IsRestored returns whether the status was written for an earlier object, or another client wrote records or Rook's in-memory endpoints.
// A restore into the existing object keeps its UID. The status has no UID until the leader writes it.
func IsRestored(object *unstructured.Unstructured) bool {
	uid, _, _ := unstructured.NestedString(object.Object, "status", "objectUID")
	return uid != "" && uid != string(object.GetUID()) || slices.ContainsFunc(object.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		owns := func(field string) bool { return strings.Contains(e.FieldsV1.GetRawString(), `"f:`+field+`"`) }
		return e.Subresource == "status" && !strings.HasPrefix(e.Manager, v1alpha1.Manager) && (owns("daemons") || owns("details") || owns("rookMemory") || owns("denied"))
	})
}

// SetAddresses sets the status that ReadAddresses returns.
func SetAddresses(object *unstructured.Unstructured, status inventory.AddressesStatus) error {
	text, err := json.Marshal(status)
	var content map[string]any
	if err == nil {
		err = utiljson.Unmarshal(text, &content)
	}
	if err != nil {
		return fmt.Errorf("convert the status of CephClusterAddresses %s/%s: %w", object.GetNamespace(), object.GetName(), err)
	}
	object.Object["status"] = content
	return nil
}

// namespaceUID returns the UID of a namespace, or "" if it does not exist.
func (v *View) namespaceUID(ctx context.Context, namespace string) (types.UID, error) {
	for _, reader := range []client.Reader{v.from.Cached, v.from.Live} {
		found, err := get(ctx, reader, "", namespace, "Namespace", &corev1.Namespace{})
		if err != nil || found != nil {
			return cmp.Or(found, &corev1.Namespace{}).UID, err
		}
	}
	return "", nil
}

// withRecords calls read with the records of a namespace by the names of the daemons' objects. read must not change or keep the map, and
// must not use the view.
func (v *View) withRecords(ctx context.Context, namespace string, read func(map[string]inventory.Record)) error {
	r := v.records
	if r.isLeader() && v.loadRecords(ctx, namespace) == nil {
		r.mu.RLock()
		defer r.mu.RUnlock()
		read(r.own[namespace].of)
		return nil
	}
	stored, err := v.readRecords(ctx, namespace)
	read(stored)
	return err
}

// record returns the record of a daemon, or an empty one.
func (v *View) record(ctx context.Context, namespace, name string) (record inventory.Record, err error) {
	err = v.withRecords(ctx, namespace, func(records map[string]inventory.Record) { record = records[name] })
	return record, err
}

// readRecords returns the stored records from the cache.
func (v *View) readRecords(ctx context.Context, namespace string) (map[string]inventory.Record, error) {
	r := v.records
	found, err := r.cached.List(ctx, v1alpha1.AddressesKind.GroupKind(), client.InNamespace(namespace))
	if err != nil || len(found) == 0 {
		return nil, err
	}
	var versions strings.Builder
	for i := range found {
		versions.WriteString(string(found[i].GetUID()) + found[i].GetResourceVersion() + " ")
	}
	r.mu.RLock()
	known := r.read[namespace]
	r.mu.RUnlock()
	if known.version == versions.String() {
		return known.of, nil
	}
	stored, err := v.recordsIn(ctx, namespace, found)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.read[namespace] = versioned{version: versions.String(), of: stored}
	return stored, nil
}

// NewAddresses returns the CephClusterAddresses of a CephCluster. It has no owner, because Rook's recovery guide deletes the
// CephCluster and creates it again.
func NewAddresses(cluster inventory.Cluster) *unstructured.Unstructured {
	object := kube.Named(v1alpha1.AddressesKind, cluster.Namespace, cluster.Name)
	object.SetLabels(v1alpha1.ManagedLabels())
	return object
}
