package status

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestStatusFindsTheNamespacesOfRook(t *testing.T) {
	forged := kube.Named(mcs.ServiceExport.WithVersion("v1beta1"), "default", "rook-ceph-mon-a")
	forged.SetLabels(v1alpha1.ManagedLabels())
	stored := plugintest.Mon{}.Stored(t, forged, &corev1.Namespace{Name: "default"})
	for name, c := range map[string]struct {
		namespace string
		isDefault bool
		want      string
	}{
		"without -n": {"default", true, "rook-ceph"},
		"with -n":    {"default", false, "default"},
		"with -A, despite the export of another user": {"", false, "rook-ceph"},
	} {
		t.Run(name, func(t *testing.T) {
			connected := cluster.NewConnection(t.Context(), stored, "")
			connected.Namespace, connected.IsDefault = c.namespace, c.isDefault
			form, err := Read(t.Context(), connected.OrAllNamespaces(t.Context()))
			require.NoError(t, err)
			require.Len(t, form.Namespaces, 1)
			require.Equal(t, c.want, form.Namespaces[0].Namespace)
		})
	}
}

func TestAMoveIsOnlyRecommendedWhereItIsPossible(t *testing.T) {
	for name, edit := range map[string]func(*method.Input){
		"possible":        func(*method.Input) {},
		"old Kubernetes":  func(in *method.Input) { in.MoveSupport.Missing = "the policy" },
		"stretch cluster": func(in *method.Input) { in.Failover.Stretch = true },
		"one mon":         func(in *method.Input) { in.Cluster.MonCount = 1 },
	} {
		t.Run(name, func(t *testing.T) {
			in := runningCluster()
			in.Daemons[0].Address = in.Daemons[0].Export.GlobalIP.Prev()
			in.Cluster.Settings.MonMethod = v1alpha1.MethodReplace
			edit(&in)
			notes := append(moveNotes(in), reason.AddressDrifted.Remedy(in.Namespace, ""))
			require.Equal(t, name == "possible", strings.Contains(advice.Join(notes...).Words, "/mon-migration"), notes)
		})
	}
}
