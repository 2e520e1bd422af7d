package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
)

// examined is a namespace as status, plan and check show it.
type examined struct {
	method.Input
	diagnosis health.Diagnosis
	// published is the last report of the leader about the migration, or nil.
	published *v1alpha1.MigrationStatus
	// usage is how many addresses of the provider the cluster needs, or nil. Only plan sets it.
	usage fmt.Stringer
}

// examine returns the diagnosis of a namespace that was read.
func (c connection) examine(ctx context.Context, input method.Input) (examined, error) {
	in, err := health.ReadInput(ctx, c.view, input.Snapshot, input.Now)
	if err != nil {
		return examined{}, err
	}
	usesLoadBalancer := in.Cluster != nil && in.Cluster.Provider.Name == v1alpha1.ProviderLoadBalancer
	if usesLoadBalancer && apierrors.IsForbidden(c.settingsErr) {
		// The default settings allow no range, which says nothing about the cluster.
		in.ProviderProblem = reason.Reason{Code: reason.SourceUnreadable, Detail: c.settingsErr.Error()}
	}
	e := examined{Input: input, diagnosis: health.Diagnose(in), published: in.Reported.Migration}
	if e.diagnosis.Class == reason.Unhealthy && !e.diagnosis.IsSkipped {
		// Without its MonMove, a mon that moves looks like one that has drifted.
		key := client.ObjectKey{Namespace: input.Namespace, Name: v1alpha1.MonMoveName}
		if err := c.Get(ctx, key, kube.Object(v1alpha1.MonMoveKind)); apierrors.IsForbidden(err) {
			return examined{}, fmt.Errorf("read MonMove %s: %w", key, err)
		}
	}
	return e, nil
}

// examineAll returns the diagnosis of the selected namespace. If none is selected, it returns that of each enabled
// namespace that has a CephCluster or a daemon, of each one that the installation has dropped, and of each disabled
// one that has a CephCluster and exports.
func (c connection) examineAll(ctx context.Context, selected string) ([]examined, error) {
	namespaces, err := check.Namespaces(ctx, selected, c.view.EnabledNamespaces)
	if err != nil {
		return nil, err
	}
	var all []examined
	for _, namespace := range namespaces {
		input, err := c.readNamespace(ctx, namespace)
		if err != nil {
			return nil, err
		}
		e, err := c.examine(ctx, input)
		if err != nil {
			return nil, err
		}
		if selected != "" || !e.diagnosis.IsEmpty() {
			all = append(all, e)
		}
	}
	if selected != "" {
		return all, nil
	}
	dropped, err := c.view.DroppedNamespaces(ctx)
	if err != nil {
		return nil, err
	}
	for _, namespace := range dropped {
		all = append(all, examined{diagnosis: health.Dropped(namespace)})
	}
	exported, err := c.view.DisabledExports(ctx)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	for _, namespace := range slices.Sorted(maps.Keys(exported)) {
		// Any user can create Services with our labels, and the remedy would enable the namespace of that user.
		cluster, err := c.view.LatestCluster(ctx, namespace)
		if err != nil {
			return nil, err
		}
		if cluster != nil {
			all = append(all, examined{diagnosis: health.Disabled(namespace, exported[namespace])})
		}
	}
	return all, nil
}

func diagnosesOf(all []examined) []health.Diagnosis {
	diagnoses := make([]health.Diagnosis, len(all))
	for i := range all {
		diagnoses[i] = all[i].diagnosis
	}
	return diagnoses
}

// classError returns the error that gives a command the exit code of the class, or nil for a healthy one.
func classError(class reason.Class, text string) error {
	err := errors.New(text)
	switch class {
	case reason.Healthy:
		return nil
	case reason.Unhealthy:
		return unhealthyError{err}
	case reason.InProgress:
		return inProgressError{err}
	default:
		return err
	}
}

// withRightsAdvice adds the remedy to an error that is due to a missing right of the user.
func withRightsAdvice(err error) error {
	if apierrors.IsForbidden(err) {
		return fmt.Errorf("the state is unknown: %w. %s", err, check.AskForRights)
	}
	return err
}

// printDaemonFindings prints each state of the daemons besides ok once, with its remedy.
func printDaemonFindings(w io.Writer, diagnoses []health.Diagnosis) {
	var findings []finding
	for _, diagnosis := range diagnoses {
		for i := range diagnosis.Daemons {
			if d := &diagnosis.Daemons[i]; d.Code != reason.OK {
				findings = append(findings, finding{
					kind: string(d.Code) + string(d.Class), name: diagnosis.Namespace + "/" + d.Observed.Daemon.Name(),
					text: d.Message, remedy: d.Advice(),
				})
			}
		}
	}
	printFindings(w, findings)
}

// printClusterFindings prints the states of a cluster with their remedies, and then the class of its namespace.
func printClusterFindings(w io.Writer, d health.Diagnosis) {
	for _, f := range d.Findings {
		if f.Code != reason.Served {
			printFindings(w, []finding{{text: f.Message, remedy: f.Advice()}})
		}
	}
	printText(w, "", d.Summary())
}
