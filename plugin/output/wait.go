package output

import (
	"context"
	"io"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// waitInterval is the time between two runs with --wait.
const waitInterval = 2 * time.Second

// WaitFor tries until nothing is missing, and at least once. It prints what it waits for.
func WaitFor(ctx context.Context, w io.Writer, timeout time.Duration, try func(context.Context) (missing error)) {
	deadline, printed := time.Now().Add(timeout), ""
	_ = wait.PollUntilContextCancel(ctx, waitInterval, true, func(ctx context.Context) (bool, error) {
		missing := try(ctx)
		isOver := missing == nil || !time.Now().Before(deadline)
		if !isOver && missing.Error() != printed {
			PrintError(w, "waiting: ", missing)
			printed = missing.Error()
		}
		return isOver, nil
	})
}
