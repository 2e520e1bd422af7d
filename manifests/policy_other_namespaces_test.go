package manifests

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Parts of the messages of the policy rook-clusterset-other-namespaces.
const (
	notNamed     = "doesn't name this namespace"
	losesAddress = "this daemon would lose its address"
)

// requireDenial requires an error with the text, or no error if the text is empty.
func requireDenial(t *testing.T, err error, denial string) {
	t.Helper()
	if denial == "" {
		require.NoError(t, err)
		return
	}
	require.ErrorContains(t, err, denial)
	require.Equal(t, metav1.StatusReasonForbidden, apierrors.ReasonForError(err))
}

// setLabel sets a label of a namespace to a JSON value.
func setLabel(t *testing.T, admin client.Client, namespace, key, value string, options ...client.PatchOption) error {
	t.Helper()
	patch := fmt.Appendf(nil, `{"metadata":{"labels":{%q:%s}}}`, key, value)
	return admin.Patch(t.Context(), &corev1.Namespace{ObjectMeta: named("", namespace, nil)},
		client.RawPatch(types.MergePatchType, patch), options...)
}

// withOtherNamespacesPolicy returns the client of an admin once the policy is enforced.
func withOtherNamespacesPolicy(t *testing.T) client.Client {
	t.Helper()
	_, admin := apiServer(t)
	require.Eventually(t, func() bool {
		return setLabel(t, admin, "unnamed", v1alpha1.EnabledLabel, `"true"`, client.DryRunAll) != nil
	}, timeout, interval, "the policy is enforced")
	return admin
}

func TestOnlyANamedNamespaceCanBeEnabled(t *testing.T) {
	admin := withOtherNamespacesPolicy(t)
	const enabled = v1alpha1.EnabledLabel
	create := func(name, value string) error {
		namespace := &corev1.Namespace{ObjectMeta: named("", name, map[string]string{enabled: value})}
		return admin.Create(t.Context(), namespace, client.DryRunAll)
	}
	label := func(name, key, value string) error { return setLabel(t, admin, name, key, value, client.DryRunAll) }
	deleted := admin.Delete(t.Context(), &corev1.Namespace{ObjectMeta: named("", "dropped", nil)}, client.DryRunAll)
	for name, c := range map[string]struct {
		err    error
		denial string
	}{
		"create an unnamed one that is enabled":  {create("new", "true"), notNamed},
		"create an unnamed one that is disabled": {create("new", "false"), ""},
		"create a named one that is enabled":     {create("new-and-named", "true"), ""},
		"enable an unnamed one":                  {label("unnamed", enabled, `"true"`), notNamed},
		"enable an unnamed one again":            {label("off", enabled, `"true"`), notNamed},
		"enable a named one":                     {label("unlabelled", enabled, `"true"`), ""},
		"label an unnamed one":                   {label("unnamed", "team", `"storage"`), ""},
		"label a dropped one":                    {label("dropped", "team", `"storage"`), ""},
		"disable a dropped one":                  {label("dropped", enabled, `"false"`), ""},
		"remove the label of a dropped one":      {label("dropped", enabled, "null"), `set it to "false"`},
		"delete a dropped one":                   {deleted, ""},
	} {
		t.Run(name, func(t *testing.T) { requireDenial(t, c.err, c.denial) })
	}
}

// daemonWith returns a Deployment whose only container has the args.
func daemonWith(app, container string, args ...string) *appsv1.Deployment {
	d := deployment(named("", "daemon", map[string]string{rook.AppLabel: app}))
	d.Spec.Template.Spec.Containers[0].Name, d.Spec.Template.Spec.Containers[0].Args = container, args
	return d
}

// updateIn stores a Deployment in the namespace, updates it, and deletes it. It returns the result of the update.
func updateIn(
	t *testing.T, admin client.Client, namespace string, stored, written *appsv1.Deployment,
) (*appsv1.Deployment, error) {
	t.Helper()
	stored, written = stored.DeepCopy(), written.DeepCopy()
	stored.Namespace, written.Namespace = namespace, namespace
	require.NoError(t, admin.Create(t.Context(), stored))
	err := admin.Update(t.Context(), written)
	require.NoError(t, admin.Delete(t.Context(), stored))
	return written, err
}

const globalAddress, podAddress = "--public-addr=242.0.0.9", "--public-addr=$(ROOK_POD_IP)"

func TestDaemonsOfADroppedNamespaceCannotLoseTheirAddresses(t *testing.T) {
	admin := withOtherNamespacesPolicy(t)
	require.Eventually(t, func() bool {
		_, err := updateIn(t, admin, "dropped",
			daemonWith(rook.MonApp, "mon", globalAddress), daemonWith(rook.MonApp, "mon", podAddress))
		return err != nil
	}, timeout, interval, "the policy of an earlier test no longer restores the address")
	for _, kind := range []rook.Type{rook.Mon, rook.OSD, rook.MDS, rook.Mgr} {
		for name, c := range map[string]struct {
			before, after []string
			denial        string
		}{
			"loses the flag":            {[]string{"--id=a", globalAddress}, []string{"--id=a"}, losesAddress},
			"loses all args":            {[]string{globalAddress}, nil, losesAddress},
			"gets a ClusterIP":          {[]string{globalAddress}, []string{"--public-addr=10.0.0.9"}, losesAddress},
			"returns to its pod IP":     {[]string{globalAddress}, []string{podAddress}, losesAddress},
			"keeps its address":         {[]string{globalAddress}, []string{"--id=a", globalAddress}, ""},
			"is at its pod IP":          {[]string{podAddress}, []string{"--id=a"}, ""},
			"has never had an address":  {nil, []string{"--id=a"}, ""},
			"gets its address restored": {nil, []string{globalAddress}, ""},
		} {
			t.Run(fmt.Sprint(kind, " ", name), func(t *testing.T) {
				before := daemonWith(kind.App(), string(kind), c.before...)
				after := daemonWith(kind.App(), string(kind), c.after...)
				_, err := updateIn(t, admin, "dropped", before, after)
				requireDenial(t, err, c.denial)
			})
		}
	}
}

func TestOtherDeploymentsCanLoseTheirAddresses(t *testing.T) {
	admin := withOtherNamespacesPolicy(t)
	loseAddress := func(t *testing.T, namespace, app string) error {
		t.Helper()
		_, err := updateIn(t, admin, namespace, daemonWith(app, "osd", globalAddress), daemonWith(app, "osd"))
		return err
	}
	for name, c := range map[string]struct{ namespace, app string }{
		"another application":                       {"dropped", "web"},
		"a named namespace, which the webhook sees": {"rook-ceph", rook.OSDApp},
		"a namespace that has never been enabled":   {"unnamed", rook.OSDApp},
	} {
		t.Run(name, func(t *testing.T) { require.NoError(t, loseAddress(t, c.namespace, c.app)) })
	}
	t.Run("after the namespace is disabled", func(t *testing.T) {
		require.ErrorContains(t, loseAddress(t, "to-disable", rook.OSDApp), losesAddress)
		require.NoError(t, setLabel(t, admin, "to-disable", v1alpha1.EnabledLabel, `"false"`))
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			require.NoError(c, loseAddress(t, "to-disable", rook.OSDApp))
		}, timeout, interval)
	})
}

// The mutating policy runs first, so Rook's updates pass if that policy has restored the address.
func TestRookCanUpdateADroppedNamespaceIfAddressesAreKept(t *testing.T) {
	admin := withOtherNamespacesPolicy(t)
	osd := daemonWith(rook.OSDApp, "osd", "--id=0")
	osd.Spec.Template.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "ROOK_POD_IP", Value: "10.244.0.9"}}
	migrated := osd.DeepCopy()
	migrated.Spec.Template.Spec.Containers[0].Args = []string{"--id=0", globalAddress}
	mon := daemonWith(rook.MonApp, "mon", globalAddress)
	outdated := daemonWith(rook.MonApp, "mon", "--public-addr=10.0.0.9")
	onHost := osd.DeepCopy()
	onHost.Spec.Template.Spec.HostNetwork = true
	installPolicy(t, admin)
	waitUntilAddressIsKept(t, admin, mon.DeepCopy(), outdated)
	for name, c := range map[string]struct {
		stored, written *appsv1.Deployment
		denial          string
	}{
		"an OSD": {migrated, osd, ""},
		"a mon":  {mon, outdated, ""},
		"an MDS": {recordedUpdate(t, "mds-v1.20.6.stored"), recordedUpdate(t, "mds-v1.20.6.sent"), ""},
		"a mgr":  {recordedUpdate(t, "mgr-v1.20.6.stored"), recordedUpdate(t, "mgr-v1.20.6.sent"), ""},

		"an update that the mutating policy skips": {migrated, onHost, losesAddress},
	} {
		t.Run(name, func(t *testing.T) {
			updated, err := updateIn(t, admin, "dropped", c.stored, c.written)
			requireDenial(t, err, c.denial)
			if c.denial == "" {
				require.Subset(t, updated.Spec.Template.Spec.Containers[0].Args,
					c.stored.Spec.Template.Spec.Containers[0].Args)
			}
		})
	}
}
