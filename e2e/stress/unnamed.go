package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// observedNamespace is enabled, and has a healthy CephCluster.
const observedNamespace = "rook-observed"

// unnamed fills a namespace that the installation doesn't name, and then replaces the replicas. After each step, it
// checks their memory and their decisions about enabled namespaces.
func (r *run) unnamed(ctx context.Context) (err error) {
	each, large := r.objects, 100
	if r.Short {
		each, large = 50, 10
	}
	env, err := newEnvironment(ctx, r.rate, false, observedNamespace)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.stop()) }()
	rookCtx, stopRook := context.WithCancel(ctx)
	defer stopRook()
	expected, err := env.startObserved(rookCtx)
	if err != nil {
		return err
	}
	steps := []attack{
		{name: fmt.Sprintf("%d objects of each kind, and %d of 1 MB", each, large), run: r.fillUnnamed(each, large)},
		{name: "both replicas start while they exist", run: replaceBoth},
	}
	rows := [][]string{{"step", "duration", "peak", "limit", "result"}}
	var checks []func()
	for _, step := range steps {
		o, err := env.runStep(ctx, step)
		if err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		limit := fmt.Sprintf("%d MiB", maxResident)
		rows = append(rows, []string{step.name, measure.Seconds(o.took), measure.Mebibytes(o.highest), limit, o.result})
		checks = append(checks, func() {
			r.CheckLimit("resident memory, "+step.name, measure.InMebibytes(o.highest), maxResident, " MiB")
			r.checkCalls(o.calls)
			r.checkDecisions(step.name, expected, o.decisions)
		})
	}
	r.Table("Objects in a namespace that is not named (the largest value of all replicas)", rows...)
	for _, check := range checks {
		check()
	}
	return nil
}

type stepResult struct {
	result string
	took   time.Duration
	// highest is the peak of the resident memory of the replicas that run after the step, since their start.
	highest int64
	// calls are the writes of Rook after the step.
	calls     faultResult
	decisions sets.Set[string]
}

// runStep runs a step, lets Rook write for some seconds, and returns the state of the replicas.
func (e *environment) runStep(ctx context.Context, step attack) (o stepResult, err error) {
	restarts := e.pods.restartCount()
	started := time.Now()
	if o.result, err = step.run(ctx, e); err != nil {
		return o, err
	}
	o.took = time.Since(started)
	noFault := func(context.Context, *environment, *callCounts) error { return nil }
	if o.calls, err = e.runFault(ctx, fault{name: step.name, inject: noFault}); err != nil {
		return o, err
	}
	o.calls.restarts = e.pods.restartCount() - restarts
	for _, replica := range e.pods.replicas() {
		usage, err := measure.UsageOf(replica)
		if err != nil {
			return o, err
		}
		o.highest = max(o.highest, usage.Highest)
	}
	o.decisions, _, err = e.decisions(ctx)
	return o, err
}

// fillUnnamed creates the given number of objects of each watched kind, and large objects.
func (r *run) fillUnnamed(each, large int) func(context.Context, *environment) (string, error) {
	return func(ctx context.Context, e *environment) (string, error) {
		api := e.plane.Client
		namespace := &corev1.Namespace{Name: unnamedNamespace}
		if err := api.Create(ctx, namespace); err != nil {
			return "", fmt.Errorf("create Namespace %s: %w", unnamedNamespace, err)
		}
		kinds := watchedKinds()
		for _, kind := range kinds {
			started := time.Now()
			if err := createUnnamed(ctx, api, kind, "small", each, paddingSize); err != nil {
				return "", err
			}
			if kind.hasLarge {
				if err := createUnnamed(ctx, api, kind, "large", large/kindsWithLarge, largeObject); err != nil {
					return "", err
				}
			}
			fmt.Fprintf(r.Out, "created the %s in %s\n", kind.name, measure.Seconds(time.Since(started)))
		}
		return fmt.Sprintf("%d kinds", len(kinds)), nil
	}
}

// replaceBoth replaces both replicas, so that the new leader has never seen the cluster without the objects.
func replaceBoth(ctx context.Context, e *environment) (string, error) {
	var results []string
	for range e.pods.active() {
		result, err := startAnother(ctx, e)
		if err != nil {
			return "", err
		}
		results = append(results, result)
	}
	return strings.Join(results, ", "), e.pods.waitReady(ctx)
}

// startObserved creates a CephCluster whose operator runs until ctx ends, and returns the decisions once it is ready.
func (e *environment) startObserved(ctx context.Context) (decisions sets.Set[string], err error) {
	cluster, err := e.world.NewCluster(ctx, observedNamespace, true)
	if err != nil {
		return nil, err
	}
	waitCtx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	if err := measure.BringUp(ctx, cluster, rookstandin.Options{}); err != nil {
		return nil, err
	}
	// The leader writes the status some time after a change, so the decisions have to be the same twice.
	err = measure.Until(waitCtx, after, func() (bool, error) {
		now, isReady, err := e.decisions(waitCtx)
		isStable := now.Equal(decisions)
		decisions = now
		return isReady && isStable, err
	})
	if err != nil {
		return nil, fmt.Errorf("wait until %s is ready: %w; it has %q", observedNamespace, err, sets.List(decisions))
	}
	return decisions, nil
}

// decisions returns one sentence for each result of the replicas in the observed namespace, and whether it is ready. A
// Deployment that was stopped and started again has another generation.
func (e *environment) decisions(ctx context.Context) (all sets.Set[string], isReady bool, err error) {
	api, in := e.plane.Client, client.InNamespace(observedNamespace)
	deployments, services := &appsv1.DeploymentList{}, &corev1.ServiceList{}
	addresses, endpoints := &v1alpha1.CephClusterAddressesList{}, &corev1.ConfigMap{}
	err = errors.Join(
		api.List(ctx, deployments, in),
		api.List(ctx, services, in),
		api.List(ctx, addresses, in),
		api.Get(ctx, client.ObjectKey{Namespace: observedNamespace, Name: monEndpointsName}, endpoints),
	)
	if err != nil {
		return nil, false, fmt.Errorf("read the objects of namespace %s: %w", observedNamespace, err)
	}
	all = sets.New[string]()
	// Rook writes the mons in any order.
	for mon := range strings.SplitSeq(endpoints.Data["data"], ",") {
		all.Insert("the mon endpoints have " + mon)
	}
	for _, d := range deployments.Items {
		all.Insert(fmt.Sprintf("Deployment %s (%s) has generation %d", d.Name, d.UID, d.Generation))
	}
	for _, service := range services.Items {
		all.Insert(fmt.Sprintf("Service %s (%s) exists", service.Name, service.UID))
	}
	for _, object := range addresses.Items {
		status := object.Status
		isReady = status.AddressesComplete
		all.Insert(fmt.Sprintf("%d of %d daemons are at global IPs", status.AtGlobalIPs, status.Total))
		for daemon, address := range status.Daemons {
			all.Insert(fmt.Sprintf("%s has %s", daemon, address))
		}
		for daemon, code := range status.Unhealthy {
			all.Insert(fmt.Sprintf("%s is unhealthy: %s", daemon, code))
		}
		if status.Migration != nil {
			all.Insert(fmt.Sprintf("the migration is in state %s", status.Migration.Reason))
		}
	}
	return all, isReady, nil
}

func (r *run) checkDecisions(step string, expected, actual sets.Set[string]) {
	text := fmt.Sprintf("%s: none of %d decisions about an enabled namespace changes", step, len(expected))
	if !actual.Equal(expected) {
		lost, added := sets.List(expected.Difference(actual)), sets.List(actual.Difference(expected))
		text += fmt.Sprintf(" (before: %q; now: %q)", lost, added)
	}
	r.Check(actual.Equal(expected), text)
}
