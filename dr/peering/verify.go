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
	outdated := map[*Link]map[Mirror]string{}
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
		for m, checked := range outdated[l] {
			if err := wait(func(ctx context.Context) error { return l.checkWorks(ctx, m, checked) }); err != nil {
				return nil, err
			}
		}
	}
	for _, l := range links {
		if err := wait(l.checkListed); err != nil {
			return nil, err
		}
	}
	return unchecked, nil
}

// lastChecks returns the objects of a link whose mirror Rook checks, with the time of its last check.
func (l *Link) lastChecks(ctx context.Context) (map[Mirror]string, error) {
	m := l.issued.Mirror
	o, err := l.importer.reconciled(ctx, m)
	if err != nil {
		return nil, err
	}
	checks := map[Mirror]string{}
	if o.isChecked() {
		checks[m] = o.Status.Mirroring.LastChecked
	}
	if o.Spec.StatusCheck.Mirror.Disabled {
		return checks, nil
	}
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(rook.CephGroup + "/" + rook.CephAPIVersion)
	list.SetKind(string(radosNamespace) + "List")
	if err := l.importer.Client.List(ctx, list, client.InNamespace(l.importer.Namespace)); err != nil &&
		!meta.IsNoMatchError(err) {
		return nil, fmt.Errorf("list the RADOS namespaces in %s: %w", l.importer.Name, err)
	}
	for i := range list.Items {
		namespace, err := readMirrored(&list.Items[i])
		if err != nil {
			return nil, err
		}
		if namespace.Spec.BlockPoolName == m.Name && namespace.Spec.Mirroring.Mode != "" {
			checks[Mirror{Kind: radosNamespace, Name: namespace.Name}] = namespace.Status.Mirroring.LastChecked
		}
	}
	return checks, nil
}

// reconciled returns an object, or a PendingError until Rook has applied its spec.
func (s Site) reconciled(ctx context.Context, m Mirror) (mirroredObject, error) {
	object, err := s.rookObject(ctx, string(m.Kind), m.Name)
	if err != nil {
		return mirroredObject{}, err
	}
	o, err := readMirrored(object)
	if err != nil {
		return mirroredObject{}, err
	}
	if problem := o.reconcileProblem(); problem != "" {
		return o, obstacle.Pending("%s in %s: %s%s", m, s.Name, problem, s.lastWarning(ctx, m))
	}
	return o, nil
}

// checkWorks returns a PendingError until a check of Rook other than the outdated one shows a working mirror.
func (l *Link) checkWorks(ctx context.Context, m Mirror, outdated string) error {
	if err := l.checkListed(ctx); err != nil {
		return err
	}
	o, err := l.importer.reconciled(ctx, m)
	if err != nil {
		return err
	}
	if problem := o.Status.Mirroring.problem(); problem != "" {
		return obstacle.Pending("%s in %s: %s%s", m, l.importer.Name, problem, l.importer.lastWarning(ctx, m))
	}
	if o.Status.Mirroring.LastChecked == outdated {
		return obstacle.Pending("%s in %s: Rook hasn't updated the mirroring status yet. By default, it does so every minute",
			m, l.importer.Name)
	}
	return nil
}

// checkListed returns an error if the owner of the pool has undone the write of secretNames.
func (l *Link) checkListed(ctx context.Context) error {
	object, err := l.importer.rookObject(ctx, string(Pool), l.issued.Mirror.Name)
	if err != nil {
		return err
	}
	wanted := l.plan.secretNames
	if wanted == nil {
		wanted = l.stored.secretNames
	}
	if !sets.New(secretNamesOf(object)...).Equal(sets.New(wanted...)) {
		return fmt.Errorf("%s: another client, such as a GitOps tool, has changed secretNames. %s",
			l, leaveSecretNames)
	}
	return nil
}

// checkApplied is checkImported after the writes.
func (l *Link) checkApplied(ctx context.Context) error {
	if err := l.checkListed(ctx); err != nil {
		return err
	}
	return l.checkImported(ctx)
}

// encodedText matches a key or a token in a message.
var encodedText = regexp.MustCompile(`[A-Za-z0-9+/]{38,}=*`)

// lastWarning quotes Rook's newest warning about an object, in a sentence to append to a message that has no final
// period. It is empty if there is no warning, or if a reconcile has succeeded since.
func (s Site) lastWarning(ctx context.Context, m Mirror) string {
	events := &corev1.EventList{}
	err := s.Client.List(ctx, events, client.InNamespace(s.Namespace),
		client.MatchingFields{"involvedObject.name": m.Name})
	if err != nil {
		return ". Its events cannot be read: " + err.Error()
	}
	var newest corev1.Event
	for _, event := range events.Items {
		if event.InvolvedObject.Kind == string(m.Kind) && !lastSeen(event).Before(lastSeen(newest)) {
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
