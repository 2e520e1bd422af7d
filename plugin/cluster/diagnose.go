package cluster

import (
	"context"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
)

// Examined is a namespace as status, plan and check show it.
type Examined struct {
	method.Input
	Diagnosis health.Diagnosis
	// Published is the last report of the leader about the migration, or nil.
	Published *v1alpha1.MigrationStatus
	// Explained has the remedy for each state that the installation causes. Some entries also replace the message.
	Explained map[reason.Code]outcome.Outcome
}

// Examine returns the diagnosis of a namespace that was read.
func (c Connection) Examine(ctx context.Context, input method.Input) (Examined, error) {
	input.Snapshot = c.View.WithLookups(ctx, input.Snapshot)
	in, err := health.ReadInput(ctx, c.View, input.Snapshot, input.Now)
	if err != nil {
		return Examined{}, err
	}
	usesRange := in.Cluster != nil && in.Cluster.Provider.Name == v1alpha1.ProviderRange
	if usesRange && apierrors.IsForbidden(c.SettingsErr) {
		// The default settings allow no range, which says nothing about the cluster.
		in.ProviderProblem = reason.Reason{Code: reason.SourceUnreadable, Detail: c.SettingsErr.Error()}
	}
	e := Examined{Input: input, Diagnosis: health.Diagnose(in), Published: in.Reported.Migration}
	e.Explained = c.explain(input.Snapshot)
	rewrite(&e.Diagnosis, e.Explained)
	if e.Diagnosis.Class == reason.Unhealthy && !e.Diagnosis.IsSkipped {
		// Without its MonMove, a mon that moves looks like one that has drifted.
		key := client.ObjectKey{Namespace: input.Namespace, Name: v1alpha1.MonMoveName}
		if err := c.Get(ctx, key, kube.Object(v1alpha1.MonMoveKind)); apierrors.IsForbidden(err) {
			return Examined{}, kube.Failed(err, "read MonMove %s", key)
		}
	}
	return e, nil
}

// ExamineAll returns the diagnosis of the selected namespace. If none is selected, it returns that of each enabled
// namespace that has a CephCluster or a daemon, of each one that the installation has dropped, and of each disabled
// one that has a CephCluster and exports.
func (c Connection) ExamineAll(ctx context.Context, selected string) ([]Examined, error) {
	namespaces, err := Namespaces(ctx, selected, c.View.EnabledNamespaces)
	if err != nil {
		return nil, err
	}
	var all []Examined
	for _, namespace := range namespaces {
		input, err := c.readNamespace(ctx, namespace)
		if err != nil {
			return nil, err
		}
		e, err := c.Examine(ctx, input)
		if err != nil {
			return nil, err
		}
		if selected != "" || !e.Diagnosis.IsEmpty() {
			all = append(all, e)
		}
	}
	if selected != "" {
		return all, nil
	}
	unnamed, err := c.View.UnnamedNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	for _, namespace := range unnamed {
		d := health.Unnamed(namespace)
		rewrite(&d, c.explain(inventory.Snapshot{Namespace: namespace, IsUnnamed: true}))
		all = append(all, Examined{Diagnosis: d})
	}
	exported, err := c.View.DisabledExports(ctx)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	for _, namespace := range slices.Sorted(maps.Keys(exported)) {
		// Any user can create Services with our labels, and the remedy would enable the namespace of that user.
		cluster, err := c.View.LatestCluster(ctx, namespace)
		if err != nil {
			return nil, err
		}
		if cluster != nil {
			all = append(all, Examined{Diagnosis: health.Disabled(namespace, exported[namespace])})
		}
	}
	return all, nil
}

// DiagnosesOf returns the diagnosis of each namespace, in the same order.
func DiagnosesOf(all []Examined) []health.Diagnosis {
	diagnoses := make([]health.Diagnosis, len(all))
	for i := range all {
		diagnoses[i] = all[i].Diagnosis
	}
	return diagnoses
}
