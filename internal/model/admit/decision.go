// Package admit defines the result of an admission decision: allow, rewrite, hold or refuse, and the JSON patch of a
// rewrite. The decisions themselves belong in the packages advertise and monlist, which share these types.
package admit

import (
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Action is what the webhook does with a write.
type Action int

// The actions.
const (
	// Allow lets the write through unchanged.
	Allow Action = iota
	// Rewrite lets the write through with corrections.
	Rewrite
	// Hold keeps the request waiting. The webhook decides again when the input changes.
	Hold
	// Refuse denies the write.
	Refuse
	// StoreAndRefuse stores a corrected object and then denies the write, so that Rook reads that object when it
	// retries.
	StoreAndRefuse
)

// Decision is what the webhook does with a write, and why.
type Decision struct {
	Action Action
	Code   reason.Code
	// Message has the details. For a refusal, it is a whole sentence for the client, to which the webhook adds that
	// Rook will retry.
	Message string
	// Changes is the patch for a Deployment if the action is Rewrite.
	Changes Changes
}

// Allowed returns the decision to let a write through unchanged.
func Allowed(code reason.Code) Decision {
	return Decision{Action: Allow, Code: code}
}

// HoldOrRefuse returns the decision for a new daemon that has no usable global IP yet. It holds the request while
// holdEnded is empty, and otherwise refuses it. See NotReady for the form of obstacle.
func HoldOrRefuse(d rook.Daemon, code reason.Code, obstacle string, holdEnded reason.Code) Decision {
	decision := Decision{Action: Hold, Code: code, Message: NotReady(d, obstacle)}
	switch holdEnded {
	case "":
		return decision
	case reason.HoldEnded:
		// The request has used up its time. Keep the code, because the obstacle tells the admin more than that fact.
	default:
		// The wait ended because of this pod's current state, and not because of the daemon. Report that, so that the
		// client knows that a quick retry can succeed.
		decision.Code = holdEnded
		decision.Message = NotReady(d, obstacle+"; it "+holdEnded.Sentence())
	}
	decision.Action = Refuse
	return decision
}

// NotReady returns the message that refuses a new daemon. obstacle is a clause such as "it has no export yet".
func NotReady(d rook.Daemon, obstacle string) string {
	return fmt.Sprintf("%s is not ready for its global IP: %s", d, obstacle)
}
