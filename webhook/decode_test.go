package webhook

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/patch"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// edited returns the object after the edit.
func edited(t *testing.T, raw runtime.RawExtension, edit func(map[string]any)) runtime.RawExtension {
	t.Helper()
	if raw.Raw == nil {
		return raw
	}
	var object map[string]any
	require.NoError(t, json.Unmarshal(raw.Raw, &object))
	edit(object)
	text, err := json.Marshal(object)
	require.NoError(t, err)
	return runtime.RawExtension{Raw: text}
}

// Each edit makes the object invalid, so the answer only stays the same if the field isn't decoded.
func TestFieldsThatAreNotReadAreNotDecoded(t *testing.T) {
	const invalid, pod = "not valid", "spec.template.spec."
	amounts := map[string]any{"limits": map[string]any{"cpu": invalid}, "requests": map[string]any{"cpu": invalid}}
	ofDeployment := all(
		at("spec.replicas", invalid), at("status", invalid),
		at(pod+"containers.0.resources", amounts), at(pod+"resources", amounts),
		at(pod+"overhead", map[string]any{"cpu": invalid}),
		at(pod+"volumes", []any{map[string]any{"emptyDir": map[string]any{"sizeLimit": invalid}}}),
		at(pod+"containers.0.env.0.valueFrom.resourceFieldRef", map[string]any{"divisor": invalid}))
	edits := map[string]func(map[string]any){
		DeploymentPath:     ofDeployment,
		MonEndpointsPath:   at("binaryData", invalid),
		CSIConfigPath:      at("binaryData", invalid),
		CephConfigPath:     at("data.key", invalid),
		ActiveMonsPath:     all(at("ports", invalid), at("endpoints.0.conditions", invalid)),
		CephConnectionPath: at("spec.rbdMirrorDaemonCount", json.Number("1e999")),
		MonServicePath:     all(at("spec.ports", invalid), at("status", invalid)),
	}
	for name, good := range goodRequests(t) {
		t.Run(name, func(t *testing.T) {
			answer := func(req admission.Request) admission.Response {
				return newStage(t, malformedCluster(), Options{}).handle(t.Context(), good.path, req)
			}
			edit := all(edits[good.path], at("metadata.creationTimestamp", invalid))
			req := good.req
			req.Object, req.OldObject = edited(t, req.Object, edit), edited(t, req.OldObject, edit)
			wanted, got := answer(good.req), answer(req)
			require.Equal(t, reasonOf(wanted), reasonOf(got))
			require.NotEmpty(t, got.Patch)
			// The operations of a patch that is made from a map come in any order.
			var wantedPatch, gotPatch []any
			require.NoError(t, json.Unmarshal(wanted.Patch, &wantedPatch))
			require.NoError(t, json.Unmarshal(got.Patch, &gotPatch))
			require.ElementsMatch(t, wantedPatch, gotPatch)
		})
	}
}

func TestUpdateComparesQuantities(t *testing.T) {
	limit := func(amount string) func(map[string]any) {
		return at("spec.template.spec.containers.0.resources",
			map[string]any{"limits": map[string]any{"memory": amount}})
	}
	// The webhook only restores this order of the flags if the templates are otherwise equal.
	stored := osd("3")
	daemon := &stored.Spec.Template.Spec.Containers[0]
	daemon.Args = append([]string{"--public-addr=242.1.255.9"}, daemon.Args...)
	for _, c := range []struct {
		written, stored string
		isSame          bool
	}{
		{"1Gi", "1Gi", true},
		{"1Gi", "1073741824", true},
		{"1e3", "1k", true},
		{"not valid", "not valid", true},
		{"1Gi", "2Gi", false},
		{"not valid", "1Gi", false},
		{"1xy", "2xy", false},
		// These are equal, but are never parsed.
		{"1e-100", "10e-101", false},
		{"1", strings.Repeat("0", 32) + "1", false},
	} {
		req := update(t, osd("3"), stored)
		req.Object, req.OldObject = edited(t, req.Object, limit(c.written)), edited(t, req.OldObject, limit(c.stored))
		response := newStage(t, malformedCluster(), Options{}).handle(t.Context(), DeploymentPath, req)
		require.Equal(t, reason.AddressKept, reasonOf(response), c)
		require.Equal(t, c.isSame, !strings.Contains(string(response.Patch), rook.PublicBindAddrFlag), c)
	}
}

// The init container of a mgr gets the daemon's resources, so these patches contain quantities.
func TestPatchIsThatOfTheFullyDecodedDeployment(t *testing.T) {
	ip, plain := golden(t, "advertise/testdata/mgr-v1.20.6.in.yaml")
	plain.Spec.Template.Spec.Containers[0].Resources = corev1.ResourceRequirements{
		Limits:   corev1.ResourceList{"memory": resource.MustParse("1Gi"), "cpu": resource.MustParse("1500m")},
		Requests: corev1.ResourceList{"memory": resource.MustParse("5e8")},
	}
	stored := plain.DeepCopy()
	mgr, _ := rook.IdentifyManaged(plain)
	moved := plain.DeepCopy()
	moved.Spec.Template.Spec.Containers[0].Args = []string{rook.PublicAddrFlag + "=" + ip}
	patch.MustApply(stored, advertise.Decide(advertise.Input{Daemon: mgr, New: plain, Stored: moved}).Changes)
	for _, written := range []*appsv1.Deployment{plain, upgraded(plain)} {
		wanted, err := json.Marshal(
			advertise.Decide(advertise.Input{Daemon: mgr, New: written, Stored: stored}).Changes)
		require.NoError(t, err)
		require.Contains(t, string(wanted), `"1500m"`)
		w := newFakeCluster()
		w.cluster = nil
		response := newStage(t, w, Options{}).handle(t.Context(), DeploymentPath, update(t, written, stored))
		require.Equal(t, string(wanted), string(response.Patch))
	}
}
