package peering

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Verify waits until Rook reports that the pools of the links and their RADOS namespaces are mirrored. It is the last
// step of Connect. It returns the links that can't be verified, because Rook doesn't check their health.
//
// In two cases, only the daemons have to be healthy. While the way back is closed, Ceph takes the state of each image
// for unknown, because the sender can't report it. And when the plan opens the way back after a forced failover, the
// images are in a split-brain until the resync for which it is opened.
func (p Plan) Verify(ctx context.Context, wait Wait) (unchecked []*Link, err error) {
	links := p.Links
	// outdated has the time of Rook's last check of each resource. That check may predate the changes of this run or an
	// earlier one, so we wait for the time to change. We can't compare it with the current time instead, because the
	// user's clock may differ from Rook's.
	outdated := map[*Link]map[Resource]string{}
	for _, l := range links {
		err := wait(ctx, func(ctx context.Context) (err error) {
			outdated[l], err = l.lastChecks(ctx)
			return err
		})
		if err != nil {
			return nil, err
		}
		if len(outdated[l]) == 0 {
			unchecked = append(unchecked, l)
		}
	}
	for _, l := range links {
		ignoresImages := p.OpensWayBack || l.issued.IsOneWay
		for r, checked := range outdated[l] {
			err := wait(ctx, func(ctx context.Context) error { return l.checkHealthy(ctx, r, checked, ignoresImages) })
			if err != nil {
				return nil, err
			}
		}
	}
	for _, l := range links {
		if err := wait(ctx, l.checkSecretNamesKept); err != nil {
			return nil, err
		}
	}
	return unchecked, nil
}

// lastChecks returns the link's pool and RADOS namespaces whose mirrors Rook checks, each with the time of its last
// check.
func (l *Link) lastChecks(ctx context.Context) (map[Resource]string, error) {
	r := l.issued.Pool
	o, err := l.importer.reconciled(ctx, r)
	if err != nil {
		return nil, err
	}
	checks := map[Resource]string{}
	if o.isChecked() {
		checks[r] = o.Status.Mirroring.LastChecked
	}
	if o.Spec.StatusCheck.Mirror.Disabled {
		return checks, nil
	}
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(rook.CephGroup + "/" + rook.CephAPIVersion)
	list.SetKind(string(radosNamespaceKind) + "List")
	if err := l.importer.Client.List(ctx, list, client.InNamespace(l.importer.Namespace)); err != nil &&
		!meta.IsNoMatchError(err) {
		return nil, fmt.Errorf("list the RADOS namespaces in %s: %w", l.importer.Name, err)
	}
	for i := range list.Items {
		namespace, err := readMirrored(&list.Items[i])
		if err != nil {
			return nil, err
		}
		if namespace.Spec.BlockPoolName == r.Name && namespace.Spec.Mirroring.Mode != "" {
			checks[Resource{Kind: radosNamespaceKind, Name: namespace.Name}] = namespace.Status.Mirroring.LastChecked
		}
	}
	return checks, nil
}

// reconciled reads a pool or a RADOS namespace. It returns a PendingError until Rook has applied the current spec.
func (s Site) reconciled(ctx context.Context, r Resource) (mirroredObject, error) {
	object, err := s.rookObject(ctx, string(r.Kind), r.Name)
	if err != nil {
		return mirroredObject{}, err
	}
	o, err := readMirrored(object)
	if err != nil {
		return mirroredObject{}, err
	}
	if problem := o.reconcileProblem(); problem != "" {
		return o, obstacle.Pending("%s in %s: %s%s", r, s.Name, problem, s.lastWarning(ctx, r))
	}
	return o, nil
}

// checkHealthy returns a PendingError until Rook reports a working mirror in a check whose time differs from outdated.
func (l *Link) checkHealthy(ctx context.Context, r Resource, outdated string, ignoresImages bool) error {
	if err := l.checkSecretNamesKept(ctx); err != nil {
		return err
	}
	o, err := l.importer.reconciled(ctx, r)
	if err != nil {
		return err
	}
	if problem := o.Status.Mirroring.problem(ignoresImages); problem != "" {
		return obstacle.Pending("%s in %s: %s%s", r, l.importer.Name, problem, l.importer.lastWarning(ctx, r))
	}
	if o.Status.Mirroring.LastChecked == outdated {
		return obstacle.Pending("%s in %s: Rook hasn't updated the mirroring status yet. By default, it does so "+
			"every minute", r, l.importer.Name)
	}
	return nil
}

// checkSecretNamesKept returns an error if another client, such as a GitOps tool, has changed the pool's secretNames
// from what the plan expects.
func (l *Link) checkSecretNamesKept(ctx context.Context) error {
	object, err := l.importer.rookObject(ctx, string(PoolKind), l.issued.Pool.Name)
	if err != nil {
		return err
	}
	wanted := l.plan.secretNames
	if wanted == nil {
		wanted = l.stored.secretNames
	}
	if !sets.New(secretNamesOf(object)...).Equal(sets.New(wanted...)) {
		return fmt.Errorf("%s: another client, such as a GitOps tool, has changed secretNames. %s",
			l, revertedListRemedy)
	}
	return nil
}

// checkApplied returns a PendingError until Rook has imported the token that was just written. It fails right away if
// secretNames was reverted, because the import would then never happen.
func (l *Link) checkApplied(ctx context.Context) error {
	if err := l.checkSecretNamesKept(ctx); err != nil {
		return err
	}
	return l.checkImported(ctx)
}

// encodedText matches base64 that is long enough to be a key or a token, so that it can be removed from a message.
var encodedText = regexp.MustCompile(`[A-Za-z0-9+/]{38,}=*`)

// lastWarning quotes Rook's newest warning about an object, in a sentence to append to a message that has no final
// period. It is empty if there is no warning, or if a reconcile has succeeded since.
func (s Site) lastWarning(ctx context.Context, r Resource) string {
	events := &corev1.EventList{}
	err := s.Client.List(ctx, events, client.InNamespace(s.Namespace),
		client.MatchingFields{"involvedObject.name": r.Name})
	if err != nil {
		return ". Its events cannot be read: " + err.Error()
	}
	var newest corev1.Event
	for _, event := range events.Items {
		if event.InvolvedObject.Kind == string(r.Kind) && !lastSeen(event).Before(lastSeen(newest)) {
			newest = event
		}
	}
	if newest.Type != corev1.EventTypeWarning {
		return ""
	}
	return ". Rook reports: " + reason.Foreign(encodedText.ReplaceAllString(newest.Message, "KEY"))
}

func lastSeen(event corev1.Event) time.Time {
	if event.Series != nil {
		return event.Series.LastObservedTime.Time
	}
	return slices.MaxFunc([]time.Time{event.LastTimestamp.Time, event.EventTime.Time}, time.Time.Compare)
}
