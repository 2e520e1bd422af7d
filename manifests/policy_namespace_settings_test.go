package manifests

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
)

func TestPolicyChecksTheSettingsOfANamespace(t *testing.T) {
	_, admin := apiServer(t)
	write := func(place, key string, value any, opts ...client.PatchOption) error {
		patch, err := json.Marshal(
			map[string]any{"metadata": map[string]any{place: map[string]any{"rook-clusterset.io/" + key: value}}})
		require.NoError(t, err)
		return admin.Patch(t.Context(), &corev1.Namespace{ObjectMeta: named("", "unlabelled", nil)},
			client.RawPatch(types.MergePatchType, patch), opts...)
	}
	require.Eventually(t, func() bool { return write("labels", "x", "y", client.DryRunAll) != nil }, timeout, interval)

	for _, c := range []struct{ place, key, value, denial string }{
		{"labels", "migrate", "false", ""},
		{"labels", "migration", "false", "label rook-clusterset.io/migration is unknown: use one of the labels cephfs"},
		{"labels", "rollback", "True", "must be true or false"},
		{"labels", "enabled", "", "must be true or false"},
		{"labels", "cephfs", "truer", "must be true or false"},
		{"labels", "mon-migration", "moves", "must be replace or move"},
		{"labels", "protect", "true", ""},
		{"labels", "standby", "false", ""},
		{"labels", "protect", "yes", "must be true or false"},
		{"annotations", "protect", "true", "move it to the labels"},
		{"annotations", "snapshot-interval", "15m", ""},
		{"annotations", "snapshot-interval", "30s", "must be a number of minutes, hours or days"},
		{"annotations", "snapshot-interval", "0m", "must be a number of minutes, hours or days"},
		{"annotations", "recovery-points", "24x1h", ""},
		{"annotations", "recovery-points", "0", ""},
		{"annotations", "recovery-points", "hold", ""},
		{"annotations", "recovery-points", "24x1h, 7 x 1d", ""},
		{"annotations", "recovery-points", "24x1h,hold", "such as 24x1h,7x1d"},
		{"annotations", "recovery-points", "24", "such as 24x1h"},
		{"annotations", "recovery-points", "201x1h", "up to 200"},
		{"annotations", "consistency-group", "true", ""},
		{"annotations", "consistency-group", "yes", "true or false"},
		{"labels", "cidr", "x", "move it to the annotations"},
		{"annotations", "mon-migration", "move", "move it to the labels"},
		{"annotations", "source-range", "10.0.0.0/8", "snapshot-interval, source-ranges"},
		{"annotations", "source-ranges", "10.0.0.0/8, fd00::/8", ""},
		{"annotations", "source-ranges", "10.0.0.0/8 11.0.0.0/8", "separated by commas"},
		{"annotations", "cidr", "10.200.1.0/24", ""},
		{"annotations", "cidr", "fd00:200:1::/112", ""},
		{"annotations", "cidr", "10.200.1.0", "must be one range"},
		{"annotations", "cidr", "10.200.256.0/24", "must be one range"},
		{"annotations", "service-labels", "{\n  \"a\": \"b\",\n  \"c\": \"d\"\n}\n", ""},
		{"annotations", "service-annotations", `{"a":"say \"b\""}`, ""},
		{"annotations", "service-labels", "owner=storage", "a JSON object of strings"},
	} {
		t.Run(c.place+" "+c.key+"="+c.value, func(t *testing.T) {
			requireDenial(t, write(c.place, c.key, c.value, client.DryRunAll), c.denial)
		})
	}

	t.Run("a new namespace is checked", func(t *testing.T) {
		wrong := &corev1.Namespace{ObjectMeta: named("", "new", map[string]string{v1alpha1.MgrLabel: "yes"})}
		require.ErrorContains(t, admin.Create(t.Context(), wrong), "must be true or false")
	})
}

// withSettings replaces the settings of a namespace with a list of KEY=VALUE.
func withSettings(namespace *corev1.Namespace, list string) *corev1.Namespace {
	changed := namespace.DeepCopy()
	changed.Labels, changed.Annotations = map[string]string{}, map[string]string{}
	for entry := range strings.SplitSeq(list, " ") {
		name, value, _ := strings.Cut(entry, "=")
		for _, key := range settings.Keys() {
			switch {
			case key.Name != settings.Prefix+name:
			case key.Place == settings.Label:
				changed.Labels[key.Name] = value
			default:
				changed.Annotations[key.Name] = value
			}
		}
	}
	return changed
}

// suspendPolicy deletes the binding of a policy that denies a new namespace with these settings.
func suspendPolicy(t *testing.T, admin client.Client, name, denied string) (resume func()) {
	t.Helper()
	isEnforced := func() bool {
		namespace := withSettings(&corev1.Namespace{ObjectMeta: named("", "new", nil)}, denied)
		return admin.Create(t.Context(), namespace, client.DryRunAll) != nil
	}
	binding := one[*admissionregistrationv1.ValidatingAdmissionPolicyBinding](t, name)
	require.NoError(t, admin.Delete(t.Context(), binding))
	require.Eventually(t, func() bool { return !isEnforced() }, timeout, interval)
	return func() {
		require.NoError(t, admin.Create(t.Context(), binding))
		require.Eventually(t, isEnforced, timeout, interval)
	}
}

func TestPolicyKeepsTheSettingsThatDaemonsDependOn(t *testing.T) {
	_, admin := apiServer(t)
	// The installation doesn't name the namespaces of this test.
	defer suspendPolicy(t, admin, "rook-clusterset-other-namespaces", "enabled=true")()
	const all = "cephfs=true mgr=true migrate=false rollback=true cidr=10.200.1.0/24"
	cases := []struct{ name, before, after, denial string }{
		{
			"the write that enables the namespace", "migrate=false", "enabled=true",
			`Removing the rook-clusterset.io/migrate label would let a migration restart Ceph's daemons. To keep it, ` +
				`commit rook-clusterset.io/migrate: "false" to the Namespace's labels. To give it up, set it to ` +
				`"true" instead.`,
		},
		{"a namespace that isn't enabled yet", "migrate=false", "", `migrate: "false"`},
		{"enabled", "enabled=true", "", `enabled: "true"`},
		{"cephfs", "cephfs=true", "", `cephfs: "true"`},
		{"mgr", "mgr=true", "", `mgr: "true"`},
		{"rollback", "rollback=true", "", `rollback: "true"`},
		{"cidr", "cidr=10.200.1.0/24", "", `"10.200.1.0/24" to the Namespace's annotations`},
		{"source-ranges", "source-ranges=10.0.0.0/8", "", `set it to "" instead`},
		{"service-labels", `service-labels={"a":"b"}`, "", `service-labels: "{\"a\":\"b\"}"`},
		{"a value with a line break", "service-annotations={}\n", "", `service-annotations: "{}\n"`},
		{"several keys", all, "", `"false" instead. Removing the rook-clusterset.io/cidr annotation`},
		{"the write that enables it again", "enabled=false migrate=false", "enabled=true", `migrate: "false"`},

		{"explicit values", "migrate=false cephfs=true cidr=10.200.1.0/24", "migrate=true cephfs=false cidr=", ""},
		{"defaults", "migrate=true cephfs=false mgr=false rollback=false cidr=", "", ""},
		{"harmless keys", "mon-migration=replace osd-migration=roll ignore-nodes=a protect=true", "", ""},
		{"the write that disables the namespace", "enabled=true " + all, "enabled=false", ""},
		{"a disabled namespace", "enabled=false " + all, "", ""},
		{"invalid values", "migrate=False cidr=10.200.1.0", "", ""},
	}
	// The namespaces are older than the policy, so that they can have invalid values.
	resume := suspendPolicy(t, admin, "rook-clusterset-namespace-settings", "mgr=yes")
	stored := make([]*corev1.Namespace, len(cases))
	for i, c := range cases {
		stored[i] = withSettings(&corev1.Namespace{}, c.before)
		stored[i].GenerateName = "settings-"
		require.NoError(t, admin.Create(t.Context(), stored[i]))
	}
	resume()
	for i, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			err := admin.Update(t.Context(), withSettings(stored[i], c.after), client.DryRunAll)
			requireDenial(t, err, c.denial)
			require.Equal(t, c.denial != "", apierrors.IsForbidden(err), "a forced apply deletes after Invalid")
			require.NoError(t, admin.Delete(t.Context(), stored[i]))
		})
	}
}
