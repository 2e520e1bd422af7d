package status

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	leader "github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// Argo CD skips the checks with which the chart refuses to drop a value that is in use. These are the resulting states,
// and TestOnlyAnUnhealthyStateFiresAnAlert shows that each of them fires an alert. TestCheckWorksWithOnlyTheAgent has
// the removal of the manager.
func TestCheckAndMetricsFindADroppedValue(t *testing.T) {
	const namespace, cidr, inRange = "rook-ceph", "10.200.1.0/24", "10.200.1.1"
	balancer := func(app, address, key, value string) client.Object {
		mon := rook.Daemon{Type: rook.Mon, ID: "a", Namespace: namespace}
		return services.NewBalancer(mon, inventory.Cluster{}, services.Balancer{
			App: app, Address: netip.MustParseAddr(address), Class: v1alpha1.RoutedClass,
			Annotations: map[string]string{key: value},
		})
	}
	exported := monWith(plugintest.Exported(nil), "True", globalIP, globalIP)
	routed := plugintest.Mon{Advertised: inRange, Listed: inRange}
	export := balancer(inventory.ExportApp, inRange, v1alpha1.CIDRAnnotation, cidr)
	for name, c := range map[string]struct {
		mon           plugintest.Mon
		service       client.Object
		named, cidr   string
		allowedRanges []string
		want          reason.Code
	}{
		"the namespace": {mon: exported, named: "other", want: reason.NoRights},
		"the fallback ranges": {
			mon: exported, named: namespace, want: reason.ServedByFallback,
			service: balancer(inventory.FallbackApp, globalIP, v1alpha1.CauseAnnotation, "export_missing"),
		},
		"all ranges": {mon: routed, service: export, named: namespace, cidr: cidr, want: reason.RangeInvalid},
		"one range": {
			mon: routed, service: export, named: namespace, cidr: cidr, want: reason.RangeInvalid,
			allowedRanges: []string{"10.201.0.0/16"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			published, err := json.Marshal(
				v1alpha1.ManagerSettings{RookNamespaces: []string{c.named}, RangeCIDRs: c.allowedRanges})
			require.NoError(t, err)
			objects := []client.Object{
				&corev1.ConfigMap{
					Namespace: v1alpha1.Name, Name: v1alpha1.SettingsName,
					Data: map[string]string{v1alpha1.SettingsKey: string(published)},
				},
				&rbacv1.RoleBinding{Namespace: c.named, Name: v1alpha1.WriterName},
			}
			if c.service != nil {
				objects = append(objects, c.service.DeepCopyObject().(client.Object))
			}
			api := c.mon.Stored(t, objects...)
			stored := &corev1.Namespace{}
			require.NoError(t, api.Get(t.Context(), client.ObjectKey{Name: namespace}, stored))
			stored.Annotations = map[string]string{v1alpha1.CIDRAnnotation: c.cidr}
			require.NoError(t, api.Update(t.Context(), stored))
			connected := cluster.NewConnection(t.Context(), api, "")

			diagnoses, err := check.NewEnv(connected).Diagnose(t.Context())
			require.NoError(t, err)
			require.Equal(t, outcome.Failure, check.HealthOutcome(diagnoses).Verdict)
			require.Equal(t, c.want, diagnoses[0].Cause().Code)

			registry := prometheus.NewRegistry()
			require.NoError(t, registry.Register(leader.States{View: connected.View}))
			families, err := registry.Gather()
			require.NoError(t, err)
			var states []string
			for _, family := range families {
				for _, metric := range family.GetMetric() {
					labels := map[string]string{}
					for _, label := range metric.GetLabel() {
						labels[label.GetName()] = label.GetValue()
					}
					states = append(states, labels["class"]+" "+labels["state"])
				}
			}
			require.Contains(t, states, fmt.Sprintf("%s %s", reason.Unhealthy, string(c.want)))
		})
	}
}
