package scenarios_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// keepsAddressesInRestore deletes the namespace, and restores it without the objects of rook-clusterset. Rook's
// operator must be stopped.
func (c *cluster) keepsAddressesInRestore(t *testing.T) {
	addresses, templates := c.advertised(), c.templates()
	namespace, objects := get(c, c.Namespace, &corev1.Namespace{}), c.backUpObjects()
	k8s := c.World.Plane.Client
	// Rook protects these objects from deletion.
	unprotect := map[string]any{"metadata": map[string]any{"finalizers": nil}}
	c.patch(&corev1.ConfigMap{}, rookstandin.EndpointsConfigMap, unprotect)
	c.patch(&corev1.Secret{}, "rook-ceph-mon", unprotect)
	require.NoError(t, k8s.Delete(t.Context(), namespace))
	c.waitUntil("the namespace is gone", func() bool {
		return apierrors.IsNotFound(k8s.Get(t.Context(), client.ObjectKeyFromObject(namespace), &corev1.Namespace{}))
	})

	require.NoError(t, k8s.Create(t.Context(), &corev1.Namespace{
		Name: namespace.Name, Labels: namespace.Labels, Annotations: namespace.Annotations,
	}))
	require.NoError(t, rookstandin.Install(t.Context(), c.World.Plane.Config, c.Namespace))
	for _, object := range objects {
		require.NoError(t, client.IgnoreAlreadyExists(k8s.Create(t.Context(), object, client.FieldOwner("backup"))),
			"%s %s", object.GetKind(), object.GetName())
	}
	missing := "RoleBinding " + c.Namespace + "/rook-clusterset-writer is missing"
	require.Contains(t, strings.Join(strings.Fields(c.status().Out), " "), missing)
	require.Contains(t, c.finding("rights").Found, "in namespace "+c.Namespace)

	require.NoError(t, c.World.Bind(t.Context(), c.Namespace))
	c.waitForAddresses(addresses)
	c.waitUntil("the status has the addresses", func() bool {
		return c.ready() != "" && maps.Equal(addresses, c.addresses().Daemons)
	})
	require.Equal(t, templates, c.templates(), "no daemon restarts")

	// Rook itself restarts the OSDs, because their pods have the UID of the CephCluster.
	c.startOperator(reportsHealth)
	c.waitForRook()
	c.waitForGlobalIPs(3)
	c.waitUntilReady()
	require.Equal(t, addresses, c.advertised())
	require.Equal(t, addresses, c.served())
	require.True(t, c.peerTokenIsRight())
}

// backUpObjects returns the objects of Rook as a backup tool restores them: without status, owners and ClusterIPs.
func (c *cluster) backUpObjects() (objects []*unstructured.Unstructured) {
	c.t.Helper()
	for _, kind := range []string{
		"v1 Secret", "v1 ConfigMap", "ceph.rook.io/v1 CephCluster", "apps/v1 Deployment", "v1 Service",
	} {
		version, kind, _ := strings.Cut(kind, " ")
		list := &unstructured.UnstructuredList{}
		list.SetAPIVersion(version)
		list.SetKind(kind + "List")
		require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace)))
		for _, o := range list.Items {
			if o.GetLabels()["rook-clusterset.io/managed"] == "true" {
				continue
			}
			for _, field := range []string{
				"metadata.uid", "metadata.resourceVersion", "metadata.ownerReferences", "metadata.managedFields",
				"spec.clusterIP", "spec.clusterIPs", "status",
			} {
				unstructured.RemoveNestedField(o.Object, strings.Split(field, ".")...)
			}
			objects = append(objects, &o)
		}
	}
	return objects
}
