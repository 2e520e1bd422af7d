package scenarios_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// TestLostState creates a cluster and migrates another, while the object that holds the state is deleted, changed or
// locked.
func TestLostState(t *testing.T) {
	t.Parallel()
	damaged.endWith(t)
	t.Run("while Rook creates a cluster", func(t *testing.T) {
		c := damaged.newNamespace(t, alone, true)
		c.createRookDeployment()
		c.createCephCluster()
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-mon-b", mcsstandin.Fault{NeverValid: &mcsstandin.AwaitingExport})
		restore := c.backUp()
		c.startOperator(reportsHealth)
		c.waitUntil("Rook waits for the global IP of mon b", func() bool { return c.isExported("rook-ceph-mon-b") })
		restore()
		c.changeLeader()
		c.deleteObject()
		restore() // This time into another object.
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-mon-b", mcsstandin.Fault{})
		c.requireRecovery()
		require.Empty(t, c.Recorder.StaleClusterIPs(), "no object had a mon at its ClusterIP after its creation")

		// A backup writes an earlier status into the existing object. It cannot know whether the peer token is correct
		// now.
		const earlier = "2020-01-01T00:00:00Z"
		old := c.storedStatus()
		require.NoError(t, unstructured.SetNestedField(old, earlier, "rookMemory", "peerTokenCorrectSince"))
		c.writeStatus(old)
		c.waitUntil("the peer token is confirmed again", func() bool {
			since, _, _ := unstructured.NestedString(c.storedStatus(), "rookMemory", "peerTokenCorrectSince")
			return since > earlier
		})
		c.requireRecovery()
	})
	for name, begin := range map[string]func(*cluster) (end func()){
		"without the CRD": (*cluster).deleteCRD, "with an older CRD": (*cluster).rollBackCRD,
		"while the status is locked": (*cluster).lockStatus,
	} {
		t.Run("Rook creates all daemons "+name, func(t *testing.T) {
			c := damaged.newNamespace(t, alone, true)
			c.createRookDeployment()
			c.createCephCluster()
			c.waitUntil("the leader has stored the state", func() bool { return c.ready() != "" })
			func() {
				defer begin(c)()
				c.startOperator(reportsHealth)
				c.waitForRook()
				if strings.Contains(name, "locked") {
					c.waitForRejectedWrite()
				}
			}()
			c.requireRecovery()
			require.Empty(t, c.Recorder.StaleClusterIPs())
		})
	}
	t.Run("while a cluster is migrated", func(t *testing.T) {
		c := damaged.newNamespace(t, alone, false)
		c.createRookDeployment()
		c.createClusterWithoutGlobalIPs()
		c.label("enabled", "true")
		restore := c.backUp()
		// A long fault for each mon, which lasts until the mon is replaced or started again. The first new leader finds
		// no state.
		before, during := []func(){restore, c.deleteObject, c.changeLeader},
			[]func(){c.waitForRejectedWrite, c.changeLeader, func() {}}
		for i, begin := range []func() func(){c.lockStatus, c.deleteCRD, c.rollBackCRD} {
			c.waitUntil("a mon is stopped", c.hasStoppedMon)
			// The next mon must be left for the next faults. Without the CRD, or with a locked status, no step begins
			// either.
			c.label("migrate", "false")
			before[i]()
			func() {
				defer begin()()
				c.label("migrate", "true")
				during[i]()
				c.waitUntil("no mon is stopped", func() bool { return !c.hasStoppedMon() })
			}()
		}
		c.requireRecovery()
	})
}

// backUp returns a function that restores the status of an earlier time, at which the daemons had other addresses.
func (c *cluster) backUp() (restore func()) {
	c.waitUntil("the leader has stored the state", func() bool { return c.ready() != "" })
	old := c.storedStatus()
	old["daemons"] = map[string]any{"mon-a": forgedIP, "mon-b": "242.0.200.67", "osd-0": "242.0.200.68"}
	return func() { c.writeStatus(old) }
}

func (c *cluster) deleteObject() {
	require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), addressesObject(c.Namespace)))
}

func (c *cluster) waitForRejectedWrite() {
	c.waitUntil("a rejected write is reported", func() bool { return slices.Contains(c.events(), "StatusNotStored") })
}

func (c *cluster) hasStoppedMon() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(c.daemonSpecs())), func(d appsv1.DeploymentSpec) bool {
		return *d.Replicas == 0
	})
}

func (c *cluster) requireRecovery() {
	c.t.Helper()
	c.waitForGlobalIPs(3)
	// The leader asks Rook to reload its mon list, which confirms the peer token.
	c.waitUntil("the condition is true", func() bool {
		return c.ready() == "True Ok" && len(c.addresses().Daemons) >= 6
	})
	for _, refused := range c.Operator.Journal().Of(rookstandin.Refused) {
		require.NotRegexp(c.t, "failed calling webhook|internal error", refused.Message)
	}
}

func (c *cluster) storedStatus() map[string]any {
	object := addressesObject(c.Namespace)
	_ = c.World.Plane.Client.Get(c.t.Context(), client.ObjectKeyFromObject(object), object)
	status, _ := object.Object["status"].(map[string]any)
	return status
}

// writeStatus applies a status as a GitOps tool does, which also becomes a manager of the fields that it does not
// change.
func (c *cluster) writeStatus(status map[string]any) {
	object := addressesObject(c.Namespace)
	object.Object["status"] = status
	c.waitUntil("the old status is stored", func() bool {
		return c.World.Plane.Client.Status().Apply(c.t.Context(), client.ApplyConfigurationFromUnstructured(object),
			client.FieldOwner("backup"), client.ForceOwnership) == nil
	})
}

// changeLeader replaces the older replica, and then the other one if that leads.
func (c *cluster) changeLeader() {
	for before := c.leader(); before != "" && c.leader() == before; {
		oldest := c.World.Replicas[0]
		c.World.Replicas = c.World.Replicas[1:]
		c.startReplica()
		require.NoError(c.t, oldest.Stop())
	}
	c.waitUntil("a replica leads", func() bool { return c.leader() != "" })
}

// deleteCRD deletes the CRD, and with it all objects.
func (c *cluster) deleteCRD() (end func()) {
	crd := &apiextensionsv1.CustomResourceDefinition{
		Name: "cephclusteraddresses.rook-clusterset.io",
	}
	require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), crd))
	c.waitUntil("the CRD is deleted", func() bool {
		return c.World.Plane.Client.Get(c.t.Context(), client.ObjectKeyFromObject(crd), crd) != nil
	})
	return c.installCRD
}

func (c *cluster) installCRD() {
	require.NoError(c.t, c.World.ApplyManifests(c.t.Context()))
}

// rollBackCRD removes the fields with the state from the schema, so that the API server drops them.
func (c *cluster) rollBackCRD() (end func()) {
	c.t.Helper()
	crd := &apiextensionsv1.CustomResourceDefinition{}
	require.NoError(c.t,
		c.World.Plane.Client.Get(c.t.Context(), client.ObjectKey{Name: "cephclusteraddresses.rook-clusterset.io"}, crd))
	change := client.MergeFrom(crd.DeepCopy())
	for _, field := range []string{"namespaceUID", "objectUID", "daemons", "details", "unhealthy", "rookMemory"} {
		delete(crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties["status"].Properties, field)
	}
	require.NoError(c.t, c.World.Plane.Client.Patch(c.t.Context(), crd, change))
	c.waitUntil("the fields are dropped", func() bool { return c.storedStatus()["namespaceUID"] == nil })
	return c.installCRD
}

// lockStatus makes the API server reject writes of the status.
func (c *cluster) lockStatus() (end func()) {
	c.t.Helper()
	require.NoError(c.t, c.World.Plane.Apply(c.t.Context(), []byte(lockedStatus)))
	end = func() {
		for _, kind := range []string{"ValidatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy"} {
			object := world.Object("admissionregistration.k8s.io/v1", kind, "", "locked-status")
			require.NoError(c.t, c.World.Plane.Client.Delete(context.WithoutCancel(c.t.Context()), object))
		}
	}
	c.waitUntil("the status is locked", func() bool {
		patch := client.RawPatch(types.MergePatchType, []byte(`{"status":{"total":1}}`))
		err := c.World.Plane.Client.Status().Patch(c.t.Context(), addressesObject(c.Namespace), patch, client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), "locked")
	})
	return end
}

const lockedStatus = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: locked-status}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [rook-clusterset.io], apiVersions: ["*"], operations: [UPDATE],
          resources: [cephclusteraddresses/status]}
  validations: [{expression: "false", message: locked}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: locked-status}
spec: {policyName: locked-status, validationActions: [Deny]}
`
