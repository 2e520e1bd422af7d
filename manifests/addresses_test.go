package manifests

import (
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

func newAddresses(namespace, name string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	o.SetAPIVersion("rook-clusterset.io/v1alpha1")
	o.SetKind("CephClusterAddresses")
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}

func TestManagerCanOnlyWriteTheStatusOfCephClusterAddresses(t *testing.T) {
	config, admin := apiServer(t)
	manager, ctx := managerClient(t, config), t.Context()
	require.Eventually(t, func() bool {
		return manager.Create(ctx, newAddresses("rook-ceph", "rook-ceph"), client.DryRunAll) == nil
	}, timeout, interval, "the kind is served")
	created := newAddresses("rook-ceph", "rook-ceph")
	require.NoError(t, manager.Create(ctx, created))
	conditions, _, err := unstructured.NestedSlice(created.Object, "status", "conditions")
	require.NoError(t, err)
	require.Len(t, conditions, 1)
	require.Equal(t, "Unknown", conditions[0].(map[string]any)["status"], "a new object must not count as ready")

	createdByAdmin := newAddresses("rook-ceph", "my-cluster")
	require.NoError(t, admin.Create(ctx, createdByAdmin))
	for _, o := range []*unstructured.Unstructured{createdByAdmin, created} {
		wanted := fullStatus(t, o.GetUID())
		updated := o.DeepCopy()
		require.NoError(t, store.SetStatus(updated, wanted))
		require.NoError(t, manager.Status().Patch(ctx, updated, client.MergeFrom(o)))
		stored := store.Decode(updated).Status
		require.True(t, equality.Semantic.DeepEqual(wanted, stored), "the schema must have every field: %+v", stored)
	}

	for name, attempt := range map[string]error{
		"delete one": manager.Delete(ctx, created.DeepCopy()),
		"label one": manager.Patch(ctx, created.DeepCopy(),
			client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"a":"b"}}}`))),
		"create one in an unnamed namespace": manager.Create(ctx, newAddresses("unnamed", "rook-ceph")),
	} {
		require.True(t, apierrors.IsForbidden(attempt), "%s: %v", name, attempt)
	}
}

// fullStatus returns a status with a value in every field.
func fullStatus(t *testing.T, uid types.UID) v1alpha1.CephClusterAddressesStatus {
	t.Helper()
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	ip := netip.MustParseAddr("242.0.0.1")
	status := v1alpha1.CephClusterAddressesStatus{
		ObservedGeneration: 1, NamespaceUID: "u", ObjectUID: uid, Total: 6, AtGlobalIPs: 5,
		Provider: v1alpha1.ProviderRange, CIDR: "242.0.0.0/24", Globalnet: true,
		Guarded:           []string{"rook-clusterset-mon-a"},
		AddressesComplete: true, UnreachableFrom: "n1", Unchecked: "m", NewAddressesUnreachable: true,
		Rejected: map[string]v1alpha1.Rejection{
			"mon": {Daemon: "rook-ceph-mon-d", Message: "m", Time: metav1.NewTime(at)},
		},
		UnreachableMons: &v1alpha1.UnreachableMons{Reason: reason.MonsUnreachable, Mons: []string{"a"}, Message: "m"},
		Unhealthy:       map[string]reason.Code{"osd-7": reason.NoAnswer},
		Since:           map[string]metav1.Time{"osd-7": metav1.NewTime(at)},
		Denied: store.DeniedWrites(
			[]inventory.Denial{{Kind: "Service", Name: "rook-ceph-osd-7", Message: "m", Since: at}}),
		Migration: &v1alpha1.MigrationStatus{
			Reason: reason.MonStopped, Message: "m", Daemon: "rook-ceph-mon-a", Since: metav1.NewTime(at), Remaining: 1,
		},
		RookMemory: monlist.RookMemory{Operator: "rook-ceph", Written: at, TokenCorrectSince: at}.Data(),
		Conditions: []metav1.Condition{
			{
				Type: "Ready", Status: metav1.ConditionTrue, Reason: "Ok", Message: "all 6", ObservedGeneration: 1,
				LastTransitionTime: metav1.NewTime(at.Local()),
			},
		},
	}
	store.AddRecord(&status, "rook-ceph-mon-a", inventory.Record{
		GlobalIP: ip, Advertised: ip, New: true, Refused: reason.NoAnswer, RefusedDetail: "d", OrphanedSince: at,
		Migration: inventory.Migration{Since: at, Generation: 1, Newest: "c", Undone: 1, Failed: 1, RetryAt: at},
		Asked:     inventory.AddressChange{For: ip, At: at}, FormerIP: ip.Next(), WithdrawnIP: ip.Prev(),
	})
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&status)
	require.NoError(t, err)
	require.Len(t, content, reflect.TypeFor[v1alpha1.CephClusterAddressesStatus]().NumField())
	require.Len(t, content["details"].(map[string]any)["mon-a"], reflect.TypeFor[inventory.Record]().NumField()-1)
	return status
}
