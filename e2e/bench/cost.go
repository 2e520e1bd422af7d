package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// Limits of the cost: the growth of CPU time as a ratio, resident memory in MiB, and the growth of the live heap for
// unrelated objects in percent.
const (
	maxGrowth   = 1.5
	maxResident = 96
	maxAdded    = 5
	// maxCalls limits the calls of the webhook per update.
	maxCalls = 0.1
)

// Indexes of the two replicas.
const leader, other = 0, 1

const osdsPerCostNode = 10

// cost is the result for one size of a cluster.
type cost struct {
	osds int
	// empty is the usage of both replicas before the first OSD, and full the usage at the end. created and updated have
	// the CPU time per OSD for the creation and for an update.
	empty, full, created, updated []measure.Usage
	took                          time.Duration
	restartedUsage                measure.Usage
	// calls is the number of calls of the webhook per update.
	calls     float64
	unrelated []added
}

// measureCost measures clusters of all sizes, each in its own control plane.
func measureCost(ctx context.Context, s sizes, r *measure.Report) error {
	var costs []cost
	for i, osds := range s.sizes {
		unrelated := 0
		if i == len(s.sizes)-1 {
			unrelated = s.unrelated
		}
		c, err := costOf(ctx, osds, unrelated, s.settle, r)
		if err != nil {
			return fmt.Errorf("with %d OSDs: %w", osds, err)
		}
		costs = append(costs, c)
	}
	reportCost(r, costs, s)
	return nil
}

func costOf(ctx context.Context, osds, unrelated int, settle time.Duration, r *measure.Report) (c cost, err error) {
	w, err := world.StartWith(ctx, world.Options{
		MCS: &mcsstandin.Options{}, Settings: install.Settings{Namespaces: []string{"rook-ceph"}},
	})
	if err != nil {
		return cost{}, err
	}
	defer func() { err = errors.Join(err, w.Stop()) }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pair, err := measure.Elected(ctx, w.Replicas)
	if err != nil {
		return cost{}, err
	}
	// The API server uses one connection to the webhook. It must lead to the leader, which has the most work.
	w.Plane.Serve(pair[leader])
	cluster, err := measure.NewClusterWithMons(ctx, w, "rook-ceph")
	if err != nil {
		return cost{}, err
	}
	if c, err = createOSDs(ctx, cluster, pair, osds, settle); err != nil {
		return cost{}, err
	}
	fmt.Fprintf(r.Out, "%d OSDs in %s: CPU time of the leader %s per OSD and %s per update, resident memory %s\n", osds,
		measure.Seconds(c.took), measure.Milliseconds(c.created[leader].CPU),
		measure.Milliseconds(c.updated[leader].CPU), measure.Mebibytes(c.full[leader].Resident))
	if c.restartedUsage, err = restartedUsage(ctx, w.Plane, settle); err != nil {
		return cost{}, err
	}
	if unrelated > 0 {
		c.unrelated, err = addUnrelated(ctx, cluster, pair, unrelated)
	}
	return c, err
}

func createOSDs(
	ctx context.Context, cluster *measure.Cluster, pair []*controlplane.Replica, osds int, settle time.Duration,
) (cost, error) {
	c := cost{osds: osds}
	nodes := measure.NodesOf(osds, osdsPerCostNode)
	if err := runKubelets(ctx, cluster, nodes); err != nil {
		return cost{}, err
	}
	var err error
	if c.empty, err = measure.WaitIdle(ctx, 0, pair...); err != nil {
		return cost{}, err
	}
	started := time.Now()
	if err := cluster.Provision(ctx, nodes); err != nil {
		return cost{}, err
	}
	c.took = time.Since(started)
	created, err := measure.WaitIdle(ctx, 0, pair...)
	if err != nil {
		return cost{}, err
	}
	if err := cluster.EveryOSDAdvertises(ctx, osds); err != nil {
		return cost{}, err
	}
	before, err := measure.Admissions(ctx, pair...)
	if err != nil {
		return cost{}, err
	}
	for _, n := range nodes {
		for _, id := range n.OSDs {
			if _, err := cluster.UpdateOSD(ctx, n.Name, id); err != nil {
				return cost{}, err
			}
		}
	}
	updated, err := measure.WaitIdle(ctx, 0, pair...)
	if err != nil {
		return cost{}, err
	}
	after, err := measure.Admissions(ctx, pair...)
	if err != nil {
		return cost{}, err
	}
	c.calls = (after - before) / float64(osds)
	if err := cluster.EveryOSDAdvertises(ctx, osds); err != nil {
		return cost{}, err
	}
	c.created, c.updated = cpuPerOSD(created, c.empty, osds), cpuPerOSD(updated, created, osds)
	// Go returns unused memory to the system with a delay.
	c.full, err = measure.WaitIdle(ctx, settle, pair...)
	return c, err
}

func runKubelets(ctx context.Context, c *measure.Cluster, nodes []measure.Node) error {
	var simulated []rookstandin.Node
	for i, n := range nodes {
		simulated = append(simulated,
			rookstandin.Node{Name: n.Name, Address: fmt.Sprintf("192.168.%d.%d", i/250, 1+i%250)})
	}
	return ceph.RunKubelet(ctx, c.World.Plane.Client, c.Namespace, simulated)
}

// cpuPerOSD returns the CPU time per OSD since an earlier measurement.
func cpuPerOSD(now, before []measure.Usage, osds int) []measure.Usage {
	each := slices.Clone(now)
	for i := range each {
		each[i].CPU = (now[i].CPU - before[i].CPU) / time.Duration(osds)
	}
	return each
}

// restartedUsage returns the usage of a replica that starts with all objects in place.
func restartedUsage(ctx context.Context, plane *controlplane.Plane, settle time.Duration) (measure.Usage, error) {
	replica, err := plane.StartReplica(ctx, "restarted")
	if err != nil {
		return measure.Usage{}, err
	}
	u, err := measure.WaitIdle(ctx, settle, replica)
	if err := errors.Join(err, replica.Stop()); err != nil {
		return measure.Usage{}, err
	}
	return u[0], nil
}

func reportCost(r *measure.Report, costs []cost, s sizes) {
	rows := [][]string{
		{
			"OSDs", "total CPU time", "per new OSD", "per update without a change", "resident memory", "peak",
			"after a restart",
		},
		{"", "leader / other", "leader / other", "leader / other", "leader / other", "leader / other", ""},
	}
	both := func(format func(measure.Usage) string, u []measure.Usage) string {
		return format(u[leader]) + " / " + format(u[other])
	}
	resident := func(u measure.Usage) string { return measure.Mebibytes(u.Resident) }
	perOSD := func(u measure.Usage) string { return measure.Milliseconds(u.CPU) }
	row := func(osds int, u []measure.Usage, rest ...string) []string {
		return append([]string{
			strconv.Itoa(osds), both(func(u measure.Usage) string { return measure.Seconds(u.CPU) }, u), rest[0],
			rest[1],
			both(resident, u), both(func(u measure.Usage) string { return measure.Mebibytes(u.Highest) }, u),
		}, rest[2:]...)
	}
	rows = append(rows, row(0, costs[0].empty, "-", "-", "-"))
	for _, c := range costs {
		rows = append(rows,
			row(c.osds, c.full, both(perOSD, c.created), both(perOSD, c.updated), resident(c.restartedUsage)))
	}
	r.Table(fmt.Sprintf("Cost of two replicas (lowest memory in %s without changes)", s.settle), rows...)
	first, last := costs[0], costs[len(costs)-1]
	what := fmt.Sprintf("of the leader, ratio of %d OSDs to %d OSDs", last.osds, first.osds)
	r.CheckLimit("CPU time per new OSD "+what, ratio(last.created[leader].CPU, first.created[leader].CPU), maxGrowth,
		"")
	r.CheckLimit("CPU time per update without a change "+what,
		ratio(last.updated[leader].CPU, first.updated[leader].CPU), maxGrowth, "")
	for _, c := range costs {
		r.CheckLimit(fmt.Sprintf("calls of the webhook per update without a change, with %d OSDs", c.osds), c.calls,
			maxCalls, "")
	}
	for _, m := range []struct {
		of string
		measure.Usage
	}{
		{"the leader", last.full[leader]},
		{"the other replica", last.full[other]},
		{"a restarted replica", last.restartedUsage},
	} {
		r.CheckLimit(fmt.Sprintf("resident memory of %s with %d OSDs", m.of, last.osds),
			measure.InMebibytes(m.Resident), maxResident, " MiB")
	}
	reportUnrelated(r, last)
}

func ratio(a, b time.Duration) float64 { return float64(a) / float64(b) }
