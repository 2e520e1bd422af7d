package exporter

import (
	"context"
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/rook"
	"github.com/rook-clusterset/rook-clusterset/view"
	"github.com/rook-clusterset/rook-clusterset/view/crds"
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
		return fmt.Errorf("delete %s %s/%s: %w", found.Kind, daemon.Namespace, daemon.Name(), err)
	}
	return nil
}

// metadataOf returns the name and the kind of an object, and whether the API server serves that kind.
func (e *Ensurer) metadataOf(daemon rook.Daemon, o object) (*metav1.PartialObjectMetadata, bool) {
	gvk, served := corev1.SchemeGroupVersion.WithKind("Service"), true
	if !o.service {
		gvk, served = e.kinds.Served(crds.ServiceExport)
	}
	found := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: daemon.Namespace, Name: daemon.Name()}}
	found.SetGroupVersionKind(gvk)
	return found, served
}

// ask marks the Deployment of an OSD, so that Rook's next update of it goes through admission.
func (e *Ensurer) ask(ctx context.Context, osd *appsv1.Deployment) error {
	found := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: osd.Namespace, Name: osd.Name}}
	found.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("Deployment"))
	err := e.patchMetadata(ctx, found, map[string]any{"annotations": map[string]string{rook.AskedAnnotation: rook.AskedAtNextUpdate}})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate Deployment %s/%s: %w", osd.Namespace, osd.Name, err)
	}
	return nil
}

func (e *Ensurer) patchMetadata(ctx context.Context, to client.Object, fields map[string]any) error {
	patch, err := json.Marshal(map[string]any{"metadata": fields})
	if err != nil {
		return err
	}
	return e.writer.Patch(ctx, to, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(rook.Manager))
}

// planAdoption takes over the objects that Rook created in its own multi-cluster mode, after that mode was disabled. New objects would
// get another global IP. It returns whether there are such objects.
func (p *planner) planAdoption() bool {
	if p.service != nil && p.daemon.Type == rook.OSD && rook.IsRooks(p.service.Labels[rook.ManagedByLabel], p.service.OwnerReferences) {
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
	err := e.patchMetadata(ctx, found, map[string]any{
		"uid": o.uid, "labels": rook.ManagedLabels(), "ownerReferences": rook.WithoutCephClusters(o.owners),
	})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("take over %s %s/%s from Rook: %w", found.Kind, daemon.Namespace, daemon.Name(), err)
	}
	return nil
}
