package view

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// NamespaceSettings are the settings on a namespace, besides the label that enables it.
type NamespaceSettings struct {
	// Migrate is rook.MigrateDisabled, rook.MigratePaused, or empty if migration is enabled.
	Migrate string
	// MovesMons is true for the method in-place, and RollsBack if all daemons have to leave their global IPs.
	MovesMons, RollsBack bool
	// UnknownMethod is the value of v1alpha1.MonMigrationLabel if it names no method.
	UnknownMethod string
	// Types are those that the namespace enables besides mons and OSDs.
	Types []rook.Type
	// ServiceMetadata is added to the Services of daemons.
	ServiceMetadata inventory.ServiceMetadata
}

// NamespaceSettings returns the settings on the namespace. The cache has none for a namespace that is not enabled.
func (v *View) NamespaceSettings(ctx context.Context, namespace string) (NamespaceSettings, error) {
	found, err := kube.Get(ctx, v.from.Cached, "", namespace, "Namespace", &corev1.Namespace{})
	if err != nil {
		return NamespaceSettings{}, err
	}
	if found == nil {
		return NamespaceSettings{}, nil
	}
	return readNamespaceSettings(found), nil
}

// readNamespaceSettings reads the labels and the annotation. For the migration, the one that stops it wins, because an
// admin may not know of the other. An unknown value pauses the migration.
func readNamespaceSettings(namespace *corev1.Namespace) NamespaceSettings {
	s := NamespaceSettings{
		MovesMons:       namespace.Labels[v1alpha1.MonMigrationLabel] == v1alpha1.MonMigrationInPlace,
		RollsBack:       namespace.Labels[v1alpha1.RollbackLabel] == "true",
		Types:           inventory.EnabledTypes(namespace.Labels),
		ServiceMetadata: inventory.ReadServiceMetadata(namespace.Annotations),
	}
	values := []string{namespace.Labels[v1alpha1.MigrateKey], namespace.Annotations[v1alpha1.MigrateKey]}
	// A typing error must not make Rook replace the mons.
	if method := namespace.Labels[v1alpha1.MonMigrationLabel]; !s.MovesMons && method != "" &&
		method != v1alpha1.MonMigrationReplace {
		s.UnknownMethod = method
	}
	switch {
	case slices.Contains(values, v1alpha1.MigrateDisabled):
		s.Migrate = v1alpha1.MigrateDisabled
	case slices.ContainsFunc(values, func(value string) bool {
		return value != "" && value != v1alpha1.MigrateEnabled
	}):
		s.Migrate = v1alpha1.MigratePaused
	}
	return s
}

// trimNamespace keeps the labels that IsInScope reads, what readNamespaceSettings reads, and the
// annotations of the provider loadbalancer.
func trimNamespace(n *corev1.Namespace) *corev1.Namespace {
	settings, kept := readNamespaceSettings(n),
		map[string]string{v1alpha1.EnabledLabel: n.Labels[v1alpha1.EnabledLabel]}
	for _, key := range []string{v1alpha1.CleanupLabel, v1alpha1.MonMigrationLabel, v1alpha1.RollbackLabel} {
		if value, isSet := n.Labels[key]; isSet {
			kept[key] = value
		}
	}
	if settings.Migrate != "" {
		kept[v1alpha1.MigrateKey] = settings.Migrate
	}
	for _, kind := range settings.Types {
		kept[inventory.EnabledBy(kind)] = "true"
	}
	trimmed := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name: n.Name, UID: n.UID, ResourceVersion: n.ResourceVersion, Labels: kept,
		Annotations: inventory.KeepServiceMetadata(n.Annotations),
	}}
	for _, key := range []string{v1alpha1.CIDRAnnotation, v1alpha1.SourceRangesAnnotation} {
		if value := n.Annotations[key]; value != "" {
			// A value that is too long stays invalid.
			metav1.SetMetaDataAnnotation(&trimmed.ObjectMeta, key, reason.Shorten(value, rook.MaxText))
		}
	}
	return trimmed
}
