package plugin

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestCheckBlamesNoObjectForAFailedRequest(t *testing.T) {
	for _, failure := range []error{
		context.DeadlineExceeded, apierrors.NewTooManyRequests("busy", 1), apierrors.NewServiceUnavailable("no etcd"),
	} {
		failing := interceptor.NewClient(daemonObjects{}.stored(t), interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
				if l.GetObjectKind().GroupVersionKind().Kind == "SubmarinerList" {
					return failure
				}
				return c.List(ctx, l, opts...)
			},
		})
		env := connect(t.Context(), failing, "").checkEnv()
		env.Version, env.Before = &version.Info{}, true
		report := check.Run(t.Context(), &env)
		result := report[slices.IndexFunc(report, func(r check.Result) bool { return r.Check == "clusterset" })]
		require.Equal(t, outcome.Unknown, result.Verdict, result)
		require.Empty(t, result.Do)
	}
}

func TestFailedRequestIsNoMissingInstallation(t *testing.T) {
	for args, path := range map[string]string{
		"check": "/mutatingwebhookconfigurations", "status": "/rook-clusterset-settings",
		"check --pre": "/apis/ceph.rook.io/v1", "check --uninstall": "/deployments/rook-clusterset",
	} {
		t.Run(args, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, path) {
					w.WriteHeader(http.StatusInternalServerError)
					return
				}
				withoutInstall(w, r)
			}))
			defer server.Close()
			out, _, err := command(t, "", append(strings.Fields(args), "--kubeconfig", os.DevNull, "-s", server.URL)...)
			require.Error(t, err)
			require.Equal(t, exitUnknown, exitCode(err), "%s%v", out, err)
		})
	}
}

func TestStatusFindsTheNamespacesOfRook(t *testing.T) {
	forged := kube.Named(mcs.ServiceExport.WithVersion("v1beta1"), "default", "rook-ceph-mon-a")
	forged.SetLabels(v1alpha1.ManagedLabels())
	stored := daemonObjects{}.stored(t, forged, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "default"}})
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
			connected := connect(t.Context(), stored, "")
			connected.namespace, connected.isDefault = c.namespace, c.isDefault
			form, err := connected.orAllNamespaces(t.Context()).status(t.Context())
			require.NoError(t, err)
			require.Len(t, form.Namespaces, 1)
			require.Equal(t, c.want, form.Namespaces[0].Namespace)
		})
	}
}

func TestInPlaceIsOnlyRecommendedWhereItIsPossible(t *testing.T) {
	for name, edit := range map[string]func(*method.Input){
		"possible":        func(*method.Input) {},
		"old Kubernetes":  func(in *method.Input) { in.MoveSupport.Missing = "the policy" },
		"stretch cluster": func(in *method.Input) { in.Failover.Stretch = true },
		"one mon":         func(in *method.Input) { in.Cluster.MonCount = 1 },
	} {
		t.Run(name, func(t *testing.T) {
			in := runningCluster()
			in.Daemons[0].Address = in.Daemons[0].Export.GlobalIP.Prev()
			in.Cluster.Settings.MonMethod = v1alpha1.MonMigrationReplace
			edit(&in)
			notes := append(inPlaceNotes(in), reason.AddressDrifted.Remedy(in.Namespace, ""))
			require.Equal(t, name == "possible", strings.Contains(strings.Join(notes, " "), "/mon-migration"), notes)
		})
	}
}
