package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// run serves the metrics and does the agent's work until the context ends.
func (o *options) run(ctx context.Context, objects client.Client, log *slog.Logger) error {
	configs, err := os.MkdirTemp("", "ceph")
	if err != nil {
		return fmt.Errorf("create a directory for Ceph's configuration: %w", err)
	}
	defer func() { _ = os.RemoveAll(configs) }()
	metrics := &collector{}
	server, err := serve(ctx, o.address, metrics)
	if err != nil {
		return err
	}
	defer func() { _ = server.Close() }()

	work := func(ctx context.Context, pools []string, isCurrent func(context.Context) bool) {
		withPools := *o
		withPools.Pools = pools
		withPools.work(ctx, objects, log, metrics, configs, isCurrent)
	}
	if len(o.Pools) > 0 {
		work(ctx, o.Pools, func(context.Context) bool { return true })
		return nil
	}
	follower := &poolFollower{client: objects, namespace: o.Namespace, log: log, metrics: metrics, work: work}
	follower.run(ctx, o.period)
	return nil
}

// work looks after the pools until the context ends, or until isCurrent returns false before a round. configs is the
// directory for Ceph's configuration.
func (o *options) work(
	ctx context.Context, objects client.Client, log *slog.Logger, metrics *collector, configs string,
	isCurrent func(context.Context) bool,
) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	local := newLocalConnection(filepath.Join(configs, "local"))
	peer := newPeerConnection(filepath.Join(configs, "peer"))
	defer local.close()
	defer peer.close()
	agent := &Agent{
		Options: o.Options, Client: objects, Print: func(line string) { log.Info(line) },
		Local: local.caller(), Peer: peer.caller(),
	}
	cluster, _ := agent.newClusters()
	mons := &peerMons{pool: &volume.Side{Cluster: cluster, PoolName: o.Pools[0]}}
	events := &notifier{client: objects, log: log}

	var background sync.WaitGroup
	defer background.Wait()
	background.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			for isBusy := true; isBusy && ctx.Err() == nil; {
				var err error
				if isBusy, err = agent.VerifyNext(ctx); err != nil {
					log.Warn("a copy couldn't be verified, or differs", "error", err)
				}
			}
		}, o.period)
	})
	background.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			background.Go(func() {
				if err := agent.TakeSets(ctx, time.Now()); err != nil {
					log.Warn("a snapshot or a set hasn't been taken", "error", err)
				}
			})
		}, time.Second)
	})
	background.Go(func() {
		wait.UntilWithContext(ctx, func(ctx context.Context) {
			if err := agent.FlattenNext(ctx); err != nil {
				log.Warn("a clone couldn't be flattened", "error", err)
			}
		}, time.Second)
	})
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if !isCurrent(ctx) {
			stop()
			return
		}
		local.configure(readAccess(filepath.Join(o.keysDir, "local")))
		given, err := readAccess(filepath.Join(o.keysDir, "peer"))
		if errors.Is(err, os.ErrNotExist) {
			err = errNoPeerKey
		}
		peer.configure(mons.extend(ctx, given), err)

		report, err := agent.Round(ctx)
		if err != nil {
			log.Error("the round has failed", "error", err)
			return
		}
		metrics.set(report, time.Now())
		events.notify(ctx, report.Volumes, time.Now())
		if report.PeerErr == nil {
			err = mons.learn(ctx, given, agent.Peer)
		}
		if err := errors.Join(report.PeerErr, report.Err, err); err != nil {
			log.Warn("a part of the round has failed", "error", err)
		}
	}, o.period)
}

var errNoPeerKey = errors.New("the volume agent has no key for the other cluster. Install the agent in both " +
	"clusters, and run connect")

// serve starts the HTTP server. /healthz only shows that the process answers, because a restart doesn't help against a
// Ceph cluster that is down.
func serve(ctx context.Context, address string, metrics prometheus.Collector) (*http.Server, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("serve the metrics: %w", err)
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(metrics, collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{ErrorHandling: promhttp.ContinueOnError}))
	mux.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
	server := &http.Server{Handler: mux, ReadHeaderTimeout: requestTimeout}
	go func() { _ = server.Serve(listener) }()
	return server, nil
}
