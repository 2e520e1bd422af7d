// Package volume protects the RBD volumes of PVCs by mirroring, and fails them over. It has the command volume, which
// uses the rights of the user. Each run reads from Ceph and Kubernetes what remains to do, so it can follow an
// interrupted one.
package volume

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// Cluster is one of the two Kubernetes clusters.
type Cluster struct {
	// Name is the context of the kubeconfig.
	Name   string
	Client client.Client
	// RBD returns the way to the Ceph cluster in a namespace of Rook. It is called for each request.
	RBD func(namespace string) rbd.Caller
	// Err says why there is no client, for example because the kubeconfig lacks the context. Such a cluster counts as
	// down.
	Err error
}

// Run is one run of a command.
type Run struct {
	pvc.Selection
	DryRun bool
	// Verbose shows the progress of each volume, even if there are many.
	Verbose bool
	// SkipComparison lets a planned failover trust Ceph that a copy is complete, instead of reading both images.
	SkipComparison bool
	// Timeout limits each wait, and Interval is the time between two of its checks.
	Timeout, Interval time.Duration
	// Print shows a line of progress. It has to be safe for concurrent use.
	Print func(line string)
	// Confirm returns an error unless the user agrees.
	Confirm func(question string) error
	// Holder tells other people who has locked the volumes.
	Holder string

	// checkLock returns an error unless the run still holds its lock. See locked.
	checkLock func() error
	// summary is nil unless the progress is summed up.
	summary *summary
}

// maxParallel limits the volumes that are worked on at the same time. Most of that work is waiting for the mons, which
// commit the changes of many images together.
const maxParallel = 64

// named is a volume in one cluster or in both.
type named interface{ name() string }

// each calls the function for all volumes, also after an error, and returns the result for each.
func each[T named](volumes []T, do func(T) error) []error {
	return eachWithLimit(maxParallel, volumes, do)
}

func eachWithLimit[T named](limit int, volumes []T, do func(T) error) []error {
	results := make([]error, len(volumes))
	var group errgroup.Group
	group.SetLimit(limit)
	for i, v := range volumes {
		group.Go(func() error {
			if err := do(v); err != nil {
				results[i] = fmt.Errorf("%s: %w", v.name(), err)
			}
			return nil
		})
	}
	_ = group.Wait()
	return results
}

func all[T named](volumes []T, do func(T) error) error { return errors.Join(each(volumes, do)...) }

// passing is all, and also returns the volumes for which the function has succeeded.
func passing[T named](volumes []T, do func(T) error) (passed []T, err error) {
	results := each(volumes, do)
	for i, err := range results {
		if err == nil {
			passed = append(passed, volumes[i])
		}
	}
	return passed, errors.Join(results...)
}

// await repeats the function for each volume while it returns a pendingError. All volumes wait at the same time.
func await[T named](ctx context.Context, r Run, volumes []T, try func(T) error) error {
	return awaitInRounds(ctx, r, volumes, func() func(T) error { return try })
}

// awaitInRounds is await with a new function for each round, so that the volumes can share what is read for it.
func awaitInRounds[T named](ctx context.Context, r Run, volumes []T, round func() func(T) error) error {
	var failed []error
	printed := map[string]bool{}
	show := func(reasons []error) {
		for _, err := range reasons {
			if !printed[err.Error()] {
				printed[err.Error()] = true
				r.Print(err.Error() + "; waiting")
			}
		}
	}
	if r.summary != nil {
		show = r.summary.setWaiting
	}
	for deadline := time.Now().Add(r.Timeout); ; {
		var waiting []T
		var reasons []error
		// A round can take long, and a volume is only refused for a state that it had after the deadline.
		isLast := r.DryRun || !time.Now().Before(deadline)
		for i, err := range each(volumes, round()) {
			switch isPending := obstacle.IsPending(err); {
			case !isPending:
				failed = append(failed, err)
			case isLast:
				failed = append(failed, obstacle.RefusedError{Err: err})
			default:
				waiting, reasons = append(waiting, volumes[i]), append(reasons, err)
			}
		}
		show(reasons)
		if volumes = waiting; len(volumes) == 0 {
			return errors.Join(failed...)
		}
		select {
		case <-ctx.Done():
			return errors.Join(append(failed, ctx.Err())...)
		case <-time.After(r.Interval):
		}
	}
}

// work calls do with both sides of the volumes locked.
func (r Run) work(ctx context.Context, pairs []pair, do func(context.Context, Run) error) error {
	r, stop := r.summarize(len(pairs))
	defer stop()
	return r.locked(ctx, bothSides(pairs), do)
}

// change announces a write in the cluster of the replica, and makes it unless this is a dry run. Every write goes
// through it, so none is made without the lock.
func (r Run) change(c *replica, what string, write func() error) error {
	if r.DryRun {
		r.say(c, "would %s in %s", what, c.cluster.Name)
		return nil
	}
	if err := r.checkLock(); err != nil {
		return err
	}
	r.progress(c, "%s in %s", what, c.cluster.Name)
	if err := write(); err != nil {
		return fmt.Errorf("%s in %s: %w", what, c.cluster.Name, err)
	}
	return nil
}

// writer returns change for one volume.
func (r Run) writer(c *replica) pvc.Writer {
	return func(what string, write func() error) error { return r.change(c, what, write) }
}
