package view_test

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
)

func TestOperatorIsFoundByItsDeployment(t *testing.T) {
	of := func(ready int32) *appsv1.Deployment {
		return &appsv1.Deployment{
			Namespace: "rook-system", Name: "rook-ceph-operator",
			Status: appsv1.DeploymentStatus{ReadyReplicas: ready},
		}
	}
	for name, c := range map[string]struct {
		stored []client.Object
		want   rook.Operator
	}{
		"it runs":              {[]client.Object{of(1)}, rook.Operator{Known: true, Running: true}},
		"it is scaled to 0":    {[]client.Object{of(0)}, rook.Operator{Known: true}},
		"it has no Deployment": {nil, rook.Operator{}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := viewOf(t, c.stored...).Operator(t.Context(), "rook-system")
			require.NoError(t, err)
			require.Equal(t, c.want, got)
		})
	}
}

func TestOperatorIsUnknownIfItsNamespaceIsUnknown(t *testing.T) {
	elsewhere := &appsv1.Deployment{Namespace: "other", Name: "rook-ceph-operator"}
	got, err := viewOf(t, elsewhere).Operator(t.Context(), "")
	require.NoError(t, err)
	require.Zero(t, got, "an operator in another namespace can belong to another CephCluster")
}

func TestSearchForTheOperatorIsLimited(t *testing.T) {
	for name, c := range map[string]struct {
		// page is the number of the page with the operator.
		page, reads int
		found       bool
	}{
		"it ends with the operator":      {page: 3, reads: 3, found: true},
		"it ends after 1000 Deployments": {page: 201, reads: 200},
	} {
		t.Run(name, func(t *testing.T) {
			reads := 0
			live := interceptor.NewClient(newClient(t), interceptor.Funcs{
				List: func(
					_ context.Context, _ client.WithWatch, list client.ObjectList, opts ...client.ListOption,
				) error {
					asked := (&client.ListOptions{}).ApplyOptions(opts).AsListOptions()
					require.EqualValues(t, 5, asked.Limit)
					require.Empty(t, asked.ResourceVersion, "the API server would ignore the limit")
					if reads > 0 {
						require.Equal(t, strconv.Itoa(reads), asked.Continue)
					}
					reads++
					list.SetContinue(strconv.Itoa(reads))
					if reads == c.page {
						d := appsv1.Deployment{
							Namespace: "rook-system", Name: "rook-ceph-operator",
						}
						d.Spec.Template.Spec.ServiceAccountName = "renamed"
						list.(*appsv1.DeploymentList).Items = []appsv1.Deployment{d}
					}
					return nil
				},
			})
			v := fixture.View(view.Readers{Cached: live, Live: live}, everything())
			found, err := v.IsOperator(t.Context(), types.NamespacedName{Namespace: "rook-system", Name: "renamed"})
			require.Equal(t, c.found, found)
			require.Equal(t, c.found, err == nil, "the result is unknown")
			require.Equal(t, c.reads, reads)
		})
	}
}

func TestIsOperator(t *testing.T) {
	of := func(namespace, name, account string) *appsv1.Deployment {
		d := &appsv1.Deployment{Namespace: namespace, Name: name}
		d.Spec.Template.Spec.ServiceAccountName = account
		return d
	}
	v := viewOf(t, of("rook-system", "rook-ceph-operator", "renamed"), of("rook-system", "backup", "backup"),
		of(namespace, "rook-ceph-operator", "forged"))
	for username, want := range map[string]bool{
		"system:serviceaccount:rook-system:renamed":          true,
		"system:serviceaccount:elsewhere:rook-ceph-system":   true,
		"system:serviceaccount:rook-system:backup":           false,
		"system:serviceaccount:rook-system:forged":           false,
		"system:serviceaccount:" + namespace + ":renamed":    false,
		"system:serviceaccount:elsewhere:rook-ceph-operator": false,
		"rook-ceph-system": false,
		"kubernetes-admin": false,
	} {
		got, err := v.IsOperator(t.Context(), rook.ServiceAccount(username))
		require.NoError(t, err)
		require.Equal(t, want, got, username)
	}
}

func TestSnapshotFromTheAPIServerIsSelectedAndPaged(t *testing.T) {
	const osd = "rook-ceph-osd-0"
	api := newClient(t, cluster("my-cluster"), deployment(osd, "242.0.0.1"), service(osd, rook.OSDApp, "10.96.0.1"),
		export(osd))
	var listed *appsv1.DeploymentList
	live := interceptor.NewClient(api, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			asked := (&client.ListOptions{}).ApplyOptions(opts)
			require.EqualValues(t, 20, asked.Limit, "%T", list)
			require.NoError(t, c.List(ctx, list, opts...))
			if deployments, ok := list.(*appsv1.DeploymentList); ok {
				require.Contains(t, fmt.Sprint(asked.LabelSelector), "app in (")
				listed = deployments
				listed.Items[0].Annotations = map[string]string{"large": strings.Repeat("x", 1<<18)}
			}
			return nil
		},
	})
	v := fixture.View(view.Readers{Cached: api, Live: live}, everything())
	cached, err := v.Snapshot(t.Context(), namespace)
	require.NoError(t, err)
	latest, err := v.Uncached().Snapshot(t.Context(), namespace)
	require.NoError(t, err)
	require.Equal(t, cached, latest)
	require.Less(t, listed.Size(), 1<<12, "the objects are trimmed")
}
