package advertise_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

func TestPatchContainsOnlyChangedArguments(t *testing.T) {
	const (
		container = `"/spec/template/spec/containers/0/`
		public    = `"value":"--public-addr=242.0.0.10"}`
		bind      = `"value":"--public-bind-addr=$(ROOK_POD_IP)"}`
		cluster   = `"value":"--cluster-addr=$(ROOK_POD_IP)"}`
		podIP     = `{"name":"ROOK_POD_IP","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"status.podIP"}}}`
	)
	withEnv := func(env ...corev1.EnvVar) *appsv1.Deployment {
		d := osdAt("242.0.0.10")
		d.Spec.Template.Spec.Containers[0].Env = env
		return d
	}
	for name, c := range map[string]struct {
		d     *appsv1.Deployment
		patch string
	}{
		"a correct Deployment needs no patch": {osdAt("242.0.0.10"), `null`},
		"a changed argument": {
			osdAt("10.1.1.1"), `[{"op":"replace","path":` + container + `args/1",` + public + `]`,
		},
		"added arguments": {osdWith("--foreground"), `[
			{"op":"add","path":` + container + `args/-",` + public + `,
			{"op":"add","path":` + container + `args/-",` + bind + `,
			{"op":"add","path":` + container + `args/-",` + cluster + `]`},
		"repeated arguments are removed": {
			osdWith("--public-addr=242.0.0.10", "--public-bind-addr=$(ROOK_POD_IP)", "--cluster-addr=$(ROOK_POD_IP)",
				"--public-addr", "10.1.1.1", "-f"), `[
			{"op":"replace","path":` + container + `args/3","value":"-f"},
			{"op":"remove","path":` + container + `args/5"},
			{"op":"remove","path":` + container + `args/4"}]`,
		},
		"the pod IP is added to existing variables": {
			withEnv(corev1.EnvVar{Name: "A"}), `[{"op":"add","path":` + container + `env/-","value":` + podIP + `}]`,
		},
		"the pod IP is the first variable": {
			withEnv(), `[{"op":"add","path":` + container + `env","value":[` + podIP + `]}]`,
		},
		"both containers of a mon": {monAt("10.96.0.1"), `[
			{"op":"replace","path":"/spec/template/spec/initContainers/0/args/1",` + public + `,
			{"op":"replace","path":` + container + `args/1",` + public + `]`},
	} {
		t.Run(name, func(t *testing.T) {
			changes, _ := advertise.ChangesFor(c.d, globalIP)
			patch, err := json.Marshal(changes)
			require.NoError(t, err)
			require.JSONEq(t, c.patch, string(patch))
		})
	}
}

func TestPatchChangesOnlyArgumentsAndVariables(t *testing.T) {
	for _, g := range fixture.Goldens(t) {
		if changes, code := advertise.ChangesFor(g.In, g.IP); code == reason.Rewritten {
			requireOnlyArgsAndEnv(t, changes)
		}
	}
}

func requireOnlyArgsAndEnv(t *testing.T, changes admit.Changes) {
	t.Helper()
	require.NotEmpty(t, changes)
	for _, o := range changes {
		require.Regexp(t, `^/spec/template/spec/(containers|initContainers)/\d+/(args/(\d+|-)|env(/-)?)$`, o.Path)
	}
}
