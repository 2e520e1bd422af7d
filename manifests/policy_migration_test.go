package manifests

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/advertise"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
)

// managerClient returns a client that impersonates the ServiceAccount of the manager.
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

// withPolicies returns clients of the manager and of an admin, after the policies are enforced. An enabled and a
// disabled namespace have the Deployments of a Rook cluster.
func withPolicies(t *testing.T) (manager, admin client.Client) {
	t.Helper()
	config, admin := apiServer(t)
	grantAllRights(t, admin)
	for _, namespace := range []string{"rook-ceph", "off"} {
		for _, name := range []string{"rook-ceph-mon-a", "rook-ceph-osd-0", "rook-ceph-mgr-a"} {
			d := deployment(named(namespace, name,
				map[string]string{rook.AppLabel: strings.TrimSuffix(strings.TrimSuffix(name, "-a"), "-0")}))
			d.Annotations = map[string]string{"of": "Rook"}
			pod := &d.Spec.Template.Spec
			pod.InitContainers = []corev1.Container{
				{Name: "init", Image: "i", Args: []string{"--public-addr=10.96.0.1"}}, {Name: "last", Image: "i"},
			}
			pod.Containers[0].Name = strings.Split(name, "-")[2]
			pod.Containers[0].Args = []string{"--id=a", "--public-addr=10.96.0.1", "--foreground"}
			pod.Containers[0].Env = []corev1.EnvVar{{Name: "A", Value: "b"}, {Name: "B", Value: "$(A)"}}
			require.NoError(t, admin.Create(t.Context(), d))
		}
	}
	manager = managerClient(t, config)
	require.Eventually(t, func() bool {
		err := scaleTo(t, manager, "off", "rook-ceph-mon-a", 0)
		return err != nil && strings.Contains(err.Error(), "ValidatingAdmissionPolicy")
	}, timeout, interval, "the policy is enforced")
	return manager, admin
}

// grantAllRights gives the ServiceAccount more rights than the manifests, so that only the policies restrict it.
func grantAllRights(t *testing.T, admin client.Client) {
	t.Helper()
	meta := metav1.ObjectMeta{Name: "all-rights"}
	role := &rbacv1.ClusterRole{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{""}, Resources: []string{"services/status"}, Verbs: []string{"*"}},
		{
			APIGroups: []string{"apps"}, Resources: []string{"deployments", "deployments/scale", "deployments/status"},
			Verbs: []string{"*"},
		},
		{
			APIGroups: []string{"rook-clusterset.io"},
			Resources: []string{"cephclusteraddresses", "cephclusteraddresses/status"}, Verbs: []string{"*"},
		},
	}}
	binding := &rbacv1.ClusterRoleBinding{
		ObjectMeta: meta,
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "all-rights"},
		Subjects: []rbacv1.Subject{
			{Kind: rbacv1.ServiceAccountKind, Name: "rook-clusterset", Namespace: "rook-clusterset"},
		},
	}
	for _, object := range []client.Object{role, binding} {
		require.NoError(t, client.IgnoreAlreadyExists(admin.Create(t.Context(), object)))
	}
}

func scaleTo(t *testing.T, c client.Client, namespace, name string, replicas int32) error {
	t.Helper()
	meta := metav1.ObjectMeta{Namespace: namespace, Name: name}
	patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, replicas)
	return c.SubResource("scale").Patch(t.Context(), &appsv1.Deployment{ObjectMeta: meta},
		client.RawPatch(types.MergePatchType, patch), client.WithSubResourceBody(&autoscalingv1.Scale{}))
}

func patch(t *testing.T, c client.Client, namespace, name string, kind types.PatchType, text string) error {
	t.Helper()
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	return c.Patch(t.Context(), d, client.RawPatch(kind, []byte(text)))
}

const changeAnnotation = `{"metadata":{"annotations":{"rook-clusterset.io/asked":"242.0.0.1 2026-12-26T12:00:00Z"}}}`

// ask is the operation with which the leader restarts a daemon.
func ask(address string) admit.Operation {
	return admit.Operation{
		Op: "add", Path: "/metadata/annotations/rook-clusterset.io~1asked", Value: address + " 2026-12-26T12:00:00Z",
	}
}

func TestManagerCanScaleMonsAndAnnotateOSDs(t *testing.T) {
	manager, _ := withPolicies(t)
	require.NoError(t, scaleTo(t, manager, "rook-ceph", "rook-ceph-mon-a", 0))
	require.NoError(t, scaleTo(t, manager, "rook-ceph", "rook-ceph-mon-a", 1))
	require.NoError(t, patch(t, manager, "rook-ceph", "rook-ceph-osd-0", types.MergePatchType, changeAnnotation))
	// The policy also sees the changes of the webhook.
	for _, rewritten := range []string{
		`[{"op":"replace","path":"/spec/template/spec/containers/0/args/1","value":"--public-addr=242.0.0.1"},
		  {"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--public-bind-addr=$(ROOK_POD_IP)"},
		  {"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"--cluster-addr=$(ROOK_POD_IP)"},
		  {"op":"add","path":"/spec/template/spec/containers/0/env/-",
		    "value":{"name":"ROOK_POD_IP","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"status.podIP"}}}},
		  {"op":"replace","path":"/metadata/annotations/rook-clusterset.io~1asked","value":"242.0.0.2"}]`,
		`[{"op":"replace","path":"/metadata/annotations/rook-clusterset.io~1asked","value":"next-update"}]`,
	} {
		require.NoError(t, patch(t, manager, "rook-ceph", "rook-ceph-osd-0", types.JSONPatchType, rewritten))
	}
}

func TestOtherPoliciesCanChangeTheWriteOfTheManager(t *testing.T) {
	manager, admin := withPolicies(t)
	setImagePrefixes(t, admin, "other.example/, mirror.example")
	const pod, asked = `"/spec/template/spec`,
		`{"op":"add","path":"/metadata/annotations/rook-clusterset.io~1asked","value":"fd42::1"}`
	for name, operation := range map[string]string{
		"a label":             `{"op":"add","path":"/metadata/labels/cost-center","value":"storage"}`,
		"a label like Rook's": `{"op":"add","path":"/metadata/labels/monitoring","value":"true"}`,
		"an annotation":       `{"op":"add","path":"/metadata/annotations/policies.example~1patches","value":"a"}`,
		"a profile for the pod": `{"op":"add","path":` + pod +
			`/securityContext/seccompProfile","value":{"type":"RuntimeDefault"}}`,
		"fewer privileges": `{"op":"add","path":` + pod + `/containers/0/securityContext",
			"value":{"allowPrivilegeEscalation":false,"readOnlyRootFilesystem":true,
			  "capabilities":{"drop":["NET_RAW"]}}}`,
		"an image from the mirror": `{"op":"replace","path":` + pod +
			`/initContainers/0/image","value":"mirror.example/i"}`,
	} {
		t.Run(name, func(t *testing.T) {
			require.EventuallyWithT(t, func(c *assert.CollectT) {
				require.NoError(
					c, patch(t, client.NewDryRunClient(manager), "rook-ceph", "rook-ceph-osd-0", types.JSONPatchType,
						"["+asked+","+operation+"]"))
			}, time.Minute, interval)
		})
	}
	other := `{"op":"replace","path":` + pod + `/initContainers/0/image","value":"mirror.example/other"}`
	require.ErrorContains(t,
		patch(t, manager, "rook-ceph", "rook-ceph-osd-0", types.JSONPatchType, "["+asked+","+other+"]"),
		"may not change the image")
}

// setImagePrefixes annotates namespace rook-ceph until the end of the test.
func setImagePrefixes(t *testing.T, admin client.Client, prefixes string) {
	t.Helper()
	set := func(value any) {
		text, err := json.Marshal(map[string]any{
			"metadata": map[string]any{"annotations": map[string]any{v1alpha1.ImagePrefixesAnnotation: value}},
		})
		require.NoError(t, err)
		namespace := &corev1.Namespace{ObjectMeta: named("", "rook-ceph", nil)}
		require.NoError(t,
			admin.Patch(context.WithoutCancel(t.Context()), namespace, client.RawPatch(types.MergePatchType, text)))
	}
	set(prefixes)
	t.Cleanup(func() { set(nil) })
}

func TestManagerCanAddTheAddressToThePodOfAnMDS(t *testing.T) {
	manager, admin := withPolicies(t)
	golden := goldens(t)["cephfs/v1.20.6"]
	mds := golden.object
	require.NoError(t, admin.Create(t.Context(), mds.DeepCopy()))
	write := func(changes admit.Changes, more ...admit.Operation) error {
		operations, err := json.Marshal(append(changes, more...))
		require.NoError(t, err)
		return patch(t, manager, mds.Namespace, mds.Name, types.JSONPatchType, string(operations))
	}
	facts := advertise.Input{
		Daemon: rook.Daemon{Type: rook.MDS, Cluster: "files"}, New: mds, Stored: &appsv1.Deployment{},
		Image:   one[*appsv1.Deployment](t, "rook-clusterset").Spec.Template.Spec.Containers[0].Image,
		Cluster: &inventory.Cluster{Settings: settings.Namespace{Types: []rook.Type{rook.MDS}}},
		Export: inventory.Export{
			Exists: true, Managed: true, Valid: metav1.ConditionTrue, Record: inventory.Record{GlobalIP: golden.ip},
		},
	}
	added := slices.Clip(append(advertise.Decide(facts).Changes, ask("242.0.0.1")))
	const container = "/spec/template/spec/initContainers/1"
	evil := admit.Operation{Op: "replace", Path: container + "/image", Value: "evil"}
	writer := manager
	manager = client.NewDryRunClient(writer)
	require.Eventually(t, func() bool { return write(added, evil) != nil }, timeout, interval,
		"the policy knows the image")
	require.ErrorContains(
		t,
		write(added, admit.Operation{
			Op: "add", Path: container + "/volumeMounts",
			Value: []corev1.VolumeMount{{Name: "rook-ceph-log", MountPath: "/log"}},
		}), "no volume")
	require.ErrorContains(t,
		write(added, admit.Operation{Op: "add", Path: container + "/securityContext/procMount", Value: "Default"}),
		"only the capability NET_ADMIN")
	require.ErrorContains(
		t,
		write(added, admit.Operation{
			Op: "add", Path: container + "/securityContext/capabilities/add/-", Value: "NET_RAW",
		}), "only the capability NET_ADMIN")
	require.ErrorContains(t, write(added, admit.Operation{Op: "replace", Path: container + "/args/1", Value: "text"}),
		"with an IP address")
	require.ErrorContains(t, write(added,
		admit.Operation{
			Op: "add", Path: "/spec/template/spec/containers/-",
			Value: corev1.Container{Name: "rook-clusterset-address", Image: "i"},
		},
		admit.Operation{Op: "remove", Path: container}), "may only change args and env")
	require.NoError(
		t,
		write(added, admit.Operation{
			Op: "add", Path: container + "/securityContext/seccompProfile",
			Value: corev1.SeccompProfile{Type: "RuntimeDefault"},
		}))
	mirrored := admit.Operation{Op: "replace", Path: container + "/image", Value: "mirror.example/" + facts.Image}
	require.ErrorContains(t, write(added, mirrored), "set the annotation rook-clusterset.io/image-prefixes")
	setImagePrefixes(t, admin, "mirror.example/")
	require.Eventually(t, func() bool { return write(added, mirrored) == nil }, timeout, interval,
		"the policy knows the mirror")
	require.ErrorContains(t, write(added, evil), "must have the image of Deployment rook-clusterset/rook-clusterset")

	// The parameter of the policy has a sidecar, and another image than the chart.
	parameter := &appsv1.Deployment{ObjectMeta: named(v1alpha1.Name, v1alpha1.Name, nil)}
	patchOwn := func(containers string) {
		patch := fmt.Appendf(nil, `{"spec":{"template":{"spec":{"containers":[%s]}}}}`, containers)
		require.NoError(t, admin.Patch(t.Context(), parameter, client.RawPatch(types.StrategicMergePatchType, patch)))
	}
	patchOwn(`{"name":"proxy","image":"sidecar"},{"name":"manager","image":"outdated"}`)
	withImage := func(image string) error {
		return write(added, admit.Operation{Op: "replace", Path: container + "/image", Value: image})
	}
	require.Eventually(t, func() bool { return withImage("outdated") == nil }, timeout, interval)
	require.ErrorContains(t, withImage("sidecar"), "must have the image")
	require.NoError(t, withImage(facts.Image))
	patchOwn(`{"name":"proxy","$patch":"delete"},{"name":"manager","image":"` + facts.Image + `"}`)

	// Without rook-clusterset, the policy must not prevent the updates of others.
	own := one[*appsv1.Deployment](t, "rook-clusterset")
	require.NoError(t, admin.Delete(t.Context(), own.DeepCopy()))
	require.Eventually(t, func() bool { return write(added, evil) == nil }, timeout, interval,
		"the policy has no parameter")
	require.NoError(t,
		patch(t, admin, mds.Namespace, mds.Name, types.MergePatchType, `{"metadata":{"annotations":{"by":"Rook"}}}`))
	require.NoError(t, admin.Create(t.Context(), own.DeepCopy()))

	manager = writer
	require.NoError(t, write(added))
	stored := &appsv1.Deployment{}
	require.NoError(t, admin.Get(t.Context(), client.ObjectKeyFromObject(mds), stored))
	facts.New, facts.Cluster = stored, &inventory.Cluster{}
	require.NoError(t, write(advertise.Decide(facts).Changes, ask(v1alpha1.AskedForPodIP)))
	require.NoError(t, admin.Delete(t.Context(), stored))
}

func TestManagerCannotChangeOtherFieldsOfDeployments(t *testing.T) {
	manager, admin := withPolicies(t)
	osd := func(text string) func() error {
		return func() error { return patch(t, manager, "rook-ceph", "rook-ceph-osd-0", types.JSONPatchType, text) }
	}
	annotate := func(namespace, name string) func() error {
		return func() error { return patch(t, manager, namespace, name, types.MergePatchType, changeAnnotation) }
	}
	scale := func(namespace, name string, replicas int32) func() error {
		return func() error { return scaleTo(t, manager, namespace, name, replicas) }
	}
	const containers = `"/spec/template/spec/containers/0`
	for name, c := range map[string]struct {
		try     func() error
		message string
	}{
		"create a Deployment": {func() error {
			return manager.Create(t.Context(), deployment(named("rook-ceph", "rook-ceph-osd-1", nil)))
		}, "may not create or delete Deployments"},
		"delete a Deployment": {func() error {
			return manager.Delete(t.Context(),
				&appsv1.Deployment{ObjectMeta: named("rook-ceph", "rook-ceph-osd-0", nil)})
		}, "may not create or delete Deployments"},
		"write the status of a Deployment": {func() error {
			d := &appsv1.Deployment{ObjectMeta: named("rook-ceph", "rook-ceph-osd-0", nil)}
			return manager.Status().Patch(t.Context(), d,
				client.RawPatch(types.MergePatchType, []byte(`{"status":{"replicas":7}}`)))
		}, "or write their status"},
		"stop a mon in a disabled namespace": {
			scale("off", "rook-ceph-mon-a", 0), "may only write Deployments in enabled namespaces",
		},
		"annotate an OSD in a disabled namespace": {
			annotate("off", "rook-ceph-osd-0"), "may only write Deployments in enabled namespaces",
		},
		"stop an OSD":      {scale("rook-ceph", "rook-ceph-osd-0", 0), "may only scale the Deployments of mons"},
		"stop a mgr":       {scale("rook-ceph", "rook-ceph-mgr-a", 0), "may only scale the Deployments of mons"},
		"scale a mon to 2": {scale("rook-ceph", "rook-ceph-mon-a", 2), "may only scale a mon to 0 or 1"},
		"give a mgr a global IP without its label": {func() error {
			return patch(t, manager, "rook-ceph", "rook-ceph-mgr-a", types.JSONPatchType,
				`[{"op":"replace","path":`+containers+`/args/1","value":"--public-addr=242.0.0.1"}]`)
		}, "may only give this daemon its pod IP"},
		"annotate a canary": {func() error {
			canary := deployment(
				named("rook-ceph", "rook-ceph-mon-a-canary", map[string]string{rook.AppLabel: rook.MonApp}))
			require.NoError(t, admin.Create(t.Context(), canary))
			return annotate("rook-ceph", canary.Name)()
		}, "and patch those of mons, OSDs"},
		"set an annotation of Rook": {
			osd(`[{"op":"add","path":"/metadata/annotations/osd.rook.io~1replace","value":"y"}]`),
			"may only change the annotation rook-clusterset.io/asked",
		},
		"put a text into the annotation": {
			osd(`[{"op":"add","path":"/metadata/annotations/rook-clusterset.io~1asked","value":"text"}]`),
			"or to an address and a time",
		},
		"change another annotation": {
			osd(`[{"op":"replace","path":"/metadata/annotations/of","value":"us"}]`),
			"may only change the annotation rook-clusterset.io/asked",
		},
		"remove another annotation": {
			osd(`[{"op":"remove","path":"/metadata/annotations/of"}]`),
			"may only change the annotation rook-clusterset.io/asked",
		},
		"set a label of Rook": {
			osd(`[{"op":"add","path":"/metadata/labels/ceph.rook.io~1do-not-reconcile","value":"y"}]`),
			"may only add labels",
		},
		"set a label of Rook without a prefix": {
			osd(`[{"op":"add","path":"/metadata/labels/mon_canary","value":"y"}]`), "may only add labels",
		},
		"set a label of rook-clusterset": {
			osd(`[{"op":"add","path":"/metadata/labels/rook-clusterset.io~1managed","value":"true"}]`),
			"may only add labels",
		},
		"change a label": {osd(`[{"op":"replace","path":"/metadata/labels/app","value":"y"}]`), "may only add labels"},
		"put a text into an address flag": {
			osd(`[{"op":"replace","path":` + containers + `/args/1","value":"--public-addr=text"}]`),
			"to an IP address or to the pod IP",
		},
		"bind another address": {
			osd(`[{"op":"add","path":` + containers + `/args/-","value":"--cluster-addr=192.0.2.1"}]`),
			"to an IP address or to the pod IP",
		},
		"remove the address": {
			osd(`[{"op":"remove","path":` + containers + `/args/1"}]`), "to an IP address or to the pod IP",
		},
		"change the address of an init container": {
			osd(`[{"op":"replace","path":"/spec/template/spec/initContainers/0/args/0",` +
				`"value":"--public-addr=242.0.0.1"}]`), "of the daemon's own container",
		},
		"restart an OSD that is only marked": {
			osd(`[{"op":"add","path":"/metadata/annotations/rook-clusterset.io~1asked","value":"next-update"},
			{"op":"add","path":` + containers + `/securityContext","value":{"readOnlyRootFilesystem":true}}]`),
			"may only restart a daemon with a new address",
		},
		"run the pod as another user": {
			osd(`[{"op":"add","path":"/spec/template/spec/securityContext/runAsUser","value":0}]`),
			"may only make a securityContext stricter",
		},
		"annotate a Deployment of another application": {func() error {
			require.NoError(
				t, admin.Create(t.Context(),
					deployment(named("rook-ceph", "rook-ceph-osd-9", map[string]string{rook.AppLabel: "web"}))))
			return annotate("rook-ceph", "rook-ceph-osd-9")()
		}, "may only patch Deployments of Rook"},
		"add an owner": {
			osd(`[{"op":"add","path":"/metadata/ownerReferences","value":[{"apiVersion":"v1","kind":"Pod","name":"p",` +
				`"uid":"u"}]}]`), "may not change the metadata",
		},
		"add a finalizer": {
			osd(`[{"op":"add","path":"/metadata/finalizers","value":["rook-clusterset.io/x"]}]`),
			"may not change the metadata",
		},
		"patch the replicas of an OSD": {
			osd(`[{"op":"replace","path":"/spec/replicas","value":0}]`), "may only change spec.template.spec",
		},
		"pause the rollout": {
			osd(`[{"op":"add","path":"/spec/paused","value":true}]`), "may only change spec.template.spec",
		},
		"annotate the pods": {
			osd(`[{"op":"add","path":"/spec/template/metadata/annotations","value":{"a":"b"}}]`),
			"may only change spec.template.spec",
		},
		"change the image": {
			osd(`[{"op":"replace","path":` + containers + `/image","value":"evil"}]`), "may not change the image",
		},
		"change the command": {
			osd(`[{"op":"add","path":` + containers + `/command","value":["sh"]}]`), "may only change args and env",
		},
		"run a privileged container": {
			osd(`[{"op":"add","path":` + containers + `/securityContext","value":{"privileged":true}}]`),
			"may only make a securityContext stricter",
		},
		"add a container": {
			osd(`[{"op":"add","path":"/spec/template/spec/containers/-","value":{"name":"d","image":"i"}}]`),
			"may only change args and env",
		},
		"change the image of an init container": {
			osd(`[{"op":"replace","path":"/spec/template/spec/initContainers/0/image","value":"evil"}]`),
			"may not change the image",
		},
		"remove an init container": {
			osd(`[{"op":"remove","path":"/spec/template/spec/initContainers"}]`), "may only change args and env",
		},
		"turn an init container into a container": {
			osd(`[{"op":"move","from":"/spec/template/spec/initContainers/0",` +
				`"path":"/spec/template/spec/containers/-"}]`), "may only change args and env",
		},
		"use the PID namespace of the node": {
			osd(`[{"op":"add","path":"/spec/template/spec/hostPID","value":true}]`), "may only change args and env",
		},
		"use another ServiceAccount": {
			osd(`[{"op":"add","path":"/spec/template/spec/serviceAccountName","value":"rook-ceph-system"}]`),
			"may only change args and env",
		},
		"mount a volume": {
			osd(`[{"op":"add","path":"/spec/template/spec/volumes","value":[{"name":"v","hostPath":{"path":"/"}}]}]`),
			"may only change args and env",
		},
		"add another arg": {
			osd(`[{"op":"add","path":` + containers + `/args/-","value":"--debug"}]`),
			"may only change the address flags",
		},
		"add an arg that contains an address flag": {
			osd(`[{"op":"add","path":` + containers + `/args/-","value":"--x=--public-addr=1"}]`),
			"may only change the address flags",
		},
		"remove an arg": {
			osd(`[{"op":"remove","path":` + containers + `/args/2"}]`), "may only change the address flags",
		},
		"change the order of args": {
			osd(`[{"op":"move","from":` + containers + `/args/0","path":` + containers + `/args/2"}]`),
			"may only change the address flags",
		},
		"repeat an arg": {
			osd(`[{"op":"add","path":` + containers + `/args/-","value":"--foreground"}]`),
			"may only change the address flags",
		},
		"change the order of variables": {
			osd(`[{"op":"move","from":` + containers + `/env/0","path":` + containers + `/env/1"}]`),
			"and add the variable ROOK_POD_IP",
		},
		"add another variable": {
			osd(`[{"op":"add","path":` + containers + `/env/-","value":{"name":"LD_PRELOAD","value":"x"}}]`),
			"and add the variable ROOK_POD_IP",
		},
		"add ROOK_POD_IP with another value": {
			osd(`[{"op":"add","path":` + containers + `/env/-","value":{"name":"ROOK_POD_IP","value":"1.2.3.4"}}]`),
			"and add the variable ROOK_POD_IP",
		},
		"change a variable": {
			osd(`[{"op":"replace","path":` + containers + `/env/0/value","value":"c"}]`),
			"and add the variable ROOK_POD_IP",
		},
		"remove a variable": {
			osd(`[{"op":"remove","path":` + containers + `/env/0"}]`), "and add the variable ROOK_POD_IP",
		},
	} {
		t.Run(name, func(t *testing.T) {
			err := c.try()
			require.True(t, apierrors.IsInvalid(err), "%v", err)
			require.ErrorContains(t, err, "ValidatingAdmissionPolicy 'rook-clusterset-migration'")
			require.ErrorContains(t, err, c.message)
		})
	}
	t.Run("other clients can do all of this", func(t *testing.T) {
		require.NoError(t, scaleTo(t, admin, "off", "rook-ceph-mgr-a", 3))
		require.NoError(
			t, patch(t, admin, "rook-ceph", "rook-ceph-osd-0", types.JSONPatchType,
				`[{"op":"replace","path":`+containers+`/image","value":"other"}]`))
	})
}
