package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

type attack struct {
	name string
	// run runs the attack and describes its result.
	run func(ctx context.Context, e *environment) (string, error)
	// withLoad is set if Rook updates OSDs during the attack. Then no call of the API server may fail.
	withLoad bool
	// long attacks are excluded by -short.
	long bool
}

const sampleInterval = 50 * time.Millisecond

// peak is the resident memory of the replicas before an attack, and its maximum.
type peak struct{ before, highest int64 }

// watch reads the memory of all replicas, including new ones, until ctx ends.
func (p *peak) watch(ctx context.Context, pods *pods) {
	for ctx.Err() == nil {
		for _, pod := range pods.replicas() {
			u, err := measure.UsageOf(pod)
			if err != nil {
				// The replica has ended.
				continue
			}
			// The kernel also records peaks between two samples.
			p.highest = max(p.highest, u.Resident, u.Highest)
			p.before = cmp.Or(p.before, u.Resident)
		}
		_ = measure.Pause(ctx, sampleInterval)
	}
}

// memory runs the attacks on replicas that manage 25 OSDs.
func (r *run) memory(ctx context.Context) (err error) {
	env, err := newEnvironment(ctx, r.rate, false,
		slices.Concat(heldNamespaces, []string{"large-endpoints", "enabled"})...)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, env.stop()) }()
	rows := [][]string{{"attack", "duration", "memory before", "peak", "limit", "result"}}
	var checks []func()
	for _, a := range attacks() {
		if r.Short && a.long || !r.isSelected(a.name) {
			continue
		}
		// New replicas have no memory left from the previous attack.
		if err := roll()(ctx, env, nil); err != nil {
			return fmt.Errorf("replace the replicas: %w", err)
		}
		if err := env.pods.waitReady(ctx); err != nil {
			return err
		}
		for _, replica := range env.pods.replicas() {
			// The value 5 resets the kernel's high-water mark for the memory of a process.
			if err := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", replica.PID()), []byte("5"), 0o200); err != nil {
				return fmt.Errorf("reset the high-water mark of a replica: %w", err)
			}
		}
		var calls faultResult
		if a.withLoad {
			a.run = besideLoad(a, &calls)
		}
		var p peak
		started := time.Now()
		result, err := env.runAttack(ctx, &p, a)
		if err != nil {
			return fmt.Errorf("%s: %w", a.name, err)
		}
		row := []string{
			a.name, measure.Seconds(time.Since(started)), measure.Mebibytes(p.before), measure.Mebibytes(p.highest),
			fmt.Sprintf("%d MiB", maxResident), result,
		}
		fmt.Fprintln(r.Out, row)
		rows = append(rows, row)
		checks = append(checks, func() {
			r.CheckLimit("resident memory, "+a.name, measure.InMebibytes(p.highest), maxResident, " MiB")
			if a.withLoad {
				r.checkCalls(calls)
			}
		})
	}
	r.Table("Attacks on the memory of a replica (the largest value of all replicas)", rows...)
	for _, check := range checks {
		check()
	}
	return nil
}

// besideLoad returns a function that runs the attack while Rook writes, and stores the results of the writes in calls.
func besideLoad(a attack, calls *faultResult) func(context.Context, *environment) (string, error) {
	return func(ctx context.Context, e *environment) (result string, err error) {
		inject := func(ctx context.Context, e *environment, _ *callCounts) (err error) {
			result, err = a.run(ctx, e)
			return err
		}
		// New OSDs would add to the memory, also in the attacks that follow.
		*calls, err = e.runFault(ctx, fault{name: a.name, inject: inject, onlyUpdates: true})
		return result, err
	}
}

// checkCalls checks that all writes of Rook were stored with the right address, and that no replica crashed.
func (r *run) checkCalls(o faultResult) {
	text := fmt.Sprintf("%s: of %d writes, %d failed, %d were not served, %d were rejected, %d had a wrong address",
		o.name, o.sent, o.failed, o.unserved, o.rejected, o.wrong)
	text += fmt.Sprintf("; the slowest took %s; %d restarts", measure.Seconds(o.slowest), o.restarts)
	if o.first != "" {
		text += fmt.Sprintf(" (%.300s)", o.first)
	}
	r.Check(o.ok() && o.restarts == 0, text)
}

func (e *environment) runAttack(ctx context.Context, p *peak, a attack) (string, error) {
	watchCtx, end := context.WithCancel(ctx)
	var group sync.WaitGroup
	group.Go(func() { p.watch(watchCtx, e.pods) })
	defer group.Wait()
	defer end()
	result, err := a.run(ctx, e)
	if err != nil {
		return "", err
	}
	// The replicas still process what they have received.
	return result, measure.Pause(ctx, after)
}

// maxResident is the limit for the resident memory of a replica, in MiB. Its container has a limit of 256 MiB.
const maxResident = 160

const (
	foreignDeployments = 240
	foreignArgs        = 1 << 20
	foreignWriters     = 8
	manyBodies         = 48
	stalledBodies      = 1500
	// maxStall is the time within which a replica must close all stalled bodies.
	maxStall = 15 * time.Second
)

func attacks() []attack {
	tooLarge, largest := 6_500_000, 3<<20
	return []attack{
		{name: "48 bodies of 6.5 MB at once", run: postAtOnce(manyBodies, tooLarge), long: true},
		{name: "48 bodies of 3 MiB at once", run: postAtOnce(manyBodies, largest)},
		{name: "1,500 bodies that stall", run: stallBodies, long: true},
		{name: "600 slow clients and 10,000 idle connections", run: stallAndIdle, withLoad: true, long: true},
		{name: "1,000 small reviews that each read a ConfigMap of 1 MB", run: readLargeConfigMap, long: true},
		{name: "1,000 small reviews that each read a Deployment of 1 MB", run: readLargeDeployment, long: true},
		{name: "48 YAML bodies with aliases", run: postYAML, long: true},
		{name: "500 new OSDs of 10 CephClusters, which never get addresses", run: holdWriters, long: true},
		{
			name: "240 Deployments with 1 MB of arguments in an unnamed namespace", run: addForeign("unnamed", nil),
			long: true,
		},
		{name: "240 more in an enabled namespace", run: addForeign("enabled", measure.Enabled())},
		{name: "200 reviews at once make a replica search them for Rook", run: searchForeign},
		{name: "a replica starts while they exist", run: startAnother, long: true},
	}
}

// addForeign creates Deployments that have the labels of an OSD but do not belong to Rook.
func addForeign(namespace string, labels map[string]string) func(context.Context, *environment) (string, error) {
	return func(ctx context.Context, e *environment) (string, error) {
		ns := &corev1.Namespace{}
		ns.Name, ns.Labels = namespace, labels
		if err := e.plane.Client.Create(ctx, ns); err != nil {
			return "", fmt.Errorf("create Namespace %s: %w", namespace, err)
		}
		if err := e.world.Bind(ctx, namespace); err != nil {
			return "", err
		}
		return "all stored", measure.CreateObjects(ctx, e.plane, foreignWriters, foreignDeployments,
			func(i int) client.Object {
				return foreignDeployment(namespace, i)
			})
	}
}

func foreignDeployment(namespace string, i int) *appsv1.Deployment {
	const argument = 1 << 10
	return measure.PausedDeployment(metav1.ObjectMeta{
		Namespace: namespace, Name: fmt.Sprintf("foreign-%d", i),
		Labels: map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": fmt.Sprint(i)},
	}, corev1.Container{
		Name: "osd", Image: "registry.example/osd:1",
		Args: slices.Repeat([]string{"--x=" + strings.Repeat("x", argument)}, foreignArgs/argument),
	})
}

// searchForeign sends reviews in the name of a ServiceAccount beside the foreign Deployments, which a replica reads to
// identify it.
func searchForeign(ctx context.Context, e *environment) (string, error) {
	const review = `{"kind":"AdmissionReview","apiVersion":"admission.k8s.io/v1","request":{"uid":"u",` +
		`"operation":"CREATE","namespace":"enabled","name":"rook-ceph-mon-endpoints",` +
		`"userInfo":{"username":"system:serviceaccount:enabled:other"},"kind":{"version":"v1","kind":"ConfigMap"},` +
		`"object":{"metadata":{"ownerReferences":[{"apiVersion":"ceph.rook.io/v1","kind":"CephCluster","name":"c",` +
		`"uid":"u","controller":true}]}}}}`
	return postEach(ctx, e, 200, "/mutate-mon-endpoints", "application/json", []byte(review))
}

// startAnother replaces a replica, like a rollout during the attack.
func startAnother(ctx context.Context, e *environment) (string, error) {
	old := e.pods.active()[0]
	started := time.Now()
	if err := e.pods.add(ctx); err != nil {
		return "", err
	}
	ready := fmt.Sprintf("ready after %s", measure.Seconds(time.Since(started)))
	return ready, e.pods.remove(old)
}
