package measure

import (
	"context"
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Until checks the condition at once and then once per interval, until it returns true or an error.
func Until(ctx context.Context, interval time.Duration, condition func() (bool, error)) error {
	return wait.PollUntilContextCancel(ctx, interval, true, func(context.Context) (bool, error) { return condition() })
}

// Pause waits, or returns an error if ctx ends first.
func Pause(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return errors.Join(errors.New("timeout or interrupt"), context.Cause(ctx))
	case <-time.After(d):
		return nil
	}
}
