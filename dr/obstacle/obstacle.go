// Package obstacle defines the three kinds of error that stop an operation on a volume, so that callers can tell them
// apart. The checks that return these errors, and the code that retries or prints them, belong to the operations.
//
// A caller shows a RefusedError to the user, and tries again later after a PendingError. An UnreadableError names the
// cluster that a request failed in, which helps the caller to decide whether that cluster is down.
package obstacle

import (
	"errors"
	"fmt"
)

// RefusedError means that the state of a volume doesn't allow an operation, or that the volume didn't reach the
// required state in time. Its message is written for the user.
type RefusedError struct{ Err error }

func (e RefusedError) Error() string { return e.Err.Error() }
func (e RefusedError) Unwrap() error { return e.Err }

// Refuse returns a RefusedError. Its arguments are those of fmt.Errorf.
func Refuse(format string, args ...any) error { return RefusedError{fmt.Errorf(format, args...)} }

// IsRefused returns whether the error is or wraps a RefusedError.
func IsRefused(err error) bool {
	_, found := errors.AsType[RefusedError](err)
	return found
}

// PendingError means that a volume isn't ready for an operation yet, for a reason that can clear up by itself, such as
// a pod that is shutting down. The caller should check again later.
type PendingError struct{ Err error }

func (e PendingError) Error() string { return e.Err.Error() }
func (e PendingError) Unwrap() error { return e.Err }

// Pending returns a PendingError. Its arguments are those of fmt.Errorf.
func Pending(format string, args ...any) error { return PendingError{fmt.Errorf(format, args...)} }

// IsPending returns whether the error is or wraps a PendingError.
func IsPending(err error) bool {
	_, found := errors.AsType[PendingError](err)
	return found
}

// ErrNoContext means that the kubeconfig lacks a context, which says nothing about whether its cluster is down.
var ErrNoContext = errors.New("the kubeconfig has no context")

// UnreadableError means that a request to Kubernetes or Ceph has failed.
type UnreadableError struct {
	// Cluster is the name of the cluster that the request was sent to.
	Cluster string
	Err     error
}

func (e UnreadableError) Error() string { return e.Err.Error() }
func (e UnreadableError) Unwrap() error { return e.Err }

// Unreadable wraps err in an UnreadableError, or returns nil if err is nil. action says what the caller was trying to
// do, such as "list the pods".
func Unreadable(cluster, action string, err error) error {
	if err == nil {
		return nil
	}
	return UnreadableError{cluster, fmt.Errorf("%s in %s: %w", action, cluster, err)}
}
