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
	// restoreSettle is how long to wait after the last export or allocation has disappeared before requesting a lost
	// address again. Exports are deleted one at a time, and Globalnet takes about a second to release each address.
	restoreSettle = 5 * time.Second
	// restoreExpiry is how long a daemon stays in the queue without being reconciled, for example because it has been
	// removed.
	restoreExpiry = 2 * time.Minute
)

// restoreState is how far a daemon has got in regaining its lost address.
type restoreState int

const (
	// stateReleased means that nothing is left of the deleted export.
	stateReleased restoreState = iota
	// stateReleasing means that Globalnet hasn't removed the objects of the deleted export yet.
	stateReleasing
	// stateReserved means that the GlobalIngressIP still has the lost address, so a new export wouldn't allocate
	// anything. If this state persists, Globalnet isn't running, and when it starts it will release the address unless
	// the export exists by then.
	stateReserved
	// stateAllocating means that the new export hasn't been answered yet.
	stateAllocating
	// stateWithdrawn means that the new export was given a mon's address, and that another one would be too.
	stateWithdrawn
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

// restoreQueue orders the daemons that advertise a global IP but have no export for it. There is one queue for all
// namespaces, because they share Globalnet's range. It isn't persisted: a new leader rebuilds it, because it starts by
// reconciling every daemon.
type restoreQueue struct {
	mu      sync.Mutex
	daemons map[types.NamespacedName]queuedDaemon
	changed time.Time
}

// wait records a daemon's state, and returns how long to wait before calling it again. It returns zero if the daemon
// may be exported now.
func (q *restoreQueue) wait(daemon rook.Daemon, lost lostAddress, now time.Time) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.expire(now)
	if q.daemons == nil {
		q.daemons = map[types.NamespacedName]queuedDaemon{}
	}
	key := daemon.Key()
	if q.daemons[key].lostAddress != lost && lost.state != stateAllocating {
		q.changed = now
	}
	q.daemons[key] = queuedDaemon{lostAddress: lost, isMon: daemon.Type == rook.Mon, asked: now}
	if remaining := restoreSettle - now.Sub(q.changed); remaining > 0 {
		return remaining
	}
	next, found := q.next()
	isNext := found && next == key
	if lost.state == stateReserved || isNext {
		return 0
	}
	return restoreInterval
}

// next returns the daemon with the highest address. It returns false as long as any address may still be released or
// allocated, because that could change which address the next export gets.
func (q *restoreQueue) next() (next types.NamespacedName, found bool) {
	var highest netip.Addr
	for key, daemon := range q.daemons {
		if daemon.state != stateReleased {
			return types.NamespacedName{}, false
		}
		// Two daemons may advertise the same address, so break ties by name.
		winsTie := highest == daemon.address && key.String() < next.String()
		if highest.Less(daemon.address) || winsTie {
			next = key
			highest = daemon.address
		}
	}
	return next, highest.IsValid()
}

// leave removes a daemon from the queue, and returns the daemon whose turn it is as a result.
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

// hasMon returns whether a mon is waiting to regain its address, which any new export could take away.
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
