// Package admit has the result of a decision of admission: allow, rewrite, hold or reject, and the JSON patch of a
// rewrite.
package admit

import (
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Action is what happens to a write.
type Action int

// The actions.
const (
	// Allow does not change the write.
	Allow Action = iota
	// Rewrite lets it through corrected.
	Rewrite
	// Hold waits for the input to change.
	Hold
	// Refuse denies it.
	Refuse
	// StoreAndRefuse stores a corrected object before the refusal, so that Rook reads it when it retries.
	StoreAndRefuse
)

// Decision is what happens to a write, and why.
type Decision struct {
	Action Action
	Code   reason.Code
	// Message contains the details. For a refusal, it is the whole message to the client.
	Message string
	Changes Changes
}

// Allowed returns the decision to store a write as it is.
func Allowed(code reason.Code) Decision {
	return Decision{Action: Allow, Code: code}
}

// HoldOrRefuse holds the request of a new daemon, or refuses it after the hold has ended.
func HoldOrRefuse(d rook.Daemon, code reason.Code, obstacle string, holdEnded reason.Code) Decision {
	decision := Decision{Action: Hold, Code: code, Message: NotReady(d, obstacle)}
	switch holdEnded {
	case "":
		return decision
	case reason.HoldEnded:
		// The obstacle is more useful than the fact that the hold has ended.
	default:
		// This reason is about this replica at this moment, not about the daemon: the client can retry at once.
		decision.Code = holdEnded
		decision.Message = NotReady(d, obstacle+"; it "+holdEnded.Sentence())
	}
	decision.Action = Refuse
	return decision
}

// NotReady returns the message that rejects a new daemon. The obstacle is a clause that can follow a colon.
func NotReady(d rook.Daemon, obstacle string) string {
	return fmt.Sprintf("%s is not ready for its global IP: %s", d, obstacle)
}
