// Package scenarios_test runs rook-clusterset on a real API server, with Rook and an MCS implementation or a load
// balancer.
//
// A scenario proves that the parts work together. Unit tests and the simulation prove the decisions.
package scenarios_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/audit"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// mainScenarios are those that -short runs.
var mainScenarios = []string{"TestNewCluster", "TestWebhookOutage", "TestMigration"}

const (
	// atOnce is how many scenarios run at a time: enough to use two cores.
	atOnce = 3
	// alone is the weight of a scenario that stops the replicas.
	alone = atOnce
)

// stage is a World that scenarios share, each with a namespace of its own.
type stage struct {
	*world.World
	// options returns what the World installs.
	options func() world.Options
	// namespaces is how many namespaces the installation names, and used how many of them scenarios have taken.
	namespaces int32
	used       atomic.Int32
	slots      *semaphore.Weighted
	begun      sync.Once
}

// submariner019 selects the older release. TestInstallation always runs with it, so one run covers both.
var submariner019 = flag.Bool("submariner-0.19", false, "run the scenarios with Submariner 0.19 instead of 0.24")

var (
	shared = &stage{options: defaultOptions, namespaces: 36, slots: semaphore.NewWeighted(atOnce)}
	// damaged is the stage of TestLostState. Its parts remove the CRD and mostly wait, so they would block all other
	// scenarios.
	damaged = &stage{options: defaultOptions, namespaces: 8, slots: semaphore.NewWeighted(atOnce)}
	// The other stages take the slots of shared, so that no more scenarios run at a time.
	routed        = &stage{options: routedOptions, namespaces: 16, slots: shared.slots}
	delegated     = &stage{options: delegatedOptions, namespaces: 4, slots: shared.slots}
	withFallback  = &stage{options: fallbackOptions, namespaces: 4, slots: shared.slots}
	withOtherUser = &stage{options: fallbackOptions, namespaces: 4, slots: shared.slots}
	// monitored is the stage of TestMonitoring. The faults of other scenarios would fire alerts.
	monitored = &stage{options: monitoredOptions, namespaces: 4, slots: shared.slots}

	stages = []*stage{shared, damaged, routed, delegated, withFallback, withOtherUser, monitored}
)

func defaultOptions() world.Options {
	return world.Options{
		// An address that is never allocated twice shows every change.
		MCS: &mcsstandin.Options{Release: submarinerRelease(), FreshAddresses: true},
		// Fallback Services would hide the states that these scenarios provoke. The other stages have them.
		Settings: install.Settings{Fallback: install.Fallback{Enabled: new(false)}},
	}
}

func submarinerRelease() mcsstandin.Release {
	if *submariner019 {
		return mcsstandin.V019
	}
	return mcsstandin.V024
}

// managerFlags shorten the waits of the manager that no scenario needs.
var managerFlags = []string{"--hold=5s", "--orphan-grace=5s", "--migrate-settle=300ms"}

func TestMain(m *testing.M) {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	// A scenario that waits for slots must not block others.
	if err := flag.Set("test.parallel", "100"); err != nil {
		panic(err)
	}
	if *inNetworkNamespace {
		// The parent process compares the rights, also those that this one uses.
		os.Exit(m.Run())
	}
	auditLogs, err := audit.Enable()
	if err != nil {
		panic(err)
	}
	code := m.Run()
	printTimes()
	var faults []string
	for _, s := range stages {
		faults = append(faults, s.end()...)
	}
	for _, fault := range append(faults, compareRights(auditLogs, code == 0 && runsAll())...) {
		fmt.Fprintln(os.Stderr, fault)
		code = 1
	}
	os.Exit(code)
}

// end stops the World and returns the faults that no scenario noticed.
func (s *stage) end() (faults []string) {
	if s.World == nil {
		return nil
	}
	for _, err := range s.Plane.EndedReplicas() {
		faults = append(faults, "a replica ended by itself: "+err.Error())
	}
	if err := s.Stop(); err != nil {
		faults = append(faults, "stop the control plane of the scenarios: "+err.Error())
	}
	s.World = nil
	return faults
}

// endWith stops the World when the test ends, to free its memory. No other test may use the stage.
func (s *stage) endWith(t *testing.T) {
	t.Helper()
	t.Cleanup(func() { require.Empty(t, s.end()) })
}

// enter waits until the test may run. The first test starts the World, which outlives it.
func (s *stage) enter(t *testing.T, weight int64) {
	t.Helper()
	waitForSlots(t, s.slots, weight)
	s.begun.Do(func() {
		ctx := context.WithoutCancel(t.Context())
		options := s.options()
		options.Args = slices.Concat(managerFlags, options.Args)
		options.Settings.Namespaces = append(options.Settings.Namespaces, deniedNamespace)
		for i := range s.namespaces {
			options.Settings.Namespaces = append(options.Settings.Namespaces, fmt.Sprint("rook-", i+1))
		}
		w, err := world.StartWith(ctx, options)
		require.NoError(t, err)
		s.World = w
		// The pods of the Deployment only make it ready. The replicas are processes.
		require.NoError(t, ceph.RunKubelet(ctx, w.Plane.Client, controlplane.Namespace, rookstandin.DefaultNodes))
	})
	require.NotNil(t, s.World, "the control plane did not start")
	watchReplicas(t, s.Plane)
}

// deniedNamespace has a name from which Submariner exports nothing.
const deniedNamespace = "openshift-rook"

// nextNamespace returns an unused namespace that the installation names.
func (s *stage) nextNamespace(t *testing.T) string {
	t.Helper()
	number := s.used.Add(1)
	require.LessOrEqual(t, number, s.namespaces, "give the stage more namespaces")
	return fmt.Sprint("rook-", number)
}

// watchReplicas fails the test if a replica ends by itself, and keeps the logs of all replicas if the test fails.
func watchReplicas(t *testing.T, plane *controlplane.Plane) {
	t.Helper()
	t.Cleanup(func() {
		for _, err := range plane.EndedReplicas() {
			t.Errorf("a replica ended by itself: %v", err)
		}
		if !t.Failed() {
			return
		}
		dir, err := plane.KeepLogs(t.Name())
		if err != nil {
			t.Errorf("the logs of the replicas are lost: %v", err)
			return
		}
		t.Logf("the logs of the replicas are in %s", dir)
	})
}

// abort ends all waits of this process with an error, when a program has died that they depend on.
var aborted, abort = context.WithCancelCause(context.Background())

// waitUntil returns once the condition holds. A slow machine makes it wait longer; only a hang or abort ends it.
func waitUntil(t *testing.T, what string, holds func() bool) {
	t.Helper()
	began := time.Now()
	for {
		require.NoError(t, context.Cause(aborted), "waiting until %s", what)
		asked := time.Now()
		if holds() {
			return
		}
		require.Less(t, time.Since(began), process.HangTimeout, "waiting until %s", what)
		// On a busy machine, the checks would otherwise take the CPU time from what they wait for.
		time.Sleep(50*time.Millisecond + min(2*time.Since(asked), time.Second))
	}
}
