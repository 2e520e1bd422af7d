// Package obstacle has the kinds of errors that keep the work on a volume from going on. Callers treat them
// differently: they report a refusal, wait while something is pending, and consider whether a cluster is down if it was
// unreadable.
package obstacle

import (
	"errors"
	"fmt"
)

// RefusedError means that the state of a volume doesn't allow an operation, or that the required state didn't come in
// time.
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

// PendingError describes a state that can end by itself, so the caller should check again later.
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

// UnreadableError means that a request to Kubernetes or Ceph has failed.
type UnreadableError struct {
	// Cluster is the name of the cluster that the request was sent to.
	Cluster string
	Err     error
}

func (e UnreadableError) Error() string { return e.Err.Error() }
func (e UnreadableError) Unwrap() error { return e.Err }

// Unreadable returns an UnreadableError, or nil if err is nil. The action says what has failed, such as "list the
// pods".
func Unreadable(cluster, action string, err error) error {
	if err == nil {
		return nil
	}
	return UnreadableError{cluster, fmt.Errorf("%s in %s: %w", action, cluster, err)}
}
