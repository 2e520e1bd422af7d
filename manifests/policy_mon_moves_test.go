package manifests

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// labelNamespace sets a label until the end of the test.
func labelNamespace(t *testing.T, admin client.Client, namespace, key, value string) {
	t.Helper()
	set := func(value string) {
		text := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%s}}}`, key, value)
		require.NoError(t, admin.Patch(context.WithoutCancel(t.Context()),
			&corev1.Namespace{ObjectMeta: named("", namespace, nil)}, client.RawPatch(types.MergePatchType, text)))
	}
	set(`"` + value + `"`)
	t.Cleanup(func() { set("null") })
}

// requireVerdict checks that a write was allowed if denial is empty, and otherwise that a policy denied it.
func requireVerdict(t *testing.T, err error, denial string) {
	t.Helper()
	if denial == "" {
		require.NoError(t, err)
		return
	}
	require.True(t, apierrors.IsInvalid(err), "%v", err)
	require.ErrorContains(t, err, "ValidatingAdmissionPolicy")
	require.ErrorContains(t, err, denial)
}

func TestManagerCanOnlyCreateReverseAndDeleteItsMonMove(t *testing.T) {
	manager, admin := withPolicies(t)
	manager = client.NewDryRunClient(manager)
	const to, from = "242.0.0.1", "10.96.0.99"
	labelNamespace(t, admin, "enabled", v1alpha1.MonMigrationLabel, "replace")
	create := func(namespace string, change func(*unstructured.Unstructured)) error {
		move := newMonMove(namespace, "a", to)
		change(move)
		return manager.Create(t.Context(), move)
	}
	unchanged := func(*unstructured.Unstructured) {}
	require.Eventually(t, func() bool {
		return create("rook-ceph", unchanged) == nil && create("enabled", unchanged) != nil
	}, timeout, interval,
		"the policy knows the labels")
	createMonMove(t, admin, newMonMove("disabled", "a", to))
	foreign := newMonMove("unlabelled", "a", to)
	foreign.SetLabels(nil)
	createMonMove(t, admin, foreign)
	update := func(namespace, text string) error {
		return manager.Patch(t.Context(), newMonMove(namespace, "a", to),
			client.RawPatch(types.MergePatchType, []byte(text)))
	}
	const (
		swap      = `"from":"` + to + `","to":"` + from + `","since":"2026-12-26T13:00:00Z","returnCause":"no quorum"`
		labels    = "may only create a MonMove in namespaces with the label"
		managed   = "with the label rook-clusterset.io/managed=true"
		owners    = "may not set ownerReferences or finalizers"
		onlySwaps = "may only swap the two addresses"
	)
	for name, c := range map[string]struct {
		err    error
		denial string
	}{
		"create it in a disabled namespace": {create("off", unchanged), labels},
		"create it for the other method":    {create("enabled", unchanged), labels},
		"create it without the label": {
			create("rook-ceph", func(m *unstructured.Unstructured) { m.SetLabels(nil) }), managed,
		},
		"create it with a finalizer": {
			create("rook-ceph", func(m *unstructured.Unstructured) { m.SetFinalizers([]string{"a.b/c"}) }), owners,
		},
		"create it with an owner": {create("rook-ceph", func(m *unstructured.Unstructured) {
			m.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "p", UID: "u"}})
		}), owners},
		"reverse it in a disabled namespace": {update("disabled", `{"spec":{`+swap+`}}`), ""},
		"repeat a write":                     {update("disabled", `{"spec":{"to":"`+to+`"}}`), ""},
		"reverse it for another mon":         {update("disabled", `{"spec":{"mon":"b",`+swap+`}}`), onlySwaps},
		"change the new address":             {update("disabled", `{"spec":{"to":"242.0.0.2"}}`), onlySwaps},
		"go back to a third address": {
			update("disabled", `{"spec":{"from":"`+to+`","to":"242.0.0.2"}}`), onlySwaps,
		},
		"change only the time": {update("disabled", `{"spec":{"since":"2026-12-26T13:00:00Z"}}`), onlySwaps},
		"add a finalizer":      {update("disabled", `{"metadata":{"finalizers":["a.b/c"]}}`), owners},
		"remove the label":     {update("disabled", `{"metadata":{"labels":null}}`), managed},
		"adopt that of an admin": {
			update("unlabelled", `{"metadata":{"labels":{"rook-clusterset.io/managed":"true"}}}`), managed,
		},
		"delete it in a disabled namespace": {manager.Delete(t.Context(), newMonMove("disabled", "a", to)), ""},
		"delete that of an admin":           {manager.Delete(t.Context(), foreign.DeepCopy()), managed},
	} {
		t.Run(name, func(t *testing.T) { requireVerdict(t, c.err, c.denial) })
	}
	require.ErrorContains(t, create("rook-ceph", func(m *unstructured.Unstructured) { m.SetName("other") }), "current")
}

// setAddress sets --public-addr in the named containers.
func setAddress(d *appsv1.Deployment, address string, containers ...string) {
	for _, c := range slices.Concat(d.Spec.Template.Spec.InitContainers, d.Spec.Template.Spec.Containers) {
		for i, arg := range c.Args {
			if slices.Contains(containers, c.Name) && strings.HasPrefix(arg, "--public-addr=") {
				c.Args[i] = "--public-addr=" + address
			}
		}
	}
}

// askFor patches the annotation, together with a change that the webhook could make.
func askFor(t *testing.T, c client.Client, d *appsv1.Deployment, asked string, change func(*appsv1.Deployment)) error {
	t.Helper()
	written := d.DeepCopy()
	if asked != "" {
		metav1.SetMetaDataAnnotation(&written.ObjectMeta, v1alpha1.AskedAnnotation, asked)
	}
	change(written)
	return c.Patch(t.Context(), written, client.MergeFrom(d), client.DryRunAll)
}

const askedAt = " 2026-12-26T12:00:00Z"

func TestManagerCanOnlyChangeTheAddressOfAMon(t *testing.T) {
	manager, admin := withPolicies(t)
	mon := goldens(t)["mon-v1.20.6-recorded"].object
	require.NoError(t, admin.Create(t.Context(), mon))
	const to, onlyAddress = "242.0.0.77", "may only change --public-addr of a mon"
	at := func(address string, containers ...string) func(*appsv1.Deployment) {
		return func(d *appsv1.Deployment) { setAddress(d, address, containers...) }
	}
	moved := at(to, "init-mon-fs", "mon")
	movedAnd := func(change func(*corev1.Container)) func(*appsv1.Deployment) {
		return func(d *appsv1.Deployment) {
			moved(d)
			change(&d.Spec.Template.Spec.Containers[0])
		}
	}
	for name, c := range map[string]struct {
		asked  string
		change func(*appsv1.Deployment)
		denial string
	}{
		"the asked address":             {to + askedAt, moved, ""},
		"the asked IPv6 address":        {"fd42::1" + askedAt, at("fd42::1", "init-mon-fs", "mon"), ""},
		"the webhook keeps the address": {to + askedAt, at(to), ""},
		"another address":               {"242.0.0.78" + askedAt, moved, onlyAddress},
		"no annotation":                 {"", moved, onlyAddress},
		"only in mon":                   {to + askedAt, at(to, "mon"), onlyAddress},
		"only in init-mon-fs":           {to + askedAt, at(to, "init-mon-fs"), onlyAddress},
		"no time":                       {to, moved, "of a mon to an IP address and a time"},
		"the pod IP":                    {"pod-ip" + askedAt, at(to), "of a mon to an IP address and a time"},
		"with the next update":          {v1alpha1.AskedAtNextUpdate, at(to), "of a mon to an IP address and a time"},
		"another arg": {
			to + askedAt, movedAnd(func(c *corev1.Container) { c.Args = append(c.Args, "--debug") }), onlyAddress,
		},
		"no bind address": {
			to + askedAt, movedAnd(func(c *corev1.Container) { c.Args = c.Args[:len(c.Args)-1] }), onlyAddress,
		},
		"another variable": {
			to + askedAt, movedAnd(func(c *corev1.Container) { c.Env = append(c.Env, c.Env[len(c.Env)-1]) }),
			onlyAddress,
		},
		"another image": {
			to + askedAt, movedAnd(func(c *corev1.Container) { c.Image = "other" }), "may not change the image",
		},
		"an init container": {to + askedAt, func(d *appsv1.Deployment) {
			pod := &d.Spec.Template.Spec
			pod.InitContainers = append(pod.InitContainers, corev1.Container{Name: v1alpha1.MoveMonName, Image: "i"})
		}, "may only change args and env"},
	} {
		t.Run(name, func(t *testing.T) { requireVerdict(t, askFor(t, manager, mon, c.asked, c.change), c.denial) })
	}
}

func TestOnlyANewAnnotationSendsAMonToTheWebhook(t *testing.T) {
	_, admin := apiServer(t)
	const stored, other = "242.0.0.77", "10.96.0.99"
	mon := goldens(t)["mon-v1.20.6-recorded"].object
	setAddress(mon, stored, "init-mon-fs", "mon")
	mon.Annotations[v1alpha1.AskedAnnotation] = stored + askedAt
	require.NoError(t, admin.Create(t.Context(), mon))
	installPolicy(t, admin)
	hook := serveDeployments(t, admin)
	write := func(asked, address string) (written *appsv1.Deployment, sent bool) {
		hook.take(netip.MustParseAddr(stored))
		written = mon.DeepCopy()
		written.Annotations[v1alpha1.AskedAnnotation] = asked
		if asked == "" {
			delete(written.Annotations, v1alpha1.AskedAnnotation)
		}
		setAddress(written, address, "init-mon-fs", "mon")
		require.NoError(t, admin.Update(t.Context(), written, client.DryRunAll))
		return written, len(hook.take(netip.Addr{})) > 0
	}
	require.Eventually(t, func() bool { _, sent := write(other+askedAt, stored); return sent }, timeout, interval,
		"the webhook gets the write of the leader")
	require.Eventually(t, func() bool { _, sent := write("", other); return !sent }, timeout, interval,
		"the policy is installed")
	_, sent := write(other+askedAt, stored)
	require.True(t, sent, "the policy does not keep the write of the leader from the webhook")
	for name, asked := range map[string]string{"Rook removes the annotation": "", "Rook keeps it": stored + askedAt} {
		written, sent := write(asked, other)
		require.False(t, sent, name)
		require.Equal(t, mon.Spec.Template, written.Spec.Template, name)
	}
}

func TestManagerCanRemoveTheAddressOfAnOSDOnlyIfItAsksForThePodIP(t *testing.T) {
	manager, admin := withPolicies(t)
	flags := []string{"--public-addr=242.0.0.9", "--public-bind-addr=$(ROOK_POD_IP)", "--cluster-addr=$(ROOK_POD_IP)"}
	osd := goldens(t)["osd-v1.20.6-recorded"].object
	osd.Name = "rook-ceph-osd-7"
	container := &osd.Spec.Template.Spec.Containers[0]
	container.Args = append(container.Args, flags...)
	require.NoError(t, admin.Create(t.Context(), osd))
	without := func(args ...string) func(*appsv1.Deployment) {
		return func(d *appsv1.Deployment) {
			c := &d.Spec.Template.Spec.Containers[0]
			c.Args = slices.DeleteFunc(c.Args, func(arg string) bool { return slices.Contains(args, arg) })
		}
	}
	const podIP, denial = v1alpha1.AskedForPodIP + askedAt, "with pod-ip in the annotation"
	requireVerdict(t, askFor(t, manager, osd, podIP, without(flags...)), "")
	for name, err := range map[string]error{
		"with an address in the annotation": askFor(t, manager, osd, "242.0.0.9"+askedAt, without(flags...)),
		"only one flag":                     askFor(t, manager, osd, podIP, without(flags[0])),
		"another arg too":                   askFor(t, manager, osd, podIP, without(append(flags, "--foreground")...)),
	} {
		t.Run(name, func(t *testing.T) { requireVerdict(t, err, denial) })
	}
	t.Run("without the annotation", func(t *testing.T) {
		written := osd.DeepCopy()
		without(flags...)(written)
		// Other tests install keep-addresses in the same API server. It adds the flags again before they are checked.
		if err := manager.Patch(t.Context(), written, client.MergeFrom(osd), client.DryRunAll); err != nil {
			requireVerdict(t, err, denial)
			return
		}
		require.Subset(t, written.Spec.Template.Spec.Containers[0].Args, flags)
	})
}

func TestManagerCanOnlyEvictMgrs(t *testing.T) {
	manager, admin := withPolicies(t)
	const mgr, onlyMgrs = "rook-ceph-mgr-a-5d9c7b6f4-x2x7k", "may only evict the pods of mgrs"
	for name, c := range map[string]struct {
		namespace, pod string
		options        metav1.DeleteOptions
		denial         string
	}{
		"a mgr":                         {namespace: "rook-ceph", pod: mgr},
		"a mgr in a disabled namespace": {namespace: "off", pod: mgr, denial: "only evict pods in enabled namespaces"},
		"a mon":                         {namespace: "rook-ceph", pod: "rook-ceph-mon-a-5d9c-x2x7k"},
		"an OSD":                        {namespace: "rook-ceph", pod: "rook-ceph-osd-1-5d9c-x2x7k", denial: onlyMgrs},
		"a pod with a similar name":     {namespace: "rook-ceph", pod: "rook-ceph-mgr-proxy-0", denial: onlyMgrs},
		"a mgr without its grace period": {
			namespace: "rook-ceph", pod: mgr, options: *metav1.NewDeleteOptions(0), denial: "the grace period",
		},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{
				ObjectMeta: named(c.namespace, c.pod, nil),
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i"}}},
			}
			require.NoError(t, admin.Create(t.Context(), pod))
			c.options.Preconditions = &metav1.Preconditions{UID: &pod.UID}
			evict := func(evicter client.Client) error {
				return evicter.SubResource("eviction").Create(t.Context(), pod,
					&policyv1.Eviction{DeleteOptions: &c.options})
			}
			require.True(t, apierrors.IsForbidden(manager.Delete(t.Context(), pod)), "it cannot delete a pod")
			requireVerdict(t, evict(manager), c.denial)
			if c.denial != "" {
				require.NoError(t, evict(admin), "other clients can evict it")
			}
		})
	}
}

func TestManagerCanOnlyPublishTheServiceOfAMon(t *testing.T) {
	manager, admin := withPolicies(t)
	mon := service(named("rook-ceph", "rook-ceph-mon-z", nil))
	mon.SetOwnerReferences([]metav1.OwnerReference{
		{APIVersion: "ceph.rook.io/v1", Kind: "CephCluster", Name: "c", UID: "u"},
	})
	require.NoError(t, admin.Create(t.Context(), mon))
	const publish, denied = `"publishNotReadyAddresses":true`, "may only write the Services of OSDs"
	for patch, denial := range map[string]string{
		`{"spec":{` + publish + `}}`:                                 "",
		`{"spec":{` + publish + `,"selector":{"app":"other"}}}`:      denied,
		`{"spec":{` + publish + `},"metadata":{"labels":{"a":"b"}}}`: denied,
	} {
		err := manager.Patch(t.Context(), mon, client.RawPatch(types.MergePatchType, []byte(patch)), client.DryRunAll)
		requireVerdict(t, err, denial)
	}
}

func TestManagerCanOnlyRemoveTheLabelOfAMark(t *testing.T) {
	manager, admin := withPolicies(t)
	osd := goldens(t)["osd-v1.20.6-recorded"].object
	osd.Name = "rook-ceph-osd-8"
	require.NoError(t, admin.Create(t.Context(), osd))
	patch := func(asked, label, value string) error {
		text := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%s},"labels":{%q:%s}}}`, v1alpha1.AskedAnnotation,
			asked, label, value)
		return manager.Patch(t.Context(), osd.DeepCopy(), client.RawPatch(types.MergePatchType, text))
	}
	const creator, denial = "app.kubernetes.io/created-by", "may only add labels"
	requireVerdict(t, patch("null", creator, "null"), denial)
	requireVerdict(t, patch(`"next-update"`, creator, `"other"`), denial)
	requireVerdict(t, patch(`"next-update"`, "app.kubernetes.io/name", "null"), denial)
	requireVerdict(t, patch(`"next-update"`, creator, "null"), "")
	requireVerdict(t, patch("null", creator, `"rook-ceph-operator"`), "")
}
