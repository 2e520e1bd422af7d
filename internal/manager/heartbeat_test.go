package manager

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/webhook"
)

func startHeartbeat(t *testing.T, send func(context.Context) error) *heartbeat {
	t.Helper()
	h := newHeartbeat(send, logr.Discard())
	go func() { assert.NoError(t, h.Start(t.Context())) }()
	return h
}

func scrape(h *heartbeat) { h.Collect(make(chan prometheus.Metric, 1)) }

func TestHeartbeatReportsItsLastResult(t *testing.T) {
	for name, tc := range map[string]struct {
		err  error
		want []float64
	}{
		"the webhook answers":            {nil, []float64{1}},
		"the API server cannot call it":  {fmt.Errorf("%w: no endpoints", webhook.ErrUnreachable), []float64{0}},
		"the API server does not answer": {errors.New("connection refused"), nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				results := make(chan error, 2)
				results <- nil
				results <- tc.err
				h := startHeartbeat(t, func(ctx context.Context) error {
					select {
					case err := <-results:
						return err
					case <-ctx.Done():
						return ctx.Err()
					}
				})
				for range 2 {
					scrape(h)
					time.Sleep(time.Minute)
				}
				require.Equal(t, len(tc.want), testutil.CollectAndCount(h))
				for _, want := range tc.want {
					require.InDelta(t, want, testutil.ToFloat64(h), 0)
				}
			})
		})
	}
}

func TestHeartbeatsFollowScrapesAtALimitedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent atomic.Int32
		h := startHeartbeat(t, func(context.Context) error { sent.Add(1); return nil })
		time.Sleep(time.Hour)
		require.Zero(t, sent.Load(), "a replica that is not monitored sends nothing")
		for range 950 {
			scrape(h)
			time.Sleep(10 * time.Millisecond)
		}
		require.EqualValues(t, 10, sent.Load())
	})
}
