package manager

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/leaderelection"
	crmanager "sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

const (
	// renewDeadline is the default of controller-runtime. The next leader starts 15 s after the last renewal.
	renewDeadline = 10 * time.Second
	// unreadyTime is how long admission requests can keep arriving after the readiness check starts to fail. It covers
	// three probes with the settings of the shipped Deployment, plus the time until every node has the new endpoints.
	unreadyTime = 20 * time.Second
)

// newLeader returns a second controller-runtime manager for everything that only the leader runs. When it loses the
// Lease, it stops at once, while mgr keeps answering admission requests for unreadyTime. That gives the API server time
// to switch to the other replica before this one exits.
func (o *Options) newLeader(mgr ctrl.Manager) (ctrl.Manager, error) {
	lock, err := leaderelection.NewResourceLock(mgr.GetConfig(), mgr, leaderelection.Options{
		LeaderElection: true, LeaderElectionID: v1alpha1.LeaseName, LeaderElectionNamespace: o.namespace,
		RenewDeadline: renewDeadline,
	})
	if err != nil {
		return nil, fmt.Errorf("set up the leader election: %w", err)
	}
	leader, err := ctrl.NewManager(mgr.GetConfig(), ctrl.Options{
		Scheme: mgr.GetScheme(),
		NewCache: func(*rest.Config, cache.Options) (cache.Cache, error) {
			return startedCache{mgr.GetCache()}, nil
		},
		NewClient: func(*rest.Config, client.Options) (client.Client, error) {
			return mgr.GetClient(), nil
		},
		Metrics:                             metricsserver.Options{BindAddress: "0"},
		LeaderElection:                      true,
		LeaderElectionID:                    v1alpha1.LeaseName,
		LeaderElectionResourceLockInterface: lock,
	})
	if err != nil {
		return nil, fmt.Errorf("set up the manager of the leader: %w", err)
	}
	var ended atomic.Bool
	lead := func(ctx context.Context) error {
		err := leader.Start(ctx)
		ended.Store(true)
		if err != nil {
			mgr.GetLogger().Error(err,
				"The leader stopped. This replica restarts when it gets no more admission requests")
			select {
			case <-ctx.Done():
			case <-time.After(unreadyTime):
			}
			return err
		}
		return release(context.WithoutCancel(ctx), lock)
	}
	ready := func(*http.Request) error {
		if ended.Load() {
			return errors.New("the replica stops")
		}
		return nil
	}
	return leader, errors.Join(mgr.Add(crmanager.RunnableFunc(lead)), mgr.AddReadyzCheck("leader", ready))
}

// release gives up the Lease so that another replica can take over immediately. It must only be called after all of the
// leader's work has stopped. LeaderElectionReleaseOnCancel isn't a substitute, because with that option a leader that
// has lost the Lease keeps running until its attempt to release it has finished.
func release(ctx context.Context, lock resourcelock.Interface) error {
	record, _, err := lock.Get(ctx)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	if record.HolderIdentity != lock.Identity() {
		return nil
	}
	record.HolderIdentity = ""
	record.LeaseDurationSeconds = 1
	return lock.Update(ctx, *record)
}

// startedCache is a cache that another manager starts.
type startedCache struct{ cache.Cache }

func (startedCache) Start(ctx context.Context) error {
	<-ctx.Done()
	return nil
}
