// Package rig is what the suites with real nodes share. It starts Kubernetes clusters, runs a test as a list of named
// steps, and checks the Ceph clusters in them. e2e/README.md describes the suites.
package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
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

// keepClustersVariable keeps the clusters running after the last step, or after a failure.
const keepClustersVariable = "ROOK_CLUSTERSET_KEEP_CLUSTERS"

// Rig is the state of a test. Each step continues where the previous one ended.
type Rig struct {
	*Runner

	Paths      Paths
	East, West *Cluster
	// EastCeph and WestCeph mirror each other. Plain is not managed by rook-clusterset at first.
	EastCeph, WestCeph, Plain *CephCluster
	// Moved has the mons that move.
	Moved *CephCluster
	// Data is the image of the PVC of this name.
	Data Disk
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
	p := &Rig{Runner: NewRunner(), Paths: found}
	p.Diagnose = p.logJournals
	return p
}

// Run runs the steps until one fails, cleans up, and prints the report.
func (p *Rig) Run(t *testing.T, steps []Step) (isInterrupted bool) {
	t.Helper()
	require.NoError(t, p.cleanUp(), "clean up after an interrupted run")
	before := ReadMachine(t)
	defer func() {
		p.stop(t, before)
		p.Report.Print()
	}()
	return p.RunSteps(t, steps, func(ctx context.Context, st T) {
		if os.Getenv(keepClustersVariable) != "" {
			p.keepClusters(ctx, st)
		}
	})
}

// watchNodes ends the test as soon as a program of a cluster has died.
func (p *Rig) watchNodes(ctx context.Context, st T) {
	for _, c := range p.Clusters() {
		st.AbortOn(ctx, c.Node.Died)
	}
}

// keepClusters waits for an interrupt.
func (p *Rig) keepClusters(ctx context.Context, st T) {
	p.Report.Print()
	fmt.Printf("\nThe clusters run until Ctrl-C. To look at them, run this in another terminal:\n"+
		"  export KUBECONFIG=%s PATH=%s:$PATH\n  kubectl --context east get pods -A\n",
		p.Kubeconfig(ctx, st), p.Terminal(ctx, st).Dir)
	<-ctx.Done()
}

// Clusters returns the Kubernetes clusters that were started.
func (p *Rig) Clusters() []*Cluster {
	return slices.DeleteFunc([]*Cluster{p.East, p.West}, func(c *Cluster) bool { return c == nil })
}

// StartClusterset starts both clusters, and connects them with the simulated Submariner.
func (p *Rig) StartClusterset(ctx context.Context, st T) {
	started := time.Now()
	var err error
	p.East, p.West, err = Both(func(_ int, m Member) (*Cluster, error) {
		c, err := startNode(ctx, m.ID, p.Paths, node.Options{})
		if err == nil {
			c.LinkEnd = m.linkEnd(c.Node)
		}
		return c, err
	})
	require.NoError(st, err)
	p.watchNodes(ctx, st)
	st.Notef("both nodes are Ready after %.0fs, with pods in 10.244.0.0/24 and Services in 10.96.0.0/16",
		time.Since(started).Seconds())
	require.NoError(st, connect(ctx, p.East.LinkEnd, p.West.LinkEnd))

	for i, c := range p.Clusters() {
		require.NoError(st, mcsstandin.Install(c.API.Config, mcsstandin.V024.MCSVersions()))
		require.NoError(st, c.StartSubmariner(ctx, Members[i]))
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
	p.Report.run(t, "cleanup", text, func(st T) {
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
		require.NoError(st, errors.Join(append(failures, p.removeRoutedNetwork())...))
		require.NoError(st, os.RemoveAll(p.Paths.root))
		for _, id := range clusterIDs {
			require.Empty(st, node.Leftovers(p.Paths.dir(id), p.Paths.Name(id)))
		}
		require.Empty(st, ReadMachine(st.T).withoutOtherRuns(p.Paths).Without(before))
		st.Notef("the machine is in its previous state")
	})
}

func (p *Rig) logJournals(st T) { LogJournals(st, p.EastCeph, p.WestCeph, p.Plain, p.Moved) }

// LogJournals logs what Rook did and the state of its pods. It ignores clusters that are nil.
func LogJournals(st T, clusters ...*CephCluster) {
	for _, c := range clusters {
		if c != nil {
			st.Logf("%s:\n%s", c.Name, c.journal())
		}
	}
}

// clusterIDs has the names that a cluster of any run can have.
var clusterIDs = []string{"east", "west", "apps"}

// CleanUp removes what is left of an earlier run with this name.
func CleanUp(run string) error { return (&Rig{Paths: Paths{root: RunDir(run)}}).cleanUp() }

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
