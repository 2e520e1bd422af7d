package exporter

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// object is the Service or the ServiceExport of a daemon, as it was when the plan was made.
type object struct {
	// service is true for a Service, and false for a ServiceExport.
	service         bool
	uid             types.UID
	resourceVersion string
	owners          []metav1.OwnerReference
}

func serviceObject(s *corev1.Service) object {
	return object{service: true, uid: s.UID, resourceVersion: s.ResourceVersion, owners: s.OwnerReferences}
}

func exportObject(e view.Export) object {
	return object{uid: e.UID, resourceVersion: e.ResourceVersion, owners: e.Owners}
}

// remove deletes an object, if it is still the one that the plan was made for.
func (e *Ensurer) remove(ctx context.Context, daemon rook.Daemon, o object) error {
	found, served := e.metadataOf(daemon, o)
	if !served {
		return nil
	}
	err := e.writer.Delete(ctx, found, client.Preconditions{UID: &o.uid, ResourceVersion: &o.resourceVersion})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s %s/%s: %w", found.GetKind(), daemon.Namespace, daemon.Name(),
			inventory.DeniedWrite(found.GetKind(), daemon.Name(), err))
	}
	return nil
}

// metadataOf returns the name and the kind of an object, and whether the API server serves that kind.
func (e *Ensurer) metadataOf(daemon rook.Daemon, o object) (*unstructured.Unstructured, bool) {
	gvk, served := corev1.SchemeGroupVersion.WithKind("Service"), true
	if !o.service {
		gvk, served = e.kinds.InstalledAs(kube.ServiceExport)
	}
	return kube.Named(gvk, daemon.Namespace, daemon.Name()), served
}

// ask marks the Deployment of an OSD, so that Rook's next update of it goes through admission.
func (e *Ensurer) ask(ctx context.Context, osd *appsv1.Deployment) error {
	found := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: osd.Namespace, Name: osd.Name}}
	err := kube.PatchMetadata(ctx, e.writer, found, v1alpha1.Manager, map[string]any{"annotations": map[string]string{v1alpha1.AskedAnnotation: v1alpha1.AskedAtNextUpdate}})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w", osd.Namespace, osd.Name, inventory.DeniedWrite("Deployment", osd.Name, err))
	}
	return nil
}

// planAdoption takes over the objects that Rook created in its own multi-cluster mode, after that mode was disabled. New objects would
// get another global IP. It returns whether there are such objects.
func (p *planner) planAdoption() bool {
	if p.service != nil && p.daemon.Type == rook.OSD && rook.IsRooks(p.service.Labels[v1alpha1.ManagedByLabel], p.service.OwnerReferences) {
		p.adopt = append(p.adopt, serviceObject(p.service))
	}
	if p.export.Exists && rook.IsRooks(p.export.Manager, p.export.Owners) {
		p.adopt = append(p.adopt, exportObject(p.export))
	}
	return len(p.adopt) > 0
}

// adopt labels an object as managed, and removes the CephCluster from its owners.
func (e *Ensurer) adopt(ctx context.Context, daemon rook.Daemon, o object) error {
	found, served := e.metadataOf(daemon, o)
	if !served {
		return nil
	}
	err := kube.PatchMetadata(ctx, e.writer, found, v1alpha1.Manager, map[string]any{
		"uid": o.uid, "labels": v1alpha1.ManagedLabels(), "ownerReferences": rook.WithoutCephClusters(o.owners),
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("take over %s %s/%s from Rook: %w", found.GetKind(), daemon.Namespace, daemon.Name(),
			inventory.DeniedWrite(found.GetKind(), daemon.Name(), err))
	}
	return nil
}
