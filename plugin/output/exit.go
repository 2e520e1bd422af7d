package output

import (
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// ClassError returns the error that gives a command the exit code of the class, or nil for a healthy one.
func ClassError(class reason.Class, text string) error {
	err := errors.New(text)
	switch class {
	case reason.Healthy:
		return nil
	case reason.Unhealthy:
		return Unhealthy(err)
	case reason.InProgress:
		return InProgress(err)
	default:
		return err
	}
}

// The exit codes of a failed command. A script can distinguish an unhealthy cluster from an unknown state, such as
// after a wrong flag.
const (
	ExitUnhealthy  = 1
	ExitUnknown    = 2
	ExitInProgress = 3
)

type unhealthyError struct{ error }

func (e unhealthyError) Commands() []advice.Command { return advice.CommandsOf(e.error) }

type inProgressError struct{ error }

func (e inProgressError) Commands() []advice.Command { return advice.CommandsOf(e.error) }

// ErrStillInProgress gives a command the exit code ExitInProgress without a message, because its output has already
// shown the progress.
var ErrStillInProgress = InProgress(errors.New("still in progress"))

// ErrShownUnhealthy gives a command the exit code ExitUnhealthy without a message, because its output has already
// explained the problem, and has to end with the next step.
var ErrShownUnhealthy = Unhealthy(errors.New("the output has explained the problem"))

// ExitCode returns the exit code of a command that has failed with the error.
func ExitCode(err error) int {
	if _, found := errors.AsType[inProgressError](err); found {
		return ExitInProgress
	}
	if _, found := errors.AsType[unhealthyError](err); found {
		return ExitUnhealthy
	}
	return ExitUnknown
}

// Unhealthy marks the error of a command that found a problem in the cluster.
func Unhealthy(err error) error { return unhealthyError{err} }

// InProgress marks the error of a command that found no problem, but a state that has not ended yet.
func InProgress(err error) error { return inProgressError{err} }
