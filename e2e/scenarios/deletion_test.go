package scenarios_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
)

// deletionDenied is a part of the message of the policy rook-clusterset-deletion.
const deletionDenied = "a Ceph daemon advertises the global IP"

func TestAddressesAreNotDeletedByAccident(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createRookDeployment()
	c.createCephCluster()
	stopOperator := c.startStoppableOperator(withOSDs("0"))
	c.waitForRook()
	c.waitUntilReady()
	u, kubectl := newUser(c), "kubectl -n "+c.Namespace

	c.step("kubectl deletes nothing that carries an address", func(t *testing.T) {
		for name := range c.exports() {
			c.waitUntilGuarded(name)
			c.waitUntilGuarded(mcsstandin.InternalServiceName(name))
		}
		before := c.allocated()
		require.Len(t, before, 4)
		for _, objects := range []string{
			"serviceexports --all", "services -l app=rook-ceph-mon", "services -l rook-clusterset.io/managed=true",
			"services -l " + mcsstandin.ExportedServiceLabel, "globalingressips --all",
		} {
			out := u.run("! " + kubectl + " delete --wait=false " + objects)
			require.Contains(t, out, deletionDenied)
			require.NotContains(t, out, " deleted")
		}
		// Rook's other Services may go.
		out := u.run("! " + kubectl + " delete services --all --wait=false")
		require.NotRegexp(t, `service "(submariner|rook-ceph-mon|rook-ceph-osd)-`, out)
		require.Equal(t, before, c.allocated())
		require.Len(t, c.internalServices(), len(before))
		for _, service := range c.internalServices() {
			require.Nil(t, service.DeletionTimestamp, service.Name)
		}
	})
	c.step("the command in the message allows the deletion", func(t *testing.T) {
		for _, object := range []string{
			"serviceexport/rook-ceph-osd-0", "globalingressip/rook-ceph-osd-0", "service/" + internalOf("osd-0"),
			"service/rook-ceph-mon-c",
		} {
			deletion := kubectl + " delete --dry-run=server " + object
			command := regexp.MustCompile(`first run: (.*)`).FindStringSubmatch(u.run("! " + deletion))
			require.NotNil(t, command)
			u.run(command[1] + "\n" + deletion)
		}
	})
	c.step("Rook and the leader delete the objects of a replaced mon", func(*testing.T) {
		successor := c.replaceAnyMon()
		c.waitUntilServiceIsGone("rook-ceph-mon-a")
		c.waitUntilServiceIsGone(internalOf("mon-a"))
		c.waitUntil("its export is gone", func() bool { return !c.isExported("rook-ceph-mon-a") })
		c.waitUntilGuarded("rook-ceph-mon-" + successor)
	})
	c.step("the garbage collector deletes a Service whose owner is gone", func(t *testing.T) {
		stopOperator()
		owner := &corev1.ConfigMap{Namespace: c.Namespace, Name: "owner"}
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), owner))
		c.patch(&corev1.Service{}, "rook-ceph-mon-b", map[string]any{"metadata": map[string]any{
			"ownerReferences": []any{
				map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "name": owner.Name, "uid": owner.UID},
			},
		}})
		c.waitUntilGuarded("rook-ceph-mon-b")
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), owner))
		c.waitUntilServiceIsGone("rook-ceph-mon-b")
	})
	c.step("an OSD that is gone is no longer guarded", func(t *testing.T) {
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), c.deployment("rook-ceph-osd-0")))
		c.waitUntil("the leader has noticed", func() bool {
			return !slices.Contains(c.addresses().Guarded, "rook-ceph-osd-0")
		})
	})
}

// balancersAreGuarded expects that the LoadBalancer Service of each daemon is guarded, and no other Service.
func (c *cluster) balancersAreGuarded(t *testing.T) {
	for daemon := range c.daemons() {
		c.waitUntilGuarded("rook-clusterset-" + daemon)
	}
	require.NoError(t, c.World.Plane.Client.Delete(t.Context(),
		&corev1.Service{Namespace: c.Namespace, Name: "rook-ceph-mon-a"}, client.DryRunAll))
}

// waitUntilGuarded waits until the API server refuses to delete a Service.
func (c *cluster) waitUntilGuarded(service string) {
	c.t.Helper()
	var err error
	c.waitUntil("Service "+service+" is guarded", func() bool {
		err = c.World.Plane.Client.Delete(c.t.Context(),
			&corev1.Service{Namespace: c.Namespace, Name: service}, client.DryRunAll)
		return apierrors.IsForbidden(err)
	})
	require.ErrorContains(c.t, err, deletionDenied)
}

func (c *cluster) waitUntilServiceIsGone(name string) {
	c.t.Helper()
	c.waitUntil("Service "+name+" is gone", func() bool {
		key := client.ObjectKey{Namespace: c.Namespace, Name: name}
		return apierrors.IsNotFound(c.World.Plane.Client.Get(c.t.Context(), key, &corev1.Service{}))
	})
}

// deleteOnPurpose deletes an object that carries the address of a daemon.
func (c *cluster) deleteOnPurpose(object client.Object) {
	c.t.Helper()
	c.patch(object, object.GetName(), map[string]any{"metadata": map[string]any{
		"annotations": map[string]string{v1alpha1.AllowDeletionAnnotation: "true"},
	}})
	require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), object))
}
