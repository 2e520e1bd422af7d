package mcs

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// maxPendingExports is how many exports of a namespace can wait for an address at the same time. Rook creates OSDs
	// one after the other, and admission exports those that it holds.
	maxPendingExports = 16
	// pendingTimeout is how long an export without an address can delay others.
	pendingTimeout = 20 * time.Second
)

// pendingExports limits how many exports of a namespace wait for an address at the same time. MCS implementations
// process one export after the other (Globalnet: five writes per second), so hundreds of OSDs in one namespace would
// delay the first mon in another one.
type pendingExports struct {
	mu sync.Mutex
	// since is when each export without an address was created, and waiting are the daemons to export next.
	since   map[rook.Daemon]time.Time
	waiting []rook.Daemon
}

// begin returns whether the daemon can be exported now. If not, end returns it later.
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

// end removes an export that has its address, and returns the daemon to export next, if there is one.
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

// shareQueue returns false for a mon and an OSD, because mons do not wait for OSDs.
func shareQueue(a, b rook.Daemon) bool { return a.Namespace == b.Namespace && a.Type == b.Type }
