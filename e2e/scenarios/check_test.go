package scenarios_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
)

// waitForCheck is how long `rook-clusterset check --wait` may take.
var waitForCheck = process.HangTimeout.String()

// check runs `rook-clusterset check`. It leaves out the advice to turn on fallback Services, which most scenarios lack.
func (c *cluster) check(args ...string) (check.Report, int) {
	c.t.Helper()
	said, err := c.World.Run(c.t.Context(), append([]string{"check", "-o", "json"}, args...)...)
	require.NoError(c.t, err)
	var report struct{ Items check.Report }
	require.NoError(c.t, json.Unmarshal([]byte(said.Out), &report), said.Err)
	return slices.DeleteFunc(report.Items, func(r check.Result) bool {
		return strings.HasPrefix(r.Found, "fallback Services are off")
	}), said.Code
}

// waitForChecks waits until every check is ok.
func (c *cluster) waitForChecks(args ...string) {
	c.t.Helper()
	c.waitUntil("every check is ok", func() bool {
		report, code := c.check(append(args, "--wait="+waitForCheck)...)
		require.Zero(c.t, code, "%+v", report)
		return !slices.ContainsFunc(report, func(r check.Result) bool { return r.Verdict != outcome.OK })
	})
}

// createRookDeployment creates the Deployment of Rook's operator, which runs in the test. rook-clusterset looks for its
// pod.
func (c *cluster) createRookDeployment() {
	c.t.Helper()
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), rookstandin.NewOperatorDeployment(c.Namespace, 1)))
}

// foundInFaultyCluster is what each check reports of the faults of breakCluster.
//
// The tests of package check have every verdict. Here, each check has to read the right objects of a real API server.
var foundInFaultyCluster = map[string]string{
	"clusterset":            "shares its range of global IPs with a peer",
	"external-ips":          "Cilium replaces kube-proxy",
	"rights":                "lacks 1 of its",
	"policies":              "aren't enforced: rook-clusterset-services",
	"webhook-configuration": "webhooks for these paths are missing",
	"webhook-endpoints":     "has no ready endpoints",
	"leader":                "no manager pod holds the leader Lease",
	"labels":                "don't have the",
	"admission":             "can't call the webhook",
	"sources":               "is in the range 242.0.128.0/17 of cluster west",
	"health":                "shares its range of global IPs with a peer",
}

// checkReportsFaults breaks the cluster while no replica can repair it, and expects `check` to report each fault.
func (c *cluster) checkReportsFaults(t *testing.T) {
	repair := c.breakCluster()
	defer repair()
	report, code := c.check("-n", c.Namespace)
	require.Equal(t, 1, code)
	for _, result := range report {
		if found, broken := foundInFaultyCluster[result.Check]; broken {
			assert.Contains(t, result.Found, found, result.Check)
			assert.Contains(t, []outcome.Verdict{outcome.Failure, outcome.Warning}, result.Verdict, result.Check)
		} else {
			assert.Equal(t, outcome.OK, result.Verdict, "%+v", result)
		}
	}
}

// breakWebhooks removes the last webhook, and makes the API server trust another CA than that of the replicas.
func (c *cluster) breakWebhooks() {
	c.t.Helper()
	configuration := c.webhooks()
	configuration.Webhooks = configuration.Webhooks[:len(configuration.Webhooks)-1]
	c.trustAnotherCA(configuration)
}

// trustAnotherCA stores the configuration with another CA than that of the replicas.
func (c *cluster) trustAnotherCA(configuration *admissionregistrationv1.MutatingWebhookConfiguration) {
	c.t.Helper()
	for i := range configuration.Webhooks {
		configuration.Webhooks[i].ClientConfig.CABundle = c.World.Plane.Config.CAData
	}
	// cert-manager would restore the CA.
	configuration.Annotations = nil
	require.NoError(c.t, c.World.Plane.Client.Update(c.t.Context(), configuration))
}

// breakCluster brings about the faults of foundInFaultyCluster, and returns what repairs them.
func (c *cluster) breakCluster() (repair func()) {
	c.t.Helper()
	k8s, ctx := c.World.Plane.Client, c.t.Context()
	change := func(namespace, name string, object client.Object, edit func()) {
		c.t.Helper()
		require.NoError(c.t, k8s.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, object))
		edit()
		require.NoError(c.t, k8s.Update(ctx, object))
	}
	role := &rbacv1.ClusterRole{}
	change("", "rook-clusterset", role, func() {
		for i := range role.Rules {
			if role.Rules[i].Resources[0] == "servicecidrs" {
				role.Rules[i].Verbs = []string{"watch"}
			}
		}
	})
	binding := &admissionregistrationv1.ValidatingAdmissionPolicyBinding{
		Name: "rook-clusterset-services",
	}
	require.NoError(c.t, k8s.Delete(ctx, binding))
	peer := world.Object("submariner.io/v1", "Cluster", "", "")
	change(mcsstandin.OperatorNamespace, "west", peer, func() {
		require.NoError(c.t,
			unstructured.SetNestedStringSlice(peer.Object, []string{"242.0.128.0/17"}, "spec", "global_cidr"))
	})
	disabled := &corev1.Namespace{Name: c.Namespace + "-disabled"}
	require.NoError(c.t, k8s.Create(ctx, disabled))
	operator := rookstandin.NewOperatorDeployment(disabled.Name, 0)
	require.NoError(c.t, k8s.Create(ctx, operator))
	cilium := &corev1.ConfigMap{
		Namespace: "kube-system", Name: "cilium-config",
		Data: map[string]string{"kube-proxy-replacement": "true"},
	}
	require.NoError(c.t, k8s.Create(ctx, cilium))
	return func() {
		c.t.Helper()
		require.NoError(c.t, c.World.ApplyManifests(ctx))
		change(mcsstandin.OperatorNamespace, "west", peer, func() {
			require.NoError(c.t,
				unstructured.SetNestedStringSlice(peer.Object, []string{"242.1.0.0/16"}, "spec", "global_cidr"))
		})
		require.NoError(c.t, k8s.Delete(ctx, operator))
		require.NoError(c.t, k8s.Delete(ctx, cilium))
		require.NoError(c.t, k8s.Delete(ctx, disabled))
	}
}
