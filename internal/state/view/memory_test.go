package view_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

func TestRookMemoryUsesTheLastResultDuringAnOutage(t *testing.T) {
	written := monlist.RookMemory{Operator: "rook-system"}
	written.Mons, _ = monlist.Parse("b=10.96.0.2:6789")
	noted := store.NewObject(inventory.Cluster{Namespace: namespace, Name: "my-cluster"})
	require.NoError(t, store.SetStatus(noted, v1alpha1.CephClusterAddressesStatus{RookMemory: written.Data()}))
	silent := false
	live := interceptor.NewClient(newClient(t, noted), interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if silent {
				return errors.New("no answer")
			}
			return c.List(ctx, list, opts...)
		},
	})
	v := fixture.View(view.Readers{Cached: newClient(t, cluster("my-cluster")), Live: live}, everything())
	silent = true
	_, err := v.RookMemory(t.Context(), namespace)
	require.ErrorContains(t, err, "read the mon addresses in Rook's memory")
	silent = false
	found, err := v.RookMemory(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, written.Mons, found.Mons)
	silent = true
	again, err := v.RookMemory(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, found, again)
	_, err = v.RookMemory(t.Context(), "other")
	require.Error(t, err, "there is no earlier result for another namespace")
}

func TestMonWithoutReplicasIsStopped(t *testing.T) {
	stopped := deployment("rook-ceph-mon-a", "242.0.0.1")
	stopped.Spec.Replicas = new(int32(0))
	mons, err := viewOf(t, stopped, deployment("rook-ceph-mon-b", "242.0.0.2")).Mons(t.Context(), namespace)
	require.NoError(t, err)
	require.True(t, mons["a"].Stopped)
	require.False(t, mons["b"].Stopped)
}

func TestExternalMonsAreNotInTheSnapshot(t *testing.T) {
	listed := endpoints("a=242.0.0.1:6789,x=192.0.2.1:6789,ext-mon-1=192.0.2.2:6789")
	listed.Data[rook.EndpointsExternalMons] = "x"
	s, err := viewOf(t, listed).Snapshot(t.Context(), namespace)
	require.NoError(t, err)
	require.Len(t, s.Daemons, 1)
	require.Equal(t, "a", s.Daemons[0].Daemon.ID)
}

func TestRestoredStatusIsIgnored(t *testing.T) {
	for name, c := range map[string]struct {
		namespaceUID, objectUID string
		used                    bool
	}{
		"of this object":       {"namespace", "object", true},
		"from another cluster": {"other", "object", false},
		"of an earlier object": {"namespace", "other", false},
	} {
		t.Run(name, func(t *testing.T) {
			enabled, stored := namespaceObject(namespace, "true"), recorded(namespace, nil)
			enabled.UID = "namespace"
			stored.SetUID("object")
			stored.Object["status"] = map[string]any{
				"namespaceUID": c.namespaceUID, "objectUID": c.objectUID,
				"daemons":    map[string]any{"osd-0": "242.0.0.1"},
				"rookMemory": map[string]any{"namespaceUID": c.namespaceUID, "written": "2026-01-01T00:00:00Z"},
			}
			v := viewOf(t, enabled, cluster(stored.GetName()), stored)
			found, err := v.Export(t.Context(), namespace, "rook-ceph-osd-0")
			require.NoError(t, err)
			require.Equal(t, c.used, found.GlobalIP.IsValid())
			memory, err := v.RookMemory(t.Context(), namespace)
			require.NoError(t, err)
			require.Equal(t, c.used, memory.Known())
		})
	}
}

// A restore into the existing object keeps both UIDs. Its status could have old addresses, or call a wrong peer token
// correct.
func TestStatusIsIgnoredIfAnotherClientWroteIt(t *testing.T) {
	for name, c := range map[string]struct {
		manager, fields string
		used            bool
	}{
		"admission wrote it": {
			v1alpha1.Manager + "-admission", `{"f:status":{"f:rookMemory":{}}}`, true,
		},
		"a backup tool wrote it":            {"velero", `{"f:status":{"f:rookMemory":{}}}`, false},
		"a backup tool wrote old addresses": {"velero", `{"f:status":{"f:daemons":{}}}`, false},
		"a backup tool wrote old progress":  {"velero", `{"f:status":{"f:details":{}}}`, false},
		"another client added a condition":  {"kubectl-patch", `{"f:status":{"f:conditions":{}}}`, true},
		"another client added a label":      {"kubectl-label", `{"f:metadata":{"f:labels":{}}}`, true},
		"a label has the name of a field":   {"kubectl-label", `{"f:metadata":{"f:labels":{"f:details":{}}}}`, true},
	} {
		t.Run(name, func(t *testing.T) {
			stored := recorded(namespace, map[string]inventory.Record{"rook-ceph-osd-0": {GlobalIP: addr("242.0.0.1")}})
			entry := metav1.ManagedFieldsEntry{Manager: c.manager, FieldsV1: metav1.NewFieldsV1(c.fields)}
			if strings.HasPrefix(c.fields, `{"f:status"`) {
				entry.Subresource = "status"
			}
			stored.SetManagedFields([]metav1.ManagedFieldsEntry{entry})
			require.Equal(t, c.used, len(store.Decode(stored).Status.Daemons) > 0)
		})
	}
}
