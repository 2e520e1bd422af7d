package manifests

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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
		{"labels", "mon-migration", "inplace", "must be replace or in-place"},
		{"labels", "protect", "true", ""},
		{"labels", "standby", "false", ""},
		{"labels", "protect", "yes", "must be true or false"},
		{"annotations", "protect", "true", "move it to the labels"},
		{"annotations", "snapshot-interval", "15m", ""},
		{"annotations", "snapshot-interval", "30s", "must be a number of minutes, hours or days"},
		{"annotations", "snapshot-interval", "0m", "must be a number of minutes, hours or days"},
		{"labels", "cidr", "x", "move it to the annotations"},
		{"annotations", "mon-migration", "in-place", "move it to the labels"},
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
