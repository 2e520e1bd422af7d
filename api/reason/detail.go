package reason

import (
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// Reason is a Code together with the details of one case, such as a daemon's state, what a migration is waiting for, or
// why an address was refused. The zero value means that there is nothing to report. *Reason implements error.
type Reason struct {
	Code Code
	// Detail can quote other people, and never contains a command.
	Detail string
	// Command is the remedy for this case alone, or the zero value. Its code needs an entry in introductions.
	Command advice.Command
	// ClusterCause tells apart the causes that share a code, or is zero.
	ClusterCause ClusterCause
	// lacksRight is true if the code is SourceUnreadable because RBAC denied the request.
	lacksRight bool
	// deniedAction is the FailedAction of that request.
	deniedAction string
}

// Errorf returns a Reason with a formatted detail.
func Errorf(code Code, format string, args ...any) *Reason {
	return &Reason{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// OfSource converts the error from looking up a global IP into a Reason. If the error doesn't already wrap one, the
// code is SourceUnreadable. It returns nil if err is nil.
func OfSource(err error) *Reason {
	if err == nil {
		return nil
	}
	if known, ok := errors.AsType[*Reason](err); ok {
		return known
	}
	return Unreadable(err)
}

// Unreadable returns a Reason with the code SourceUnreadable and the error's message as its detail.
func Unreadable(err error) *Reason {
	unreadable := &Reason{Code: SourceUnreadable, Detail: err.Error(), lacksRight: LacksRight(err)}
	if unreadable.lacksRight {
		unreadable.deniedAction = FailedAction(err)
	}
	return unreadable
}

// actionError is an error that knows what the failed request was meant to do.
type actionError interface {
	error
	FailedAction() string
}

// FailedAction returns what the request that caused the error was meant to do, such as "list the nodes", or "" if the
// error doesn't say. If several wrapped errors name an action, it returns the outermost one. A Reason only remembers
// the action if LacksRight is true for it.
func FailedAction(err error) string {
	if request, ok := errors.AsType[actionError](err); ok {
		return request.FailedAction()
	}
	if known, ok := errors.AsType[*Reason](err); ok {
		return known.deniedAction
	}
	return ""
}

// LacksRight reports whether the error means that RBAC denied a request.
func LacksRight(err error) bool {
	if known, ok := errors.AsType[*Reason](err); ok {
		return known.lacksRight
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsForbidden(status) {
		return false
	}
	// A denial by an admission plugin has the same status, so only the message tells the two apart.
	return strings.Contains(status.ErrStatus.Message, "is forbidden: User ")
}

// Cause returns an error whose message is only the detail, without the code's sentence. It wraps the Reason, so
// LacksRight still works on it.
func (e Reason) Cause() error { return causeError{&e} }

type causeError struct{ reason *Reason }

func (e causeError) Error() string { return e.reason.Detail }

func (e causeError) Unwrap() error { return e.reason }

// Error implements error.
func (e *Reason) Error() string { return e.String() }

// String returns the code's sentence, followed by the detail in parentheses. The caller puts the name of the object in
// front of it.
func (e Reason) String() string {
	if e.Detail == "" {
		return e.Code.Sentence()
	}
	return fmt.Sprintf("%s (%s)", e.Code.Sentence(), Foreign(e.Detail))
}

// Shorten cuts a text that is longer than maxBytes, without splitting a character, and appends "..." to it. The result
// can therefore be up to three bytes longer than maxBytes.
func Shorten(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxBytes], "") + "..."
}

// MaxDetail is the length in bytes to which a detail is shortened before it is stored.
const MaxDetail = 1 << 10
