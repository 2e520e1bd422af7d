package run

import (
	"context"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// LockWatch decides when a lock has expired, which is when its entry has stayed the same for lockExpiry. Every renewal
// changes the entry. The zero value is ready to use, and is safe for concurrent use.
type LockWatch struct {
	mu sync.Mutex
	// since says when each entry was first seen.
	since map[storedEntry]time.Time
}

type storedEntry struct{ key, text string }

// expired takes the entries that have just been read, and returns the keys of those that have expired. It forgets all
// other entries. The caller has to remove the keys in the same lock.update, which starts over if one was renewed since.
func (w *LockWatch) expired(entries map[string]string) (keys []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	seen := map[storedEntry]time.Time{}
	for key, text := range entries {
		entry := storedEntry{key, text}
		since, isKnown := w.since[entry]
		if !isKnown {
			since = now
		}
		seen[entry] = since
		if now.Sub(since) >= lockExpiry {
			keys = append(keys, key)
		}
	}
	w.since = seen
	return keys
}

// Restoring returns POOL/NAME for each volume of a Ceph cluster that a running volume restore has locked. A LockWatch
// that is used for this can't be used for anything else.
func (w *LockWatch) Restoring(ctx context.Context, cluster *volume.Inventory, namespace string) ([]string, error) {
	table, err := (&lock{cluster: cluster, namespace: namespace}).read(ctx)
	if err != nil {
		return nil, err
	}
	for _, key := range w.expired(table.Data) {
		delete(table.Data, key)
	}
	var images []string
	for _, text := range table.Data {
		if entry := decodeLock(text); entry.IsRestore {
			images = append(images, entry.Images...)
		}
	}
	return images, nil
}
