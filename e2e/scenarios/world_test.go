// Package scenarios_test runs rook-clusterset with Rook and an MCS implementation on a real API server.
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
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/semaphore"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/rook-clusterset/rook-clusterset/e2e/audit"
	"github.com/rook-clusterset/rook-clusterset/e2e/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/world"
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
	slots *semaphore.Weighted
	begun sync.Once
}

// submariner019 selects the older release. TestInstallation always runs with it, so one run covers both.
var submariner019 = flag.Bool("submariner-0.19", false, "run the scenarios with Submariner 0.19 instead of 0.24")

// damaged is the stage of TestLostState. Its parts remove the CRD and mostly wait, so they would block all other
// scenarios.
var shared, damaged = &stage{slots: semaphore.NewWeighted(atOnce)}, &stage{slots: semaphore.NewWeighted(atOnce)}

// managerFlags shorten the waits of the manager that no scenario needs.
var managerFlags = []string{"--hold=5s", "--orphan-grace=5s", "--migrate-settle=300ms"}

func TestMain(m *testing.M) {
	flag.Parse()
	ctrl.SetLogger(logr.Discard())
	// A scenario that waits for slots must not block others.
	if err := flag.Set("test.parallel", "100"); err != nil {
		panic(err)
	}
	auditLogs, err := audit.Enable()
	if err != nil {
		panic(err)
	}
	code := m.Run()
	for _, fault := range slices.Concat(shared.end(), damaged.end(), compareRights(auditLogs, code == 0 && runsAll())) {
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
	return faults
}

// waitForSlots skips the test if -short excludes it, and returns when it may run.
func waitForSlots(t *testing.T, slots *semaphore.Weighted, weight int64) {
	t.Helper()
	if testing.Short() && !slices.Contains(mainScenarios, t.Name()) {
		t.Skip("not a main scenario")
	}
	t.Parallel()
	if weight == alone {
		// In the queue, it would block those that can run together. The wait has no limit, because it lasts for all
		// other scenarios.
		for !slots.TryAcquire(weight) {
			time.Sleep(50 * time.Millisecond)
		}
	} else {
		require.NoError(t, slots.Acquire(t.Context(), weight))
	}
	began := time.Now()
	t.Cleanup(func() {
		slots.Release(weight)
		t.Logf("ran for %s", time.Since(began).Round(100*time.Millisecond))
	})
}

// enter waits until the test may run. The first test starts the World, which outlives it.
func (s *stage) enter(t *testing.T, weight int64) {
	t.Helper()
	waitForSlots(t, s.slots, weight)
	s.begun.Do(func() {
		ctx := context.WithoutCancel(t.Context())
		release := mcsstandin.V024
		if *submariner019 {
			release = mcsstandin.V019
		}
		// An address that is never allocated twice shows every change.
		w, err := world.Start(ctx, mcsstandin.Options{Release: release, FreshAddresses: true}, managerFlags...)
		require.NoError(t, err)
		s.World = w
		// The pods of the Deployment only make it ready. The replicas are processes.
		require.NoError(t, ceph.RunKubelet(ctx, w.Plane.Client, controlplane.Namespace, rookstandin.DefaultNodes))
	})
	require.NotNil(t, s.World, "the control plane did not start")
	watchReplicas(t, s.Plane)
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

// waitUntil returns once the condition holds. A slow machine makes it wait longer; only a hang ends it.
func waitUntil(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for began := time.Now(); !holds(); time.Sleep(50 * time.Millisecond) {
		require.Less(t, time.Since(began), process.HangTimeout, "waiting until %s", what)
	}
}
