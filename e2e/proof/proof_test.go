// Package proof_test tests rook-clusterset with real Ceph, in two Kubernetes clusters with the same pod and service
// networks. Only global IPs are routed between them. docs/testing.md describes the test.
package proof_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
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

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// proofVariable enables the test, which needs root and takes long.
const proofVariable = "ROOK_CLUSTERSET_PROOF"

// pointsVariable selects points by their names, separated by commas. All run if it is empty.
const pointsVariable = "ROOK_CLUSTERSET_POINTS"

// withoutVariable has the names of points that do not run, separated by commas.
const withoutVariable = "ROOK_CLUSTERSET_WITHOUT"

// keepClustersVariable keeps the clusters running after the last point, or after a failure.
const keepClustersVariable = "ROOK_CLUSTERSET_KEEP_CLUSTERS"

// cleanupTime is reserved for the cleanup.
const cleanupTime = 2 * time.Minute

// proof is the state of the test. Each point continues where the previous one ended.
type proof struct {
	report     *report
	paths      paths
	east, west *cluster
	// eastCeph and westCeph mirror each other. plain is not managed by rook-clusterset at first.
	eastCeph, westCeph, plain *cephCluster
	// moved has the mons that move in place.
	moved *cephCluster
	// data is the image of the PVC of this name.
	data disk
	// replacements is the time from the label of plain until Rook had replaced its third mon.
	replacements time.Duration
	// overlap names a point that runs beside the following ones, and the first point that waits for it.
	overlap struct{ point, until string }
}

// step is a point that has not run yet.
type step struct {
	name, text string
	run          func(context.Context, point)
}

func TestProof(t *testing.T) {
	p := newProof(t, "make e2e")
	// The migration mostly waits, and has a Ceph cluster of its own.
	p.overlap.point, p.overlap.until = "migrate-replace", "mirror-migrated"
	p.run(t, []step{
		{"clusters", "both clusters run, and rook-clusterset is installed", p.startClusters},
		{"ceph", "both Ceph clusters use global IPs", p.createCephClusters},
		{"peer-access", "a pod in west reads and writes in east at global IPs", p.reachEast},
		{"unmanaged", "a Ceph cluster without rook-clusterset is not reachable", p.failWithoutProduct},
		{"restart-pods", "pods restart at their global IPs without the webhook", p.restartPods},
		{"migrate-replace", "the unmanaged Ceph cluster is migrated while clients use it", p.migrate},
		{"connect", "connect mirrors a pool between the clusters", p.connectPool},
		{"failover", "a volume is protected, fails over and is mirrored back", p.mirrorImage},
		{"replace-mon", "Rook replaces a mon while a client continues", p.replaceMon},
		// It comes here, because replace-mon has replaced one of the three mons.
		{"renew-token", "connect repairs the mirror after all mons of east have other addresses", p.renewToken},
		{"mirror-migrated", "west mirrors the data of the migrated cluster", p.mirrorMigrated},
		{"unready-osd", "new clients read and write while a running OSD is not Ready", p.useUnreadyOSD},
		{"forced-failover", "a copy is promoted by force, and discarded again", p.forceAndResync},
		{"lose-globalnet", "local clients continue while Globalnet loses all addresses", p.loseGlobalnet},
		{"migrate-in-place", "three mons move to global IPs and back while clients use them", p.moveMons},
	})
}

// TestControls shows that Ceph needs all changes that admission makes. It runs without rook-clusterset.
func TestControls(t *testing.T) {
	p := newProof(t, "make e2e-controls")
	p.run(t, []step{
		{"clusters", "both clusters run, and east has a Ceph cluster", p.startWithoutProduct},
		{"simpler-ways", "simpler ways to set the address fail", p.trySimplerWays},
	})
}

// newProof prepares a run with Ceph 18, for the simulated Rook.
func newProof(t *testing.T, command string) *proof {
	t.Helper()
	return newRun(t, command, "proof", assets.Ceph)
}

// newRun skips the test unless a target of the Makefile runs it. Runs with different names can exist at the same time.
func newRun(t *testing.T, command, name string, ceph func(context.Context) (string, error)) *proof {
	t.Helper()
	if os.Getenv(proofVariable) == "" {
		t.Skipf("needs root and takes long: run %s, which sets %s", command, proofVariable)
	}
	require.Empty(t, node.Missing(), "missing on this machine")
	ctrl.SetLogger(logr.Discard())
	found := need(findPaths(t.Context(), name))(t)
	found.ceph = need(ceph(t.Context()))(t)
	return &proof{report: &report{started: time.Now()}, paths: found}
}

// run runs the steps until one fails, cleans up, and prints the report.
func (p *proof) run(t *testing.T, steps []step) (isInterrupted bool) {
	t.Helper()
	selected := need(pointsIn(os.Getenv(pointsVariable), steps))(t)
	omitted := need(pointsIn(os.Getenv(withoutVariable), steps))(t)
	require.NoError(t, p.cleanUp(), "clean up after an interrupted run")
	before := readMachine(t)
	// An interrupt or a timeout of the test ends the current point, but not the cleanup.
	ctx, end := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	if deadline, ok := t.Deadline(); ok {
		ctx, end = context.WithDeadline(ctx, deadline.Add(-cleanupTime))
	}
	defer func() {
		end()
		p.stop(t, before)
		p.report.print()
	}()

	// Each point needs the previous ones.
	ok := true
	var overlapping sync.WaitGroup
	for _, s := range steps {
		if s.name == p.overlap.until {
			overlapping.Wait()
			ok = !t.Failed()
		}
		excluded := len(selected) > 0 && !slices.Contains(selected, s.name)
		if !ok || excluded || slices.Contains(omitted, s.name) {
			p.report.skip(s.name, s.text)
			continue
		}
		run := func() bool {
			return p.report.run(t, s.name, s.text, func(pt point) {
				pt.Cleanup(func() { p.logJournals(pt) })
				s.run(ctx, pt)
			})
		}
		if s.name == p.overlap.point {
			overlapping.Go(func() { run() })
		} else {
			ok = run()
		}
	}
	overlapping.Wait()
	if os.Getenv(keepClustersVariable) != "" {
		p.keepClusters(ctx, point{T: t, report: p.report})
	}
	return ctx.Err() != nil
}

// pointsIn returns the names in a comma-separated list. If one of them isn't the name of a step, the error lists the
// valid names.
func pointsIn(list string, steps []step) ([]string, error) {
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
func (p *proof) keepClusters(ctx context.Context, pt point) {
	p.report.print()
	fmt.Printf("\nThe clusters run until Ctrl-C. To look at them, run this in another terminal:\n"+
		"  export KUBECONFIG=%s PATH=%s:$PATH\n  kubectl --context east get pods -A\n",
		p.kubeconfig(ctx, pt), p.terminal(ctx, pt).dir)
	<-ctx.Done()
}

// clusters returns the Kubernetes clusters that were started.
func (p *proof) clusters() []*cluster {
	return slices.DeleteFunc([]*cluster{p.east, p.west}, func(c *cluster) bool { return c == nil })
}

// startClusters starts both clusters, connects them and installs rook-clusterset.
func (p *proof) startClusters(ctx context.Context, pt point) {
	p.startClusterset(ctx, pt)
	installed := time.Now()
	_, _, err := both(func(i int, m member) (*cluster, error) {
		c := p.clusters()[i]
		return c, c.install(ctx, install.Settings{
			Namespaces: []string{cephNamespace, plainNamespace, movedNamespace},
			Fallback:   install.Fallback{CIDRs: []string{m.global}},
		})
	})
	require.NoError(pt, err)
	pt.logf("after the installation, all replicas are Ready after %.0fs", time.Since(installed).Seconds())
}

// startClusterset starts both clusters, and connects them with the simulated Submariner.
func (p *proof) startClusterset(ctx context.Context, pt point) {
	started := time.Now()
	var err error
	p.east, p.west, err = both(func(_ int, m member) (*cluster, error) {
		c, err := startNode(ctx, m.id, p.paths, node.Options{})
		if err == nil {
			c.linkEnd = m.linkEnd(c.node)
		}
		return c, err
	})
	require.NoError(pt, err)
	pt.logf("both nodes are Ready after %.0fs, with pods in 10.244.0.0/24 and Services in 10.96.0.0/16",
		time.Since(started).Seconds())
	require.NoError(pt, connect(ctx, p.east.linkEnd, p.west.linkEnd))

	for i, c := range p.clusters() {
		require.NoError(pt, mcsstandin.Install(c.node.Config, mcsstandin.V024.MCSVersions()))
		require.NoError(pt, c.startSubmariner(ctx, members[i]))
	}
	mcsstandin.Join(p.east.mcs, p.west.mcs)
}

// both runs a function for both clusters in parallel. It returns the results even after an error, so that they can be
// cleaned up.
func both[T any](do func(i int, m member) (T, error)) (east, west T, err error) {
	var results [2]T
	var group errgroup.Group
	for i, m := range members {
		group.Go(func() (err error) {
			results[i], err = do(i, m)
			return err
		})
	}
	err = group.Wait()
	return results[0], results[1], err
}

// need returns a function that fails the test on an error, or else returns the value: need(f())(t).
func need[T any](value T, err error) func(t require.TestingT) T {
	return func(t require.TestingT) T {
		require.NoError(t, err)
		return value
	}
}

// stop stops everything, and checks that nothing is left.
func (p *proof) stop(t *testing.T, before machine) {
	const text = "no process, mount, namespace, loop device, cgroup or iptables rule is left"
	p.report.run(t, "cleanup", text, func(pt point) {
		for _, c := range []*cephCluster{p.eastCeph, p.westCeph, p.plain, p.moved} {
			if c != nil && c.operator != nil {
				c.operator.Wait()
			}
		}
		var failures []error
		for _, c := range []*cluster{p.east, p.west} {
			if c != nil && c.mcs != nil {
				c.stopSubmariner()
			}
			if c != nil && c.node != nil {
				failures = append(failures, c.node.Stop())
			}
		}
		require.NoError(pt, errors.Join(append(failures, p.removeRoutedNetwork())...))
		require.NoError(pt, os.RemoveAll(p.paths.root))
		for _, id := range clusterIDs {
			require.Empty(pt, node.Leftovers(p.paths.dir(id), p.paths.name(id)))
		}
		require.Empty(pt, readMachine(pt.T).withoutOtherRuns(p.paths).without(before))
		pt.logf("the machine is in its previous state")
	})
}

// logJournals logs what Rook did and the state of its pods, if the point failed.
func (p *proof) logJournals(pt point) {
	if !pt.Failed() {
		return
	}
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph, p.plain, p.moved} {
		if c != nil {
			pt.Logf("%s:\n%s", c.name, c.journal())
		}
	}
}

// clusterIDs has the names that a cluster of any run can have.
var clusterIDs = []string{"east", "west", "apps"}

func (p *proof) cleanUp() error {
	var failures []error
	for _, id := range clusterIDs {
		failures = append(failures, node.CleanUp(p.paths.dir(id), p.paths.name(id)))
	}
	if err := errors.Join(failures...); err != nil {
		// Another run or a mount can still use the directory.
		return err
	}
	return errors.Join(p.removeRoutedNetwork(), os.RemoveAll(p.paths.root))
}

// global asserts that an address is the allocated global IP of a Service.
func (c *cephCluster) global(t require.TestingT, service string, address netip.Addr) {
	allocated, ok := c.globalIP(c.namespace, service)
	require.True(t, ok, "%s has no global IP in %s", service, c.name)
	require.Equal(t, allocated.String(), address.String(), "address of %s in %s", service, c.name)
	require.True(t, c.cluster.global.Contains(address), "%s is not in %s", address, c.cluster.global)
}

func join(texts []string) string { return strings.Join(texts, ", ") }
