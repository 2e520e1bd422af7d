//go:build linux

package rbd_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// The mgr follows the wall clock, so all times in this test are seconds after the full minute at which it is due.
func TestSnapshotsYieldToTheSchedule(t *testing.T) {
	t.Parallel()
	const mgrResumes, grace = 6, 30
	type testCase struct {
		// name is also the name of the image.
		name, action string
		// schedule has the arguments for rbd. If it is empty, the schedule of the pool applies.
		schedule  string
		requested int
		// openUntil is when another client closes the image, or zero without such a client.
		openUntil int
		// wantFrom is the earliest end of the request. No successful request may have to wait out the grace period.
		wantFrom int
		wantErr  string
	}
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		// The mgr only looks for new images once a minute.
		due := time.Now().UTC().Add(150 * time.Second).Truncate(time.Minute)
		at := func(second int) time.Time { return due.Add(time.Duration(second) * time.Second) }
		daily := func(shift time.Duration) string { return due.Add(shift).Format("1d 15:04:05") }
		tests := []testCase{
			{name: "imminent", action: "snapshot", schedule: daily(0), requested: -8, wantFrom: mgrResumes},
			{name: "late-mgr", action: "snapshot", schedule: daily(0), requested: 1, wantFrom: mgrResumes},
			{name: "schedule-of-the-pool", action: "snapshot", requested: -8, wantFrom: mgrResumes},
			{
				name: "time-zone", action: "snapshot", schedule: daily(330*time.Minute) + "-05:30", requested: -8,
				wantFrom: mgrResumes,
			},
			{name: "still-open", action: "snapshot", requested: -8, openUntil: 18, wantFrom: 18},
			{name: "not-due", action: "snapshot", schedule: daily(time.Hour), requested: -8, wantFrom: -8},
			{name: "demotion", action: "demote", requested: -8, wantFrom: mgrResumes},
			{
				name: "demotion-with-a-client", action: "demote", requested: -8, openUntil: grace + 10,
				wantErr: "has opened the image in the meantime",
			},
		}
		ctx, pool := t.Context(), w.East.Pool()
		drtest.Together(t, tests, func(test testCase) {
			w.East.RBD("create pool/%s --size=4M", test.name)
			require.NoError(t, pool.Mirror(ctx, "enable", test.name))
			if test.schedule != "" {
				w.East.Exec("rbd mirror snapshot schedule add --pool=pool --image=%s %s", test.name, test.schedule)
			}
		})
		w.East.Exec("rbd mirror snapshot schedule add --pool=pool %s", daily(0))

		// Each site has a PID namespace of its own.
		mgr := strings.TrimSpace(string(w.East.Exec("pgrep -x ceph-mgr")))
		time.Sleep(time.Until(at(-10)))
		w.East.Exec("kill -STOP %s", mgr)
		var running sync.WaitGroup
		errs, finished := make([]error, len(tests)), make([]time.Time, len(tests))
		for i, test := range tests {
			if test.openUntil != 0 {
				// rbd watch ends with its input.
				script := fmt.Sprintf("sleep %d | rbd watch pool/%s", test.openUntil+10, test.name)
				running.Go(func() { _, _ = w.East.Run(ctx, nil, "sh", "-c", script) })
			}
			running.Go(func() {
				time.Sleep(time.Until(at(test.requested)))
				errs[i] = pool.Mirror(ctx, test.action, test.name)
				finished[i] = time.Now()
			})
		}
		time.Sleep(time.Until(at(mgrResumes)))
		w.East.Exec("kill -CONT %s", mgr)
		running.Wait()

		for i, test := range tests {
			t.Run(test.name, func(t *testing.T) {
				if test.wantErr != "" {
					require.ErrorContains(t, errs[i], test.wantErr)
					require.True(t, w.East.ImageNamed(test.name).IsPrimary())
					return
				}
				require.NoError(t, errs[i])
				require.WithinRange(t, finished[i], at(test.wantFrom), at(grace))
			})
		}
	})
}
