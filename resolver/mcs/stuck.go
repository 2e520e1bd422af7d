package mcs

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

const (
	// stuckAfter and stuckPerExport add up to the time in which Lighthouse should confirm some export. It handles one
	// after the other, and needs about 2 s for each (measured with Submariner 0.19).
	stuckAfter     = 15 * time.Second
	stuckPerExport = 4 * time.Second
	// stuckRecheck is how often an export that isn't Valid is looked at, and stuckExpiry when it is forgotten without.
	stuckRecheck = time.Minute
	stuckExpiry  = 2 * stuckRecheck
)

// noAddress is the reason of Lighthouse for an export that is not Valid because it has no global IP (lighthouse 0.19
// pkg/agent/controller/globalingressip.go).
const noAddress = "ServiceGlobalIPUnavailable"

// unconfirmedExports has the exports that wait for Lighthouse. It tells a Lighthouse that is busy from one whose status
// the API server rejects, because it doesn't match the ServiceExport CRD. That one only tries again after a restart.
type unconfirmedExports struct {
	mu      sync.Mutex
	waiting map[types.NamespacedName]unconfirmedExport
	// progress is when an export last stopped waiting.
	progress time.Time
}

type unconfirmedExport struct {
	uid types.UID
	// allocated is since when Globalnet has had an address for it, or zero.
	allocated time.Time
	seen      time.Time
}

// observe notes the state of an export. It returns why the export is stuck or nil, and when to look again or zero.
func (u *unconfirmedExports) observe(
	key types.NamespacedName, export resolver.Export, found allocation, now time.Time,
) (*reason.Reason, time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	state, wasWaiting := u.waiting[key]
	if export.Valid != "" && export.ValidReason != noAddress {
		if wasWaiting {
			delete(u.waiting, key)
			u.progress = now
		}
		return nil, 0
	}
	if u.waiting == nil {
		u.waiting = map[types.NamespacedName]unconfirmedExport{}
	}
	maps.DeleteFunc(u.waiting, func(_ types.NamespacedName, e unconfirmedExport) bool {
		return now.Sub(e.seen) > stuckExpiry
	})
	if state.uid != export.UID {
		state = unconfirmedExport{uid: export.UID}
	}
	state.seen = now
	switch {
	case !found.address.IsValid() || export.ValidReason != noAddress:
		state.allocated = time.Time{}
	case state.allocated.IsZero():
		state.allocated = now
	}
	u.waiting[key] = state
	if state.allocated.IsZero() {
		return nil, 0
	}
	patience := stuckAfter + time.Duration(len(u.waiting)-1)*stuckPerExport
	remaining := patience - min(now.Sub(state.allocated), now.Sub(u.progress))
	// Neither a new leader nor the progress of other exports ends a report.
	if remaining > 0 && export.Refused != reason.ExportStuck {
		return nil, min(remaining, stuckRecheck)
	}
	return reason.Errorf(reason.ExportStuck, "the GlobalIngressIP has %s, but the ServiceExport says %s: %s",
		found.address, export.ValidReason, export.ValidMessage), 0
}
