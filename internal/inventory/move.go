package inventory

import (
	"net/netip"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Move is a MonMove: a mon that changes its address in place.
type Move struct {
	// Mon is the ID of the mon.
	Mon      string
	From, To netip.Addr
	Since    time.Time
	// ReturnCause is why the mon returns to the address that it had, or empty.
	ReturnCause string
	// UID and Version identify the object.
	UID     types.UID
	Version string
}

// ReadMove reads a MonMove. It returns nil for nil, and for one whose addresses are none.
func ReadMove(u *unstructured.Unstructured) *Move {
	if u == nil {
		return nil
	}
	text := func(field string) string {
		value, _, _ := unstructured.NestedString(u.Object, "spec", field)
		return value
	}
	m := &Move{
		Mon: text("mon"), From: rook.AddressOrNone(text("from")), To: rook.AddressOrNone(text("to")),
		Since: rook.TimeOrNone(text("since")), ReturnCause: text("returnCause"),
		UID: u.GetUID(), Version: u.GetResourceVersion(),
	}
	if !m.From.IsValid() || !m.To.IsValid() {
		return nil
	}
	return m
}

// Of returns the move if it is that of the daemon, and otherwise nil. m can be nil.
func (m *Move) Of(d rook.Daemon) *Move {
	if m == nil || d.Type != rook.Mon || d.ID != m.Mon {
		return nil
	}
	return m
}

// IsReturn returns whether the move has failed, and the mon returns.
func (m *Move) IsReturn() bool { return m.ReturnCause != "" }

// Origin returns the address that the mon had before the move.
func (m *Move) Origin() netip.Addr {
	if m.IsReturn() {
		return m.To
	}
	return m.From
}
