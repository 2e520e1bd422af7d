package main

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

const (
	// maxSlowdown limits how much longer the creation of a cluster may take while another namespace uses all holds.
	maxSlowdown     = 2
	tenantWriters   = 200
	clusterTimeout  = 3 * time.Minute
	clustersPerCase = 3
)

// tenant compares the time to create clusters with and without clients in another namespace that use all holds.
func (r *run) tenant(ctx context.Context) (err error) {
	quiet, beside := measure.Numbered("rook-quiet", clustersPerCase), measure.Numbered("rook-beside", clustersPerCase)
	env, err := newEnvironment(ctx, r.rate, false, slices.Concat(quiet, beside, []string{"rook-cold", "tenant"})...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.stop()) }()
	// The first cluster fills the caches, and is not counted.
	if _, err := env.createCluster(ctx, "rook-cold"); err != nil {
		return err
	}
	alone, err := env.createClusters(ctx, quiet)
	if err != nil {
		return err
	}
	counts := &callCounts{}
	attackCtx, end := context.WithCancel(ctx)
	attackers, err := env.fillHolds(attackCtx, counts)
	if err != nil {
		end()
		return err
	}
	busy, err := env.createClusters(ctx, beside)
	end()
	attackers.Wait()
	if err != nil {
		return err
	}
	r.Table("Time to create a cluster while another namespace uses all holds",
		[]string{"", "time until three mons and three OSDs run", "writes in the other namespace"},
		[]string{"without other clients", seconds(alone), "0"},
		[]string{"with 200 clients in another namespace", seconds(busy), strconv.Itoa(counts.sent)})
	r.CheckLimit("ratio of both times", sum(busy).Seconds()/sum(alone).Seconds(), maxSlowdown, "")
	return env.reportFlow(ctx, &r.Report, "with a busy namespace")
}

func sum(all []time.Duration) (sum time.Duration) {
	for _, duration := range all {
		sum += duration
	}
	return sum
}

func seconds(all []time.Duration) string {
	var texts []string
	for _, duration := range all {
		texts = append(texts, measure.Seconds(duration))
	}
	return strings.Join(texts, ", ")
}

// createClusters returns how long Rook needs to create each cluster.
func (e *environment) createClusters(ctx context.Context, namespaces []string) (all []time.Duration, err error) {
	for _, namespace := range namespaces {
		took, err := e.createCluster(ctx, namespace)
		if err != nil {
			return nil, err
		}
		all = append(all, took)
	}
	return all, nil
}

func (e *environment) createCluster(ctx context.Context, namespace string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	cluster, err := e.world.NewCluster(ctx, namespace, true)
	if err != nil {
		return 0, err
	}
	started := time.Now()
	if err := measure.BringUp(ctx, cluster, rookstandin.Options{}); err != nil {
		return 0, err
	}
	took := time.Since(started)
	cancel()
	cluster.Operator.Wait()
	return took, nil
}

// fillHolds creates OSDs that never get an address, and retries each at once.
func (e *environment) fillHolds(ctx context.Context, counts *callCounts) (*sync.WaitGroup, error) {
	ceph, err := measure.NewCluster(ctx, e.world, "tenant", measure.Enabled())
	if err != nil {
		return nil, err
	}
	t := &traffic{world: e.world, ceph: ceph}
	var writers sync.WaitGroup
	for id := range tenantWriters {
		e.world.MCS.SetFault(ceph.Namespace, measure.OSDName(id),
			mcsstandin.Fault{NeverValid: &mcsstandin.AwaitingExport})
		writers.Go(func() {
			for ctx.Err() == nil {
				t.create(ctx, id, counts)
			}
		})
	}
	return &writers, measure.Pause(ctx, addressDelay)
}
