package status

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
)

func TestWatchPrintsEachChangeOnce(t *testing.T) {
	// An empty state is a read that fails.
	states := []reason.Code{reason.NoAnswer, reason.NoAnswer, "", "", reason.NoAnswer, reason.OK, reason.AddressDrifted}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var out strings.Builder
	var shown []reason.Class
	now := lookedAt
	err := watcher{
		read: func(context.Context) (Form, error) {
			if len(states) == 0 {
				interrupt()
				return Form{}, ctx.Err()
			}
			state := states[0]
			states, now = states[1:], now.Add(time.Minute)
			if state == "" {
				return Form{}, errors.New("connection refused")
			}
			return newStatusForm(now, diagnosed(daemonIn(state, "a")), nil), nil
		},
		show:   func(form Form) error { shown = append(shown, form.Class); return nil },
		errOut: &out,
	}.run(ctx)
	require.Equal(t, []reason.Class{reason.InProgress, reason.InProgress, reason.Healthy, reason.Unhealthy}, shown)
	require.Equal(t, 1, strings.Count(out.String(), "connection refused"))
	require.Equal(t, output.ExitUnhealthy, output.ExitCode(err), "the exit code is that of the last status")
}

func TestWatchEndsIfTheFirstReadFails(t *testing.T) {
	denied := errors.New("forbidden")
	w := watcher{read: func(context.Context) (Form, error) { return Form{}, denied }}
	require.ErrorIs(t, w.run(t.Context()), denied)
}
