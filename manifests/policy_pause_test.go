package manifests

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestManagerCanOnlyPauseTheReconcilesOfACephCluster(t *testing.T) {
	config, admin := apiServer(t)
	require.NoError(t, rookstandin.InstallKinds(config))
	grantAllRights(t, admin)
	role := &rbacv1.ClusterRole{}
	require.NoError(t, admin.Get(t.Context(), client.ObjectKey{Name: "all-rights"}, role))
	role.Rules = append(role.Rules, rbacv1.PolicyRule{
		APIGroups: []string{"ceph.rook.io"}, Resources: []string{"cephclusters", "cephclusters/status"},
		Verbs: []string{"*"},
	})
	require.NoError(t, admin.Update(t.Context(), role))
	cluster := rookstandin.NewCephCluster("rook-ceph", "my-cluster")
	cluster.SetLabels(map[string]string{"team": "storage"})
	require.NoError(t, admin.Create(t.Context(), cluster))
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), cluster)) })

	manager := managerClient(t, config)
	patch := func(c client.Client, text string) error {
		return c.Patch(t.Context(), cluster.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(text)))
	}
	label := func(value string) string {
		return `{"metadata":{"labels":{"` + rook.SkipReconcileLabel + `":` + value + `}}}`
	}
	require.Eventually(t, func() bool { return apierrors.IsInvalid(patch(manager, `{"spec":{"mon":{"count":5}}}`)) },
		timeout, interval, "the policy is enforced")
	require.NoError(t, patch(manager, label(`"`+inventory.PauseValue(time.Now())+`"`)))
	require.NoError(t, patch(manager, label("null")))

	pause := label(`"` + inventory.PauseValue(time.Now()) + `"`)
	require.NoError(t, patch(manager, pause))
	withLabelOfAPolicy := `{"metadata":{"labels":{"cost-center":"storage","` + rook.SkipReconcileLabel + `":null}}}`
	require.NoError(t, patch(manager, withLabelOfAPolicy), "the pause ends although another policy changes the write")

	disabled := rookstandin.NewCephCluster("unlabelled", "my-cluster")
	require.NoError(t, admin.Create(t.Context(), disabled))
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), disabled)) })
	patchDisabled := func(c client.Client, text string) error {
		return c.Patch(t.Context(), disabled.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(text)))
	}
	require.ErrorContains(t, patchDisabled(manager, pause), "may only pause Rook in enabled namespaces")
	require.NoError(t, patchDisabled(admin, pause))
	require.NoError(t, patchDisabled(manager, label("null")), "a pause can end in every namespace")

	const onlyLabel = "may only change the label"
	for name, c := range map[string]struct{ text, message string }{
		"set another label":          {`{"metadata":{"labels":{"a":"b"}}}`, onlyLabel},
		"remove another label":       {`{"metadata":{"labels":{"team":null}}}`, onlyLabel},
		"set an annotation":          {`{"metadata":{"annotations":{"a":"b"}}}`, onlyLabel},
		"add a finalizer":            {`{"metadata":{"finalizers":["rook-clusterset.io/x"]}}`, onlyLabel},
		"set a pause without a time": {label(`"rook-clusterset-x"`), "may only change its own value"},
		"use the value of others":    {label(`"true"`), "may only change its own value"},
	} {
		require.ErrorContains(t, patch(manager, c.text), c.message, name)
	}
	require.ErrorContains(t, manager.Delete(t.Context(), cluster.DeepCopy()), onlyLabel)
	require.NoError(t, patch(admin, label(`"true"`)))
	require.ErrorContains(t, patch(manager, label("null")), "may only change its own value",
		"an admin has skipped the reconciles")
}
