package mcs

import (
	"context"
	"errors"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func inKubeSystem(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "kube-system", Name: name}
}

func configMap(name, key, value string) client.Object {
	return &corev1.ConfigMap{ObjectMeta: inKubeSystem(name), Data: map[string]string{key: value}}
}

// kubeProxy returns a pod with the label, which mounts a ConfigMap if its name is not empty.
func kubeProxy(label, config string, args ...string) client.Object {
	pod := &corev1.Pod{
		ObjectMeta: inKubeSystem("kube-proxy-x"), Spec: corev1.PodSpec{Containers: []corev1.Container{{Command: args}}},
	}
	pod.Labels = map[string]string{label: "kube-proxy"}
	if config != "" {
		source := corev1.VolumeSource{
			ConfigMap: &corev1.ConfigMapVolumeSource{Name: config},
		}
		pod.Spec.Volumes = []corev1.Volume{{VolumeSource: source}}
	}
	return pod
}

var globalnet = Membership{
	GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")},
	Submariner:  Submariner{Namespace: "submariner-operator"},
}

// providerIn returns a provider in a cluster with the ranges and the Submariner of the membership.
func providerIn(m Membership) *Provider {
	kind := submarinerClusterKind.WithVersion("v1")
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{kind.GroupVersion()})
	mapper.Add(kind, meta.RESTScopeNamespace)
	cached := fake.NewClientBuilder()
	if m.Submariner.Namespace != "" {
		member := kube.Named(kind, m.Submariner.Namespace, "east")
		member.Object["spec"] = map[string]any{"cluster_id": "east"}
		cached.WithObjects(member)
	}
	return New(resolver.Clients{Cached: cached.Build(), Installed: kube.Discovered{Mapper: mapper}},
		Options{GlobalCIDRs: m.GlobalCIDRs})
}

func TestExternalIPsAreCheckedInTheCluster(t *testing.T) {
	k3s := &corev1.Node{Name: "n", Annotations: map[string]string{
		"k3s.io/node-args": `["server","--kube-proxy-arg","feature-gates=AllowServiceExternalIPs=false"]`,
	}}
	internal := &corev1.Service{
		Namespace: "other", Name: "submariner-x",
		Labels: map[string]string{"submariner.io/exportedServiceRef": "web"},
		Spec:   corev1.ServiceSpec{ExternalIPs: []string{"242.0.0.1"}},
	}
	policy := func(s *corev1.Service) error {
		if len(s.Spec.ExternalIPs) == 0 {
			return nil
		}
		return errors.New("policy no-external-ips denied the request")
	}
	for name, c := range map[string]struct {
		objects []client.Object
		// denies returns why the API server rejects a Service.
		denies  func(*corev1.Service) error
		in      Membership
		verdict outcome.Verdict
		says    string
	}{
		"kube-proxy has no settings": {
			objects: []client.Object{kubeProxy("k8s-app", "")}, in: globalnet, verdict: outcome.OK,
		},
		"a comment has the gate": {
			objects: []client.Object{
				kubeProxy("k8s-app", "kube-proxy"),
				configMap("kube-proxy", "config.conf", "# AllowServiceExternalIPs: false"),
			}, in: globalnet, verdict: outcome.OK,
		},
		"the gate is off by YAML": {
			objects: []client.Object{
				kubeProxy("k8s-app", "kube-proxy"),
				configMap("kube-proxy", "config.conf", "featureGates:\n  AllowServiceExternalIPs: false\n"),
			}, in: globalnet, verdict: outcome.Failure,
		},
		"the gate is off by JSON": {
			objects: []client.Object{
				kubeProxy("k8s-app", "kube-proxy-config"),
				configMap("kube-proxy-config", "config", `{"featureGates":{"AllowServiceExternalIPs": false}}`),
			}, in: globalnet, verdict: outcome.Failure,
		},
		"the gate is off by a flag": {
			objects: []client.Object{
				kubeProxy("component", "", "kube-proxy", "--feature-gates=A=true,AllowServiceExternalIPs=false,B=true"),
			}, in: globalnet, verdict: outcome.Failure,
		},
		"the gate is off by a number": {
			objects: []client.Object{kubeProxy("component", "", "--feature-gates=AllowServiceExternalIPs=0")},
			in:      globalnet, verdict: outcome.Failure,
		},
		"the gate is off in k3s": {objects: []client.Object{k3s}, in: globalnet, verdict: outcome.Failure},
		"Cilium replaces kube-proxy": {
			objects: []client.Object{configMap("cilium-config", "kube-proxy-replacement", "true")}, in: globalnet,
			verdict: outcome.Warning,
		},
		"an old Cilium replaces it": {
			objects: []client.Object{configMap("cilium-config", "kube-proxy-replacement", "strict")}, in: globalnet,
			verdict: outcome.Warning,
		},
		"Cilium runs beside kube-proxy": {
			objects: []client.Object{configMap("cilium-config", "kube-proxy-replacement", "false")}, in: globalnet,
			verdict: outcome.OK,
		},
		"admission denies external IPs": {denies: deniesExternalIPs, in: globalnet, verdict: outcome.Warning},
		"the plug-in was enabled later": {
			objects: []client.Object{internal}, denies: deniesExternalIPs, in: globalnet, verdict: outcome.Warning,
		},
		"a policy was added later": {
			objects: []client.Object{internal}, denies: policy, in: globalnet, verdict: outcome.Warning,
			says: "unless the policy exempts Globalnet",
		},
		"a denial doesn't hide the gate": {
			objects: []client.Object{k3s}, denies: policy, in: globalnet, verdict: outcome.Failure,
		},
		"the user can't create Services": {
			objects: []client.Object{internal}, denies: func(*corev1.Service) error { return errors.New("forbidden") },
			in: globalnet, verdict: outcome.OK, says: "new ones weren't tested",
		},
		"admission denies every Service": {
			denies: func(*corev1.Service) error { return errors.New("exceeded quota") }, in: globalnet,
			verdict: outcome.Unknown,
		},
		"another implementation has none": {
			denies: deniesExternalIPs, in: Membership{GlobalCIDRs: globalnet.GlobalCIDRs}, verdict: outcome.OK,
		},
		"Submariner without Globalnet": {
			denies: deniesExternalIPs, in: Membership{Submariner: globalnet.Submariner}, verdict: outcome.OK,
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := fake.NewClientBuilder().WithScheme(clientgoscheme.Scheme).WithObjects(c.objects...).
				WithIndex(&corev1.ConfigMap{}, "metadata.name", func(o client.Object) []string {
					return []string{o.GetName()}
				}).
				WithInterceptorFuncs(interceptor.Funcs{
					Create: func(
						_ context.Context, _ client.WithWatch, o client.Object, opts ...client.CreateOption,
					) error {
						require.Contains(t, opts, client.DryRunAll, "check writes nothing")
						if c.denies != nil {
							return c.denies(o.(*corev1.Service))
						}
						return nil
					},
				}).Build()
			finding, err := providerIn(c.in).CheckNetwork(t.Context(),
				resolver.CheckInput{Client: api, Namespace: "rook-ceph"})
			if c.verdict == outcome.Unknown {
				require.Error(t, err)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.verdict, finding.Verdict, finding.Found)
			require.Contains(t, finding.Found, c.says)
		})
	}
}

func deniesExternalIPs(s *corev1.Service) error {
	if len(s.Spec.ExternalIPs) == 0 {
		return nil
	}
	return errors.New("services is forbidden: " + deniedForAll)
}

func TestDeniedExternalIPsAreReportedOnARealAPIServer(t *testing.T) {
	if testing.Short() {
		t.Skip("starts an API server")
	}
	environment, err := controlplane.NewEnvironment(t.Context())
	require.NoError(t, err)
	environment.ControlPlane.GetAPIServer().Configure().Append("enable-admission-plugins", "DenyServiceExternalIPs")
	config, err := environment.Start()
	require.NoError(t, err)
	defer func() { require.NoError(t, environment.Stop()) }()
	api, err := client.New(config, client.Options{})
	require.NoError(t, err)
	finding, err := providerIn(globalnet).CheckNetwork(t.Context(),
		resolver.CheckInput{Client: api, Namespace: "default"})
	require.NoError(t, err)
	require.Contains(t, finding.Found, deniedForAll)
	require.Contains(t, finding.Do.Words, "remove DenyServiceExternalIPs from the API server's admission plugins")
}

func TestFindingOfExternalIPs(t *testing.T) {
	for name, c := range map[string]struct {
		got  outcome.Outcome
		want outcome.Verdict
		text string
	}{
		"external IPs": {externalIPs{gate: "true", minor: 40}.finding(), outcome.OK, ""},
		"external IPs denied": {
			externalIPs{denied: "by admission control"}.finding(), outcome.Warning, "by admission control",
		},
		"external IPs ignored": {
			externalIPs{gate: "false"}.finding(), outcome.Failure, "AllowServiceExternalIPs=false",
		},
		"ignored by default": {externalIPs{minor: 40}.finding(), outcome.Warning, "Kubernetes 1.40"},
		"Cilium": {
			externalIPs{ciliumReplacesKubeProxy: true, gate: "false"}.finding(), outcome.Warning,
			"Cilium replaces kube-proxy",
		},
	} {
		require.Equal(t, c.want, c.got.Verdict, name)
		require.Contains(t, c.got.Found, c.text, name)
	}
}
