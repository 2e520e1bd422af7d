package view

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Export is a ServiceExport with the fields that its deletion needs.
type Export struct {
	inventory.Export
	UID             types.UID
	ResourceVersion string
	Owners          []metav1.OwnerReference
	// Manager is the value of the label rook.ManagedByLabel.
	Manager string
}

// Export returns the ServiceExport with that name. For a new mon, and for a new daemon without a record, it has the global IP that the
// sources report now.
func (v *View) Export(ctx context.Context, namespace, name string) (inventory.Export, error) {
	kind, id, _ := rook.ParseName(name)
	daemon := rook.Daemon{Type: kind, ID: id, Namespace: namespace}
	objects, err := v.Daemon(ctx, daemon)
	if err != nil {
		return inventory.Export{}, err
	}
	facts := objects.facts(daemon)
	if kind == rook.Mon || !facts.Export.Ready() {
		err = v.resolveNew(ctx, &facts, false)
	}
	return facts.Export, err
}

func (v *View) export(ctx context.Context, namespace, name string) (Export, error) {
	found, err := v.kinds.Get(ctx, kube.ServiceExport, types.NamespacedName{Namespace: namespace, Name: name})
	if err != nil {
		return Export{}, err
	}
	export := readExport(found)
	export.Record, err = v.record(ctx, namespace, name)
	return export, err
}

// Exports returns every ServiceExport of the namespace, by name.
func (v *View) Exports(ctx context.Context, namespace string, opts ...client.ListOption) (map[string]inventory.Export, error) {
	found, err := v.kinds.List(ctx, kube.ServiceExport, append(opts, client.InNamespace(namespace))...)
	if err != nil {
		return nil, err
	}
	exports := make(map[string]inventory.Export, len(found))
	for i := range found {
		if export := readExport(&found[i]); export.Exists {
			exports[found[i].GetName()] = export.Export
		}
	}
	err = v.withRecords(ctx, namespace, func(records map[string]inventory.Record) {
		for name, record := range records {
			// A mon keeps its address without its export, and a new mon stays new.
			if export, exists := exports[name]; exists || record.Advertised.IsValid() || record.New {
				export.Record = record
				exports[name] = export
			}
		}
	})
	return exports, err
}

// readExport treats an export that is being deleted as missing.
func readExport(export *unstructured.Unstructured) Export {
	if export == nil || export.GetDeletionTimestamp() != nil {
		return Export{}
	}
	conditions := kube.Conditions(export)
	manager, _, _ := unstructured.NestedString(export.Object, "metadata", "labels", v1alpha1.ManagedByLabel)
	latest := func(of string) *metav1.Condition { return kube.Latest(conditions, of) }
	return Export{
		Export:          inventory.ReadExport(export, latest(inventory.ValidCondition), latest(inventory.ReadyCondition), latest(inventory.ConflictCondition)),
		UID:             export.GetUID(),
		ResourceVersion: export.GetResourceVersion(),
		Owners:          export.GetOwnerReferences(),
		Manager:         manager,
	}
}

// keepExport keeps the fields of a ServiceExport that readExport reads.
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

// keepConditions keeps the newest condition Valid, and other conditions that report a problem.
func keepConditions(conditions []metav1.Condition) []any {
	var kept []any
	for _, of := range []string{inventory.ValidCondition, inventory.ReadyCondition, inventory.ConflictCondition} {
		if c := kube.Latest(conditions, of); c != nil && of == inventory.ValidCondition || inventory.IsProblem(c) {
			kept = append(kept, conditionContent(c))
		}
	}
	return kept
}

// maxMessage limits the stored length of a reason or a message in a condition.
const maxMessage = 1 << 10

func conditionContent(c *metav1.Condition) map[string]any {
	content := map[string]any{"type": c.Type, "status": string(c.Status)}
	if c.Status != metav1.ConditionTrue || c.Type == inventory.ConflictCondition {
		// These fields are only read if there is a problem.
		content["reason"], content["message"] = reason.Shorten(c.Reason, maxMessage), reason.Shorten(c.Message, maxMessage)
	}
	return content
}

// DisabledExports returns the number of managed ServiceExports in each namespace that is not enabled. It omits namespaces without any.
func (v *View) DisabledExports(ctx context.Context) (map[string]int, error) {
	enabled, err := v.EnabledNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	exports, err := v.kinds.List(ctx, kube.ServiceExport)
	exported := map[string]int{}
	for i := range exports {
		if !slices.Contains(enabled, exports[i].GetNamespace()) && readExport(&exports[i]).Managed {
			exported[exports[i].GetNamespace()]++
		}
	}
	return exported, err
}
