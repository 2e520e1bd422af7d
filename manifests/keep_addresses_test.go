package manifests

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	patchtest "github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// rewriter answers the webhook for Deployments like rook-clusterset, if the global IP of each daemon is known.
type rewriter struct {
	sync.Mutex
	ip netip.Addr
	// updates are the names of the Deployments whose updates were sent to the webhook.
	updates []string
}

func (r *rewriter) Handle(_ context.Context, req admission.Request) admission.Response {
	r.Lock()
	defer r.Unlock()
	if req.Operation == admissionv1.Update {
		r.updates = append(r.updates, req.Name)
	}
	d := &appsv1.Deployment{}
	if err := json.Unmarshal(req.Object.Raw, d); err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	response := admission.Allowed("")
	daemon, _ := rook.IdentifyManaged(d)
	facts := advertise.Input{
		Daemon: daemon, New: asked(d), Stored: &appsv1.Deployment{}, Image: "any",
		Export: inventory.Export{
			Exists: true, Managed: true, Valid: metav1.ConditionTrue,
			Record: inventory.Record{GlobalIP: r.ip, Advertised: r.ip},
		},
	}
	if daemon.Type == rook.MDS {
		facts.Cluster = &inventory.Cluster{Settings: settings.Namespace{Types: []rook.Type{rook.MDS}}}
	}
	decision := advertise.Decide(facts)
	if decision.Action == admit.Rewrite {
		response.Patch, _ = json.Marshal(decision.Changes)
		response.PatchType = new(admissionv1.PatchTypeJSONPatch)
	}
	return response
}

// asked returns a copy whose write asks for the global IP.
func asked(d *appsv1.Deployment) *appsv1.Deployment {
	d = d.DeepCopy()
	metav1.SetMetaDataAnnotation(&d.ObjectMeta, v1alpha1.AskedAnnotation, "now")
	return d
}

// take returns the updates since the last call, and sets the global IP for the next ones.
func (r *rewriter) take(ip netip.Addr) []string {
	r.Lock()
	defer r.Unlock()
	updates := r.updates
	r.ip, r.updates = ip, nil
	return updates
}

// serveDeployments installs the webhook for Deployments until the end of the test.
func serveDeployments(t *testing.T, admin client.Client) *rewriter {
	t.Helper()
	r := &rewriter{}
	server := httptest.NewTLSServer(&admission.Webhook{Handler: r})
	t.Cleanup(server.Close)
	configuration := one[*admissionregistrationv1.MutatingWebhookConfiguration](t, "rook-clusterset")
	configuration.Webhooks = slices.DeleteFunc(configuration.Webhooks,
		func(w admissionregistrationv1.MutatingWebhook) bool {
			return w.Name != "deployments.rook-clusterset.io"
		})
	configuration.Webhooks[0].ClientConfig = admissionregistrationv1.WebhookClientConfig{
		URL:      &server.URL,
		CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
	}
	require.NoError(t, admin.Create(t.Context(), configuration))
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), configuration)) })
	return r
}

// installPolicy installs keep-addresses.yaml until the end of the test.
func installPolicy(t *testing.T, admin client.Client) {
	t.Helper()
	for _, object := range decoded(t, KeepAddresses) {
		require.NoError(t, admin.Create(t.Context(), object, client.FieldValidation(metav1.FieldValidationStrict)))
		t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), object)) })
	}
}

// waitUntilAddressIsKept waits until the policy adds the address of the stored Deployment to an update without it.
func waitUntilAddressIsKept(t *testing.T, admin client.Client, stored, written *appsv1.Deployment) {
	t.Helper()
	stored.Namespace = "enabled"
	require.NoError(t, admin.Create(t.Context(), stored))
	require.Eventually(t, func() bool {
		update := written.DeepCopy()
		update.Namespace = stored.Namespace
		err := admin.Update(t.Context(), update, client.DryRunAll)
		return err == nil && equality.Semantic.DeepEqual(update.Spec.Template, stored.Spec.Template)
	}, timeout, interval, "the policy is installed")
	require.NoError(t, admin.Delete(t.Context(), stored))
}

type golden struct {
	ip     netip.Addr
	object *appsv1.Deployment
}

func goldens(t *testing.T) map[string]golden {
	t.Helper()
	files, err := filepath.Glob("../webhook/advertise/testdata/*.in.yaml")
	require.NoError(t, err)
	ofEnabledTypes, err := filepath.Glob("../webhook/advertise/testdata/*/*.in.yaml")
	require.NoError(t, err)
	all := map[string]golden{}
	for _, file := range append(files, ofEnabledTypes...) {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		first, body, _ := bytes.Cut(text, []byte("\n"))
		g := golden{
			ip: netip.MustParseAddr(strings.TrimPrefix(string(first), "# global-ip: ")), object: &appsv1.Deployment{},
		}
		require.NoError(t, yaml.Unmarshal(body, g.object))
		// The API server rejects hostPID together with shareProcessNamespace, which Rook sets with a log collector.
		g.object.Spec.Template.Spec.HostPID = false
		all[strings.TrimSuffix(strings.TrimPrefix(file, "../webhook/advertise/testdata/"), ".in.yaml")] = g
	}
	require.NotEmpty(t, all)
	return all
}

// recordedUpdate returns an update as Rook sent it, or as the API server stored it.
func recordedUpdate(t *testing.T, name string) *appsv1.Deployment {
	t.Helper()
	text, err := os.ReadFile("../webhook/advertise/testdata/updates/" + name + ".yaml")
	require.NoError(t, err)
	d := &appsv1.Deployment{}
	require.NoError(t, yaml.UnmarshalStrict(text, d))
	return d
}

// updated creates the Deployment and updates it with the content that Rook writes. It returns the stored spec, and
// whether the API server called the webhook for the update.
func (g golden) updated(t *testing.T, admin client.Client, hook *rewriter) (appsv1.DeploymentSpec, bool) {
	t.Helper()
	hook.take(g.ip)
	created := g.object.DeepCopy()
	require.NoError(t, admin.Create(t.Context(), created))
	if created.Labels[rook.AppLabel] == rook.MDS.App() {
		// The leader asks for the address of an MDS.
		metav1.SetMetaDataAnnotation(&created.ObjectMeta, v1alpha1.AskedAnnotation, g.ip.String())
		require.NoError(t, admin.Update(t.Context(), created))
		require.Equal(t, []string{created.Name}, hook.take(g.ip))
	}
	update := g.object.DeepCopy()
	update.Annotations = map[string]string{"changed": "true"}
	require.NoError(t, admin.Update(t.Context(), update))
	require.NoError(t, admin.Delete(t.Context(), update))
	return update.Spec, len(hook.take(g.ip)) > 0
}

func TestPolicyStoresTheSameAsTheWebhook(t *testing.T) {
	_, admin := apiServer(t)
	hook := serveDeployments(t, admin)
	all := goldens(t)
	osd := all["osd-v1.20.6-recorded"]
	require.Eventually(t, func() bool { _, called := osd.updated(t, admin, hook); return called }, timeout, interval,
		"the webhook is installed")
	want := map[string]appsv1.DeploymentSpec{}
	for name, g := range all {
		want[name], _ = g.updated(t, admin, hook)
	}
	installPolicy(t, admin)
	require.Eventually(t, func() bool { _, called := osd.updated(t, admin, hook); return !called }, timeout, interval,
		"the policy is installed")
	var called []string
	for name, g := range all {
		stored, sent := g.updated(t, admin, hook)
		require.Equal(t, want[name], stored, name)
		if sent {
			called = append(called, name)
		}
	}
	require.ElementsMatch(t, []string{
		// Rook's own multi-cluster mode wrote another address.
		"osd-v1.17.9-native-flags",
		// Rook does not write these shapes.
		"mon-v1.20.6-without-bind-addr", "osd-v1.15.9-without-pod-ip", "osd-v1.19.10-odd-flags-pvc-lvm",
		"osd-v1.20.6-odd-flags",
	}, called, "the updates that still need the webhook")
}

func TestUpdatesWithoutAReplicaKeepThePodTemplate(t *testing.T) {
	_, admin := apiServer(t)
	all := goldens(t)
	osd, mds := all["osd-v1.20.6-recorded"].object, all["cephfs/v1.20.6"].object
	// stored returns the daemon with its global IP and a change.
	stored := func(d *appsv1.Deployment, change func(*corev1.PodSpec)) *appsv1.Deployment {
		daemon, _ := rook.IdentifyManaged(d)
		d = d.DeepCopy()
		patchtest.MustApply(d, advertise.Decide(advertise.Input{
			Daemon: daemon, New: asked(d), Stored: &appsv1.Deployment{}, Image: "any",
			Export: fixture.ReadyExport("242.0.0.9"),
		}).Changes)
		change(&d.Spec.Template.Spec)
		return d
	}
	marked := stored(osd, func(*corev1.PodSpec) {})
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, v1alpha1.AskedAnnotation, v1alpha1.AskedAtNextUpdate)
	cases := []struct {
		name            string
		stored, written *appsv1.Deployment
	}{
		{"an OSD that is not migrated", osd, osd},
		{"an OSD that waits for Rook's next update", marked, marked},
		{"an OSD whose address flags come first", stored(osd, func(pod *corev1.PodSpec) {
			args := pod.Containers[0].Args
			pod.Containers[0].Args = slices.Concat(args[len(args)-3:], args[:len(args)-3])
		}), osd},
		{
			"an MDS with a seccomp profile, in a namespace without the label for it",
			stored(mds, func(pod *corev1.PodSpec) {
				pod.InitContainers[1].SecurityContext.SeccompProfile = &corev1.SeccompProfile{
					Type: corev1.SeccompProfileTypeRuntimeDefault,
				}
			}), mds,
		},
		{"a recorded MDS", recordedUpdate(t, "mds-v1.20.6.stored"), recordedUpdate(t, "mds-v1.20.6.sent")},
		{"a recorded mgr", recordedUpdate(t, "mgr-v1.20.6.stored"), recordedUpdate(t, "mgr-v1.20.6.sent")},
	}
	installPolicy(t, admin)
	waitUntilAddressIsKept(t, admin, stored(osd, func(*corev1.PodSpec) {}), osd)
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			before, written := c.stored.DeepCopy(), c.written.DeepCopy()
			before.Namespace, written.Namespace = "enabled", "enabled"
			require.NoError(t, admin.Create(t.Context(), before))
			t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), before)) })
			installWebhooks(t, admin)
			written.Labels["cost-center"] = "storage"
			require.NoError(t, admin.Update(t.Context(), written))
			require.Equal(t, before.Spec.Template, written.Spec.Template)
		})
	}
}
