package mcs

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// maxPendingExports is how many exports in a namespace may be waiting for an address at the same time. The limit
	// doesn't slow Rook down, because Rook creates OSDs one at a time and admission exports the ones that it holds.
	maxPendingExports = 16
	// pendingTimeout is how long an export without an address counts against the limit.
	pendingTimeout = 20 * time.Second
)

// pendingExports limits how many exports in a namespace are waiting for an address. MCS implementations process exports
// one at a time, and Globalnet makes five writes per second. Without a limit, hundreds of OSDs in one namespace would
// delay the first mon in another.
type pendingExports struct {
	mu sync.Mutex
	// since holds the creation time of each export that has no address yet. waiting lists the daemons to export next.
	since   map[rook.Daemon]time.Time
	waiting []rook.Daemon
}

// begin returns whether the daemon may be exported now. If not, it queues the daemon, and a later call to end returns
// it.
func (a *pendingExports) begin(daemon rook.Daemon, now time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.since, func(_ rook.Daemon, since time.Time) bool { return now.Sub(since) >= pendingTimeout })
	pending := 0
	for other := range a.since {
		if other != daemon && shareQueue(other, daemon) {
			pending++
		}
	}
	if pending >= maxPendingExports {
		if !slices.Contains(a.waiting, daemon) {
			a.waiting = append(a.waiting, daemon)
		}
		return false
	}
	if a.since == nil {
		a.since = map[rook.Daemon]time.Time{}
	}
	a.since[daemon] = now
	return true
}

// end notes that an export has its address, and returns the next daemon to export, if one is queued.
func (a *pendingExports) end(daemon rook.Daemon) (next rook.Daemon, found bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, pending := a.since[daemon]; !pending {
		return next, false
	}
	delete(a.since, daemon)
	i := slices.IndexFunc(a.waiting, func(other rook.Daemon) bool { return shareQueue(other, daemon) })
	if i < 0 {
		return next, false
	}
	next = a.waiting[i]
	a.waiting = slices.Delete(a.waiting, i, i+1)
	return next, true
}

// shareQueue returns whether two daemons count against the same limit. Each type has its own, so that mons never wait
// for OSDs.
func shareQueue(a, b rook.Daemon) bool { return a.Namespace == b.Namespace && a.Type == b.Type }
