package output

import (
	"context"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"
)

// waitInterval is the time between two runs with --wait.
const waitInterval = 2 * time.Second

// WaitFor tries until nothing is missing, and at least once. It prints what it waits for.
func WaitFor(cmd *cobra.Command, timeout time.Duration, try func(context.Context) (missing error)) {
	deadline, printed := time.Now().Add(timeout), ""
	_ = wait.PollUntilContextCancel(cmd.Context(), waitInterval, true, func(ctx context.Context) (bool, error) {
		missing := try(ctx)
		isOver := missing == nil || !time.Now().Before(deadline)
		if !isOver && missing.Error() != printed {
			PrintError(cmd.ErrOrStderr(), "waiting: ", missing)
			printed = missing.Error()
		}
		return isOver, nil
	})
}
