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
	// Lighthouse should confirm at least one export within stuckAfter, plus stuckPerExport for each other export that
	// is waiting. It handles exports one at a time, and takes about 2 seconds for each (measured with Submariner 0.19).
	stuckAfter     = 15 * time.Second
	stuckPerExport = 4 * time.Second
	// stuckRecheck is how often an export that isn't Valid is checked. An export that hasn't been checked for
	// stuckExpiry is forgotten.
	stuckRecheck = time.Minute
	stuckExpiry  = 2 * stuckRecheck
)

// globalIPUnavailable is the reason that Lighthouse gives when an export isn't Valid because it has no global IP
// (lighthouse 0.19 pkg/agent/controller/globalingressip.go).
const globalIPUnavailable = "ServiceGlobalIPUnavailable"

// unconfirmedExports tracks the exports that Lighthouse hasn't marked as Valid yet. Its purpose is to tell whether
// Lighthouse is merely busy, or whether the API server rejects its status updates because they don't match the
// ServiceExport CRD. In the second case, Lighthouse doesn't try again until it is restarted.
type unconfirmedExports struct {
	mu      sync.Mutex
	waiting map[types.NamespacedName]unconfirmedExport
	// progress is the last time that any export stopped waiting.
	progress time.Time
}

type unconfirmedExport struct {
	uid types.UID
	// allocated is when we first saw that Globalnet has an address for the export, or zero if it has none.
	allocated time.Time
	seen      time.Time
}

// observe records the state of an export. It returns a reason if the export is stuck, and when to check again. Zero
// means that there is no need to.
func (u *unconfirmedExports) observe(
	key types.NamespacedName, export resolver.Export, found allocation, now time.Time,
) (*reason.Reason, time.Duration) {
	u.mu.Lock()
	defer u.mu.Unlock()
	state, wasWaiting := u.waiting[key]
	if export.Valid != "" && export.ValidReason != globalIPUnavailable {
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
	case !found.address.IsValid() || export.ValidReason != globalIPUnavailable:
		state.allocated = time.Time{}
	case state.allocated.IsZero():
		state.allocated = now
	}
	u.waiting[key] = state
	if state.allocated.IsZero() {
		return nil, 0
	}
	allowedWait := stuckAfter + time.Duration(len(u.waiting)-1)*stuckPerExport
	remaining := allowedWait - min(now.Sub(state.allocated), now.Sub(u.progress))
	// An export that was already reported as stuck remains so, even if the leader changes or other exports make
	// progress.
	if remaining > 0 && export.Refused != reason.ExportStuck {
		return nil, min(remaining, stuckRecheck)
	}
	return reason.Errorf(reason.ExportStuck, "the GlobalIngressIP has %s, but the ServiceExport says %s: %s",
		found.address, export.ValidReason, export.ValidMessage), 0
}
