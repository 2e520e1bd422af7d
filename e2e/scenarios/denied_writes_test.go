package scenarios_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
)

// denyPolicy denies the writes of rook-clusterset to one resource in one namespace, unless an expression is true.
const denyPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[2]s}}
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: [%[3]s], operations: [CREATE, UPDATE]}]
  matchConditions:
    - {name: manager, expression: "request.userInfo.username.endsWith(':rook-clusterset') || request.name == 'probe'"}
  validations:
    - {expression: "%[4]s", message: "%[3]s are frozen"}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}
`

// deny makes the API server deny the writes of rook-clusterset to a resource for which the expression is false. It
// returns the message of the denial, and a function that allows the writes again.
func (c *cluster) deny(resource, expression string) (message string, allow func()) {
	c.t.Helper()
	name := c.Namespace + "-" + strings.ReplaceAll(resource, "/", "-")
	k8s, ctx := c.World.Plane.Client, context.WithoutCancel(c.t.Context())
	require.NoError(c.t,
		c.World.Plane.Apply(ctx, fmt.Appendf(nil, denyPolicy, name, c.Namespace, resource, expression)))
	// The API server loads all policies at once, so one that is created later shows that it has this one.
	require.NoError(c.t,
		c.World.Plane.Apply(ctx, fmt.Appendf(nil, denyPolicy, name+"-loaded", c.Namespace, "secrets", "false")))
	probe := func() error {
		return k8s.Create(ctx, &corev1.Secret{Namespace: c.Namespace, Name: "probe"},
			client.DryRunAll)
	}
	remove := func(name string) {
		require.NoError(c.t,
			k8s.Delete(ctx,
				&admissionregistrationv1.ValidatingAdmissionPolicyBinding{Name: name}))
		require.NoError(c.t,
			k8s.Delete(ctx,
				&admissionregistrationv1.ValidatingAdmissionPolicy{Name: name}))
	}
	c.waitUntil("the API server has the policy", func() bool { return probe() != nil })
	remove(name + "-loaded")
	c.waitUntil("the API server allows Secrets again", func() bool { return probe() == nil })
	return resource + " are frozen", func() { remove(name) }
}

func (c *cluster) isPaused() bool {
	c.t.Helper()
	_, paused := get(c, "my-cluster", rookstandin.NewCephCluster("", "")).GetLabels()["ceph.rook.io/do-not-reconcile"]
	return paused
}

// hasWarning returns whether a Warning event of rook-clusterset contains all texts.
func (c *cluster) hasWarning(texts ...string) bool {
	c.t.Helper()
	list := &corev1.EventList{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace)))
	return slices.ContainsFunc(list.Items, func(e corev1.Event) bool {
		isMissing := func(text string) bool { return !strings.Contains(e.Reason+": "+e.Message, text) }
		return e.ReportingController == "rook-clusterset" && e.Type == corev1.EventTypeWarning &&
			!slices.ContainsFunc(texts, isMissing)
	})
}

// requireReported waits until an event and status quote the denial and name the way out, and Rook is not paused.
func (c *cluster) requireReported(message string) {
	c.t.Helper()
	const wayOut = "Exempt the ServiceAccount of rook-clusterset"
	c.waitUntil("an event quotes the denial", func() bool { return c.hasWarning("WriteDenied", message, wayOut) })
	c.waitUntil("status quotes the denial", func() bool {
		status := c.status()
		return status.Code == 1 && strings.Contains(status.Out, message) && strings.Contains(status.Out, wayOut)
	})
	c.waitUntil("Rook is not paused", func() bool { return !c.isPaused() })
}

// finding returns the result of one check.
func (c *cluster) finding(name string) check.Result {
	c.t.Helper()
	report, _ := c.check("-n", c.Namespace)
	return report[slices.IndexFunc(report, func(r check.Result) bool { return r.Check == name })]
}

// Each step denies the next kind of write before it allows the last one, so that the migration stops at each.
func TestDeniedWrites(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	c.createRookDeployment()
	mons := c.endpoints()
	allowLast := func() { c.label("enabled", "true") }
	denyNext := func(resource, expression string) string {
		message, allow := c.deny(resource, expression)
		allowLast()
		allowLast = allow
		return message
	}

	c.step("ServiceExports", func(*testing.T) {
		c.requireReported(denyNext("serviceexports", "false"))
	})
	c.step("the scale of a mon", func(t *testing.T) {
		message := denyNext("deployments/scale", "false")
		c.requireReported(message)
		c.waitUntil("check quotes the denial", func() bool {
			return strings.Contains(c.finding("writes").Found, message)
		})
		require.Equal(t, mons, c.endpoints())
	})
	c.step("the status, once Rook is paused", func(t *testing.T) {
		message := denyNext("cephclusteraddresses/status",
			"!object.status.?details.orValue({}).exists(k, has(object.status.details[k].migration))")
		c.waitUntil("an event says why", func() bool { return c.hasWarning("WriteDenied", message) })
		c.waitUntil("Rook is not paused", func() bool { return !c.isPaused() })
		require.Equal(t, mons, c.endpoints())
	})
	frozenDeployments, allowDeployments := c.deny("deployments", "false")
	c.step("the end of the pause", func(t *testing.T) {
		// The mons are migrated. The pause has to end when the first OSD is denied.
		message := denyNext("cephclusters", "'ceph.rook.io/do-not-reconcile' in object.metadata.?labels.orValue({})")
		// check prints its connection flags before these words.
		command := " -n " + c.Namespace + " label cephcluster my-cluster ceph.rook.io/do-not-reconcile-"
		c.waitUntil("an event gives the command", func() bool { return c.hasWarning(message, command) })
		c.waitUntil("check gives the command", func() bool {
			return strings.Contains(c.finding("pause").Do.Words, command)
		})
		require.True(t, c.isPaused())
	})
	c.step("the Deployment of an OSD", func(t *testing.T) {
		allowLast()
		allowLast = allowDeployments
		c.requireReported(frozenDeployments)
		require.NotContains(t, c.deployment("rook-ceph-osd-0").Annotations, v1alpha1.AskedAnnotation)
	})
	c.step("Services", func(*testing.T) {
		message := denyNext("services", "'owner' in object.metadata.labels")
		c.deleteOnPurpose(get(c, "rook-ceph-osd-1", &corev1.Service{}))
		c.requireReported(message)
		c.annotate("service-labels", `{"owner":"storage"}`)
		c.waitForGlobalIPs(3)
	})
	c.step("ConfigMaps", func(*testing.T) {
		message := denyNext("configmaps", "false")
		// Without the stored state, the leader asks Rook to read its mon list again.
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), addressesObject(c.Namespace)))
		c.requireReported(message)
	})
	c.step("nothing is reported after all writes are allowed", func(*testing.T) {
		allowLast()
		c.reconcile()
		c.waitUntil("status succeeds", func() bool { return c.status().Code == 0 })
	})
}

// annotate sets an annotation of rook-clusterset on the namespace.
func (c *cluster) annotate(name string, value any) {
	c.t.Helper()
	c.patch(&corev1.Namespace{}, c.Namespace,
		map[string]any{"metadata": map[string]any{"annotations": map[string]any{"rook-clusterset.io/" + name: value}}})
}

func TestNewOSDsWaitForALabelThatAPolicyDemands(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	message, allow := c.deny("services", "'owner' in object.metadata.labels")
	defer allow()
	c.createCephCluster()
	c.startOperator()
	c.requireReported(message)
	c.waitUntil("Rook's log has the denial", func() bool {
		return slices.ContainsFunc(c.Operator.Journal().Entries(), func(e rookstandin.Entry) bool {
			return e.Event == rookstandin.Refused && strings.Contains(fmt.Sprint(e), message)
		})
	})
	c.waitUntil("each OSD has a row", func() bool {
		return strings.Count(c.status().Out, `"state": "write_denied"`) == 3
	})

	c.annotate("service-labels", `{"owner":"storage"}`)
	c.waitForGlobalIPs(3)
	c.waitUntil("status succeeds", func() bool { return c.status().Code == 0 })
}
