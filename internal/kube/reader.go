package kube

import (
	"context"
	"encoding/json"
	"errors"
	"path"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Writer writes objects and their status.
type Writer interface {
	client.Writer
	client.StatusClient
}

// PatchMetadata merges the fields into the metadata of an object. A UID or a resource version among them is a
// precondition.
func PatchMetadata(
	ctx context.Context, w client.Writer, to client.Object, manager client.FieldOwner, fields map[string]any,
) error {
	patch, err := json.Marshal(map[string]any{"metadata": fields})
	if err != nil {
		return err
	}
	return w.Patch(ctx, to, client.RawPatch(types.MergePatchType, patch), manager)
}

// Reader reads objects of kinds that may not be installed. The objects belong to the cache and must not be changed.
type Reader struct {
	Objects   client.Reader
	Installed Installed
}

// Get returns nil without an error if the object or its CRD does not exist.
func (r Reader) Get(
	ctx context.Context, gk schema.GroupKind, key types.NamespacedName,
) (*unstructured.Unstructured, error) {
	gvk, installed, err := r.installedAs(ctx, gk)
	if err != nil {
		return nil, err
	}
	if !installed {
		return nil, nil
	}
	object := Object(gvk)
	if err := r.Objects.Get(ctx, key, object, client.UnsafeDisableDeepCopy); err != nil {
		if Absent(err) {
			return nil, nil
		}
		return nil, Failed(err, "read %s %s", gk.Kind, path.Join(key.Namespace, key.Name))
	}
	return object, nil
}

// List returns nothing without an error if the CRD does not exist.
func (r Reader) List(
	ctx context.Context, gk schema.GroupKind, opts ...client.ListOption,
) ([]unstructured.Unstructured, error) {
	gvk, installed, err := r.installedAs(ctx, gk)
	if err != nil {
		return nil, err
	}
	if !installed {
		return nil, nil
	}
	found := &unstructured.UnstructuredList{}
	found.SetGroupVersionKind(gvk.GroupVersion().WithKind(gvk.Kind + "List"))
	if err := r.Objects.List(ctx, found, append(opts, client.UnsafeDisableDeepCopy)...); err != nil {
		if Absent(err) {
			return nil, nil
		}
		return nil, Failed(err, "list the %ss", strings.TrimSuffix(gk.Kind, "s"))
	}
	return found.Items, nil
}

func (r Reader) installedAs(ctx context.Context, gk schema.GroupKind) (schema.GroupVersionKind, bool, error) {
	if err := r.Installed.Wait(ctx); err != nil {
		return schema.GroupVersionKind{}, false, err
	}
	gvk, installed := r.Installed.InstalledAs(gk)
	return gvk, installed, nil
}

// Absent returns whether the error means that an object or its CRD does not exist. A CRD can be removed between
// discovery and a read.
func Absent(err error) bool {
	_, notCached := errors.AsType[*cache.ErrResourceNotCached](err)
	return apierrors.IsNotFound(err) || meta.IsNoMatchError(err) || notCached
}

// IgnoreForbidden returns nil for a Forbidden error, and any other error unchanged. It is for reads that a command can
// do without, because its user may only have permissions in one namespace.
func IgnoreForbidden(err error) error {
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// Discovered implements Installed through API discovery. The commands use it, because they don't run a Watch.
type Discovered struct{ Mapper meta.RESTMapper }

// InstalledAs implements Installed, with the version that the API server prefers.
func (d Discovered) InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool) {
	mapping, err := d.Mapper.RESTMapping(gk)
	if err != nil {
		return schema.GroupVersionKind{}, false
	}
	return mapping.GroupVersionKind, true
}

// Wait implements Installed. It returns at once.
func (Discovered) Wait(context.Context) error { return nil }

// Conditions returns the status conditions of an object of any version, with only the fields that are needed. It avoids
// the reflection-based converter, because it runs for every export in every decision.
func Conditions(object *unstructured.Unstructured) []metav1.Condition {
	status, _ := object.Object["status"].(map[string]any)
	reported, _ := status["conditions"].([]any)
	var conditions []metav1.Condition
	for _, r := range reported {
		fields, isObject := r.(map[string]any)
		if !isObject {
			continue
		}
		text := func(key string) string { value, _ := fields[key].(string); return value }
		at, _ := time.Parse(time.RFC3339, text("lastTransitionTime"))
		conditions = append(conditions, metav1.Condition{
			Type: text("type"), Status: metav1.ConditionStatus(text("status")), Reason: text("reason"),
			Message:            text("message"),
			LastTransitionTime: metav1.NewTime(at),
		})
	}
	return conditions
}

// Latest returns the newest condition of the type, or nil. Some releases of Submariner append conditions instead of
// replacing them. If two changed in the same second, the last one in the list is the newest.
func Latest(conditions []metav1.Condition, conditionType string) *metav1.Condition {
	var newest *metav1.Condition
	for i := range conditions {
		c := &conditions[i]
		isNewest := newest == nil || !c.LastTransitionTime.Before(&newest.LastTransitionTime)
		if c.Type == conditionType && isNewest {
			newest = c
		}
	}
	return newest
}

// Get reads one object, and returns nil if it doesn't exist. kind is only used in error messages. The result may be
// shared with a cache, so it must not be modified.
func Get[T client.Object](
	ctx context.Context, reader client.Reader, namespace, name, kind string, into T,
) (none T, err error) {
	switch err := reader.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, into,
		client.UnsafeDisableDeepCopy); {
	case err == nil:
		return into, nil
	case !Absent(err):
		return none, Failed(err, "read %s %s", kind, path.Join(namespace, name))
	}
	return none, nil
}
