package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// maxObjects limits how many objects of a namespace are read from the API server. Usually there is one.
const maxObjects = 100

// Object is a decoded CephClusterAddresses. Its status is left empty if the stored status is malformed or was restored
// from a backup.
type Object struct {
	v1alpha1.CephClusterAddresses
	// IsRestored is true if the stored status comes from a backup or from another client.
	IsRestored bool
	// stored is the object as it was read, which patches are computed against.
	stored *unstructured.Unstructured
}

func decodeAll(found []unstructured.Unstructured) []Object {
	objects := make([]Object, len(found))
	for i := range found {
		objects[i] = Decode(&found[i])
	}
	return objects
}

// Decode converts a CephClusterAddresses from the unstructured form in which the caches hold it.
func Decode(stored *unstructured.Unstructured) Object {
	o := Object{
		IsRestored: isRestored(stored), stored: stored,
		Namespace:       stored.GetNamespace(),
		Name:            stored.GetName(),
		UID:             stored.GetUID(),
		Generation:      stored.GetGeneration(),
		ResourceVersion: stored.GetResourceVersion(),
	}
	if o.IsRestored {
		return o
	}
	var status v1alpha1.CephClusterAddressesStatus
	if convert(stored.Object["status"], &status) == nil {
		o.Status = status
	}
	return o
}

// convert copies a value into one of another type by encoding it as JSON and decoding it again.
func convert(from, to any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return utiljson.Unmarshal(text, to)
}

// isRestored reports whether the status was written for an earlier object or by another client. Comparing UIDs isn't
// enough, because restoring a backup into the existing object keeps its UID, so the field managers are checked too. A
// status without a UID is normal until the leader first writes it.
func isRestored(object *unstructured.Unstructured) bool {
	uid, _, _ := unstructured.NestedString(object.Object, "status", "objectUID")
	if uid != "" && uid != string(object.GetUID()) {
		return true
	}
	return slices.ContainsFunc(object.GetManagedFields(), isStateOfOtherClient)
}

// stateFields are the status fields that decisions depend on. The remaining fields are purely informational.
var stateFields = []string{"daemons", "details", "rookMemory", "denied"}

// isStateOfOtherClient reports whether a client other than rook-clusterset owns one of the stateFields.
func isStateOfOtherClient(entry metav1.ManagedFieldsEntry) bool {
	if entry.Subresource != "status" || strings.HasPrefix(entry.Manager, v1alpha1.Manager) {
		return false
	}
	var owned struct {
		Status map[string]json.RawMessage `json:"f:status"`
	}
	if json.Unmarshal([]byte(entry.FieldsV1.GetRawString()), &owned) != nil {
		return true
	}
	return slices.ContainsFunc(stateFields, func(field string) bool { return owned.Status["f:"+field] != nil })
}

// Objects returns the CephClusterAddresses of a namespace from the cache.
func (s *Store) Objects(ctx context.Context, namespace string) ([]Object, error) {
	found, err := s.cached.List(ctx, v1alpha1.AddressesKind.GroupKind(), client.InNamespace(namespace))
	return decodeAll(found), err
}

// LatestObjects reads the CephClusterAddresses of a namespace from the API server. The result is empty if the CRD isn't
// installed.
func (s *Store) LatestObjects(ctx context.Context, namespace string, opts ...client.ListOption) ([]Object, error) {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.AddressesKind.Kind + "List"))
	opts = append(opts, client.InNamespace(namespace), client.Limit(maxObjects), client.UnsafeDisableDeepCopy)
	if err := s.live.List(ctx, list, opts...); err != nil && !kube.Absent(err) {
		return nil, fmt.Errorf("list the CephClusterAddresses of %s: %w", namespace, err)
	}
	return decodeAll(list.Items), nil
}

// NewObject returns an empty CephClusterAddresses for a CephCluster. It has no owner reference, because it must survive
// Rook's disaster recovery procedure, which deletes and recreates the CephCluster.
func NewObject(cluster inventory.Cluster) *unstructured.Unstructured {
	object := kube.Named(v1alpha1.AddressesKind, cluster.Namespace, cluster.Name)
	object.SetLabels(v1alpha1.ManagedLabels())
	return object
}

// Create creates the CephClusterAddresses of a CephCluster.
func (s *Store) Create(ctx context.Context, cluster inventory.Cluster) (Object, error) {
	created := NewObject(cluster)
	if err := s.writer.Create(ctx, created, client.FieldOwner(v1alpha1.Manager)); err != nil {
		return Object{}, fmt.Errorf("create CephClusterAddresses %s/%s: %w", cluster.Namespace, cluster.Name, err)
	}
	return Decode(created), nil
}

// SetStatus sets the status of a CephClusterAddresses in its unstructured form.
func SetStatus(object *unstructured.Unstructured, status v1alpha1.CephClusterAddressesStatus) error {
	var content map[string]any
	if err := convert(status, &content); err != nil {
		return fmt.Errorf("convert the status of CephClusterAddresses %s/%s: %w",
			object.GetNamespace(), object.GetName(), err)
	}
	object.Object["status"] = content
	return nil
}

// WriteStatus replaces the status, and returns whether it differed. It returns a conflict if the object has changed
// since it was read.
func (s *Store) WriteStatus(
	ctx context.Context, o Object, status v1alpha1.CephClusterAddressesStatus,
) (written bool, err error) {
	if equality.Semantic.DeepEqual(o.Status, status) {
		return false, nil
	}
	updated := o.stored.DeepCopy()
	if err := SetStatus(updated, status); err != nil {
		return false, err
	}
	patch := client.MergeFromWithOptions(o.stored, client.MergeFromWithOptimisticLock{})
	if err := s.writer.Status().Patch(ctx, updated, patch, client.FieldOwner(v1alpha1.Manager)); err != nil {
		err = inventory.DeniedWrite(v1alpha1.AddressesKind.Kind, o.Name, err)
		return false, fmt.Errorf("write the status of CephClusterAddresses %s/%s: %w", o.Namespace, o.Name, err)
	}
	return true, nil
}
