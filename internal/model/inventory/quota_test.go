package inventory_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestDemandCountsWhatIsMissingAndANewMon(t *testing.T) {
	daemon := func(kind rook.Type, id string, isExported bool) inventory.Daemon {
		return inventory.Daemon{
			Daemon: rook.Daemon{Type: kind, ID: id}, Deployed: true, Export: inventory.Export{Exists: isExported},
		}
	}
	s := inventory.Snapshot{Cluster: &inventory.Cluster{}, Daemons: []inventory.Daemon{
		daemon(rook.Mon, "a", false), daemon(rook.OSD, "0", false), daemon(rook.OSD, "1", true),
	}}
	s.Cluster.Provider.ExportKind = corev1.SchemeGroupVersion.WithKind("Service")
	require.Equal(t, inventory.Demand{"services": 4, "count/services": 4, "services.loadbalancers": 3}, s.Demand(1))

	s.Cluster.Provider.ExportKind = schema.GroupVersionKind{Group: "multicluster.x-k8s.io", Kind: "ServiceExport"}
	s.HasGlobalnet = true
	require.Equal(t, inventory.Demand{
		"services": 5, "count/services": 5, "count/serviceexports.multicluster.x-k8s.io": 3,
		"count/globalingressips.submariner.io": 3,
	}, s.Demand(1))
}

func TestQuotaAndDenialNameTheLowestLimitThatFits(t *testing.T) {
	const name = corev1.ResourceServicesLoadBalancers
	list := func(n int64) corev1.ResourceList {
		return corev1.ResourceList{name: *resource.NewQuantity(n, resource.DecimalSI)}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		used, more := random.Int64N(400), 1+random.Int64N(400)
		demand := inventory.Demand{name: more}
		quota := &corev1.ResourceQuota{Name: "q"}
		quota.Spec.Hard, quota.Status.Used = list(used+more), list(used)
		require.Empty(t, demand.Exceeds(quota))

		want := fmt.Sprintf("Raise services.loadbalancers in ResourceQuota q to at least %d", used+more)
		quota.Spec.Hard = list(used + more - 1)
		require.Equal(t, want, inventory.Raise(demand.Exceeds(quota)...))
		denial := inventory.Denial{Kind: "Service", Demand: demand, Message: fmt.Sprintf(
			"exceeded quota: q, requested: %[1]s=1, used: %[1]s=%[2]d, limited: %[1]s=%[2]d", name, used)}
		require.Equal(t, want, denial.Remedy("rook-ceph"))

		denial.Demand = nil
		require.NotContains(t, denial.Remedy("rook-ceph"), "at least", "the number for one Service is too low")
	}
}
