package scenarios_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestMDSAndMgr(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createCephCluster()
	c.startOperator(reportsHealth)
	c.waitForRook()
	mds, mgr := c.createDaemon("cephfs/v1.20.6"), c.createDaemon("mgr/v1.20.6-two-mgrs")
	at := func(d *appsv1.Deployment, global bool) func() bool {
		return func() bool {
			stored := c.deployment(d.Name)
			address, fixed := rook.Address(stored)
			added := len(stored.Spec.Template.Spec.InitContainers) > len(d.Spec.Template.Spec.InitContainers)
			return fixed == global && (!global || address == c.globalIP(d.Name)) && added == global
		}
	}
	c.label("cephfs", "true")
	c.waitUntil("the MDS has its global IP", at(mds, true))
	require.Equal(t, mgr.Spec, c.deployment(mgr.Name).Spec, "mgrs have their own label")
	c.label("mgr", "true")
	c.waitUntil("the mgr has its global IP", at(mgr, true))
	before := c.deployment(mgr.Name).Spec
	require.NoError(t, c.World.Plane.Client.Update(t.Context(), mgr.DeepCopy()))
	require.Equal(t, before, c.deployment(mgr.Name).Spec, "an update of Rook does not restart the mgr")

	c.patchCephCluster(map[string]any{"cephConfig": map[string]any{"mgr": map[string]any{"ms_bind_port_min": "6900"}}})
	c.waitUntil("the mgr with other ports has its pod IP again", at(mgr, false))
	c.waitUntil("status reports the setting", func() bool {
		return strings.Contains(c.status().Out, "ms_bind_port_min in spec.cephConfig.mgr")
	})
	c.label("cephfs", "false")
	c.waitUntil("the MDS has its pod IP again", at(mds, false))
}

// createDaemon creates the Deployment of a golden file. The stand-in of Rook creates no MDS, and no sidecar for a mgr.
func (c *cluster) createDaemon(golden string) *appsv1.Deployment {
	c.t.Helper()
	text, err := os.ReadFile("../../webhook/advertise/testdata/" + golden + ".in.yaml")
	require.NoError(c.t, err)
	d := &appsv1.Deployment{}
	require.NoError(c.t, yaml.Unmarshal(text, d))
	d.Namespace, d.Spec.Template.Namespace = c.Namespace, ""
	// The garbage collector deletes a Deployment whose owner does not exist.
	if owner := &d.OwnerReferences[0]; owner.Kind == "CephCluster" {
		d.OwnerReferences = c.deployment("rook-ceph-osd-0").OwnerReferences
	} else {
		filesystem := world.Object(owner.APIVersion, owner.Kind, c.Namespace, owner.Name)
		require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), filesystem))
		owner.UID = filesystem.GetUID()
	}
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), d))
	d.ResourceVersion = ""
	return d
}
