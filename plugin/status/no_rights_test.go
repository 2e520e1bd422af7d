package status

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	leader "github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestNamespaceWithoutRightsIsReportedWithTheRemedy(t *testing.T) {
	const namespace = "rook-ceph"
	for name, c := range map[string]struct {
		named, boundIn string
		// problem is a part of the message, or empty if the manager has its rights.
		problem, remedy string
	}{
		"it is named and bound": {namespace, namespace, "", ""},
		"it isn't named": {
			"other", "other", "its installation doesn't name",
			"Set the Helm value namespaces to a list that also includes rook-ceph",
		},
		"its RoleBinding is lost": {
			namespace, "other", "RoleBinding rook-ceph/rook-clusterset-writer is missing",
			"to the namespaces of your rook-clusterset installation",
		},
	} {
		t.Run(name, func(t *testing.T) {
			published, err := json.Marshal(v1alpha1.ManagerSettings{RookNamespaces: []string{c.named}})
			require.NoError(t, err)
			api := monWith(plugintest.Exported(nil), "True", globalIP, globalIP).Stored(t,
				&corev1.ConfigMap{
					Namespace: v1alpha1.Name, Name: v1alpha1.SettingsName,
					Data: map[string]string{v1alpha1.SettingsKey: string(published)},
				},
				&rbacv1.RoleBinding{Namespace: c.boundIn, Name: v1alpha1.WriterName})
			isReported := c.problem != ""
			requireReport := func(t *testing.T, diagnoses []health.Diagnosis) {
				t.Helper()
				require.Len(t, diagnoses, 1)
				cause := diagnoses[0].Cause()
				require.Equal(t, isReported, cause.Code == reason.NoRights, cause)
				if isReported {
					require.Equal(t, reason.Unhealthy, diagnoses[0].Class)
					require.Contains(t, cause.Message, c.problem)
					require.Contains(t, cause.Remedy.Words, c.remedy)
				}
			}
			for flag, selected := range map[string]string{"-n": namespace, "-A": ""} {
				t.Run("status "+flag, func(t *testing.T) { requireReport(t, statusOf(t, api, selected).diagnoses) })
			}
			connected := cluster.NewConnection(t.Context(), api, "")
			t.Run("plan", func(t *testing.T) {
				plans, err := readPlans(t.Context(), connected)
				require.NoError(t, err)
				require.Len(t, plans, 1)
				requireReport(t, []health.Diagnosis{plans[0].Diagnosis})
				require.Equal(t, isReported, codeOf(planVerdict(plans)) == 1)
			})
			t.Run("metrics", func(t *testing.T) {
				registry := prometheus.NewRegistry()
				require.NoError(t, registry.Register(leader.States{View: connected.View}))
				families, err := registry.Gather()
				require.NoError(t, err)
				text := fmt.Sprint(families)
				require.Equal(t, isReported, strings.Contains(text, string(reason.NoRights)), text)
			})
		})
	}
}
