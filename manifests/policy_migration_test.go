package manifests

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// tryPatch stores an object as the admin, applies a merge patch as the user, and deletes the object.
func tryPatch(t *testing.T, admin, user client.Client, object client.Object, patch string) error {
	t.Helper()
	require.NoError(t, admin.Create(t.Context(), object))
	defer func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), object)) }()
	return user.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch)))
}

func TestOurWritesRestartNoDaemonByAccident(t *testing.T) {
	config, admin := apiServer(t)
	manager := managerClient(t, config)
	const (
		// otherPolicy is what a mutating policy of the admin adds to a write.
		otherPolicy = `,"spec":{"template":{"metadata":{"labels":{"cost-center":"storage"}}}}`
		restart     = "242.0.0.1 2026-03-01T12:00:00Z"
		denial      = "this write would restart the daemon"
	)
	write := func(user client.Client, before, after, rest string) error {
		osd := deployment(named("rook-ceph", "rook-ceph-osd-0", nil))
		osd.Annotations = map[string]string{v1alpha1.AskedAnnotation: before}
		patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}%s}`, v1alpha1.AskedAnnotation, after, rest)
		return tryPatch(t, admin, user, osd, patch)
	}
	require.Eventually(t, func() bool { return write(manager, "", "", otherPolicy) != nil },
		timeout, interval, "the policy is enforced")
	for name, c := range map[string]struct {
		err    error
		denial string
	}{
		"a mark":                           {write(manager, "", v1alpha1.AskedAtNextUpdate, ""), ""},
		"a mark that changes the pod":      {write(manager, "", v1alpha1.AskedAtNextUpdate, otherPolicy), denial},
		"a restart that we ask for":        {write(manager, "", restart, otherPolicy), ""},
		"a second write after the restart": {write(manager, restart, restart, otherPolicy), denial},
		"a cleanup that changes the pod":   {write(manager, restart, "", otherPolicy), denial},
		"a write of another user":          {write(admin, "", v1alpha1.AskedAtNextUpdate, otherPolicy), ""},
	} {
		t.Run(name, func(t *testing.T) { requireDenial(t, c.err, c.denial) })
	}
}

func TestWeKeepThePauseOfAnAdmin(t *testing.T) {
	config, admin := apiServer(t)
	require.NoError(t, rookstandin.InstallKinds(config))
	manager := managerClient(t, config)
	const denial = "another client has set the label"
	ours := inventory.PauseValue(time.Now())
	write := func(user client.Client, before, after string) error {
		cluster := rookstandin.NewCephCluster("rook-ceph", "my-cluster")
		if before != "" {
			cluster.SetLabels(map[string]string{rook.SkipReconcileLabel: before})
		}
		patch := fmt.Sprintf(`{"metadata":{"labels":{%q:%s}}}`, rook.SkipReconcileLabel, after)
		return tryPatch(t, admin, user, cluster, patch)
	}
	require.Eventually(t, func() bool { return write(manager, "true", "null") != nil },
		timeout, interval, "the policy is enforced")
	for name, c := range map[string]struct {
		err    error
		denial string
	}{
		"we pause Rook":                     {write(manager, "", `"`+ours+`"`), ""},
		"we end our pause":                  {write(manager, ours, "null"), ""},
		"we overwrite the label of another": {write(manager, "true", `"`+ours+`"`), denial},
		"we remove the label of another":    {write(manager, "true", "null"), denial},
		"the admin ends the own pause":      {write(admin, "true", "null"), ""},
	} {
		t.Run(name, func(t *testing.T) { requireDenial(t, c.err, c.denial) })
	}
}
