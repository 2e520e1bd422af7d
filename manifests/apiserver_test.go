package manifests

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	timeout  = process.HangTimeout
	interval = 50 * time.Millisecond
)

// server is the etcd and the kube-apiserver that all tests of this package share.
var server struct {
	*envtest.Environment
	start     sync.Once
	installed bool
}

func TestMain(m *testing.M) {
	logf.SetLogger(logr.Discard())
	code := m.Run()
	if server.Environment != nil {
		if err := server.Stop(); err != nil {
			fmt.Fprintln(os.Stderr, "stop the API server:", err)
			code = 1
		}
	}
	os.Exit(code)
}

// apiServer returns the configuration and a client of an admin. The API server has the namespaces of the tests and all
// objects of install.yaml, except for the webhooks, because no replica runs.
func apiServer(t *testing.T) (*rest.Config, client.Client) {
	t.Helper()
	if testing.Short() {
		t.Skip("starts an API server")
	}
	server.start.Do(func() {
		var err error
		server.Environment, err = controlplane.NewEnvironment(t.Context())
		require.NoError(t, err)
		crds, err := assets.CertManagerCRDs(t.Context())
		require.NoError(t, err)
		server.CRDDirectoryPaths, server.ErrorIfCRDPathMissing = []string{crds}, true
		server.ControlPlane.GetAPIServer().Configure().Set("service-cluster-ip-range", "10.0.0.0/24,fd00:96::/112")
		config, err := server.Start()
		require.NoError(t, err)
		admin, err := client.New(config, client.Options{Scheme: newScheme(t)})
		require.NoError(t, err)
		// The namespaces come first, because a policy keeps one that isn't named from being enabled.
		enabled := map[string]string{v1alpha1.EnabledLabel: "true"}
		for name, labels := range map[string]map[string]string{
			"enabled": enabled, "disabled": {v1alpha1.EnabledLabel: "false"}, "unlabelled": nil,
			"rook-ceph": {v1alpha1.EnabledLabel: "true", v1alpha1.CephFSLabel: "true"},
			"off":       {v1alpha1.EnabledLabel: "false"},
			"dropped":   enabled, "to-disable": enabled, "unnamed": nil,
			"guarded-until-deleted": enabled, "guarded-until-disabled": enabled, "with-range": enabled,
		} {
			require.NoError(t, admin.Create(t.Context(), &corev1.Namespace{ObjectMeta: named("", name, labels)}))
		}
		require.NoError(t, admin.Create(t.Context(), schemaless("multicluster.x-k8s.io", "ServiceExport")))
		require.NoError(t, admin.Create(t.Context(), schemaless("submariner.io", "GlobalIngressIP")))
		for _, object := range installed(t) {
			switch o := object.(type) {
			case *admissionregistrationv1.MutatingWebhookConfiguration:
				continue
			case *admissionregistrationv1.ValidatingAdmissionPolicy:
				nameTestNamespaces(o.Spec.MatchConstraints.NamespaceSelector)
			}
			require.NoError(t,
				admin.Create(t.Context(), object, client.FieldValidation(metav1.FieldValidationStrict)),
				object.GetName())
		}
		server.installed = true
	})
	require.True(t, server.installed, "the API server did not start, see the first test that uses it")
	admin, err := client.New(server.Config, client.Options{Scheme: newScheme(t)})
	require.NoError(t, err)
	t.Cleanup(func() { emptyNamespaces(t, admin) })
	return server.Config, admin
}

// nameTestNamespaces adds more namespaces to a selector that has the named ones. They don't get a RoleBinding.
func nameTestNamespaces(selector *metav1.LabelSelector) {
	if selector == nil {
		return
	}
	for i, e := range selector.MatchExpressions {
		if e.Key == corev1.LabelMetadataName {
			selector.MatchExpressions[i].Values = append(e.Values, "enabled", "disabled", "unlabelled", "new-and-named")
		}
	}
}

// managerClient returns a client with the rights of the shipped ServiceAccount.
func managerClient(t *testing.T, admin *rest.Config) client.Client {
	t.Helper()
	config := rest.CopyConfig(admin)
	config.Impersonate = rest.ImpersonationConfig{
		UserName: "system:serviceaccount:rook-clusterset:rook-clusterset",
		Groups:   []string{"system:serviceaccounts", "system:serviceaccounts:rook-clusterset", "system:authenticated"},
	}
	c, err := client.New(config, client.Options{Scheme: newScheme(t)})
	require.NoError(t, err)
	return c
}

// emptyNamespaces deletes the objects of a test, so that the next test can create them again.
func emptyNamespaces(t *testing.T, admin client.Client) {
	t.Helper()
	for _, namespace := range []string{"rook-ceph", "off", "dropped", "unnamed"} {
		for _, kind := range []client.Object{
			&appsv1.Deployment{}, &corev1.Service{}, &corev1.ConfigMap{}, &corev1.Secret{},
			&discoveryv1.EndpointSlice{},
			serviceExport(metav1.ObjectMeta{}), ingressIP(metav1.ObjectMeta{}), newAddresses("", ""),
		} {
			require.NoError(t,
				admin.DeleteAllOf(context.WithoutCancel(t.Context()), kind, client.InNamespace(namespace)))
		}
	}
}

// request is the write of an object. webhook is the only webhook that must receive it, or empty.
type request struct {
	name    string
	object  client.Object
	webhook string
}

func named(namespace, name string, labels map[string]string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: labels}
}

func requests(namespace string) []request {
	generated := metav1.ObjectMeta{Namespace: namespace, GenerateName: "rook-ceph-config-"}
	app := func(name string) map[string]string { return map[string]string{rook.AppLabel: name} }
	return []request{
		{"a Deployment of a mon", deployment(named(namespace, "rook-ceph-mon-a", app(rook.MonApp))), "deployments"},
		{"a Deployment of an OSD", deployment(named(namespace, "rook-ceph-osd-0", app(rook.OSDApp))), "deployments"},
		{"a mon in maintenance", deployment(named(namespace, "rook-ceph-mon-a-maintenance", app(rook.MonApp))), ""},
		{"an OSD in maintenance", deployment(named(namespace, "rook-ceph-osd-0-maintenance", app(rook.OSDApp))), ""},
		{"a mon in debug mode", deployment(named(namespace, "rook-ceph-mon-a-debug", app(rook.MonApp))), ""},
		{"a mon named debug", deployment(named(namespace, "rook-ceph-mon-debug", app(rook.MonApp))), "deployments"},
		{"a Deployment of an MDS", deployment(named(namespace, "rook-ceph-mds-a-a", app(rook.MDS.App()))), ""},
		{"a Deployment of the manager", deployment(named(namespace, "rook-ceph-mgr-a", app("rook-ceph-mgr"))), ""},
		{"a Deployment without labels", deployment(named(namespace, "rook-ceph-mon-b", nil)), ""},
		{
			"the mon endpoints", &corev1.ConfigMap{ObjectMeta: named(namespace, rook.MonEndpointsName, nil)},
			"created-mon-endpoints",
		},
		{"the CSI configuration", &corev1.ConfigMap{
			ObjectMeta: named(namespace, rook.CSIConfigName, nil),
			Data:       map[string]string{rook.EndpointsCSIKey: `[{"monitors":["10.0.0.9:6789"]}]`},
		}, "csi-config"},
		{"the empty CSI configuration", &corev1.ConfigMap{
			ObjectMeta: named(namespace, rook.CSIConfigName, nil), Data: map[string]string{rook.EndpointsCSIKey: "[]"},
		}, ""},
		{"the reload ConfigMap", &corev1.ConfigMap{ObjectMeta: named(namespace, v1alpha1.ReloadName, nil)}, ""},
		{"a ConfigMap with a generated name", &corev1.ConfigMap{ObjectMeta: generated}, ""},
		{
			"the Secret with mon_host", &corev1.Secret{ObjectMeta: named(namespace, rook.ConfigSecretName, nil)},
			"ceph-config",
		},
		{"the Secret with the keys", &corev1.Secret{ObjectMeta: named(namespace, "rook-ceph-mon", nil)}, ""},
		{"a Secret with a generated name", &corev1.Secret{ObjectMeta: generated}, ""},
		{
			"the EndpointSlice of the mons",
			slice(named(namespace, rook.ActiveMonsIPv4Name, nil), discoveryv1.AddressTypeIPv4), "created-active-mons",
		},
		{
			"the EndpointSlice of the mons, IPv6",
			slice(named(namespace, rook.ActiveMonsIPv6Name, nil), discoveryv1.AddressTypeIPv6), "created-active-mons",
		},
		{"another EndpointSlice", slice(named(namespace, "rook-ceph-mgr-x", nil), discoveryv1.AddressTypeIPv4), ""},
		{"the Service of a mon", service(named(namespace, "rook-ceph-mon-a", app(rook.MonApp))), ""},
		{
			"the Service of a mon with an address",
			serviceAt("10.0.0.9", named(namespace, "rook-ceph-mon-b", app(rook.MonApp))), "mon-services",
		},
		{"the Service of an OSD", service(named(namespace, "rook-ceph-osd-0", app(rook.OSDApp))), ""},
	}
}

func deployment(meta metav1.ObjectMeta) *appsv1.Deployment {
	labels := map[string]string{"of": meta.Name}
	return &appsv1.Deployment{ObjectMeta: meta, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i"}}},
		},
	}}
}

// schemaless returns a CRD without a schema.
func schemaless(group, kind string) *apiextensionsv1.CustomResourceDefinition {
	plural := strings.ToLower(kind) + "s"
	return &apiextensionsv1.CustomResourceDefinition{
		Name: plural + "." + group, Annotations: map[string]string{
			apiextensionsv1.KubeAPIApprovedAnnotation: "unapproved, a test",
		},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group,
			Scope: apiextensionsv1.NamespaceScoped,
			Names: apiextensionsv1.CustomResourceDefinitionNames{Plural: plural, Kind: kind},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1alpha1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{
					Type: "object", XPreserveUnknownFields: new(true),
				}},
			}},
		},
	}
}

func serviceExport(meta metav1.ObjectMeta) *unstructured.Unstructured {
	export := &unstructured.Unstructured{}
	export.SetAPIVersion("multicluster.x-k8s.io/v1alpha1")
	export.SetKind("ServiceExport")
	export.SetNamespace(meta.Namespace)
	export.SetName(meta.Name)
	export.SetLabels(meta.Labels)
	export.SetOwnerReferences(meta.OwnerReferences)
	return export
}

func ingressIP(meta metav1.ObjectMeta) *unstructured.Unstructured {
	object := serviceExport(meta)
	object.SetAPIVersion("submariner.io/v1alpha1")
	object.SetKind("GlobalIngressIP")
	return object
}

func slice(meta metav1.ObjectMeta, family discoveryv1.AddressType) *discoveryv1.EndpointSlice {
	return &discoveryv1.EndpointSlice{ObjectMeta: meta, AddressType: family, Endpoints: []discoveryv1.Endpoint{}}
}

func service(meta metav1.ObjectMeta) *corev1.Service {
	return &corev1.Service{ObjectMeta: meta, Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 3300}}}}
}

func serviceAt(address string, meta metav1.ObjectMeta) *corev1.Service {
	s := service(meta)
	s.Spec.ClusterIP = address
	return s
}

// installWebhooks installs the webhooks until the end of the test, and waits until the API server calls them. All fail
// closed, so that an error shows each call.
func installWebhooks(t *testing.T, admin client.Client) {
	t.Helper()
	isCalled := func() bool {
		mon := deployment(named("enabled", "rook-ceph-mon-test", map[string]string{rook.AppLabel: rook.MonApp}))
		err := admin.Create(context.WithoutCancel(t.Context()), mon, client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), "failed calling webhook")
	}
	configuration := one[*admissionregistrationv1.MutatingWebhookConfiguration](t, "rook-clusterset")
	for i := range configuration.Webhooks {
		configuration.Webhooks[i].FailurePolicy = new(admissionregistrationv1.Fail)
		nameTestNamespaces(configuration.Webhooks[i].NamespaceSelector)
	}
	require.NoError(t, admin.Create(t.Context(), configuration, client.FieldValidation(metav1.FieldValidationStrict)))
	t.Cleanup(func() {
		require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), configuration))
		require.Eventually(t, func() bool { return !isCalled() }, timeout, interval, "the webhooks are removed")
	})
	require.Eventually(t, isCalled, timeout, interval, "the webhooks are installed")
}

// No replica runs, so the error of a request names the webhook that the API server called.
func TestWebhooksReceiveOnlyTheirObjects(t *testing.T) {
	_, admin := apiServer(t)
	installWebhooks(t, admin)
	for _, namespace := range []string{"enabled", "disabled", "unlabelled", "dropped", "unnamed"} {
		for _, r := range requests(namespace) {
			t.Run(fmt.Sprintf("%s in the namespace %s", r.name, namespace), func(t *testing.T) {
				err := admin.Create(t.Context(), r.object, client.DryRunAll)
				if namespace == "enabled" && r.webhook != "" {
					require.ErrorContains(t, err,
						fmt.Sprintf("failed calling webhook %q", r.webhook+".rook-clusterset.io"))
					return
				}
				require.NoError(t, err)
			})
		}
	}
}

func TestHeartbeatBlocksNoOtherWrite(t *testing.T) {
	_, admin := apiServer(t)
	require.NoError(t,
		admin.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: named("rook-ceph", v1alpha1.SettingsName, nil)}))
	installWebhooks(t, admin)
	label := func(namespace, key, value string, options ...client.PatchOption) error {
		patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%s}}}`, key, value)
		return admin.Patch(t.Context(), &corev1.ConfigMap{ObjectMeta: named(namespace, v1alpha1.SettingsName, nil)},
			client.RawPatch(types.MergePatchType, patch), options...)
	}
	require.ErrorContains(t, label(v1alpha1.Name, v1alpha1.HeartbeatLabel, `"sent"`, client.DryRunAll), heartbeat)
	require.NoError(t, label(v1alpha1.Name, "other", `"sent"`, client.DryRunAll), "another dry run")
	require.NoError(t, label("rook-ceph", v1alpha1.HeartbeatLabel, `"sent"`, client.DryRunAll), "another namespace")
	require.NoError(t, label(v1alpha1.Name, v1alpha1.HeartbeatLabel, `"sent"`), "a write that is stored")
	require.NoError(t, label(v1alpha1.Name, v1alpha1.HeartbeatLabel, "null"))
}

func TestWebhooksReceiveOnlyChangesOfAddresses(t *testing.T) {
	_, admin := apiServer(t)
	daemon := func(app, name, container string) func(...string) client.Object {
		return func(args ...string) client.Object {
			d := deployment(named("rook-ceph", name, map[string]string{rook.AppLabel: app}))
			d.Spec.Template.Spec.Containers[0].Name, d.Spec.Template.Spec.Containers[0].Args = container, args
			return d
		}
	}
	configMap := func(name, key string) func(...string) client.Object {
		return func(mons ...string) client.Object {
			return &corev1.ConfigMap{
				ObjectMeta: named("rook-ceph", name, nil),
				Data:       map[string]string{key: strings.Join(mons, ","), "maxMonId": mons[0]},
			}
		}
	}
	const a, b, other = "[v2:242.0.0.9:3300,v1:242.0.0.9:6789]", "[v2:242.0.0.10:3300,v1:242.0.0.10:6789]",
		"[v2:242.0.0.11:3300,v1:242.0.0.11:6789]"
	// Admission writes the keys in another order than Rook.
	csi := []string{
		`[{"clusterID":"rook-ceph","monitors":["242.0.0.9:6789","242.0.0.10:6789"],"rbd":{"mirrorDaemonCount":0}}]`,
	}
	sameCSI := []string{
		`[{"rbd":{"mirrorDaemonCount":0},"monitors":["242.0.0.10:6789","242.0.0.9:6789"],"clusterID":"rook-ceph"}]`,
	}
	changedCSI := []string{strings.Replace(csi[0], "242.0.0.10", "10.0.0.9", 1)}
	for _, c := range []struct {
		webhook string
		object  func(...string) client.Object
		// same has the addresses of before, and changed has another one.
		before, same, changed []string
	}{
		{
			"deployments", daemon(rook.MonApp, "rook-ceph-mon-a", "mon"),
			[]string{"--id=a", "--public-addr=242.0.0.9"},
			[]string{"--public-addr=242.0.0.9", "--foreground"},
			[]string{"--public-addr=10.0.0.9"},
		},
		{
			"deployments", daemon(rook.OSDApp, "rook-ceph-osd-0", "osd"),
			[]string{"--public-addr=242.0.0.9"},
			[]string{"--id=0", "--public-addr=242.0.0.9"},
			[]string{"--public-addr=242.0.0.9", "--public_addr=10.0.0.9"},
		},
		{
			"deployments", daemon(rook.Mgr.App(), "rook-ceph-mgr-a", "mgr"),
			[]string{"--public-addr=$(ROOK_POD_IP)"},
			[]string{"--public-addr=$(POD_IP)", "--public-bind-addr=$(POD_IP)"},
			[]string{"--public-addr=10.0.0.9"},
		},
		{
			"mon-endpoints", configMap(rook.MonEndpointsName, "data"),
			[]string{"a=242.0.0.9:6789", "b=242.0.0.10:6789"},
			[]string{"b=242.0.0.10:6789", "a=242.0.0.9:6789"},
			[]string{"a=242.0.0.10:6789"},
		},
		{
			"mon-endpoints", configMap(rook.MonEndpointsName, "data"),
			[]string{"a=242.0.0.9:6789", "b=[fd00::1]:3300"},
			[]string{"b=[fd00::1]:3300", "a=242.0.0.9:6789"},
			[]string{"b=[fd00::1]:3300", "a=10.96.0.6:6789\n"},
		},
		{"mon-endpoints", configMap(rook.MonEndpointsName, rook.EndpointsCSIKey), csi, sameCSI, changedCSI},
		{"csi-config", configMap(rook.CSIConfigName, rook.EndpointsCSIKey), csi, sameCSI, changedCSI},
		{"ceph-config", func(hosts ...string) client.Object {
			return &corev1.Secret{
				ObjectMeta: named("rook-ceph", rook.ConfigSecretName, nil),
				StringData: map[string]string{"mon_host": strings.Join(hosts, ",")},
			}
		}, []string{a, b, other}, []string{other, a, b}, []string{b, a, strings.Replace(other, "11", "12", 1)}},
		{"active-mons", func(addresses ...string) client.Object {
			s := slice(named("rook-ceph", rook.ActiveMonsIPv4Name, nil), discoveryv1.AddressTypeIPv4)
			s.Endpoints = []discoveryv1.Endpoint{{Addresses: addresses}}
			return s
		}, []string{"242.0.0.9", "242.0.0.10"}, []string{"242.0.0.10", "242.0.0.9"}, []string{"242.0.0.9", "10.0.0.9"}},
	} {
		t.Run(c.webhook, func(t *testing.T) {
			require.NoError(t, admin.Create(t.Context(), c.object(c.before...)))
			installWebhooks(t, admin)
			require.NoError(t, admin.Update(t.Context(), c.object(c.same...)))
			require.ErrorContains(t, admin.Update(t.Context(), c.object(c.changed...)),
				fmt.Sprintf("failed calling webhook %q", c.webhook+".rook-clusterset.io"))
		})
		emptyNamespaces(t, admin)
	}
}
