// Package caches configures the manager's informer caches so that they only hold the objects and fields that package
// view reads. It doesn't start the caches, which is the job of internal/manager, and it doesn't interpret their
// contents.
package caches

import (
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

// Kinds returns the custom resources that the manager watches and whose CRDs may not be installed: CephCluster,
// rook-clusterset's own kinds, and the given kinds of the provider.
func Kinds(ofProvider []kube.Kind) []kube.Kind {
	cephCluster := kube.Kind{
		GroupKind: kube.CephCluster,
		Plural:    "cephclusters",
		Versions:  []string{rook.CephAPIVersion},
		Needed:    true,
		Keep:      keepCluster,
	}
	return slices.Concat([]kube.Kind{cephCluster}, ofProvider, []kube.Kind{store.Kind(), moveKind})
}

// Options configures the main cache. Reading a kind that has no informer is an error, because it would otherwise start
// a watch on all objects of that kind.
//
// wanted is the result of Kinds. Those kinds are cached in all namespaces, because restricting them with cache.ByObject
// would require their CRDs to exist at startup.
func Options(wanted []kube.Kind, namespaces []string, webhookConfiguration string) cache.Options {
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 kube.NewInformer,
		DefaultTransform:            keep(wanted),
		ByObject: map[client.Object]cache.ByObject{
			&appsv1.Deployment{}: {
				Namespaces: in(namespaces), Label: view.OfDaemons, Transform: trim(inventory.TrimDeployment),
			},
			&corev1.Service{}: {
				Namespaces: in(namespaces), Label: view.OfDaemons, Transform: trim(inventory.TrimService),
			},
			&corev1.ConfigMap{}: {
				Namespaces: in(namespaces), Field: named(rook.MonEndpointsName), Transform: trim(monlist.Trim),
			},
			&rbacv1.RoleBinding{}: {
				Namespaces: in(namespaces), Field: named(v1alpha1.WriterName),
				Transform: cache.TransformStripManagedFields(),
			},
			&corev1.Namespace{}: {Transform: trim(trimNamespace)},
			&admissionregistrationv1.MutatingWebhookConfiguration{}: {
				Field:     named(webhookConfiguration),
				Transform: cache.TransformStripManagedFields(),
			},
			&apiextensionsv1.CustomResourceDefinition{}: {Transform: trim(trimDefinition)},
		},
	}
}

// in converts a list of namespaces to the form that cache.ByObject.Namespaces expects.
func in(namespaces []string) map[string]cache.Config {
	configs := map[string]cache.Config{}
	for _, name := range namespaces {
		configs[name] = cache.Config{}
	}
	return configs
}

// named returns a field selector for one object name. An RBAC rule with resourceNames only allows a watch that has such
// a selector.
func named(name string) fields.Selector { return fields.OneTermEqualSelector("metadata.name", name) }

// trim turns a function on one type into a cache transform. Objects of other types pass through unchanged.
func trim[T any](what func(T) T) toolscache.TransformFunc {
	return func(object any) (any, error) {
		if typed, ok := object.(T); ok {
			return what(typed), nil
		}
		return object, nil
	}
}

// keep returns the transform for the wanted custom resources. It drops the fields that aren't read and, except for
// rook-clusterset's own kinds, limits the size of what remains.
func keep(wanted []kube.Kind) toolscache.TransformFunc {
	return trim(func(object *unstructured.Unstructured) *unstructured.Unstructured {
		i := slices.IndexFunc(wanted, func(k kube.Kind) bool {
			return k.GroupKind == object.GroupVersionKind().GroupKind()
		})
		switch {
		case i < 0:
			return object
		case wanted[i].Own:
			return wanted[i].Keep(object)
		}
		return kube.Bound(wanted[i].Keep(object))
	})
}

// trimDefinition keeps only the fields of a CustomResourceDefinition that kube.Watch reads, because the schemas are
// large.
func trimDefinition(crd *apiextensionsv1.CustomResourceDefinition) *apiextensionsv1.CustomResourceDefinition {
	trimmed := &apiextensionsv1.CustomResourceDefinition{}
	trimmed.Name = crd.Name
	trimmed.UID = crd.UID
	trimmed.ResourceVersion = crd.ResourceVersion
	for _, v := range crd.Spec.Versions {
		trimmed.Spec.Versions = append(trimmed.Spec.Versions,
			apiextensionsv1.CustomResourceDefinitionVersion{Name: v.Name, Served: v.Served})
	}
	if apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established) {
		trimmed.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{
			{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue},
		}
	}
	return trimmed
}

// keepCluster keeps the fields of a CephCluster that a Snapshot needs, and the creation time that identifies the oldest
// CephCluster in a namespace.
func keepCluster(cluster *unstructured.Unstructured) *unstructured.Unstructured {
	paths := slices.Concat(inventory.ClusterFields, rook.HealthFields, [][]string{peertoken.KeyGenerationField})
	kept := kube.KeepFields(paths...)(cluster)
	kept.SetCreationTimestamp(cluster.GetCreationTimestamp())
	rook.KeepOptions(kept, cluster)
	ownLabels, ownAnnotations := settings.TrimMetadata(cluster)
	kept.SetLabels(ownLabels)
	kept.SetAnnotations(ownAnnotations)
	kube.CopyField(kept, cluster, "metadata", "labels", rook.SkipReconcileLabel)
	kube.CopyField(kept, cluster, "metadata", "labels", rook.IgnoreUpdatesLabel)
	return kept
}

var moveKind = kube.Kind{
	GroupKind: v1alpha1.MonMoveKind.GroupKind(),
	Plural:    v1alpha1.MonMoveResource,
	Versions:  []string{v1alpha1.MonMoveKind.Version},
	Keep:      kube.KeepFields([]string{"spec"}),
}

// trimNamespace keeps the identity and the settings of a Namespace.
func trimNamespace(n *corev1.Namespace) *corev1.Namespace {
	trimmed := &corev1.Namespace{
		Name: n.Name, UID: n.UID, ResourceVersion: n.ResourceVersion,
	}
	trimmed.Labels, trimmed.Annotations = settings.TrimMetadata(n)
	return trimmed
}
