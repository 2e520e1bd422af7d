package store

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// Denial returns the write that the API server denied during one of the leader's tasks, or nil. task is an arbitrary
// name for work that is retried until it succeeds. A new leader starts without any denials, and rediscovers them when
// it retries the writes.
func (s *Store) Denial(namespace, task string) *inventory.Denial {
	s.mu.Lock()
	defer s.mu.Unlock()
	if denial, found := s.denials[namespace][task]; found {
		return &denial
	}
	return nil
}

// SetDenial records that the API server has just denied one of a task's writes. It returns false if the same denial was
// already recorded for the task.
func (s *Store) SetDenial(namespace, task string, denial inventory.Denial, now time.Time) (isNew bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before, existed := s.denials[namespace][task]
	isSameWrite := existed && before.Kind == denial.Kind && before.Name == denial.Name
	denial.Last = now
	denial.Since = now.UTC().Truncate(time.Second)
	if isSameWrite {
		denial.Since = before.Since
	}
	if s.denials[namespace] == nil {
		s.denials[namespace] = map[string]inventory.Denial{}
	}
	s.denials[namespace][task] = denial
	if isSameWrite && before.Message == denial.Message {
		return false
	}
	s.Notify(namespace)
	return true
}

// ClearDenial records that a task has no denied write.
func (s *Store) ClearDenial(namespace, task string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, existed := s.denials[namespace][task]; !existed {
		return
	}
	delete(s.denials[namespace], task)
	if len(s.denials[namespace]) == 0 {
		delete(s.denials, namespace)
	}
	s.Notify(namespace)
}

// Denials returns the denied writes in the namespace with this UID. Those that concern the whole cluster come before
// those that concern a single daemon.
func (s *Store) Denials(ctx context.Context, namespace string, uid types.UID) ([]inventory.Denial, error) {
	all, err := s.unsortedDenials(ctx, namespace, uid)
	rank := func(d inventory.Denial) int {
		if _, ofDaemon := d.Daemon(namespace); ofDaemon {
			return 1
		}
		return 0
	}
	slices.SortFunc(all, func(a, b inventory.Denial) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), strings.Compare(a.Name, b.Name), strings.Compare(a.Kind, b.Kind),
			a.Since.Compare(b.Since))
	})
	return all, err
}

func (s *Store) unsortedDenials(
	ctx context.Context, namespace string, uid types.UID,
) (all []inventory.Denial, err error) {
	if s.isLeader() {
		s.mu.RLock()
		defer s.mu.RUnlock()
		return slices.Collect(maps.Values(s.denials[namespace])), nil
	}
	objects, err := s.Objects(ctx, namespace)
	for i := range objects {
		if objects[i].Status.NamespaceUID == uid {
			all = append(all, denialsOf(objects[i].Status.Denied)...)
		}
	}
	return all, err
}
