package mcs

import (
	"maps"
	"net/netip"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// restoreSettle is how long no export and no allocation may have disappeared before a lost address is requested
	// again. Exports are deleted one after the other, and Globalnet needs about a second to release each address.
	restoreSettle = 5 * time.Second
	// restoreExpiry is how long a daemon stays in the queue without asking, for example after it was removed.
	restoreExpiry = 2 * time.Minute
)

// restoreState says how far a daemon is from getting its lost address back.
type restoreState int

const (
	// isReleased means that nothing remains of the deleted export.
	isReleased restoreState = iota
	// isReleasing means that Globalnet has yet to remove the objects of the deleted export.
	isReleasing
	// isReserved means that the GlobalIngressIP has the lost address, so a new export doesn't allocate anything. If
	// that lasts, Globalnet is stopped, and it would release the address at its start unless the export exists.
	isReserved
	// isAllocating means that the new export has no answer yet.
	isAllocating
	// isWithdrawn means that the new export got the address of a mon, and so would the next one.
	isWithdrawn
)

type lostAddress struct {
	address netip.Addr
	state   restoreState
}

type queuedDaemon struct {
	lostAddress
	isMon bool
	asked time.Time
}

// restoreQueue has the daemons that advertise a global IP without an export for it. It is shared by all namespaces,
// as Globalnet's range is. A new leader fills it again, because it reconciles all daemons first.
type restoreQueue struct {
	mu      sync.Mutex
	daemons map[types.NamespacedName]queuedDaemon
	changed time.Time
}

// wait notes the state of a daemon, and returns when to ask again. It returns zero if the daemon can be exported now.
func (q *restoreQueue) wait(daemon rook.Daemon, lost lostAddress, now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.expire(now)
	if q.daemons == nil {
		q.daemons = map[types.NamespacedName]queuedDaemon{}
	}
	key := daemon.Key()
	if q.daemons[key].lostAddress != lost && lost.state != isAllocating {
		q.changed = now
	}
	q.daemons[key] = queuedDaemon{lostAddress: lost, isMon: daemon.Type == rook.Mon, asked: now}
	if remaining := restoreSettle - now.Sub(q.changed); remaining > 0 {
		return remaining
	}
	if next, found := q.next(); lost.state == isReserved || found && next == key {
		return 0
	}
	return restoreInterval
}

// next returns the daemon with the highest address, unless an address can still be released or allocated.
func (q *restoreQueue) next() (next types.NamespacedName, found bool) {
	var highest netip.Addr
	for key, daemon := range q.daemons {
		if daemon.state != isReleased {
			return types.NamespacedName{}, false
		}
		// Two daemons can advertise the same address.
		if highest.Less(daemon.address) || highest == daemon.address && key.String() < next.String() {
			next, highest = key, daemon.address
		}
	}
	return next, highest.IsValid()
}

// leave removes a daemon, and returns the one whose turn it is because of that.
func (q *restoreQueue) leave(daemon rook.Daemon) (next types.NamespacedName, found bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if _, isQueued := q.daemons[daemon.Key()]; !isQueued {
		return next, false
	}
	delete(q.daemons, daemon.Key())
	return q.next()
}

func (q *restoreQueue) has(daemon rook.Daemon) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	_, isQueued := q.daemons[daemon.Key()]
	return isQueued
}

// hasMon returns whether a mon waits for its address, which any new export could take.
func (q *restoreQueue) hasMon(now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.expire(now)
	for _, daemon := range q.daemons {
		if daemon.isMon {
			return true
		}
	}
	return false
}

func (q *restoreQueue) expire(now time.Time) {
	maps.DeleteFunc(q.daemons, func(_ types.NamespacedName, daemon queuedDaemon) bool {
		return now.Sub(daemon.asked) > restoreExpiry
	})
}
