package manifests

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

const multiClusterServicePolicy = "rook-clusterset-multi-cluster-service"

// receivedWarnings collects the warnings that kubectl would print.
type receivedWarnings []string

func (w *receivedWarnings) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	*w = append(*w, text)
}

func TestWarningAboutRooksModeLeadsToTheTakeover(t *testing.T) {
	policy := one[*admissionregistrationv1.ValidatingAdmissionPolicy](t, multiClusterServicePolicy)
	require.Contains(t, policy.Spec.Validations[0].Message, reason.TakeoverPage)
}

// No replica runs, and the webhooks fail closed.
func TestRooksModeGetsAWarningInAnEnabledNamespace(t *testing.T) {
	config, admin := apiServer(t)
	require.NoError(t, rookstandin.InstallKinds(config))
	installWebhooks(t, admin)
	var warnings receivedWarnings
	config = rest.CopyConfig(config)
	config.WarningHandlerWithContext = &warnings
	user, err := client.New(config, client.Options{})
	require.NoError(t, err)
	cephCluster := func(namespace string, network any) *unstructured.Unstructured {
		return rookstandin.NewCephCluster(namespace, "warned", func(spec map[string]any) { spec["network"] = network })
	}
	mode := func(enabled any) any {
		return map[string]any{"multiClusterService": map[string]any{"enabled": enabled}}
	}
	require.Eventually(t, func() bool {
		return user.Create(t.Context(), cephCluster("enabled", mode(true)), client.DryRunAll) == nil &&
			len(warnings) > 0
	}, timeout, interval, "the policy is in effect")
	require.Contains(t, warnings[0], "If the cluster has no mons yet, set the field to false.")

	for name, quiet := range map[string]*unstructured.Unstructured{
		"the mode is off":            cephCluster("enabled", mode(false)),
		"no network settings":        cephCluster("enabled", nil),
		"other network settings":     cephCluster("enabled", map[string]any{"provider": "host"}),
		"a disabled namespace":       cephCluster("disabled", mode(true)),
		"a namespace without labels": cephCluster("unlabelled", mode(true)),
		"a namespace without rights": cephCluster("dropped", mode(true)),
	} {
		warnings = nil
		require.NoError(t, user.Create(t.Context(), quiet, client.DryRunAll), name)
		require.Empty(t, warnings, name)
	}

	running := cephCluster("enabled", mode(false))
	require.NoError(t, user.Create(t.Context(), running))
	t.Cleanup(func() { require.NoError(t, user.Delete(context.WithoutCancel(t.Context()), running)) })
	for _, step := range []struct {
		spec     string
		warnings int
	}{
		{`{"network":{"multiClusterService":{"enabled":true}}}`, 1},
		{`{"mon":{"count":5}}`, 1},
		{`{"network":{"multiClusterService":{"enabled":false}}}`, 0},
	} {
		warnings = nil
		change := client.RawPatch(types.MergePatchType, []byte(`{"spec":`+step.spec+`}`))
		require.NoError(t, user.Patch(t.Context(), running, change), step.spec)
		require.Len(t, warnings, step.warnings, step.spec)
	}
}
