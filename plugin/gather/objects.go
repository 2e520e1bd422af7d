package gather

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// selection is the objects of one kind that gather takes from one namespace.
type selection struct {
	kind schema.GroupVersionKind
	// namespace is empty for a kind that has none.
	namespace string
	// name is empty for all objects, and keep is nil for all.
	name string
	keep func(*unstructured.Unstructured) bool
}

// gatherObjects adds a file for each kind. It returns an error if nothing could be read in the namespaces.
func gatherObjects(ctx context.Context, c cluster.Connection, a *archive) error {
	namespaces, err := cluster.Namespaces(ctx, c.Namespace,
		func(ctx context.Context) ([]string, error) { return namespacesOfRook(ctx, c) })
	if err != nil {
		return err
	}
	found := map[string][]unstructured.Unstructured{}
	var firstErr error
	wasRead := len(namespaces) == 0
	for _, s := range selections(c, namespaces) {
		objects, err := readSelection(ctx, c, s)
		if err != nil {
			a.add(s.kind.Kind+".json", nil, err)
			firstErr = cmp.Or(firstErr, err)
		}
		// A part of a list is still useful. errors.json reports that it is not complete.
		if err == nil || len(objects) > 0 {
			found[s.kind.Kind] = append(found[s.kind.Kind], objects...)
			wasRead = wasRead || slices.Contains(namespaces, s.namespace)
		}
	}
	if !wasRead {
		return fmt.Errorf("nothing could be read: %w", firstErr)
	}
	for _, kind := range slices.Sorted(maps.Keys(found)) {
		list := &unstructured.UnstructuredList{
			Object: map[string]any{"apiVersion": "v1", "kind": "List"}, Items: found[kind],
		}
		a.addObject(kind, list, nil)
	}
	// The manager may list the configuration by its name, but not get it.
	configurations := &admissionregistrationv1.MutatingWebhookConfigurationList{}
	err = c.List(ctx, configurations, client.MatchingFields{"metadata.name": certs.WebhookConfigurationName})
	a.addObject("MutatingWebhookConfiguration", configurations, err)
	return nil
}

// namespacesOfRook returns the namespaces that are enabled or have a CephCluster.
func namespacesOfRook(ctx context.Context, c cluster.Connection) ([]string, error) {
	enabled, err := c.View.EnabledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	withCluster, err := c.View.ClusterNamespaces(ctx)
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(enabled, withCluster)))), err
}

// selections returns what gather reads for the namespaces.
func selections(c cluster.Connection, namespaces []string) []selection {
	core := corev1.SchemeGroupVersion
	var all []selection
	for _, in := range namespaces {
		all = append(all,
			selection{kind: appsv1.SchemeGroupVersion.WithKind("Deployment"), namespace: in, keep: isOfDaemon},
			selection{kind: core.WithKind("Service"), namespace: in, keep: isOfDaemon},
			selection{kind: core.WithKind("ConfigMap"), namespace: in, name: rook.MonEndpointsName},
			selection{kind: core.WithKind("ConfigMap"), namespace: in, name: v1alpha1.PeerTokensName},
			selection{kind: core.WithKind("Event"), namespace: in})
	}
	for _, kind := range caches.Kinds(c.Resolver.Kinds()) {
		if gvk, isInstalled := c.Installed.InstalledAs(kind.GroupKind); isInstalled {
			all = append(all, selectionsOf(c, kind, gvk, namespaces)...)
		}
	}
	return all
}

// selectionsOf returns where the objects of a custom kind are. From the namespace of the MCS implementation, it only
// takes those that are about the whole cluster or about one of the namespaces.
func selectionsOf(
	c cluster.Connection, kind kube.Kind, gvk schema.GroupVersionKind, namespaces []string,
) (all []selection) {
	if isNamespaced, err := c.IsObjectNamespaced(kube.Object(gvk)); err == nil && !isNamespaced {
		return []selection{{kind: gvk}}
	}
	if kind.Home != "" && !slices.Contains(namespaces, kind.Home) {
		all = append(all, selection{kind: gvk, namespace: kind.Home, keep: func(o *unstructured.Unstructured) bool {
			return kind.About == nil || slices.Contains(namespaces, kind.About(o).Namespace)
		}})
	}
	for _, in := range namespaces {
		all = append(all, selection{kind: gvk, namespace: in})
	}
	return all
}

// isOfDaemon returns whether a Deployment or a Service belongs to a mon, OSD, MDS or mgr.
func isOfDaemon(o *unstructured.Unstructured) bool {
	_, _, hasName := rook.ParseName(o.GetName())
	return hasName || v1alpha1.IsManaged(o.GetLabels())
}

func readSelection(ctx context.Context, c cluster.Connection, s selection) ([]unstructured.Unstructured, error) {
	if s.name != "" {
		object := kube.Object(s.kind)
		if err := c.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: s.name}, object); err != nil {
			return nil, client.IgnoreNotFound(err)
		}
		return []unstructured.Unstructured{*object}, nil
	}
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(s.kind.GroupVersion().WithKind(s.kind.Kind + "List"))
	err := c.List(ctx, list, client.InNamespace(s.namespace))
	return slices.DeleteFunc(list.Items, func(o unstructured.Unstructured) bool {
		return s.keep != nil && !s.keep(&o)
	}), err
}
