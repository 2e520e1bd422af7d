package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// mutatePolicy changes each write of a Deployment in one namespace with a JSON patch, as Kyverno or Gatekeeper would.
const mutatePolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  reinvocationPolicy: IfNeeded
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], resources: [deployments], operations: [CREATE, UPDATE]}]
  mutations:
    - {patchType: JSONPatch, jsonPatch: {expression: %[2]q}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s}
`

// mutate installs mutatePolicy, and waits until it changes a write of an OSD so that its description contains the text.
func (c *cluster) mutate(patch, text string) {
	c.t.Helper()
	require.NoError(c.t, c.World.Plane.Apply(c.t.Context(), fmt.Appendf(nil, mutatePolicy, c.Namespace, patch)))
	c.waitUntil("the API server has the policy", func() bool {
		osd := c.deployment("rook-ceph-osd-0")
		return c.World.Plane.Client.Update(c.t.Context(), osd, client.DryRunAll) == nil &&
			strings.Contains(osd.String(), text)
	})
}

func TestMigrationWhileAPolicyAddsALabel(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	c.mutate(`[JSONPatch{op: "add", path: "/metadata/labels/team", value: "storage"}]`, "team:storage")
	c.label("enabled", "true")
	c.waitForGlobalIPs(3)
	c.waitUntil("Rook is not paused", func() bool { return !c.isPaused() })
	require.Equal(t, "storage", c.deployment("rook-ceph-osd-2").Labels["team"])
	require.False(t, c.hasWarning("WriteDenied"))
}

// newClusterWithMDS returns a cluster at global IPs with an MDS at its pod IP, and a function that tells whether the
// MDS has its global IP.
func newClusterWithMDS(t *testing.T) (c *cluster, mds string, isMigrated func() bool) {
	t.Helper()
	c = shared.newNamespace(t, 1, true)
	c.createCephCluster()
	c.startOperator(reportsHealth)
	c.waitForRook()
	mds = c.createDaemon("cephfs/v1.20.6").Name
	return c, mds, func() bool {
		_, hasAddress := rook.Address(c.deployment(mds))
		return hasAddress
	}
}

func TestMDSWhileAPolicySendsImagesToAMirror(t *testing.T) {
	c, mds, isMigrated := newClusterWithMDS(t)
	c.mutate(`object.spec.template.spec.initContainers.transformList(i, each, !each.image.startsWith("cache.example/"),
		JSONPatch{op: "replace", path: "/spec/template/spec/initContainers/" + string(i) + "/image",
		  value: "cache.example/" + each.image})`,
		"cache.example/")
	c.label("cephfs", "true")
	c.waitUntil("the MDS has its global IP", isMigrated)
	for _, container := range c.deployment(mds).Spec.Template.Spec.InitContainers {
		require.Regexp(t, `^cache\.example/`, container.Image)
	}
}

func TestMDSWhileAPolicyAllowsOnlySomeRegistries(t *testing.T) {
	c, _, isMigrated := newClusterWithMDS(t)
	message, allow := c.deny("deployments",
		"!object.spec.template.spec.initContainers.exists(each, each.image.contains('rook-clusterset'))")
	c.label("cephfs", "true")
	c.requireReported(message)
	require.False(t, isMigrated())
	allow()
	c.waitUntil("the MDS has its global IP", isMigrated)
}

func TestServicesGetTheMetadataThatTheAdminNames(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createCephCluster()
	c.startOperator()
	c.waitForGlobalIPs(3)
	address := c.globalIP("rook-ceph-osd-0")

	c.withoutSettingsPolicy(func() { c.annotate("service-annotations", "owner=storage") })
	c.waitUntil("an event names the annotation", func() bool {
		return c.hasWarning("SettingInvalid", v1alpha1.ServiceAnnotationsAnnotation)
	})
	c.annotate("service-annotations", `{"example.com/owner":"storage"}`)
	c.waitUntil("an existing Service has the annotation", func() bool {
		return get(c, "rook-ceph-osd-0", &corev1.Service{}).Annotations["example.com/owner"] == "storage"
	})
	require.Equal(t, address, c.globalIP("rook-ceph-osd-0"))
}
