package check

import (
	"bytes"
	"context"
	"encoding/json"
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// site is a cluster without Submariner, in which rook-clusterset v0.1.0 is installed and mon a runs. It has none of
// the rights, policies and webhooks of the installation.
type site struct {
	isHelm, isUninstalled bool
	// allowed are the ranges of the installation, and annotation is that of the namespace.
	allowed    []string
	annotation string
	// monAddress is what the mon advertises.
	monAddress string
	plugin     string
}

// withoutExports is a client for a cluster that doesn't have the kind ServiceExport.
type withoutExports struct{ client.Client }

func (c withoutExports) RESTMapper() meta.RESTMapper { return exportless{c.Client.RESTMapper()} }

type exportless struct{ meta.RESTMapper }

func (m exportless) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	if kind == mcs.ServiceExport {
		return nil, &meta.NoKindMatchError{GroupKind: kind}
	}
	return m.RESTMapper.RESTMapping(kind, versions...)
}

func (s site) connect(t *testing.T) cluster.Connection {
	t.Helper()
	manager := &appsv1.Deployment{Namespace: v1alpha1.Name, Name: v1alpha1.Name}
	manager.Spec.Template.Spec.Containers = []corev1.Container{{Name: "manager", Image: "rook-clusterset:v0.1.0"}}
	if s.isHelm {
		manager.Annotations = map[string]string{"meta.helm.sh/release-name": "storage"}
	}
	settings, err := json.Marshal(v1alpha1.ManagerSettings{RangeCIDRs: s.allowed})
	require.NoError(t, err)
	stored := plugintest.Mon{Advertised: s.monAddress, Listed: s.monAddress}.Stored(t, manager,
		&corev1.ConfigMap{
			Namespace: v1alpha1.Name, Name: v1alpha1.SettingsName,
			Data: map[string]string{v1alpha1.SettingsKey: string(settings)},
		},
		&corev1.Service{
			Namespace: "rook-ceph", Name: "rook-ceph-mon-a", Labels: map[string]string{
				rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.DaemonIDLabel: "a",
			},
			Spec: corev1.ServiceSpec{ClusterIP: plugintest.ClusterIP, ClusterIPs: []string{plugintest.ClusterIP}},
		})
	if s.annotation != "" {
		namespace := &corev1.Namespace{}
		require.NoError(t, stored.Get(t.Context(), client.ObjectKey{Name: "rook-ceph"}, namespace))
		namespace.Annotations = map[string]string{v1alpha1.CIDRAnnotation: s.annotation}
		require.NoError(t, stored.Update(t.Context(), namespace))
	}
	if s.monAddress != plugintest.ClusterIP && s.annotation != "" {
		mon := rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "rook-ceph"}
		require.NoError(t, stored.Create(t.Context(), services.NewBalancer(mon, inventory.Cluster{}, services.Balancer{
			App: inventory.ExportApp, Address: netip.MustParseAddr(s.monAddress), Class: v1alpha1.RoutedClass,
			Annotations: map[string]string{v1alpha1.CIDRAnnotation: s.annotation},
		})))
	}
	if s.isUninstalled {
		require.NoError(t, stored.Delete(t.Context(), manager))
		require.NoError(t, stored.DeleteAllOf(t.Context(), &corev1.ConfigMap{}, client.InNamespace(v1alpha1.Name)))
	}
	api := interceptor.NewClient(stored, interceptor.Funcs{
		// The webhook accepts each OSD, and each access review is denied.
		Apply: func(context.Context, client.WithWatch, runtime.ApplyConfiguration, ...client.ApplyOption) error {
			return nil
		},
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			require.IsType(t, &authorizationv1.SubjectAccessReview{}, o)
			return nil
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			if found, ok := list.(*admissionregistrationv1.MutatingWebhookConfigurationList); ok {
				found.Items = make([]admissionregistrationv1.MutatingWebhookConfiguration, 1)
				return nil
			}
			return c.List(ctx, list, opts...)
		},
	})
	c := cluster.NewConnection(t.Context(), withoutExports{api}, "")
	c.Kubernetes, c.PluginVersion = &version.Info{}, s.plugin
	return c
}

// check returns the results by the name of the check, and the printed report of the named checks.
func (s site) check(t *testing.T, names ...string) (map[string]Result, string) {
	t.Helper()
	report := Run(t.Context(), new(NewEnv(s.connect(t))))
	results := map[string]Result{}
	for _, r := range report {
		results[r.Check] = r
	}
	var out bytes.Buffer
	report = slices.DeleteFunc(report, func(r Result) bool { return !slices.Contains(names, r.Check) })
	PrintReport(&out, report, plugintest.OutputFlags(""))
	return results, out.String()
}

// remedy returns what status and plan advise.
func (s site) remedy(t *testing.T) string {
	t.Helper()
	all, err := s.connect(t).ExamineAll(t.Context(), "rook-ceph")
	require.NoError(t, err)
	return all[0].Diagnosis.Cause().Remedy.Words
}

func TestInstallationWithRangesAsksForTheAnnotation(t *testing.T) {
	s := site{isHelm: true, allowed: []string{"10.200.0.0/16"}, monAddress: plugintest.ClusterIP}
	results, printed := s.check(t, "kinds", "clusterset", "range", "health")
	require.Equal(t, outcome.Failure, results["health"].Verdict, printed)
	require.Equal(t, outcome.Warning, results["range"].Verdict, printed)
	require.Equal(t, outcome.OK, results["clusterset"].Verdict, printed)
	require.NotRegexp(t, "MCS|Submariner|ServiceExport", printed)
	require.Contains(t, s.remedy(t), "Annotate the namespace with rook-clusterset.io/cidr")
	require.Contains(t, s.remedy(t), "starts the migration")

	s.allowed = nil
	results, _ = s.check(t)
	require.Contains(t, results["kinds"].Do.Words, "install Submariner")
}

func TestDroppedRangesNameTheSettingOfTheInstaller(t *testing.T) {
	for want, isHelm := range map[string]bool{
		"Set the Helm value range.cidrs to a list that covers 10.200.1.0/24, and upgrade release storage": true,
		"Set the Helm value range.cidrs to a list that covers 10.200.1.0/24, render the manifests":        false,
	} {
		s := site{isHelm: isHelm, annotation: "10.200.1.0/24", monAddress: "10.200.1.1"}
		results, printed := s.check(t, "range", "sources", "health")
		require.Equal(t, outcome.OK, results["sources"].Verdict, printed)
		require.Contains(t, results["range"].Do.Words, want)
		require.Contains(t, results["range"].Do.Words, "Keep the annotation")
		require.Empty(t, results["health"].Do.Words)
		require.NotRegexp(t, "--range-cidr|remove the annotation|Correct", printed)
		require.Equal(t, results["range"].Do.Words, s.remedy(t))
	}
}

func TestRangeIsNotBlamedBeforeTheInstallation(t *testing.T) {
	s := site{isUninstalled: true, annotation: "10.200.1.0/24", monAddress: plugintest.ClusterIP}
	require.Regexp(t, "^Set the Helm value range.cidrs to a list that covers 10.200.1.0/24", s.remedy(t))
}

func TestWrongRangeIsTheOnlyCause(t *testing.T) {
	s := site{allowed: []string{"10.200.0.0/16"}, annotation: "10.9.0.0/24", monAddress: plugintest.ClusterIP}
	results, printed := s.check(t, "range", "admission", "sources", "health")
	require.Equal(t, "the range 10.9.0.0/24 on namespace rook-ceph is outside the allowed ranges (10.200.0.0/16)",
		results["range"].Found)
	require.Equal(t, outcome.OK, results["admission"].Verdict, printed)
	require.Equal(t, outcome.OK, results["sources"].Verdict, printed)
	require.Contains(t, results["health"].Found, "see the range check")
}

func TestOtherReleaseIsNoSecurityFailure(t *testing.T) {
	for plugin, want := range map[string]struct{ version, objects outcome.Verdict }{
		"v0.2.0": {outcome.Warning, outcome.Unknown},
		"v0.0.9": {outcome.Warning, outcome.Unknown},
		"v0.1.0": {outcome.OK, outcome.Failure},
		"devel":  {outcome.OK, outcome.Failure},
	} {
		t.Run(plugin, func(t *testing.T) {
			results, _ := site{isHelm: true, plugin: plugin}.check(t)
			require.Equal(t, want.version, results["version"].Verdict)
			for _, name := range []string{"rights", "policies", "webhook-configuration"} {
				require.Equal(t, want.objects, results[name].Verdict, results[name])
				if want.objects == outcome.Unknown {
					require.Contains(t, results[name].Found, "the versions differ")
				} else {
					require.Contains(t, results[name].Do.Words, "Upgrade Helm release storage")
				}
			}
		})
	}
}
