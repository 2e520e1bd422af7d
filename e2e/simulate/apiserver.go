package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/json"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// apiServer simulates admission, names, resource versions and ClusterIPs.
type apiServer struct {
	live
	world      *world
	clusterIPs netip.Prefix
	lastIP     netip.Addr
}

func (a *apiServer) Scheme() *runtime.Scheme { return scheme.Scheme }

func (a *apiServer) SubResource(string) client.SubResourceClient { return statusWriter{api: a} }

func (a *apiServer) Status() client.SubResourceWriter { return statusWriter{api: a} }

func (a *apiServer) Create(ctx context.Context, o client.Object, _ ...client.CreateOption) error {
	gk := kindOf(o)
	if gk.Kind == "Event" {
		return nil
	}
	mergeStringData(o)
	key := client.ObjectKeyFromObject(o)
	created, _, err := a.world.admit(ctx, o, nil)
	if err != nil {
		return err
	}
	if a.store.get(gk, key) != nil {
		return apierrors.NewAlreadyExists(resourceOf(gk), key.Name)
	}
	if created == o {
		created, _ = o.DeepCopyObject().(client.Object)
	}
	if err := a.allocateClusterIP(created); err != nil {
		return err
	}
	created.SetUID(a.store.newUID())
	created.SetCreationTimestamp(a.world.timestamp())
	created.SetGeneration(1)
	a.store.put(gk, key, created)
	fill(o, created.DeepCopyObject())
	a.world.observeWrite(ctx, nil, created)
	return nil
}

func (a *apiServer) Update(ctx context.Context, o client.Object, _ ...client.UpdateOption) error {
	gk, key := kindOf(o), client.ObjectKeyFromObject(o)
	mergeStringData(o)
	for {
		stored := a.store.get(gk, key)
		if stored == nil {
			return notFound(gk, key.Name)
		}
		if version := o.GetResourceVersion(); version != "" && version != stored.GetResourceVersion() {
			return conflict(gk, key.Name, "it was changed")
		}
		incoming, _ := o.DeepCopyObject().(client.Object)
		if err := completeUpdate(incoming, stored); err != nil {
			return err
		}
		updated, same, err := a.world.admit(ctx, incoming, stored)
		if err != nil {
			return err
		}
		if a.store.get(gk, key) != stored {
			// Another client wrote while the request was held: the API server starts over.
			continue
		}
		if !same {
			a.replace(ctx, gk, key, stored, updated)
		}
		fill(o, cmp.Or(a.store.get(gk, key), updated).DeepCopyObject())
		return nil
	}
}

// replace stores an update if it differs, and removes an object that lost its last finalizer. The caller must not
// change updated afterwards.
func (a *apiServer) replace(
	ctx context.Context, gk schema.GroupKind, key types.NamespacedName, stored, updated client.Object,
) {
	if updated.GetDeletionTimestamp() != nil && len(updated.GetFinalizers()) == 0 {
		a.store.put(gk, key, nil)
		a.world.observeWrite(ctx, stored, nil)
		return
	}
	updated.SetResourceVersion(stored.GetResourceVersion())
	if isEqual(stored, updated) {
		return
	}
	if specDiffers(stored, updated) {
		updated.SetGeneration(stored.GetGeneration() + 1)
	}
	a.store.put(gk, key, updated)
	a.world.observeWrite(ctx, stored, updated)
}

func (a *apiServer) Delete(ctx context.Context, o client.Object, opts ...client.DeleteOption) error {
	gk, key := kindOf(o), client.ObjectKeyFromObject(o)
	stored := a.store.get(gk, key)
	if stored == nil {
		return notFound(gk, key.Name)
	}
	options := (&client.DeleteOptions{}).ApplyOptions(opts)
	if p := options.Preconditions; p != nil &&
		(p.UID != nil && *p.UID != stored.GetUID() ||
			p.ResourceVersion != nil && *p.ResourceVersion != stored.GetResourceVersion()) {
		return conflict(gk, key.Name, "the precondition failed")
	}
	if len(stored.GetFinalizers()) > 0 {
		if stored.GetDeletionTimestamp() == nil {
			terminating, _ := stored.DeepCopyObject().(client.Object)
			terminating.SetDeletionTimestamp(new(a.world.timestamp()))
			a.store.put(gk, key, terminating)
			a.world.observeWrite(ctx, stored, terminating)
		}
		return nil
	}
	a.store.put(gk, key, nil)
	a.world.observeWrite(ctx, stored, nil)
	return nil
}

// Patch implements client.Client, for merge patches.
func (a *apiServer) Patch(ctx context.Context, o client.Object, patch client.Patch, _ ...client.PatchOption) error {
	patched, err := a.merged(o, patch)
	if err != nil {
		return err
	}
	patched.SetResourceVersion("")
	return a.Update(ctx, patched)
}

// merged applies a merge patch to the stored object. It returns a conflict if the patch has another UID or resource
// version.
func (a *apiServer) merged(o client.Object, patch client.Patch) (client.Object, error) {
	gk, key := kindOf(o), client.ObjectKeyFromObject(o)
	stored := a.store.get(gk, key)
	if stored == nil {
		return nil, notFound(gk, key.Name)
	}
	content, err := patch.Data(o)
	if err != nil {
		return nil, err
	}
	patched, _ := stored.DeepCopyObject().(client.Object)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(patched)
	var changes map[string]any
	if err := errors.Join(err, json.Unmarshal(content, &changes)); err != nil {
		return nil, fmt.Errorf("patch %s: %w", key, err)
	}
	merge(fields, changes)
	if _, custom := patched.(*unstructured.Unstructured); !custom {
		utilruntime.Must(runtime.DefaultUnstructuredConverter.FromUnstructured(fields, patched))
	}
	if patched.GetUID() != stored.GetUID() {
		return nil, conflict(gk, key.Name, "the UID differs")
	}
	if patched.GetResourceVersion() != stored.GetResourceVersion() {
		return nil, conflict(gk, key.Name, "it was changed")
	}
	return patched, nil
}

// merge applies a JSON merge patch (RFC 7386).
func merge(into, patch map[string]any) map[string]any {
	for key, value := range patch {
		if changes, isObject := value.(map[string]any); isObject {
			fields, _ := into[key].(map[string]any)
			value = merge(maps.Collect(maps.All(fields)), changes)
		}
		if into[key] = value; value == nil {
			delete(into, key)
		}
	}
	return into
}

// Apply implements client.Client for Services. rook-clusterset applies no other kind.
func (a *apiServer) Apply(
	ctx context.Context, configuration runtime.ApplyConfiguration, _ ...client.ApplyOption,
) error {
	content, applied := configuration.(interface{ UnstructuredContent() map[string]any }).UnstructuredContent(),
		&corev1.Service{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, applied); err != nil {
		return err
	}
	applied.TypeMeta = metav1.TypeMeta{}
	existing, exists := a.store.get(serviceKind, client.ObjectKeyFromObject(applied)).(*corev1.Service)
	if !exists {
		return a.Create(ctx, applied)
	}
	merged := existing.DeepCopy()
	merged.Labels = labels.Merge(merged.Labels, applied.Labels)
	// No other client has annotations or fields of the spec in these Services.
	merged.Annotations, merged.Spec = applied.Annotations, applied.Spec
	merged.ResourceVersion = applied.ResourceVersion
	if applied.UID != "" && applied.UID != existing.UID {
		return conflict(serviceKind, applied.Name, "the UID differs")
	}
	return a.Update(ctx, merged)
}

// allocateClusterIP sets the requested ClusterIP of a Service, or the next free one.
func (a *apiServer) allocateClusterIP(o client.Object) error {
	service, ok := o.(*corev1.Service)
	if !ok || service.Spec.ClusterIP == corev1.ClusterIPNone {
		return nil
	}
	service.Spec.Type = cmp.Or(service.Spec.Type, corev1.ServiceTypeClusterIP)
	taken := map[string]bool{}
	for _, other := range a.store.all(serviceKind, "") {
		taken[other.(*corev1.Service).Spec.ClusterIP] = true
	}
	if asked := service.Spec.ClusterIP; asked != "" {
		address, err := netip.ParseAddr(asked)
		if err != nil || !a.clusterIPs.Contains(address) || taken[asked] {
			return apierrors.NewInvalid(serviceKind, service.Name, nil)
		}
	} else {
		for address := a.clusterIPs.Addr().Next(); ; address = address.Next() {
			if address.Compare(a.lastIP) > 0 && !taken[address.String()] {
				a.lastIP = address
				service.Spec.ClusterIP = address.String()
				break
			}
		}
	}
	service.Spec.ClusterIPs = []string{service.Spec.ClusterIP}
	return nil
}
