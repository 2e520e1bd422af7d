// Package rig is what the suites proof and rook share. It starts Kubernetes clusters with real nodes, runs a test as a
// list of named points, and checks the Ceph clusters in them. e2e/README.md describes both suites.
package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// EnableVariable enables the tests, which need root and take long.
const EnableVariable = "ROOK_CLUSTERSET_PROOF"

// pointsVariable selects points by their names, separated by commas. All run if it is empty.
const pointsVariable = "ROOK_CLUSTERSET_POINTS"

// keepClustersVariable keeps the clusters running after the last point, or after a failure.
const keepClustersVariable = "ROOK_CLUSTERSET_KEEP_CLUSTERS"

// cleanupTime is reserved for the cleanup.
const cleanupTime = 2 * time.Minute

// Rig is the state of a test. Each point continues where the previous one ended.
type Rig struct {
	Report     *Report
	Paths      Paths
	East, West *Cluster
	// EastCeph and WestCeph mirror each other. Plain is not managed by rook-clusterset at first.
	EastCeph, WestCeph, Plain *CephCluster
	// Moved has the mons that move.
	Moved *CephCluster
	// Data is the image of the PVC of this name.
	Data Disk
	// Overlap names a point that runs beside the following ones, and the first point that waits for it.
	Overlap struct{ Point, Until string }
}

// Step is a point that has not run yet.
type Step struct {
	name, text string
	run        func(context.Context, Point)
}

// NewStep returns a point. The name selects it in POINTS, and the text says what it shows.
func NewStep(name, text string, run func(context.Context, Point)) Step {
	return Step{name: name, text: text, run: run}
}

// New skips the test unless a target of the Makefile runs it. Runs with different names can exist at the same time.
func New(t *testing.T, command, name string, ceph func(context.Context) (string, error)) *Rig {
	t.Helper()
	if os.Getenv(EnableVariable) == "" {
		t.Skipf("needs root and takes long: run %s, which sets %s", command, EnableVariable)
	}
	require.Empty(t, node.Missing(), "missing on this machine")
	ctrl.SetLogger(logr.Discard())
	found := Need(findPaths(t.Context(), name))(t)
	found.ceph = Need(ceph(t.Context()))(t)
	return &Rig{Report: &Report{started: time.Now()}, Paths: found}
}

// Run runs the steps until one fails, cleans up, and prints the report.
func (p *Rig) Run(t *testing.T, steps []Step) (isInterrupted bool) {
	t.Helper()
	selected := Need(pointsIn(os.Getenv(pointsVariable), steps))(t)
	require.NoError(t, p.cleanUp(), "clean up after an interrupted run")
	before := ReadMachine(t)
	// An interrupt or a timeout of the test ends the current point, but not the cleanup.
	ctx, end := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	if deadline, ok := t.Deadline(); ok {
		ctx, end = context.WithDeadline(ctx, deadline.Add(-cleanupTime))
	}
	abort := func(cause error) {
		t.Error(cause)
		end()
	}
	defer func() {
		end()
		p.stop(t, before)
		p.Report.print()
	}()

	// Each point needs the previous ones.
	ok := true
	var overlapping sync.WaitGroup
	for _, s := range steps {
		if s.name == p.Overlap.Until {
			overlapping.Wait()
			ok = !t.Failed()
		}
		excluded := len(selected) > 0 && !slices.Contains(selected, s.name)
		if !ok || excluded {
			p.Report.skip(s.name, s.text)
			continue
		}
		run := func() bool {
			return p.Report.run(t, s.name, s.text, func(pt Point) {
				pt.Cleanup(func() { p.logJournals(pt) })
				pt.Abort = abort
				s.run(ctx, pt)
			})
		}
		if s.name == p.Overlap.Point {
			overlapping.Go(func() { run() })
		} else {
			ok = run()
		}
	}
	overlapping.Wait()
	if os.Getenv(keepClustersVariable) != "" {
		p.keepClusters(ctx, Point{T: t, Report: p.Report})
	}
	return ctx.Err() != nil
}

// pointsIn returns the names in a comma-separated list. If one of them isn't the name of a step, the error lists the
// valid names.
func pointsIn(list string, steps []Step) ([]string, error) {
	if list == "" {
		return nil, nil
	}
	var known []string
	for _, s := range steps {
		known = append(known, s.name)
	}
	names := strings.Split(list, ",")
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("this test has no point %q; its points are %s", name, strings.Join(known, ", "))
		}
	}
	return names, nil
}

// keepClusters waits for an interrupt.
func (p *Rig) keepClusters(ctx context.Context, pt Point) {
	p.Report.print()
	fmt.Printf("\nThe clusters run until Ctrl-C. To look at them, run this in another terminal:\n"+
		"  export KUBECONFIG=%s PATH=%s:$PATH\n  kubectl --context east get pods -A\n",
		p.kubeconfig(ctx, pt), p.Terminal(ctx, pt).Dir)
	<-ctx.Done()
}

// Clusters returns the Kubernetes clusters that were started.
func (p *Rig) Clusters() []*Cluster {
	return slices.DeleteFunc([]*Cluster{p.East, p.West}, func(c *Cluster) bool { return c == nil })
}

// StartClusterset starts both clusters, and connects them with the simulated Submariner.
func (p *Rig) StartClusterset(ctx context.Context, pt Point) {
	started := time.Now()
	var err error
	p.East, p.West, err = Both(func(_ int, m Member) (*Cluster, error) {
		c, err := startNode(ctx, m.ID, p.Paths, node.Options{})
		if err == nil {
			c.LinkEnd = m.linkEnd(c.Node)
		}
		return c, err
	})
	require.NoError(pt, err)
	pt.Notef("both nodes are Ready after %.0fs, with pods in 10.244.0.0/24 and Services in 10.96.0.0/16",
		time.Since(started).Seconds())
	require.NoError(pt, connect(ctx, p.East.LinkEnd, p.West.LinkEnd))

	for i, c := range p.Clusters() {
		require.NoError(pt, mcsstandin.Install(c.Node.Config, mcsstandin.V024.MCSVersions()))
		require.NoError(pt, c.StartSubmariner(ctx, Members[i]))
	}
	mcsstandin.Join(p.East.MCS, p.West.MCS)
}

// Both runs a function for both clusters in parallel. It returns the results even after an error, so that they can be
// cleaned up.
func Both[T any](do func(i int, m Member) (T, error)) (east, west T, err error) {
	var results [2]T
	var group errgroup.Group
	for i, m := range Members {
		group.Go(func() (err error) {
			results[i], err = do(i, m)
			return err
		})
	}
	err = group.Wait()
	return results[0], results[1], err
}

// Need returns a function that fails the test on an error, or else returns the value: Need(f())(t).
func Need[T any](value T, err error) func(t require.TestingT) T {
	return func(t require.TestingT) T {
		require.NoError(t, err)
		return value
	}
}

// stop stops everything, and checks that nothing is left.
func (p *Rig) stop(t *testing.T, before Machine) {
	const text = "no process, mount, namespace, loop device, cgroup or iptables rule is left"
	p.Report.run(t, "cleanup", text, func(pt Point) {
		for _, c := range []*CephCluster{p.EastCeph, p.WestCeph, p.Plain, p.Moved} {
			if c != nil && c.Operator != nil {
				c.Operator.Wait()
			}
		}
		var failures []error
		for _, c := range []*Cluster{p.East, p.West} {
			if c != nil && c.MCS != nil {
				c.StopSubmariner()
			}
			if c != nil && c.Node != nil {
				failures = append(failures, c.Node.Stop())
			}
		}
		require.NoError(pt, errors.Join(append(failures, p.removeRoutedNetwork())...))
		require.NoError(pt, os.RemoveAll(p.Paths.root))
		for _, id := range clusterIDs {
			require.Empty(pt, node.Leftovers(p.Paths.dir(id), p.Paths.Name(id)))
		}
		require.Empty(pt, ReadMachine(pt.T).withoutOtherRuns(p.Paths).Without(before))
		pt.Notef("the machine is in its previous state")
	})
}

// logJournals logs what Rook did and the state of its pods, if the point failed.
func (p *Rig) logJournals(pt Point) {
	if !pt.Failed() {
		return
	}
	for _, c := range []*CephCluster{p.EastCeph, p.WestCeph, p.Plain, p.Moved} {
		if c != nil {
			pt.Logf("%s:\n%s", c.Name, c.journal())
		}
	}
}

// clusterIDs has the names that a cluster of any run can have.
var clusterIDs = []string{"east", "west", "apps"}

func (p *Rig) cleanUp() error {
	var failures []error
	for _, id := range clusterIDs {
		failures = append(failures, node.CleanUp(p.Paths.dir(id), p.Paths.Name(id)))
	}
	if err := errors.Join(failures...); err != nil {
		// Another run or a mount can still use the directory.
		return err
	}
	return errors.Join(p.removeRoutedNetwork(), os.RemoveAll(p.Paths.root))
}

// Join separates the texts with commas.
func Join(texts []string) string { return strings.Join(texts, ", ") }
