package main

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// live reads the current objects, or returns an error while the API server is down.
type live struct {
	client.WithWatch
	store *store
	down  *int
}

func (l live) answers() error {
	if l.down != nil && *l.down > 0 {
		return apierrors.NewTimeoutError("the API server does not answer", 1)
	}
	return nil
}

func (l live) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if err := l.answers(); err != nil {
		return err
	}
	gk := kindOf(into)
	found := l.store.get(gk, key)
	if found == nil {
		return notFound(gk, key.Name)
	}
	fill(into, found.DeepCopyObject())
	return nil
}

func (l live) List(_ context.Context, into client.ObjectList, opts ...client.ListOption) error {
	if err := l.answers(); err != nil {
		return err
	}
	options := (&client.ListOptions{}).ApplyOptions(opts)
	var found []runtime.Object
	for _, o := range l.store.all(kindOf(into), options.Namespace) {
		if matches(o, options, func(field string) []string { return liveField(o, field) }) {
			found = append(found, o.DeepCopyObject())
		}
	}
	return meta.SetList(into, found)
}

// liveField returns the values of a field selector that the API server supports.
func liveField(o client.Object, field string) []string {
	if service, ok := o.(*corev1.Service); ok && field == "spec.clusterIP" {
		return []string{service.Spec.ClusterIP}
	}
	if field == "metadata.namespace" {
		return []string{o.GetNamespace()}
	}
	panic(fmt.Sprintf("the API server does not index %T by %s", o, field))
}

// lagging reads the caches of a replica.
type lagging struct {
	store *store
	rules map[schema.GroupKind]*rule
	// seen has the version of each cache, by its name.
	seen map[string]int64
}

func (l lagging) cacheOf(gk schema.GroupKind) *rule {
	if r := l.rules[gk]; r != nil {
		return r
	}
	panic(fmt.Sprintf("no cache has %s", gk))
}

func (l lagging) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	gk := kindOf(into)
	r := l.cacheOf(gk)
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	if h := l.store.ofKind(gk).find(key); h != nil {
		if kept := r.keep(h.at(l.seen[r.name])); kept != nil {
			fill(into, kept)
			return nil
		}
	}
	return notFound(gk, key.Name)
}

func (l lagging) List(_ context.Context, into client.ObjectList, opts ...client.ListOption) error {
	options := (&client.ListOptions{}).ApplyOptions(opts)
	r := l.cacheOf(kindOf(into))
	l.store.mu.Lock()
	defer l.store.mu.Unlock()
	var found []runtime.Object
	for _, h := range l.store.ofKind(r.kind).histories {
		if options.Namespace != "" && options.Namespace != h.key.Namespace {
			continue
		}
		at := h.at(l.seen[r.name])
		if kept := r.keep(at); kept != nil &&
			matches(kept, options, func(field string) []string { return r.indexed(at, kept, field) }) {
			found = append(found, kept)
		}
	}
	return meta.SetList(into, found)
}

func matches(o client.Object, options *client.ListOptions, valuesOf func(string) []string) bool {
	if options.LabelSelector != nil && !options.LabelSelector.Matches(labels.Set(o.GetLabels())) {
		return false
	}
	if options.FieldSelector == nil {
		return true
	}
	for _, requirement := range options.FieldSelector.Requirements() {
		hasValue := slices.Contains(valuesOf(requirement.Field), requirement.Value)
		if hasValue == (requirement.Operator == selection.NotEquals) {
			return false
		}
	}
	return true
}

// fill copies an object into another of the same kind.
func fill(into client.Object, found runtime.Object) {
	switch into := into.(type) {
	case *metav1.PartialObjectMetadata:
		accessor, err := meta.Accessor(found)
		utilruntime.Must(err)
		copied := meta.AsPartialObjectMetadata(accessor)
		copied.TypeMeta = into.TypeMeta
		*into = *copied
	case *unstructured.Unstructured:
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(found)
		utilruntime.Must(err)
		kind := into.GroupVersionKind()
		if into.Object = content; into.GetKind() == "" {
			into.SetGroupVersionKind(kind)
		}
	default:
		reflect.ValueOf(into).Elem().Set(reflect.ValueOf(found).Elem())
	}
}

func resourceOf(gk schema.GroupKind) schema.GroupResource {
	return schema.GroupResource{Group: gk.Group, Resource: gk.Kind}
}

func notFound(gk schema.GroupKind, name string) error {
	return apierrors.NewNotFound(resourceOf(gk), name)
}

func conflict(gk schema.GroupKind, name, why string) error {
	return apierrors.NewConflict(resourceOf(gk), name, errors.New(why))
}
