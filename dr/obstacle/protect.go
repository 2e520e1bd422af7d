package obstacle

import (
	"errors"
	"fmt"
)

// ProtectError is a refusal whose remedy is volume protect. It keeps the cause apart, so that a caller can leave the
// remedy out if it knows that the command would be refused.
type ProtectError struct {
	Cause string
	// Remedy is one or more sentences. It is empty if running the command is all that there is to say.
	Remedy string
}

func (e ProtectError) Error() string {
	if e.Remedy == "" {
		return e.Cause + ": run volume protect"
	}
	return e.Cause + ". " + e.Remedy
}

// NeedsProtect returns a RefusedError that wraps a ProtectError with this cause.
func NeedsProtect(format string, args ...any) error {
	return RefusedError{ProtectError{Cause: fmt.Sprintf(format, args...)}}
}

// NeedsProtectAs is like NeedsProtect, with a remedy of its own.
func NeedsProtectAs(cause, remedy string) error {
	return RefusedError{ProtectError{Cause: cause, Remedy: remedy}}
}

// WithoutProtect returns a refusal that has the given sentence, which can be empty, in place of the advice to run
// volume protect. It returns any other error as it is.
func WithoutProtect(err error, instead string) error {
	// An error that has more text than the ProtectError in it would lose that text.
	found, isFound := errors.AsType[ProtectError](err)
	switch {
	case !isFound || found.Error() != err.Error():
		return err
	case instead == "":
		return Refuse("%s", found.Cause)
	}
	return Refuse("%s. %s", found.Cause, instead)
}

// UntilBack is the sentence for WithoutProtect while a cluster is down.
func UntilBack(cluster string) string {
	return "That can only be changed when " + cluster + " answers again"
}
