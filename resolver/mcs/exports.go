package mcs

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	mcsv1beta1 "sigs.k8s.io/mcs-api/pkg/apis/v1beta1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// ServiceExport is the MCS API's kind for exporting a Service to the clusterset.
var ServiceExport = schema.GroupKind{Group: mcsv1beta1.GroupName, Kind: "ServiceExport"}

var exportKind = kube.Kind{
	GroupKind: ServiceExport,
	Plural:    "serviceexports",
	Versions:  []string{"v1beta1", "v1alpha1"},
	Needed:    true,
	Keep:      keepExport,
	About:     kube.SameName,
	Indexes:   map[string]client.IndexerFunc{resolver.MonIndex: resolver.IndexMons},
}

// exportVersion returns the served version of ServiceExport, and false if the CRD isn't installed.
func (p *Provider) exportVersion() (schema.GroupVersionKind, bool) {
	return p.cached.Installed.InstalledAs(ServiceExport)
}

// createExport creates the ServiceExport for a Service unless it exists. It returns a *reason.Reason if the CRD is
// missing or the existing export belongs to someone else.
func (p *Provider) createExport(ctx context.Context, service types.NamespacedName) error {
	gvk, installed := p.exportVersion()
	if !installed {
		return reason.Errorf(reason.NoServiceExportKind, "%s", service)
	}
	export := kube.Named(gvk, service.Namespace, service.Name)
	export.SetLabels(v1alpha1.ManagedLabels())
	err := inventory.DeniedWrite(gvk.Kind, service.Name,
		p.writer.Create(ctx, export, client.FieldOwner(v1alpha1.Manager)))
	if apierrors.IsAlreadyExists(err) {
		existing := &metav1.PartialObjectMetadata{}
		existing.SetGroupVersionKind(gvk)
		err = p.live.Get(ctx, service, existing)
		if err == nil && !v1alpha1.IsManaged(existing.Labels) {
			return reason.Errorf(reason.ExportForeign, "%s", service)
		}
	}
	if err != nil {
		return fmt.Errorf("ensure ServiceExport %s: %w", service, err)
	}
	return nil
}

// Get implements resolver.Provider.
func (p *Provider) Get(
	ctx context.Context, service types.NamespacedName, from resolver.Freshness,
) (resolver.Export, error) {
	found, err := p.exports(from).Get(ctx, ServiceExport, service)
	return readExport(found), err
}

// List implements resolver.Provider.
func (p *Provider) List(
	ctx context.Context, selected resolver.Selection, from resolver.Freshness,
) (map[types.NamespacedName]resolver.Export, error) {
	opts := []client.ListOption{client.InNamespace(selected.Namespace)}
	if selected.OnlyMons {
		opts = append(opts, resolver.OnlyMons)
	}
	found, err := p.exports(from).List(ctx, ServiceExport, opts...)
	exports := make(map[types.NamespacedName]resolver.Export, len(found))
	for i := range found {
		if export := readExport(&found[i]); export.Exists {
			exports[client.ObjectKeyFromObject(&found[i])] = export
		}
	}
	return exports, err
}

// exports returns a reader for ServiceExports with the given freshness.
func (p *Provider) exports(from resolver.Freshness) kube.Reader {
	if from == resolver.Cached {
		return p.cached
	}
	keep := func(object runtime.Object) runtime.Object {
		export, _ := object.(*unstructured.Unstructured)
		return keepExport(export)
	}
	return kube.Reader{
		Objects: kube.Paged{Reader: p.live, Size: kube.PageSize, Keep: keep}, Installed: p.latest.Installed,
	}
}

// Release implements resolver.Provider. It deletes the ServiceExport last, so that the export is still there to trigger
// a retry if deleting the Service fails.
func (p *Provider) Release(ctx context.Context, daemon types.NamespacedName, export resolver.Export) error {
	if kind, _, _ := rook.ParseName(daemon.Name); kind != rook.Mon {
		service, err := kube.Get(ctx, p.live, daemon.Namespace, daemon.Name, "Service", &corev1.Service{})
		if err != nil {
			return err
		}
		if service != nil && v1alpha1.IsManaged(service.Labels) {
			if err := p.services.Remove(ctx, service); err != nil {
				return err
			}
		}
	}
	return p.deleteExport(ctx, daemon, export)
}

func (p *Provider) deleteExport(ctx context.Context, service types.NamespacedName, export resolver.Export) error {
	gvk, installed := p.exportVersion()
	if !installed {
		return nil
	}
	unchanged := client.Preconditions{UID: &export.UID, ResourceVersion: &export.ResourceVersion}
	err := p.writer.Delete(ctx, kube.Named(gvk, service.Namespace, service.Name), unchanged)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete ServiceExport %s: %w", service, inventory.DeniedWrite(gvk.Kind, service.Name, err))
	}
	return nil
}

// The condition types of a ServiceExport (KEP-1645). Valid means that the Service can be exported, Ready that it has
// been exported, and Conflict that several clusters export it with different settings. Implementations only have to set
// Valid.
const (
	ValidCondition    = "Valid"
	ReadyCondition    = "Ready"
	ConflictCondition = "Conflict"
)

// restrictedNamespace is the reason in the Valid condition when Submariner doesn't allow exports from the namespace.
// Since August 2026, that applies by default to openshift, openshift-* and kube-* (lighthouse
// pkg/agent/controller/namespace_validator.go).
const restrictedNamespace = "RestrictedNamespace"

// readExport converts a ServiceExport, which may be nil. An export that is being deleted counts as missing.
func readExport(object *unstructured.Unstructured) resolver.Export {
	if object == nil || object.GetDeletionTimestamp() != nil {
		return resolver.Export{}
	}
	labels := object.GetLabels()
	conditions := kube.Conditions(object)
	e := resolver.Export{
		Kind: ServiceExport.Kind, Exists: true, Managed: v1alpha1.IsManaged(labels),
		OfRook:          rook.IsRooks(labels[v1alpha1.ManagedByLabel], object.GetOwnerReferences()),
		Created:         object.GetCreationTimestamp().Time,
		UID:             object.GetUID(),
		ResourceVersion: object.GetResourceVersion(),
		Owners:          object.GetOwnerReferences(),
	}
	if valid := kube.Latest(conditions, ValidCondition); valid != nil {
		e.Valid = valid.Status
		e.ValidReason = valid.Reason
		e.ValidMessage = reason.Foreign(valid.Message)
	}
	if e.Valid == metav1.ConditionFalse && e.ValidReason == restrictedNamespace {
		e.Blocker = reason.Reason{
			Code: reason.NamespaceRestricted,
			Detail: "Submariner 0.24.2 allows openshift-storage, or the namespaces in " +
				"import-namespace-allow-list of ConfigMap submariner-operator/submariner-lighthouse-agent",
		}
	}
	var problems []string
	for _, of := range []string{ReadyCondition, ConflictCondition} {
		if c := kube.Latest(conditions, of); IsProblem(c) {
			problems = append(problems,
				fmt.Sprintf("%s %s (%s)", c.Type, c.Status, inventory.JoinReason(c.Reason, reason.Foreign(c.Message))))
		}
	}
	e.OtherConditions = strings.Join(problems, ", ")
	return e
}

// IsProblem returns whether a Ready or Conflict condition, which may be nil, reports a problem.
func IsProblem(c *metav1.Condition) bool {
	switch {
	case c == nil:
		return false
	case c.Type == ConflictCondition:
		return c.Status == metav1.ConditionTrue
	}
	return c.Status != metav1.ConditionTrue
}

// keepExport trims a ServiceExport down to the fields that readExport needs.
func keepExport(export *unstructured.Unstructured) *unstructured.Unstructured {
	kept := kube.KeepIdentity(export)
	kept.SetCreationTimestamp(export.GetCreationTimestamp())
	for label := range v1alpha1.ManagedLabels() {
		kube.CopyField(kept, export, "metadata", "labels", label)
	}
	kept.SetOwnerReferences(rook.TrimOwners(export.GetOwnerReferences()))
	if conditions := keepConditions(kube.Conditions(export)); len(conditions) > 0 {
		kept.Object["status"] = map[string]any{"conditions": conditions}
	}
	return kept
}

// keepConditions returns the latest Valid condition, and the other conditions only if they report a problem.
func keepConditions(conditions []metav1.Condition) []any {
	var kept []any
	for _, of := range []string{ValidCondition, ReadyCondition, ConflictCondition} {
		c := kube.Latest(conditions, of)
		isNeeded := of == ValidCondition || IsProblem(c)
		if c != nil && isNeeded {
			kept = append(kept, conditionContent(c))
		}
	}
	return kept
}

func conditionContent(c *metav1.Condition) map[string]any {
	content := map[string]any{"type": c.Type, "status": string(c.Status)}
	if c.Status != metav1.ConditionTrue || c.Type == ConflictCondition {
		// The reason and the message are only needed if there is a problem.
		content["reason"] = reason.Shorten(c.Reason, maxMessage)
		content["message"] = reason.Shorten(c.Message, maxMessage)
	}
	return content
}
