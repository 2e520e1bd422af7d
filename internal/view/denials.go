package view

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
)

// denials holds the writes of the leader that are denied, by namespace and task. A new leader begins without any, and finds them again
// when it repeats the writes.
type denials struct {
	mu sync.Mutex
	of map[string]map[string]inventory.Denial
}

// Denial returns the denied write of a task of the leader, or nil. A task is any name for work that is repeated until it succeeds.
func (v *View) Denial(namespace, task string) *inventory.Denial {
	v.denials.mu.Lock()
	defer v.denials.mu.Unlock()
	if denial, found := v.denials.of[namespace][task]; found {
		return &denial
	}
	return nil
}

// SetDenial records that a write of a task was denied now. It returns true unless the task had the same denial before.
func (v *View) SetDenial(namespace, task string, denial inventory.Denial, now time.Time) (isNew bool) {
	v.denials.mu.Lock()
	defer v.denials.mu.Unlock()
	before, existed := v.denials.of[namespace][task]
	isSameWrite := existed && before.Kind == denial.Kind && before.Name == denial.Name
	denial.Last = now
	denial.Since = now.UTC().Truncate(time.Second)
	if isSameWrite {
		denial.Since = before.Since
	}
	if v.denials.of[namespace] == nil {
		v.denials.of[namespace] = map[string]inventory.Denial{}
	}
	v.denials.of[namespace][task] = denial
	if isSameWrite && before.Message == denial.Message {
		return false
	}
	v.Notify(namespace)
	return true
}

// ClearDenial records that a task has no denied write.
func (v *View) ClearDenial(namespace, task string) {
	v.denials.mu.Lock()
	defer v.denials.mu.Unlock()
	if _, existed := v.denials.of[namespace][task]; !existed {
		return
	}
	delete(v.denials.of[namespace], task)
	if len(v.denials.of[namespace]) == 0 {
		delete(v.denials.of, namespace)
	}
	v.Notify(namespace)
}

// readDenials returns the denied writes in a namespace, first those of the whole cluster. The leader has its own, and all others read the
// status.
func (v *View) readDenials(ctx context.Context, namespace string, uid types.UID) ([]inventory.Denial, error) {
	var all []inventory.Denial
	if v.records.isLeader() {
		v.denials.mu.Lock()
		for _, denial := range v.denials.of[namespace] {
			all = append(all, denial)
		}
		v.denials.mu.Unlock()
	} else {
		objects, err := v.Addresses(ctx, namespace)
		if err != nil {
			return nil, err
		}
		for i := range objects {
			if status := ReadAddresses(&objects[i]); status.NamespaceUID == uid {
				all = append(all, status.Denied...)
			}
		}
	}
	rank := func(d inventory.Denial) int {
		if _, ofDaemon := d.Daemon(namespace); ofDaemon {
			return 1
		}
		return 0
	}
	slices.SortFunc(all, func(a, b inventory.Denial) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), strings.Compare(a.Name, b.Name), strings.Compare(a.Kind, b.Kind), a.Since.Compare(b.Since))
	})
	return all, nil
}

// addDenials gives each daemon its denied write. It adds an OSD that has no object yet, because its Service was denied.
func addDenials(namespace string, daemons map[string]inventory.Daemon, denied []inventory.Denial) {
	for i := range denied {
		if daemon, ofDaemon := denied[i].Daemon(namespace); ofDaemon {
			facts := daemons[daemon.Name()]
			facts.Daemon = cmp.Or(facts.Daemon, daemon)
			facts.Denial = &denied[i]
			daemons[daemon.Name()] = facts
		}
	}
}
