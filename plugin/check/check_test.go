package check

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	certmanagerv1 "github.com/cert-manager/cert-manager/pkg/apis/certmanager/v1"
	cmmeta "github.com/cert-manager/cert-manager/pkg/apis/meta/v1"
	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/version"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/manifests"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/iprange"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

func TestEachCheckHasASectionInItsOrder(t *testing.T) {
	text, err := os.ReadFile("../../docs/operate/troubleshooting.md")
	require.NoError(t, err)
	_, details, _ := strings.Cut(string(text), "\n## The checks in detail\n")
	details, _, _ = strings.Cut(details, "\n## ")
	var sections, names []string
	for _, match := range regexp.MustCompile(`(?m)^### (.+)$`).FindAllStringSubmatch(details, -1) {
		sections = append(sections, match[1])
	}
	balancer := iprange.Register(v1alpha1.ManagerSettings{}, resolver.Clients{})
	for _, check := range Checks(resolver.New(balancer, providers(nil).Registered()[0])) {
		names = append(names, check.Name)
	}
	require.Equal(t, append(names, AgentCheck, AlertsCheck), sections)
}

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func at(offset time.Duration) *metav1.Time { return &metav1.Time{Time: now.Add(offset)} }

func TestFindings(t *testing.T) {
	finding := func(c *certmanagerv1.Certificate) outcome.Outcome {
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(c)
		require.NoError(t, err)
		return certificateOutcome(&unstructured.Unstructured{Object: content}, now)
	}
	certificate := func(ready cmmeta.ConditionStatus, expires, renewal time.Duration) outcome.Outcome {
		return finding(&certmanagerv1.Certificate{Status: certmanagerv1.CertificateStatus{
			NotAfter: at(expires), RenewalTime: at(renewal),
			Conditions: []certmanagerv1.CertificateCondition{
				{Type: certmanagerv1.CertificateConditionReady, Status: ready, Message: "Issuing"},
			},
		}})
	}
	hooks := func(edit func(*admissionregistrationv1.MutatingWebhook), paths ...string) outcome.Outcome {
		var all []admissionregistrationv1.MutatingWebhook
		for _, path := range paths {
			hook := admissionregistrationv1.MutatingWebhook{ClientConfig: admissionregistrationv1.WebhookClientConfig{
				CABundle: []byte("a CA"), Service: &admissionregistrationv1.ServiceReference{Path: &path},
			}}
			edit(&hook)
			all = append(all, hook)
		}
		return new(Env).configurationOutcome(all)
	}
	unchanged := func(*admissionregistrationv1.MutatingWebhook) {}
	endpoints := func(ready ...bool) outcome.Outcome {
		var s discoveryv1.EndpointSlice
		for _, r := range ready {
			s.Endpoints = append(s.Endpoints, discoveryv1.Endpoint{
				Addresses: []string{"10.244.0.9"}, Conditions: discoveryv1.EndpointConditions{Ready: &r},
			})
		}
		return endpointsOutcome(v1alpha1.Name, []discoveryv1.EndpointSlice{s})
	}
	leader := func(name string, renewed time.Duration) outcome.Outcome {
		return leaderOutcome(v1alpha1.Name,
			coordinationv1.LeaseSpec{HolderIdentity: &name, RenewTime: &metav1.MicroTime{Time: now.Add(renewed)}}, now)
	}
	pause := func(since time.Duration, hasLeader bool, s inventory.Snapshot) outcome.Outcome {
		return pauseOutcome(inventory.Cluster{Namespace: "rook-ceph", Name: "my-cluster", PausedSince: now.Add(since)},
			s, hasLeader, now)
	}
	replacing := inventory.Snapshot{
		Daemons: []inventory.Daemon{
			{
				Export: inventory.Export{Record: inventory.Record{Migration: inventory.Migration{Since: now}}},
			},
		},
	}
	denied := inventory.Snapshot{
		Denied: []inventory.Denial{{Kind: "CephCluster", Name: "my-cluster", Message: "changes are frozen"}},
	}
	policy := func(name, boundTo string, action admissionregistrationv1.ValidationAction) outcome.Outcome {
		binding := admissionregistrationv1.ValidatingAdmissionPolicyBinding{}
		binding.Spec.PolicyName, binding.Spec.ValidationActions = boundTo,
			[]admissionregistrationv1.ValidationAction{action}
		return policiesOutcome(advice.Installer{}, []string{"wanted"},
			[]admissionregistrationv1.ValidatingAdmissionPolicy{{Name: name}},
			[]admissionregistrationv1.ValidatingAdmissionPolicyBinding{binding})
	}
	initContainer := func(level, waiting string, daemons ...inventory.Daemon) outcome.Outcome {
		namespace := &corev1.Namespace{
			Name: "rook-ceph", Labels: map[string]string{podSecurityLabel: level},
		}
		return initContainerOutcome(namespace,
			[]corev1.Pod{
				{
					Spec: corev1.PodSpec{ServiceAccountName: "rook-ceph-mgr"},
					Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{
						Image: "rook-clusterset:v1",
						State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: waiting}},
					}}},
				},
			}, daemons)
	}
	admission := func(message string) outcome.Outcome {
		finding, err := new(Env).admissionOutcome(errors.New(message))
		require.NoError(t, err)
		return finding
	}
	accepted, err := new(Env).admissionOutcome(nil)
	require.NoError(t, err)
	_, err = new(Env).admissionOutcome(errors.New("exceeded quota"))
	require.Error(t, err, "another webhook or a quota denied it")

	osd := inventory.Daemon{
		Daemon: rook.Daemon{Type: rook.OSD, ID: "1", Namespace: "rook-ceph"},
	}
	osd.Export.GlobalIP = netip.MustParseAddr("242.0.0.1")
	for name, c := range map[string]struct {
		finding outcome.Outcome
		verdict outcome.Verdict
		found   string
	}{
		"Kubernetes of a provider": {versionOutcome(&version.Info{Major: "1", Minor: "32+"}), outcome.OK, ""},
		"Kubernetes is too old": {
			versionOutcome(&version.Info{Major: "1", Minor: "31"}), outcome.Failure, "older than 1.32",
		},
		"certificate": {certificate(cmmeta.ConditionTrue, 24*time.Hour, time.Hour), outcome.OK, ""},
		"certificate not ready": {
			certificate(cmmeta.ConditionFalse, time.Hour, time.Hour), outcome.Failure, "Issuing",
		},
		"certificate expired": {
			certificate(cmmeta.ConditionFalse, -time.Minute, -time.Hour), outcome.Failure, "has expired",
		},
		"certificate overdue": {
			certificate(cmmeta.ConditionTrue, 24*time.Hour, -2*time.Hour), outcome.Warning, "overdue",
		},
		"certificate not reported": {finding(&certmanagerv1.Certificate{}), outcome.Failure, "hasn't issued"},
		"webhooks":                 {hooks(unchanged, webhookPaths...), outcome.OK, ""},
		"a webhook is missing":     {hooks(unchanged, webhookPaths[1:]...), outcome.Failure, webhookPaths[0]},
		"a webhook has no CA": {
			hooks(func(h *admissionregistrationv1.MutatingWebhook) { h.ClientConfig.CABundle = nil }, webhookPaths...),
			outcome.Failure, "has no CA",
		},
		"a webhook may be ignored": {hooks(func(h *admissionregistrationv1.MutatingWebhook) {
			h.FailurePolicy = new(admissionregistrationv1.Ignore)
			h.Name = deploymentHook
		}, webhookPaths...), outcome.Warning, "Ignore"},
		"two replicas":        {endpoints(true, true), outcome.OK, ""},
		"one of two replicas": {endpoints(true, false), outcome.Warning, "only one endpoint"},
		"no replica":          {endpoints(false), outcome.Failure, "no ready endpoints"},
		"a leader":            {leader("rook-clusterset-1", -2*time.Second), outcome.OK, "rook-clusterset-1"},
		"the leader is gone": {
			leader("rook-clusterset-1", -10*time.Minute), outcome.Failure, "no manager pod holds the leader Lease",
		},
		"the Lease was released": {leader("", 0), outcome.Failure, "no manager pod holds the leader Lease"},
		"a migration":            {pause(-time.Minute, true, inventory.Snapshot{}), outcome.OK, ""},
		"a pause without a leader": {
			pause(-time.Minute, false, inventory.Snapshot{}), outcome.Failure,
			"paused Rook's reconciles of CephCluster rook-ceph/my-cluster",
		},
		"a pause that does not end": {
			pause(-35*time.Minute, true, inventory.Snapshot{}), outcome.Failure, "hasn't resumed them",
		},
		"a pause for a stopped mon": {pause(-35*time.Minute, true, replacing), outcome.OK, ""},
		"a pause that cannot end":   {pause(-time.Minute, true, denied), outcome.Failure, "changes are frozen"},
		"a policy":                  {policy("wanted", "wanted", admissionregistrationv1.Deny), outcome.OK, ""},
		"a policy is missing": {
			policy("other", "wanted", admissionregistrationv1.Deny), outcome.Failure, "wanted",
		},
		"a policy is not bound": {policy("wanted", "other", admissionregistrationv1.Deny), outcome.Failure, "wanted"},
		"a policy only warns": {
			policy("wanted", "wanted", admissionregistrationv1.Warn), outcome.Failure, "wanted",
		},
		"an MDS can start": {initContainer("privileged", "PodInitializing"), outcome.OK, ""},
		"Pod Security forbids it": {
			initContainer("baseline", ""), outcome.Failure,
			"namespace rook-ceph enforces the baseline Pod Security level",
		},
		"an MDS was down": {
			initContainer("", "", inventory.Daemon{
				Daemon: rook.Daemon{Type: rook.MDS, ID: "myfs-a"},
				Export: inventory.Export{Record: inventory.Record{Migration: inventory.Migration{RetryAt: now}}},
			}),
			outcome.Failure, `mds "myfs-a" in namespace rook-ceph uses its pod IP`,
		},
		"its image is not pulled": {
			initContainer("", "ImagePullBackOff"), outcome.Failure, "can't pull the image rook-clusterset:v1",
		},
		"a right is missing": {
			unknown(kube.Failed(apierrors.NewForbidden(corev1.Resource("pods"), "",
				errors.New(`User "manager" cannot list resource "pods"`)), "list the pods of type mds")),
			outcome.Unknown, "you don't have permission to list the pods of type mds",
		},
		"the webhook denies an OSD": {
			admission(`admission webhook "deployments.rook-clusterset.io" denied the request: no global IP`),
			outcome.OK, "",
		},
		"the webhook is not called": {accepted, outcome.Failure, "doesn't call the webhook"},
		"the webhook is down": {
			admission(`failed calling webhook "deployments.rook-clusterset.io": connection refused`), outcome.Failure,
			"connection refused",
		},
		"the source agrees": {sourceOutcome(osd, osd.Export.GlobalIP, nil), outcome.OK, ""},
		"the source differs": {
			sourceOutcome(osd, netip.MustParseAddr("242.0.0.2"), nil), outcome.Failure, "sources report 242.0.0.2",
		},
		"the user may not read the source": {
			sourceOutcome(osd, netip.Addr{}, reason.OfSource(apierrors.NewForbidden(
				schema.GroupResource{Group: "submariner.io", Resource: "clusters"}, "",
				errors.New(`User "dev" cannot list resource "clusters"`)))),
			outcome.Unknown, "you don't have permission to read the sources",
		},
		"a provider lacks a right": {
			unknown(reason.OfSource(kube.Failed(apierrors.NewForbidden(
				schema.GroupResource{Group: "submariner.io", Resource: "clusters"}, "",
				errors.New(`User "dev" cannot list resource "clusters"`)), "list the Clusters"))),
			outcome.Unknown, "you don't have permission to list the Clusters",
		},
		"the source fails": {
			sourceOutcome(osd, netip.Addr{}, reason.Errorf(reason.NoAnswer, "none")), outcome.Failure,
			reason.NoAnswer.Sentence(),
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.verdict, c.finding.Verdict, c.finding.Found)
			require.Contains(t, c.finding.Found, c.found)
			require.Equal(t, c.verdict == outcome.OK, c.finding.Do.Words == "")
		})
	}
	require.Contains(t, initContainer("", "ErrImagePull").Do.Words, "ServiceAccount rook-ceph-mgr",
		"the pods of MDS daemons have another one")
}

func TestMissingKinds(t *testing.T) {
	cluster, export := kube.CephCluster.WithVersion("v1"), mcs.ServiceExport.WithVersion("v2")
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{cluster.GroupVersion(), export.GroupVersion()})
	mapper.Add(cluster, meta.RESTScopeNamespace)
	mapper.Add(export, meta.RESTScopeNamespace)
	installed := kube.Discovered{Mapper: mapper}
	for before, own := range map[bool]string{true: "", false: "CephClusterAddresses.rook-clusterset.io (v1alpha1), "} {
		v := fixture.View(view.Readers{Cached: fake.NewClientBuilder().Build()}, installed)
		finding, err := checkKinds(t.Context(),
			&Env{Installed: installed, View: v, Resolver: providers(installed), Before: before})
		require.NoError(t, err)
		require.Equal(t, outcome.Failure, finding.Verdict)
		require.Equal(
			t, "these CRDs aren't installed: ServiceExport.multicluster.x-k8s.io (v1beta1 or v1alpha1), "+own+
				"Certificate.cert-manager.io (v1)", finding.Found)
	}
}

func TestKeepAddresses(t *testing.T) {
	for name, c := range map[string]struct {
		err     error
		objects []client.Object
		verdict outcome.Verdict
		found   string
	}{
		"installed": {
			nil,
			[]client.Object{
				&admissionregistrationv1.MutatingAdmissionPolicyBinding{
					Name: keepAddresses,
				},
			},
			outcome.OK, "even while rook-clusterset is down",
		},
		"not installed":          {nil, nil, outcome.Warning, "isn't installed"},
		"Kubernetes before 1.36": {&meta.NoKindMatchError{}, nil, outcome.OK, "before 1.36"},
	} {
		t.Run(name, func(t *testing.T) {
			api := fake.NewClientBuilder().WithScheme(clientgoscheme.Scheme).WithObjects(c.objects...).
				WithIndex(&admissionregistrationv1.MutatingAdmissionPolicyBinding{}, "metadata.name",
					func(o client.Object) []string { return []string{o.GetName()} }).
				WithInterceptorFuncs(interceptor.Funcs{
					List: func(
						ctx context.Context, api client.WithWatch, list client.ObjectList, opts ...client.ListOption,
					) error {
						return cmp.Or(c.err, api.List(ctx, list, opts...))
					},
				}).Build()
			finding, err := checkKeepAddresses(t.Context(), &Env{Client: api})
			require.NoError(t, err)
			require.Equal(t, c.verdict, finding.Verdict)
			require.Contains(t, finding.Found, c.found)
		})
	}
}

func TestMissingRights(t *testing.T) {
	roles, err := managerRoles(manifests.Install)
	require.NoError(t, err)
	require.Len(t, roles, 3)
	rights := slices.Concat(rightsOf(roles[0]), rightsOf(roles[1]), rightsOf(roles[2]))
	require.Contains(t, rights, authorizationv1.ResourceAttributes{
		Verb: "patch", Group: "apps", Resource: "deployments", Subresource: "scale",
	})
	require.Contains(t, rights, authorizationv1.ResourceAttributes{
		Namespace: v1alpha1.Name, Verb: "update", Group: "coordination.k8s.io", Resource: "leases",
		Name: v1alpha1.LeaseName,
	})

	for name, c := range map[string]struct {
		stored   []client.Object
		allowed  func(authorizationv1.ResourceAttributes) bool
		selected string
		want     string
	}{
		"one right": {
			nil, func(r authorizationv1.ResourceAttributes) bool { return r.Resource != "servicecidrs" },
			"", ": list servicecidrs.networking.k8s.io",
		},
		"roles that are not bound": {
			[]client.Object{roles[0], roles[1], roles[2]},
			func(authorizationv1.ResourceAttributes) bool { return false },
			"", "lacks 4 of its",
		},
		"a namespace without the RoleBinding": {
			[]client.Object{roles[0], roles[1], roles[2]},
			func(r authorizationv1.ResourceAttributes) bool { return r.Namespace != "ceph-b" },
			"", "permissions: create services in namespace ceph-b",
		},
		"only the selected namespace counts": {
			[]client.Object{roles[0], roles[1], roles[2]},
			func(r authorizationv1.ResourceAttributes) bool { return !strings.HasPrefix(r.Namespace, "ceph-") },
			"ceph-b", "permissions: create services in namespace ceph-b",
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := fake.NewClientBuilder().WithScheme(clientgoscheme.Scheme).WithObjects(c.stored...).
				WithObjects(&corev1.Namespace{Name: "ceph-a"},
					&corev1.Namespace{Name: "ceph-b"}).
				WithInterceptorFuncs(interceptor.Funcs{
					Create: func(
						_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption,
					) error {
						review := o.(*authorizationv1.SubjectAccessReview)
						review.Status.Allowed = c.allowed(*review.Spec.ResourceAttributes)
						return nil
					},
				}).Build()
			finding, err := checkRights(t.Context(), &Env{
				Client: api, ManagerNamespace: v1alpha1.Name, Namespace: c.selected,
				Settings: v1alpha1.ManagerSettings{RookNamespaces: []string{"ceph-a", "ceph-b", "deleted"}},
			})
			require.NoError(t, err)
			require.Equal(t, outcome.Failure, finding.Verdict)
			require.Contains(t, finding.Found, c.want)
		})
	}
}

func TestNamespacesOfRookNeedALabel(t *testing.T) {
	const label, unverified, withoutID = v1alpha1.EnabledLabel, "no advice", "Rook never creates a mon"
	networks := map[string]any{
		"host":   map[string]any{"provider": "host"},
		"native": map[string]any{"multiClusterService": map[string]any{"enabled": true}},
	}
	for name, c := range map[string]struct {
		clusters map[string]string
		operator string
		missing  string
	}{
		"enabled":                                 {map[string]string{"a": "true"}, "true", ""},
		"not labelled":                            {map[string]string{"a": "true", "b": ""}, "true", "b"},
		"disabled on purpose":                     {map[string]string{"a": "true", "b": "false"}, "true", ""},
		"only a disabled one":                     {map[string]string{"b": "false"}, "", ""},
		"on the host network":                     {map[string]string{"a": "true", "host": ""}, "true", ""},
		"without a clusterID":                     {map[string]string{"native": ""}, "true", withoutID},
		"a typing error":                          {map[string]string{"b": "False"}, "true", "b"},
		"an operator without the label":           {map[string]string{"a": "true", "b": "false"}, "", "operator"},
		"a disabled operator of an enabled one":   {map[string]string{"a": "true"}, "false", "operator"},
		"an operator that has no CephCluster yet": {nil, "", unverified},
		"a Deployment of another user":            {map[string]string{"c": "true"}, "", unverified},
		"a disabled namespace of another user":    {map[string]string{"c": "true"}, "false", ""},
	} {
		t.Run(name, func(t *testing.T) {
			namespace := func(name, value string) *corev1.Namespace {
				n := &corev1.Namespace{Name: name}
				if value != "" {
					n.Labels = map[string]string{label: value}
				}
				return n
			}
			cluster := kube.CephCluster.WithVersion("v1")
			mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{cluster.GroupVersion()})
			mapper.Add(cluster, meta.RESTScopeNamespace)
			objects := []client.Object{
				namespace("operator", c.operator), &appsv1.Deployment{
					Namespace: "operator", Name: "rook-ceph-operator", Labels: map[string]string{"operator": "rook"},
				},
			}
			// The mon of namespace a names the operator.
			objects = append(objects, &corev1.Service{
				Namespace: "a", Name: "rook-ceph-mon-a", Labels: map[string]string{
					rook.AppLabel: rook.MonApp, rook.DaemonTypeLabel: "mon", rook.OperatorNamespaceLabel: "operator",
				},
				Spec: corev1.ServiceSpec{
					Selector: rook.MonSelector(rook.Daemon{Type: rook.Mon, ID: "a", Namespace: "a"}),
					Ports:    []corev1.ServicePort{{Protocol: "TCP", Port: 3300, TargetPort: intstr.FromInt32(3300)}},
				},
			})
			for name, value := range c.clusters {
				object := kube.Object(cluster)
				object.SetNamespace(name)
				object.SetName("my-cluster")
				object.Object["spec"] = map[string]any{"network": networks[name]}
				objects = append(objects, namespace(name, value), object)
			}
			stored := fake.NewClientBuilder().WithScheme(clientgoscheme.Scheme).WithRESTMapper(mapper).
				WithObjects(objects...).Build()
			installed := kube.Discovered{Mapper: mapper}
			finding, err := checkLabels(t.Context(), &Env{
				Client: stored,
				View: fixture.View(view.Readers{Cached: stored, Live: stored, Operators: stored, Overrides: stored},
					installed),
			})
			require.NoError(t, err)
			if c.missing == "" {
				require.Equal(t, outcome.OK, finding.Verdict, finding.Found)
				return
			}
			if c.missing == withoutID {
				require.Equal(t, outcome.Failure, finding.Verdict)
				require.Contains(t, finding.Found, withoutID)
				return
			}
			if c.missing == unverified {
				require.Equal(t, outcome.Warning, finding.Verdict)
				require.NotContains(t, finding.Found+finding.Do.Words, "=true")
				return
			}
			require.Equal(t, "Rook uses these namespaces, but they don't have the label "+label+"=true: "+c.missing,
				finding.Found)
		})
	}
}

func TestAdviceStartsNoMigration(t *testing.T) {
	require.Contains(t, labelsOutcome([]string{"new"}, nil).Do.Words,
		"kubectl label namespace new --overwrite rook-clusterset.io/enabled=true")
	do := labelsOutcome([]string{"new", "running"}, &inventory.Snapshot{Namespace: "running"}).Do.Words
	require.NotContains(t, do, "kubectl label")
	require.Contains(t, do, "starts a migration")
	require.Contains(t, do, "rook-clusterset plan -n running")
}

func providers(installed kube.Installed) *resolver.Resolver {
	return resolver.New(mcs.Register(v1alpha1.ManagerSettings{}, resolver.Clients{Installed: installed}))
}
