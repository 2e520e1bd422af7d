package reason

import (
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Reason is a code with its details: the state of a daemon, the cause of a wait, or why an address is refused. The zero
// value means that there is none. A pointer to it is an error.
type Reason struct {
	Code   Code
	Detail string
	// lacksRight is true if a source is unreadable because RBAC has denied the request.
	lacksRight bool
}

// Errorf returns a Reason with a formatted detail.
func Errorf(code Code, format string, args ...any) *Reason {
	return &Reason{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// OfSource returns the Reason in the error of a source, or else SourceUnreadable. It returns nil for nil.
func OfSource(err error) *Reason {
	if known, ok := errors.AsType[*Reason](err); ok || err == nil {
		return known
	}
	return Unreadable(err)
}

// Unreadable returns SourceUnreadable with the error as its detail.
func Unreadable(err error) *Reason {
	return &Reason{Code: SourceUnreadable, Detail: err.Error(), lacksRight: LacksRight(err)}
}

// LacksRight returns whether RBAC has denied the request that caused the error.
func LacksRight(err error) bool {
	if known, ok := errors.AsType[*Reason](err); ok {
		return known.lacksRight
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !apierrors.IsForbidden(status) {
		return false
	}
	// Admission uses the same status, and the API server only says in its message who has denied a request.
	return strings.Contains(status.ErrStatus.Message, "is forbidden: User ")
}

// Cause returns an error that has only the detail as its message. LacksRight has the same result for it.
func (e Reason) Cause() error { return causeError{&e} }

type causeError struct{ reason *Reason }

func (e causeError) Error() string { return e.reason.Detail }

func (e causeError) Unwrap() error { return e.reason }

// Error implements error.
func (e *Reason) Error() string { return e.String() }

// String returns the sentence of the code, and the detail in parentheses. These words follow the name of the object.
func (e Reason) String() string {
	if e.Detail == "" {
		return e.Code.Sentence()
	}
	return fmt.Sprintf("%s (%s)", e.Code.Sentence(), e.Detail)
}

// Shorten limits the text to a number of bytes, without splitting a character.
func Shorten(text string, maxBytes int) string {
	if len(text) <= maxBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxBytes], "") + "..."
}

// MaxDetail limits the length of a detail that is stored, in bytes.
const MaxDetail = 1 << 10

// Foreign returns the message of another program as a part of ours. It has no backquotes, because these mark the
// commands that we print as safe to paste.
func Foreign(message string) string { return strings.ReplaceAll(message, "`", "'") }
