package reason

import (
	"errors"
	"fmt"
	"strings"
)

// Reason is a code with its details: the state of a daemon, the cause of a wait, or why an address is refused. The zero
// value means that there is none. A pointer to it is an error.
type Reason struct {
	Code   Code
	Detail string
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
	return Errorf(SourceUnreadable, "%v", err)
}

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
