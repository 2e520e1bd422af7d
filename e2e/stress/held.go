package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

const (
	// heldClusters clusters with heldWriters new OSDs each never get global IPs.
	heldClusters, heldWriters = 10, 50
	heldMetric                = "rook_clusterset_held_admissions "
)

var heldNamespaces = measure.Numbered("rook-held", heldClusters)

// holdWriters creates all OSDs of new clusters at the same moment, without retries, and returns the responses.
func holdWriters(ctx context.Context, e *environment) (string, error) {
	clusters, err := e.preparedClusters(ctx)
	if err != nil {
		return "", err
	}
	watchCtx, end := context.WithCancel(ctx)
	defer end()
	maxHeld := make(chan int, 1)
	go func() { maxHeld <- e.countHeld(watchCtx) }()
	responses := &responses{count: map[string]int{}}
	var writers sync.WaitGroup
	for id := range heldWriters {
		for _, ceph := range clusters {
			writers.Go(func() { responses.add(e.writeOnce(ctx, ceph, id)) })
		}
	}
	writers.Wait()
	end()
	result := fmt.Sprintf("%d waited at the same time; %s", <-maxHeld, responses)
	if responses.count[rejectedAfterHold]+responses.count[rejectedAtOnce] != heldClusters*heldWriters {
		return "", fmt.Errorf("unexpected responses: %s", result)
	}
	return result, nil
}

// preparedClusters creates the clusters and runs the prepare Jobs of their OSDs.
func (e *environment) preparedClusters(ctx context.Context) ([]*measure.Cluster, error) {
	var clusters []*measure.Cluster
	for _, namespace := range heldNamespaces {
		ceph, err := measure.NewCluster(ctx, e.world, namespace, measure.Enabled())
		if err != nil {
			return nil, err
		}
		config := ceph.OperatorConfig()
		config.Wrap(withoutRetries)
		if ceph.Rook, err = client.New(config, client.Options{Scheme: scheme.Scheme}); err != nil {
			return nil, fmt.Errorf("create a client without retries: %w", err)
		}
		preparing, prepareCtx := errgroup.WithContext(ctx)
		preparing.SetLimit(foreignWriters)
		for id := range heldWriters {
			e.world.MCS.SetFault(ceph.Namespace, measure.OSDName(id),
				mcsstandin.Fault{NeverValid: &mcsstandin.AwaitingExport})
			preparing.Go(func() error { return ceph.PrepareOSD(prepareCtx, host, id) })
		}
		if err := preparing.Wait(); err != nil {
			return nil, err
		}
		clusters = append(clusters, ceph)
	}
	return clusters, nil
}

// withoutRetries removes Retry-After from the responses, so that the client does not retry.
func withoutRetries(next http.RoundTripper) http.RoundTripper {
	return promhttp.RoundTripperFunc(func(r *http.Request) (*http.Response, error) {
		response, err := next.RoundTrip(r)
		if err == nil {
			response.Header.Del("Retry-After")
		}
		return response, err
	})
}

// Expected responses to an OSD without a global IP.
const (
	rejectedAfterHold = "rejected after the hold"
	rejectedAtOnce    = "rejected at once"
)

func (e *environment) writeOnce(ctx context.Context, ceph *measure.Cluster, id int) string {
	d, err := ceph.OSD(host, id)
	if err != nil {
		return err.Error()
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	err = ceph.Rook.Create(ctx, d)
	_, answered := errors.AsType[*apierrors.StatusError](err)
	switch {
	case err == nil:
		return "created"
	case apierrors.IsServiceUnavailable(err):
		return rejectedAtOnce
	case answered && isWebhookError(err) && isRetryLater(err):
		return rejectedAfterHold
	default:
		return err.Error()
	}
}

// countHeld returns the highest number of held requests in all replicas until ctx ends.
func (e *environment) countHeld(ctx context.Context) int {
	maxHeld := 0
	for ctx.Err() == nil {
		held := 0
		for _, pod := range e.pods.active() {
			text, err := pod.Metrics(ctx)
			if err != nil {
				continue
			}
			_, after, _ := strings.Cut(text, "\n"+heldMetric)
			var n int
			if _, err := fmt.Sscan(after, &n); err == nil {
				held += n
			}
		}
		maxHeld = max(maxHeld, held)
		_ = measure.Pause(ctx, time.Second)
	}
	return maxHeld
}
