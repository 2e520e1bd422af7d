package rookstandin

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestModelWritesMatchARecording(t *testing.T) {
	ctx := t.Context()
	r := newReplay(t)
	r.manage("a", "b", "c")
	started := time.Now()
	m, err := NewModel(ctx, Options{
		Client: r.client, AssumePods: r.cluster.client, Nodes: []Node{{Name: "node-0", Address: "192.0.2.1"}},
		OSDs: []OSD{{ID: "0"}},
	})
	require.NoError(t, err)
	require.Error(t, m.Reconcile(ctx), "the first write is rejected")
	for range 10 {
		if m.NeedsReconcile() {
			require.NoError(t, m.Reconcile(ctx))
		}
		if r.stale.Load() {
			require.NoError(t, makeOwned(ctx, m.Client()))
			r.stale.Store(false)
		}
	}
	written := slices.DeleteFunc(reduce(r.recordedCalls()).writes, func(line string) bool {
		return strings.HasSuffix(line, " reload")
	})
	for _, line := range diff(readLines(t, "testdata/recordings/rook-1.20.6-new-cluster.writes"), written) {
		require.Regexp(t, allowed[1].line, line)
	}
	require.Greater(t, m.Elapsed(), time.Duration(0))
	t.Logf("%s in %s", m.Elapsed(), time.Since(started).Round(time.Millisecond))
}

func TestReadyEndsWithTheNextReconcile(t *testing.T) {
	s := newFakeCluster(t, nil)
	s.createCluster(t)
	var m *Model
	var phases []string
	m, err := NewModel(t.Context(), Options{Client: s.client, AssumePods: s.client, OnEntry: func(e Entry) {
		if e.Event == ReconcileSucceeded && len(phases) == 1 {
			require.NoError(t, makeOwned(t.Context(), m.Client()))
		}
		if e.Event == ReconcileSucceeded || e.Event == Loaded {
			phases = append(phases, textAt(s.cluster(t).Object, "status", "phase")+" "+m.Elapsed().String())
		}
	}})
	require.NoError(t, err)
	require.NoError(t, m.Reconcile(t.Context()))
	require.True(t, m.NeedsReconcile())
	require.NoError(t, m.Reconcile(t.Context()))
	require.Equal(t, []string{"Progressing 0s", "Ready 150ms", "Progressing 150ms", "Ready 300ms"}, phases)
}

// makeOwned creates and deletes an object that the CephCluster owns.
func makeOwned(ctx context.Context, c client.Client) error {
	owned := &corev1.ConfigMap{
		Namespace: "rook-ceph", Name: "reload", OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "my-cluster", UID: clusterUID},
		},
	}
	if err := c.Create(ctx, owned); err != nil {
		return err
	}
	return c.Delete(ctx, owned)
}
