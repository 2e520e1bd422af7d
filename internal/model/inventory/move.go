package inventory

import (
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Move is a MonMove: a mon that changes its address.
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
	// ObjectUID and DeploymentUID are the objects for which the leader has made it.
	ObjectUID, DeploymentUID types.UID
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
		ObjectUID: types.UID(text("objectUID")), DeploymentUID: types.UID(text("deploymentUID")),
	}
	if !m.From.IsValid() || !m.To.IsValid() {
		return nil
	}
	return m
}

// MoveAuthor says whether the leader has made a MonMove.
type MoveAuthor int

// The authors of a MonMove. Only an OwnMove is followed.
const (
	OwnMove MoveAuthor = iota
	// UnfinishedMove was created by the leader, and lacks its own UID. Nothing has happened to the mon.
	UnfinishedMove
	// ForeignMove comes from a backup or from another client.
	ForeignMove
)

// Author returns who has made the MonMove, given the Deployment of its mon, which can be nil. If Rook creates that
// again during a move, it has the new address already.
func (m *Move) Author(deployment *appsv1.Deployment) MoveAuthor {
	isSame := deployment != nil && deployment.UID == m.DeploymentUID
	switch {
	case m.ObjectUID == "" && isSame:
		return UnfinishedMove
	case m.ObjectUID != m.UID:
		return ForeignMove
	case isSame, deployment == nil:
		return OwnMove
	}
	if address, _ := rook.Address(deployment); address == m.To {
		return OwnMove
	}
	return ForeignMove
}

// HasLostMove returns whether the Deployment of a mon got its address in a move that no container has confirmed, and
// whose MonMove is gone. The monmap can still have the old address. The record and the annotation each show that,
// because the first is lost with the status, and Rook removes the second.
func (o Observed) HasLostMove() bool {
	if o.Daemon.Type != rook.Mon || o.Move != nil || !o.Address.IsValid() {
		return false
	}
	request := o.Rollout.Asked
	isAnnotated := request.Address() == o.Address && !request.Time().IsZero()
	return isAnnotated || o.Export.Asked.For == o.Address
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

// MoveSupport says what the installation lacks for a move. The zero value lacks nothing.
type MoveSupport struct {
	// IsTooOld is true if Kubernetes has no MutatingAdmissionPolicies.
	IsTooOld bool
	// Missing is what an admin has to install, or empty.
	Missing string
}
