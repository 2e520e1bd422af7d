package manager

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	ctrl "sigs.k8s.io/controller-runtime"
	crmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

const (
	// heartbeatTimeout is longer than timeoutSeconds of the webhook, so that the API server reports a call that hangs.
	heartbeatTimeout = 20 * time.Second
	// heartbeatInterval limits the load that frequent scrapes put on the API server.
	heartbeatInterval = time.Second
)

var reachableDesc = prometheus.NewDesc("rook_clusterset_webhook_reachable",
	"1 if the API server could call the webhook in the heartbeat after the previous scrape, and 0 if not; there is "+
		"none if the heartbeat failed for another reason.", nil, nil)

// heartbeat tests whether the API server can call the webhook, and exposes the result as a metric. The test runs after
// each scrape, so a replica that isn't monitored doesn't send anything, and a scrape never waits for the API server.
type heartbeat struct {
	// send runs the test. It returns nil on success, webhook.ErrUnreachable on failure, and any other error if the test
	// was inconclusive.
	send    func(context.Context) error
	log     logr.Logger
	scraped chan struct{}
	// reachable is the value of the metric, or nil if there is no conclusive result.
	reachable atomic.Pointer[float64]
}

func newHeartbeat(send func(context.Context) error, log logr.Logger) *heartbeat {
	return &heartbeat{send: send, log: log, scraped: make(chan struct{}, 1)}
}

func (o *Options) addHeartbeat(mgr ctrl.Manager) error {
	checker := certs.NewChecker(mgr.GetCache(), o.certDir, o.namespace)
	h := newHeartbeat(func(ctx context.Context) error {
		if err := webhook.SendHeartbeat(ctx, mgr.GetClient(), o.namespace); err != nil {
			return err
		}
		// The heartbeat only calls its own entry in the MutatingWebhookConfiguration. Any of the other entries could
		// still be missing or trust a different CA.
		if err := checker.CheckPaths(ctx, webhook.Paths()); err != nil {
			return fmt.Errorf("%w: %w", webhook.ErrUnreachable, err)
		}
		return nil
	}, mgr.GetLogger().WithName("heartbeat"))
	return errors.Join(mgr.Add(h), crmetrics.Registry.Register(h))
}

// NeedLeaderElection makes the manager start the heartbeat on every replica.
func (*heartbeat) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable.
func (h *heartbeat) Start(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-h.scraped:
			h.beat(ctx)
		}
		select {
		case <-ctx.Done():
		case <-time.After(heartbeatInterval):
		}
	}
}

func (h *heartbeat) beat(ctx context.Context) {
	limited, cancel := context.WithTimeout(ctx, heartbeatTimeout)
	defer cancel()
	switch err := h.send(limited); {
	case ctx.Err() != nil:
		// The replica is shutting down, so the result is meaningless.
	case err == nil:
		h.reachable.Store(new(1.0))
	case errors.Is(err, webhook.ErrUnreachable):
		h.reachable.Store(new(0.0))
		h.log.Error(err, "The heartbeat did not reach the webhook")
	default:
		h.reachable.Store(nil)
		h.log.Error(err, "Failed to send the heartbeat, so it is unknown whether the API server can call the webhook")
	}
}

// Describe implements prometheus.Collector.
func (*heartbeat) Describe(descs chan<- *prometheus.Desc) { descs <- reachableDesc }

// Collect implements prometheus.Collector.
func (h *heartbeat) Collect(metrics chan<- prometheus.Metric) {
	if reachable := h.reachable.Load(); reachable != nil {
		metrics <- prometheus.MustNewConstMetric(reachableDesc, prometheus.GaugeValue, *reachable)
	}
	select {
	case h.scraped <- struct{}{}:
	default:
	}
}
