// Package kube adds what controller-runtime lacks for this project: kinds whose CRDs can be installed or removed at any
// time, caches that keep only a few fields, and limits on reads from the API server. It is generic Kubernetes code, so
// anything that interprets Rook's objects or global IPs belongs elsewhere.
package kube

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Kind describes a custom resource whose CRD may not be installed.
type Kind struct {
	schema.GroupKind
	Plural string
	// Versions are the supported API versions, in order of preference.
	Versions []string
	// Needed is true if the kind is required. An optional kind is ignored if the manager isn't allowed to read it.
	Needed bool
	// Own is true if only rook-clusterset writes these objects, so the caches don't have to limit their size.
	Own bool
	// Keep reduces an object to the fields that are read, before the caches store it. The result may share data with
	// the argument.
	Keep func(*unstructured.Unstructured) *unstructured.Unstructured
	// About returns the Service that an object describes. If About is nil, a change to an object affects all Services.
	About   func(metav1.Object) types.NamespacedName
	Indexes map[string]client.IndexerFunc
	// Home is the namespace of the software that owns the kind, such as Submariner's, or empty.
	Home string
}

// SameName returns the Service that has the name of the object. It is a value for Kind.About.
func SameName(o metav1.Object) types.NamespacedName {
	return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
}

// CephCluster is the kind that owns the daemons.
var CephCluster = schema.GroupKind{Group: "ceph.rook.io", Kind: "CephCluster"}

// Installed knows which kinds are installed.
type Installed interface {
	// InstalledAs returns the version in which a kind is read, or false if it is not installed.
	InstalledAs(gk schema.GroupKind) (schema.GroupVersionKind, bool)
	// Wait blocks until it is known which kinds are installed.
	Wait(ctx context.Context) error
}

// Object returns an empty object of a kind, to read into or to write.
func Object(gvk schema.GroupVersionKind) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(gvk)
	return u
}

// Named returns an object with only a kind and a name.
func Named(gvk schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	u := Object(gvk)
	u.SetNamespace(namespace)
	u.SetName(name)
	return u
}
