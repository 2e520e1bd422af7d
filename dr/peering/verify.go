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

// Verify waits until Rook reports that the mirrors work, also those of the RADOS namespaces of a pool. It returns the
// links for which Rook checks nothing.
func Verify(links []*Link, wait Wait) (unchecked []*Link, err error) {
	// outdated has the time of Rook's last check of each object, which can be older than the changes of this run or of
	// an earlier one. It is only compared with later checks, because the clocks of the user and of Rook can differ.
	outdated := map[*Link]map[Resource]string{}
	for _, l := range links {
		err := wait(func(ctx context.Context) (err error) {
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
		for r, checked := range outdated[l] {
			if err := wait(func(ctx context.Context) error { return l.checkHealthy(ctx, r, checked) }); err != nil {
				return nil, err
			}
		}
	}
	for _, l := range links {
		if err := wait(l.checkSecretNamesKept); err != nil {
			return nil, err
		}
	}
	return unchecked, nil
}

// lastChecks returns the objects of a link whose mirror Rook checks, with the time of its last check.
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

// reconciled returns an object, or a PendingError until Rook has applied its spec.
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

// checkWorks returns a PendingError until a check of Rook other than the outdated one shows a working mirror.
func (l *Link) checkHealthy(ctx context.Context, r Resource, outdated string) error {
	if err := l.checkSecretNamesKept(ctx); err != nil {
		return err
	}
	o, err := l.importer.reconciled(ctx, r)
	if err != nil {
		return err
	}
	if problem := o.Status.Mirroring.problem(); problem != "" {
		return obstacle.Pending("%s in %s: %s%s", r, l.importer.Name, problem, l.importer.lastWarning(ctx, r))
	}
	if o.Status.Mirroring.LastChecked == outdated {
		return obstacle.Pending("%s in %s: Rook hasn't updated the mirroring status yet. By default, it does so every minute",
			r, l.importer.Name)
	}
	return nil
}

// checkListed returns an error if the owner of the pool has undone the write of secretNames.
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

// checkApplied is checkImported after the writes.
func (l *Link) checkApplied(ctx context.Context) error {
	if err := l.checkSecretNamesKept(ctx); err != nil {
		return err
	}
	return l.checkImported(ctx)
}

// encodedText matches a key or a token in a message.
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
