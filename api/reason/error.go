package reason

import (
	"errors"
	"fmt"
	"strings"
)

// Error is a reason with details, as a Go error.
type Error struct {
	Code   Code
	Detail string
}

// Errorf returns an Error with a formatted detail.
func Errorf(code Code, format string, args ...any) *Error {
	return &Error{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// OfSource returns the Error in the error of a source, or else SourceUnreadable. It returns nil for nil.
func OfSource(err error) *Error {
	if known, ok := errors.AsType[*Error](err); ok || err == nil {
		return known
	}
	return Errorf(SourceUnreadable, "%v", err)
}

// Error returns the sentence of the code, and the detail in parentheses.
func (e *Error) Error() string {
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
