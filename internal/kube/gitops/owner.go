// Package gitops recognizes the labels and annotations with which Flux and Argo CD claim an object. Its functions only
// look at the object that they are given, and never read or change the resources of those tools.
package gitops

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

const (
	kustomizePrefix = "kustomize.toolkit.fluxcd.io/"
	helmPrefix      = "helm.toolkit.fluxcd.io/"
	trackingID      = "argocd.argoproj.io/tracking-id"
	installationID  = "argocd.argoproj.io/installation-id"
	instanceLabel   = "argocd.argoproj.io/instance"
)

var ownershipMarks = []string{
	kustomizePrefix + "name", kustomizePrefix + "namespace", helmPrefix + "name", helmPrefix + "namespace",
	trackingID, installationID, instanceLabel,
}

// IsOwnershipMark returns whether Flux or Argo CD claims an object with this label or annotation. That excludes Helm's
// own marks, and the annotations with which a user instructs a tool, such as the ones that prevent pruning.
func IsOwnershipMark(key string) bool { return slices.Contains(ownershipMarks, key) }

// Kind is the kind of the object that tells a tool what to apply.
type Kind string

// The kinds of owners.
const (
	Kustomization Kind = "Flux Kustomization"
	HelmRelease   Kind = "Flux HelmRelease"
	Application   Kind = "Argo CD Application"
)

// Owner is the Kustomization, HelmRelease or Application that applies an object. Anyone who can edit the object can
// write its marks, so Namespace and Name are empty unless they are valid names, which are safe to print.
type Owner struct {
	Kind Kind
	// Namespace is also empty for an Application in Argo CD's own namespace, which the marks don't name.
	Namespace string
	Name      string
}

// String returns the owner for a message, such as "Flux Kustomization flux-system/shop".
func (o Owner) String() string {
	switch {
	case o.Name == "":
		return string(o.Kind) + " (name unknown)"
	case o.Namespace == "":
		return string(o.Kind) + " " + o.Name
	}
	return string(o.Kind) + " " + o.Namespace + "/" + o.Name
}

// OwnerOf returns the owner that the marks of an object name, and whether there is one. Argo CD's tracking by the
// app.kubernetes.io/instance label isn't recognized, because most Helm charts set that label too.
func OwnerOf(object metav1.Object) (Owner, bool) {
	labels := object.GetLabels()
	if name := labels[kustomizePrefix+"name"]; name != "" {
		return newOwner(Kustomization, labels[kustomizePrefix+"namespace"], name), true
	}
	if name := labels[helmPrefix+"name"]; name != "" {
		return newOwner(HelmRelease, labels[helmPrefix+"namespace"], name), true
	}
	// A tracking ID is INSTANCE:GROUP/KIND:NAMESPACE/NAME, and an instance is NAME or NAMESPACE_NAME.
	instance, _, _ := strings.Cut(object.GetAnnotations()[trackingID], ":")
	if instance == "" {
		instance = labels[instanceLabel]
	}
	if instance == "" {
		return Owner{}, false
	}
	if namespace, name, found := strings.Cut(instance, "_"); found {
		return newOwner(Application, namespace, name), true
	}
	return newOwner(Application, "", instance), true
}

func newOwner(kind Kind, namespace, name string) Owner {
	isValidNamespace := namespace == "" || len(validation.IsDNS1123Label(namespace)) == 0
	if !isValidNamespace || len(validation.IsDNS1123Subdomain(name)) > 0 {
		return Owner{Kind: kind}
	}
	return Owner{Kind: kind, Namespace: namespace, Name: name}
}
