package main

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

const (
	// maxFailedPerKill is the number of calls for new OSDs that can fail when a replica is killed: one for each open
	// request, and half of those that are sent before its endpoint is removed.
	maxFailedPerKill = 20
	// maxFailedPerLease is the number of calls that can fail when the leader loses its Lease: none, because it drains
	// first.
	maxFailedPerLease = 0

	leaseName     = "rook-clusterset-exporter"
	leaseDuration = 15 * time.Second
	stolenFor     = 20 * time.Second
	// restartGap is the time between the restarts of two replicas.
	restartGap = 2 * time.Second
)

func replicaFaults() []fault {
	return []fault{
		{name: "none", inject: func(ctx context.Context, _ *environment, _ *callCounts) error {
			return measure.Pause(ctx, 10*time.Second)
		}, long: true, baseline: true},
		{name: "both replicas restart, one after the other", inject: roll(), allowRejected: true},
		{name: "both replicas are upgraded", inject: upgrade, allowRejected: true, long: true},
		{
			name: "both replicas are killed (kill -9), one after the other", inject: killEach,
			maxFailed: 2 * maxFailedPerKill, allowRejected: true,
		},
		{
			name: "another client takes the Lease, with a clock that is an hour ahead", inject: stealLease(time.Hour),
			maxFailed: maxFailedPerLease, allowRejected: true,
		},
		{
			name: "the same with a clock that is an hour behind", inject: stealLease(-time.Hour),
			maxFailed: maxFailedPerLease, allowRejected: true, long: true,
		},
	}
}

// roll replaces the replicas like a Deployment: it starts a new one before it stops an old one.
func roll(args ...string) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, _ *callCounts) error {
		for _, old := range e.pods.active() {
			if err := e.pods.add(ctx, args...); err != nil {
				return err
			}
			if err := e.pods.remove(old); err != nil {
				return err
			}
		}
		return nil
	}
}

func upgrade(ctx context.Context, e *environment, counts *callCounts) error {
	if err := e.world.ApplyManifests(ctx); err != nil {
		return err
	}
	return roll("--hold=15s", "--max-held=80")(ctx, e, counts)
}

func killEach(ctx context.Context, e *environment, _ *callCounts) error {
	for _, old := range e.pods.active() {
		if err := old.Kill(); err != nil {
			return err
		}
		if err := measure.Pause(ctx, endpointsLag+restartPause+restartGap); err != nil {
			return err
		}
		if err := e.pods.waitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// stealLease replaces the holder of the Lease. The clock of the new holder differs by the given time.
func stealLease(clockOffset time.Duration) func(context.Context, *environment, *callCounts) error {
	return func(ctx context.Context, e *environment, _ *callCounts) error {
		write := func(holder string) error {
			lease := &coordinationv1.Lease{}
			if err := e.plane.Client.Get(ctx, client.ObjectKey{Namespace: controlplane.Namespace, Name: leaseName},
				lease); err != nil {
				return fmt.Errorf("read the lease: %w", err)
			}
			lease.Spec.HolderIdentity = &holder
			lease.Spec.LeaseDurationSeconds = new(int32(leaseDuration.Seconds()))
			lease.Spec.RenewTime = new(metav1.NewMicroTime(time.Now().Add(clockOffset)))
			return client.IgnoreNotFound(e.plane.Client.Update(ctx, lease))
		}
		for end := time.Now().Add(stolenFor); time.Now().Before(end); {
			// A conflict means that the leader renews the Lease at the same time.
			_ = write("other-client")
			if err := measure.Pause(ctx, time.Second); err != nil {
				return err
			}
		}
		return measure.Until(ctx, pollInterval, func() (bool, error) { return write("") == nil, nil })
	}
}
