package check

import (
	"bytes"
	"context"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

const (
	globalIP  = plugintest.GlobalIP
	clusterIP = plugintest.ClusterIP
)

// listDuringAStep returns the objects as they are while Rook is paused and the mon is stopped.
func listDuringAStep(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
	err := c.List(ctx, list, opts...)
	if mons, ok := list.(*appsv1.DeploymentList); ok && len(mons.Items) > 0 {
		mons.Items[0].Spec.Replicas = new(int32(0))
		mons.Items[0].ManagedFields = []metav1.ManagedFieldsEntry{{Manager: v1alpha1.Manager, Subresource: "scale"}}
	}
	if clusters, ok := list.(*unstructured.UnstructuredList); ok && clusters.GetKind() == "CephClusterList" {
		pausedAt := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		clusters.Items[0].SetLabels(map[string]string{rook.SkipReconcileLabel: inventory.PauseValue(pausedAt)})
	}
	return err
}

func TestCheckUninstall(t *testing.T) {
	after := cluster.Installation{IsUninstalled: true}
	const atGlobalIP, atClusterIP = "a=" + globalIP + ":6789", "a=" + clusterIP + ":6789"
	for name, c := range map[string]struct {
		options       cluster.Installation
		address, list string
		inStep        bool
		// moveOf is the objectUID of a MonMove whose UID is own.
		moveOf        string
		isUnconfirmed bool
		hasMarkedOSD  bool
		hasBudget     bool
		// needsRestarts is true if Rook has replaced mons, and the final round of restarts is due.
		needsRestarts bool
		found         string
		commands      []string
	}{
		"a daemon needs its export": {options: after, address: globalIP, list: atGlobalIP, found: "daemons"},
		"a mon moves": {
			address: globalIP, list: atGlobalIP, moveOf: "own", found: "step daemons", commands: []string{"status"},
		},
		"a restored MonMove is no step": {address: globalIP, list: atGlobalIP, moveOf: "former", found: "daemons"},
		"a move is unconfirmed": {
			address: globalIP, list: atGlobalIP, isUnconfirmed: true, found: "step daemons",
			commands: []string{"status"},
		},
		"a mon is stopped": {
			address: clusterIP, list: atClusterIP, inStep: true, found: "step exports", commands: []string{"status"},
		},
		"Rook restarts the OSDs": {
			address: globalIP, list: atGlobalIP, hasMarkedOSD: true, found: "step daemons",
			commands: []string{"status"},
		},
		"the last restarts of the mons are due": {
			address: globalIP, list: atGlobalIP, needsRestarts: true, found: "mon-restarts daemons",
		},
		"a budget is left behind": {
			options: after, address: globalIP, list: atGlobalIP, hasBudget: true, found: "budget daemons",
			commands: []string{"delete poddisruptionbudget rook-clusterset-mons"},
		},
		"the user ends a step": {
			options: after, address: clusterIP, list: atClusterIP, inStep: true,
			found:    "stopped-mon pause exports label",
			commands: []string{"mon-a --replicas=1", "do-not-reconcile-", "delete serviceexports", "enabled=false"},
		},
		"a replaced mon must not start": {
			options: after, address: clusterIP, list: "d=" + globalIP + ":6789", inStep: true,
			found: "stopped-mon pause daemons", commands: []string{"delete deployment", "do-not-reconcile-"},
		},
		"no command ends a move": {
			options: after, address: clusterIP, list: atGlobalIP, inStep: true, found: "move stopped-mon pause",
		},
		"the webhooks remain": {
			options: cluster.Installation{IsUninstalled: true, HasWebhooks: true}, address: globalIP,
			list: atGlobalIP, found: "webhooks daemons", commands: []string{"delete mutatingwebhookconfiguration"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			stored := plugintest.Mon{Export: &inventory.Export{}, Advertised: c.address}.Stored(t, &corev1.Service{
				Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{
					rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a",
				},
				Spec: corev1.ServiceSpec{ClusterIP: clusterIP, ClusterIPs: []string{clusterIP}},
			})
			require.NoError(t, stored.Update(t.Context(), &corev1.ConfigMap{
				Namespace: "rook-ceph", Name: rook.MonEndpointsName,
				Data: map[string]string{rook.EndpointsDataKey: c.list},
			}))
			if c.isUnconfirmed {
				mon := &appsv1.Deployment{
					Namespace: "rook-ceph", Name: "rook-ceph-mon-a",
				}
				require.NoError(t, kube.PatchMetadata(t.Context(), stored, mon, "test", map[string]any{
					"annotations": map[string]string{v1alpha1.AskedAnnotation: c.address + " 2026-03-01T12:00:00Z"},
				}))
			}
			if c.hasMarkedOSD {
				osd := fixture.GoldenNamed(t, "osd-v1.20.6-node").In
				osd.ResourceVersion = ""
				osd.Annotations = map[string]string{v1alpha1.AskedAnnotation: v1alpha1.AskedAtNextUpdate}
				delete(osd.Labels, "app.kubernetes.io/created-by")
				require.NoError(t, stored.Create(t.Context(), osd))
			}
			if c.hasBudget {
				budget := &policyv1.PodDisruptionBudget{
					Namespace: "rook-ceph", Name: v1alpha1.MonBudgetName, Labels: v1alpha1.ManagedLabels(),
				}
				require.NoError(t, stored.Create(t.Context(), budget))
			}
			if c.moveOf != "" {
				stored.RESTMapper().(*meta.DefaultRESTMapper).Add(v1alpha1.MonMoveKind, meta.RESTScopeNamespace)
				move := kube.Named(v1alpha1.MonMoveKind, "rook-ceph", "current")
				move.SetUID("own")
				move.Object["spec"] = map[string]any{
					"mon": "a", "from": clusterIP, "to": globalIP, "objectUID": c.moveOf,
				}
				require.NoError(t, stored.Create(t.Context(), move))
			}
			if c.needsRestarts {
				addresses := kube.Named(v1alpha1.AddressesKind, "rook-ceph", "my-cluster")
				patch := `{"status":{"rookMemory":{"monRestarts":{"needsFinal":true}}}}`
				require.NoError(t,
					stored.Patch(t.Context(), addresses, client.RawPatch(types.MergePatchType, []byte(patch))))
			}
			if c.inStep {
				stored = interceptor.NewClient(stored, interceptor.Funcs{List: listDuringAStep})
			}
			report := Uninstall(t.Context(), new(NewEnv(cluster.NewConnection(t.Context(), stored, ""))), c.options)
			var out bytes.Buffer
			PrintReport(output.About(&out, plugintest.West), report, plugintest.OutputFlags(""))
			var names []string
			for _, result := range report {
				names = append(names, result.Check)
			}
			require.Equal(t, c.found, strings.Join(names, " "), out.String())
			require.Equal(t, c.found == "uninstall", options{uninstall: true}.verdict(report) == nil)
			commands := regexp.MustCompile(`kubectl .*--context=west .*`).FindAllString(out.String(), -1)
			require.Len(t, commands, len(c.commands), out.String())
			for i, want := range c.commands {
				require.Contains(t, commands[i], want)
			}
		})
	}
}
