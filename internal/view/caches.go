package view

import (
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiextensions-apiserver/pkg/apihelpers"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Options limits the caches to the fields and objects that are read, so that memory only grows with the number of daemons. Reading a
// kind without an informer is an error, because it would start a watch of all objects. wanted are the kinds whose CRDs can be missing.
func Options(wanted []kube.Kind, webhookConfiguration string) cache.Options {
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 newInformer,
		DefaultTransform:            keep(wanted),
		ByObject: map[client.Object]cache.ByObject{
			&appsv1.Deployment{}: {Label: ofDaemons, Transform: trim(inventory.TrimDeployment)},
			&corev1.Service{}:    {Label: ofDaemons, Transform: trim(inventory.TrimService)},
			// RBAC allows a watch of objects by name only if it selects them by name.
			&corev1.ConfigMap{}: {
				Field:     fields.OneTermEqualSelector("metadata.name", rook.MonEndpointsName),
				Transform: trim(monlist.Trim),
			},
			&corev1.Namespace{}: {
				Label:     labels.SelectorFromSet(labels.Set{v1alpha1.EnabledLabel: "true"}),
				Transform: trim(trimNamespace),
			},
			&admissionregistrationv1.MutatingWebhookConfiguration{}: {
				Field:     fields.OneTermEqualSelector("metadata.name", webhookConfiguration),
				Transform: cache.TransformStripManagedFields(),
			},
			&apiextensionsv1.CustomResourceDefinition{}: {Transform: trim(trimDefinition)},
		},
	}
}

// trimListed trims an object from the API server like the caches do.
func trimListed(object runtime.Object) runtime.Object {
	switch o := object.(type) {
	case *appsv1.Deployment:
		return inventory.TrimDeployment(o)
	case *corev1.Service:
		return inventory.TrimService(o)
	case *unstructured.Unstructured:
		if o.GroupVersionKind().GroupKind() == kube.ServiceExport {
			return keepExport(o)
		}
	}
	return object
}

// ofDaemons selects the Deployments and Services of daemons.
var ofDaemons = func() labels.Selector {
	apps := []string{rook.FloatingMonApp}
	for _, kind := range rook.Types() {
		apps = append(apps, kind.App(), inventory.ServiceApp(kind))
	}
	requirement, err := labels.NewRequirement(rook.AppLabel, selection.In, slices.Compact(apps))
	utilruntime.Must(err)
	return labels.NewSelector().Add(*requirement)
}()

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
		i := slices.IndexFunc(wanted, func(k kube.Kind) bool { return k.GroupKind == object.GroupVersionKind().GroupKind() })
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
	trimmed.Name, trimmed.UID, trimmed.ResourceVersion = crd.Name, crd.UID, crd.ResourceVersion
	for _, v := range crd.Spec.Versions {
		trimmed.Spec.Versions = append(trimmed.Spec.Versions,
			apiextensionsv1.CustomResourceDefinitionVersion{Name: v.Name, Served: v.Served})
	}
	if apihelpers.IsCRDConditionTrue(crd, apiextensionsv1.Established) {
		trimmed.Status.Conditions = []apiextensionsv1.CustomResourceDefinitionCondition{{Type: apiextensionsv1.Established, Status: apiextensionsv1.ConditionTrue}}
	}
	return trimmed
}

// keepCluster keeps the fields of a CephCluster that rook.ReadCluster, rook.ReadHealth and rook.ReadFailover read, and its age.
func keepCluster(cluster *unstructured.Unstructured) *unstructured.Unstructured {
	kept := kube.KeepFields(slices.Concat(inventory.ClusterFields, rook.HealthFields)...)(cluster)
	kept.SetCreationTimestamp(cluster.GetCreationTimestamp())
	rook.KeepOptions(kept, cluster)
	if skip, ok := cluster.GetLabels()[rook.SkipReconcileLabel]; ok {
		kept.SetLabels(map[string]string{rook.SkipReconcileLabel: skip})
	}
	return kept
}
