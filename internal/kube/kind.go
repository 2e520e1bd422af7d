// Package kube has what rook-clusterset needs of Kubernetes beyond controller-runtime: kinds whose CRDs come and go,
// caches that keep few fields, and limits for reads from the API server.
package kube

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Kind is a kind whose CRD can be missing.
type Kind struct {
	schema.GroupKind
	Plural string
	// Versions are the supported versions, the best first.
	Versions []string
	// Needed is true if rook-clusterset does nothing without the kind.
	Needed bool
	// Own is true if only rook-clusterset writes the objects, so that they need no limits.
	Own bool
	// Keep returns an object with only the fields that are read. The caches store it. It may share parts with the given
	// object.
	Keep func(*unstructured.Unstructured) *unstructured.Unstructured
	// About returns the Service that an object is about. If it is nil, the object is about all Services.
	About   func(metav1.Object) types.NamespacedName
	Indexes map[string]client.IndexerFunc
	// Home is the namespace of the project that owns the kind, or empty.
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
	// Wait returns when the installed kinds are known.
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
