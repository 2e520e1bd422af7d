package kube

import "fmt"

// requestError is a failed request to the API server, together with what the request was meant to do.
type requestError struct {
	action string
	err    error
}

func (e requestError) Error() string { return fmt.Sprintf("%s: %v", e.action, e.err) }

func (e requestError) Unwrap() error { return e.err }

// FailedAction returns what the request was meant to do. reason.FailedAction looks for this method.
func (e requestError) FailedAction() string { return e.action }

// Failed wraps the error of a request, which must not be nil, with the action that has failed, such as "list the
// nodes". The action is formatted as by fmt.Sprintf, and the message has the usual form "ACTION: ERROR".
//
// Use it for requests that the check command can make. If RBAC denies one, the command tells the user which action
// they don't have permission for.
func Failed(err error, format string, args ...any) error {
	return requestError{action: fmt.Sprintf(format, args...), err: err}
}
