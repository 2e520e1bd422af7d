package scenarios_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// TestOlderReleasesOfRook creates a cluster and replaces a mon with releases that write other objects, or in another
// order, than the one of TestNewCluster.
func TestOlderReleasesOfRook(t *testing.T) {
	t.Parallel()
	msgr2 := func(spec map[string]any) {
		spec["network"] = map[string]any{"connections": map[string]any{"requireMsgr2": true}}
	}
	for name, tc := range map[string]struct {
		release rookstandin.Release
		edits   []func(map[string]any)
	}{
		"v1.18.9, only at port 3300": {
			release: rookstandin.Release{Minor: 18, Patch: 9}, edits: []func(map[string]any){msgr2},
		},
		"v1.19.10": {release: rookstandin.Release{Minor: 19, Patch: 10}},
	} {
		t.Run(name, func(t *testing.T) {
			c := shared.newNamespace(t, 1, true)
			c.createCephCluster(tc.edits...)
			c.startOperator(func(o *rookstandin.Options) { o.Release = tc.release })
			c.waitForRook()
			c.waitForGlobalIPs(3)
			require.Empty(t, c.Recorder.StaleClusterIPs())
			c.requireUntouchedCanaries("a", "b", "c")

			c.Ceph.Kill("a")
			c.waitUntil("Rook has removed the mon", func() bool { return !c.knowsMon("a") })
			c.waitForGlobalIPs(3)
			c.requireCopies("EndpointSlice rook-ceph-active-mons-ipv4", "CephConnection "+c.Namespace)
		})
	}
}

// TestOperatorWithAnotherServiceAccount runs Rook's operator with a name prefix.
func TestOperatorWithAnotherServiceAccount(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createCephCluster()
	c.startRenamedOperator()
	c.waitUntil("the peer token is reported as correct", func() bool {
		return slices.Contains(c.events(), "PeerTokenRight")
	})
	require.True(t, c.peerTokenIsRight())
	c.waitForGlobalIPs(3)
	c.waitUntil("the condition is true", func() bool { return c.ready() == "True Ok" })
}

// startRenamedOperator starts an operator whose Deployment and ServiceAccount have other names than in Rook's
// manifests.
func (c *cluster) startRenamedOperator(edits ...func(*rookstandin.Options)) {
	c.t.Helper()
	const account = "storage-rook-ceph-system"
	operator := rookstandin.NewOperatorDeployment(c.Namespace, 1)
	operator.Name, operator.Spec.Template.Spec.ServiceAccountName = "storage-"+operator.Name, account
	for _, object := range []client.Object{
		&corev1.ServiceAccount{Namespace: c.Namespace, Name: account},
		&rbacv1.ClusterRoleBinding{
			Name:     c.Namespace + "-" + account,
			RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "rook-standin-operator"},
			Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: c.Namespace, Name: account}},
		},
		operator,
	} {
		require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), object))
	}
	c.waitUntil("the operator has a ready pod", func() bool {
		return c.deployment(operator.Name).Status.ReadyReplicas > 0
	})
	c.startOperator(append(edits, func(o *rookstandin.Options) { o.ServiceAccount = account })...)
}
