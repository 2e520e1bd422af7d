package inventory

import (
	"net/netip"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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
	var object v1alpha1.MonMove
	content := map[string]any{"spec": wellFormedSpec(u)}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(content, &object); err != nil {
		return nil
	}
	m := &Move{
		Mon:           object.Spec.Mon,
		From:          rook.AddressOrNone(object.Spec.From),
		To:            rook.AddressOrNone(object.Spec.To),
		Since:         object.Spec.Since.UTC(),
		ReturnCause:   object.Spec.ReturnCause,
		UID:           u.GetUID(),
		Version:       u.GetResourceVersion(),
		ObjectUID:     types.UID(object.Spec.ObjectUID),
		DeploymentUID: types.UID(object.Spec.DeploymentUID),
	}
	if !m.From.IsValid() || !m.To.IsValid() {
		return nil
	}
	return m
}

// wellFormedSpec returns a MonMove's spec without the fields that would make the conversion fail. One malformed field
// must not hide the move, because the admission policy acts on the object regardless. All fields are strings in JSON.
func wellFormedSpec(u *unstructured.Unstructured) map[string]any {
	stored, _ := u.Object["spec"].(map[string]any)
	spec := map[string]any{}
	for name, value := range stored {
		text, isString := value.(string)
		isInvalidTime := name == "since" && rook.TimeOrNone(text).IsZero()
		if isString && !isInvalidTime {
			spec[name] = text
		}
	}
	return spec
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
