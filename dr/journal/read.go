package journal

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Entry is a record, with the clusters that have it.
type Entry struct {
	records.Operation

	StoredIn []string `json:"storedIn"`
}

// Journal has the records of both clusters.
type Journal struct {
	// Entries begin with the newest one.
	Entries []Entry `json:"records,omitempty"`
	// LastRehearsals says by namespace when the last rehearsal that has succeeded was ready.
	LastRehearsals map[string]time.Time `json:"lastRehearsals,omitempty"`
	// Unread says why Entries may be incomplete.
	Unread []string `json:"unread,omitempty"`
}

// Read returns the records of a namespace, or of all namespaces if it is empty.
func Read(ctx context.Context, namespace string, clusters ...*volume.Inventory) Journal {
	j := Journal{LastRehearsals: map[string]time.Time{}}
	// Records are only the same if all of their content is, so one cluster can't alter what the other has stored.
	byContent := map[string]Entry{}
	for _, cluster := range clusters {
		found, errs := readCluster(ctx, cluster, namespace)
		for _, err := range errs {
			j.Unread = append(j.Unread, err.Error())
		}
		for _, op := range found {
			content := pvc.Encode(op)
			storedIn := slices.Compact(append(byContent[content].StoredIn, cluster.Name))
			byContent[content] = Entry{Operation: op, StoredIn: storedIn}
		}
		noteRehearsals(j.LastRehearsals, found)
	}
	for _, content := range slices.Sorted(maps.Keys(byContent)) {
		j.Entries = append(j.Entries, byContent[content])
	}
	slices.SortStableFunc(j.Entries, func(a, b Entry) int {
		return cmp.Or(b.Ended.Compare(a.Ended), cmp.Compare(a.Namespace, b.Namespace))
	})
	j.Unread = slices.Compact(j.Unread)
	return j
}

func readCluster(
	ctx context.Context, cluster *volume.Inventory, namespace string,
) (found []records.Operation, errs []error) {
	if cluster.Err != nil {
		return nil, []error{cluster.Err}
	}
	for _, s := range cluster.Pools() {
		// The pool is only read once, so that the command doesn't wait again for a Ceph cluster that is down.
		_, err := observe.PoolInfo(ctx, s)
		if err == nil {
			var inPool []records.Operation
			inPool, err = readPool(ctx, s, namespace, kinds...)
			found = append(found, inPool...)
		}
		if err != nil && !rbd.HasNumber(err, rbd.NotFound) && !observe.IsForeign(ctx, s, err) {
			errs = append(errs, err)
		}
	}
	return found, errs
}

// readPool applies the limits of the commands again, because anybody who can write to the pool can have ignored them.
func readPool(
	ctx context.Context, s *volume.Side, namespace string, wanted ...records.OperationKind,
) ([]records.Operation, error) {
	var prefixes []string
	for _, kind := range wanted {
		prefixes = append(prefixes, prefixOf(kind, namespace))
	}
	found := map[string]records.Operation{}
	err := records.ScanOmap(ctx, s, records.Journal.Object, prefixes, func(part records.Omap) {
		for key, op := range records.Journal.All(part) {
			if namespace == "" || op.Namespace == namespace {
				found[key] = limit(op)
			}
		}
		for _, key := range surplus(found, time.Now()) {
			delete(found, key)
		}
	})
	return slices.Collect(maps.Values(found)), err
}

// ReadLastRehearsals adds the rehearsals in the side's pool to a map like Journal.LastRehearsals.
func ReadLastRehearsals(ctx context.Context, s *volume.Side, last map[string]time.Time) error {
	found, err := readPool(ctx, s, "", records.RehearsalKind)
	noteRehearsals(last, found)
	return err
}

func noteRehearsals(last map[string]time.Time, found []records.Operation) {
	for _, op := range found {
		if op.Kind == records.RehearsalKind && HasSucceeded(op) && op.Ended.After(last[op.Namespace]) {
			last[op.Namespace] = op.Ended
		}
	}
}
