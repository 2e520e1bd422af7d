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

// Move is the parsed form of a MonMove, the object that records that a mon is changing its address.
type Move struct {
	// Mon is the ID of the mon.
	Mon      string
	From, To netip.Addr
	Since    time.Time
	// ReturnCause is why the mon is going back to its original address. It is empty unless the move has failed.
	ReturnCause string
	// UID and Version are the MonMove's own UID and resourceVersion.
	UID     types.UID
	Version string
	// ObjectUID and DeploymentUID are the UIDs of the MonMove and of the mon's Deployment, as the leader wrote them
	// into the spec. Author compares them with the real ones.
	ObjectUID, DeploymentUID types.UID
}

// ReadMove converts a MonMove. It returns nil if u is nil, or if either address is missing or invalid. Any other
// malformed field counts as unset.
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

// MoveAuthor says whether the leader created a MonMove.
type MoveAuthor int

// The possible authors of a MonMove.
const (
	// OwnMove means that the leader created the MonMove. Only such a move is carried out.
	OwnMove MoveAuthor = iota
	// UnfinishedMove means that the leader created the MonMove, but hasn't written the object's UID into its spec yet.
	// Nothing has happened to the mon so far.
	UnfinishedMove
	// ForeignMove means that the MonMove was restored from a backup or created by another client.
	ForeignMove
)

// Author returns who created the MonMove. deployment is the mon's Deployment, or nil if it is missing. A Deployment
// with a different UID is accepted if it already has the new address, which is the case when Rook recreates it during
// the move.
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

// HasLostMove reports whether a mon's MonMove disappeared after the Deployment got the new address, but before the init
// container confirmed the move. The monmap may then still have the old address.
//
// It checks both the record and the Deployment's annotation, because either can be gone: the record is lost with the
// status, and Rook's updates remove the annotation.
func (o Observed) HasLostMove() bool {
	if o.Daemon.Type != rook.Mon || o.Move != nil || !o.Address.IsValid() {
		return false
	}
	request := o.Rollout.Asked
	isAnnotated := request.Address() == o.Address && !request.Time().IsZero()
	return isAnnotated || o.Export.Asked.For == o.Address
}

// Of returns m if it moves the given daemon, and otherwise nil. m may be nil.
func (m *Move) Of(d rook.Daemon) *Move {
	if m == nil || d.Type != rook.Mon || d.ID != m.Mon {
		return nil
	}
	return m
}

// IsReturn reports whether the move has failed and the mon is going back to its original address.
func (m *Move) IsReturn() bool { return m.ReturnCause != "" }

// Origin returns the address that the mon had before the move.
func (m *Move) Origin() netip.Addr {
	if m.IsReturn() {
		return m.To
	}
	return m.From
}

// MoveSupport says what the installation lacks for moving mons. The zero value means that moves are supported.
type MoveSupport struct {
	// IsTooOld is true if this version of Kubernetes doesn't serve MutatingAdmissionPolicies.
	IsTooOld bool
	// Missing names the object that an admin still has to install, or is empty.
	Missing string
}
