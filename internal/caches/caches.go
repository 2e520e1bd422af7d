// Package caches limits the caches of the manager to the objects and fields that package caches reads.
package caches

import (
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/peertoken"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// Kinds returns the kinds whose CRDs can be missing, given those of the provider.
func Kinds(ofProvider []kube.Kind) []kube.Kind {
	cephCluster := kube.Kind{
		GroupKind: kube.CephCluster,
		Plural:    "cephclusters",
		Versions:  []string{rook.CephAPIVersion},
		Needed:    true,
		Keep:      keepCluster,
		Stub:      stubCluster,
		MaxStubs:  kube.FewStubs,
	}
	return slices.Concat([]kube.Kind{cephCluster}, ofProvider, []kube.Kind{store.Kind(), moveKind})
}

// Options limits the caches to the fields and objects that are read, so that memory only grows with the number of
// daemons in the scope. Reading a kind without an informer is an error, because it would start a watch of all objects.
// wanted is the result of Kinds.
func Options(wanted []kube.Kind, scope *kube.Scope, webhookConfiguration string) cache.Options {
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer: scope.NewInformer(func(empty runtime.Object) kube.Policy {
			return policyOf(wanted, empty)
		}),
		DefaultTransform: keep(wanted),
		ByObject: map[client.Object]cache.ByObject{
			&appsv1.Deployment{}: {Label: view.OfDaemons, Transform: trim(inventory.TrimDeployment)},
			&corev1.Service{}:    {Label: view.OfDaemons, Transform: trim(inventory.TrimService)},
			// RBAC allows a watch of objects by name only if it selects them by name.
			&corev1.ConfigMap{}: {
				Field:     fields.OneTermEqualSelector("metadata.name", rook.MonEndpointsName),
				Transform: trim(monlist.Trim),
			},
			&corev1.Namespace{}: {Transform: trim(trimNamespace)},
			&admissionregistrationv1.MutatingWebhookConfiguration{}: {
				Field:     fields.OneTermEqualSelector("metadata.name", webhookConfiguration),
				Transform: cache.TransformStripManagedFields(),
			},
			&apiextensionsv1.CustomResourceDefinition{}: {Transform: trim(trimDefinition)},
		},
	}
}

// policyOf returns what the caches hold of a kind outside of their scope.
func policyOf(wanted []kube.Kind, empty runtime.Object) kube.Policy {
	if _, isNamespace := empty.(*corev1.Namespace); isNamespace {
		// A label selector cannot ask for one of two labels.
		return kube.Policy{Subject: func(namespace metav1.Object) (string, bool) { return "", IsInScope(namespace) }}
	}
	if _, isService := empty.(*corev1.Service); isService {
		return kube.Policy{Stub: stubService, MaxStubs: maxOtherBalancers}
	}
	for _, kind := range wanted {
		if kind.GroupKind == empty.GetObjectKind().GroupVersionKind().GroupKind() {
			return kind.Policy()
		}
	}
	return kube.Policy{}
}

// maxOtherBalancers limits the LoadBalancer Services that are held, and so counted, of a namespace that is not enabled.
const maxOtherBalancers = 2_000

func stubService(object client.Object) client.Object {
	service, _ := object.(*corev1.Service)
	if stub := inventory.StubBalancer(service); stub != nil {
		return stub
	}
	return nil
}

// IsInScope returns whether the caches hold the objects of a namespace.
func IsInScope(namespace metav1.Object) bool {
	return settings.Read(namespace).Enabled
}

// trim returns the transform for a function on one type.
func trim[T any](what func(T) T) toolscache.TransformFunc {
	return func(object any) (any, error) {
		if typed, ok := object.(T); ok {
			return what(typed), nil
		}
		return object, nil
	}
}

// keep returns the transform for kinds whose CRDs can be missing.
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

// trimDefinition keeps the fields of a CustomResourceDefinition that kube.Watch reads. The schemas are large.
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

// keepCluster keeps the fields of a CephCluster that a Snapshot needs, and its age.
func keepCluster(cluster *unstructured.Unstructured) *unstructured.Unstructured {
	paths := slices.Concat(inventory.ClusterFields, rook.HealthFields, [][]string{peertoken.KeyGenerationField})
	kept := kube.KeepFields(paths...)(cluster)
	kept.SetCreationTimestamp(cluster.GetCreationTimestamp())
	rook.KeepOptions(kept, cluster)
	ownLabels, ownAnnotations := settings.Keep(cluster)
	kept.SetLabels(ownLabels)
	kept.SetAnnotations(ownAnnotations)
	kube.CopyField(kept, cluster, "metadata", "labels", rook.SkipReconcileLabel)
	return kept
}

// stubCluster keeps what is needed to end a pause, and to create events about a CephCluster in a namespace that is not
// enabled.
func stubCluster(cluster *unstructured.Unstructured) *unstructured.Unstructured {
	stub := kube.KeepIdentity(cluster)
	stub.SetCreationTimestamp(cluster.GetCreationTimestamp())
	kube.CopyField(stub, cluster, "metadata", "labels", rook.SkipReconcileLabel)
	return stub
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
		ObjectMeta: metav1.ObjectMeta{Name: n.Name, UID: n.UID, ResourceVersion: n.ResourceVersion},
	}
	trimmed.Labels, trimmed.Annotations = settings.Keep(n)
	return trimmed
}
