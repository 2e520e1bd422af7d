package scenarios_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// dropsItsNamespace applies manifests for other namespaces while the daemons in rook-ceph have global IPs, and then
// restores the installation.
func (u user) dropsItsNamespace(t *testing.T) {
	templates := u.templates()
	u.run("kubectl create namespace ceph-a; kubectl create namespace ceph-b")
	u.render("namespaces: [ceph-a, ceph-b]")
	u.run("kubectl -n rook-ceph delete rolebinding rook-clusterset-writer")
	require.Contains(t, u.manager().Spec.Template.Spec.Containers[0].Args, "--rook-namespaces=ceph-a,ceph-b")
	for _, hook := range u.webhooks().Webhooks {
		if expressions := hook.NamespaceSelector.MatchExpressions; len(expressions) > 0 {
			require.Equal(t, []string{"ceph-a", "ceph-b"}, expressions[1].Values, hook.Name)
		}
	}
	const canPatch = "kubectl auth can-i patch deployments --as system:serviceaccount:rook-clusterset:rook-clusterset"
	u.run(canPatch + " -n ceph-b; ! " + canPatch + " -n rook-ceph")

	u.restartReplicasFor("ceph-a", "ceph-b")
	u.waitUntil("status reports the namespace", func() bool {
		said := u.run("kubectl rook-clusterset status -A 2>&1 || true")
		return strings.Contains(strings.Join(strings.Fields(said), " "), "no permissions in namespace rook-ceph")
	})
	ended := func() int {
		journal := u.Operator.Journal()
		return journal.Count(rookstandin.ReconcileSucceeded) + journal.Count(rookstandin.ReconcileFailed)
	}
	before := ended()
	u.Operator.Reconcile()
	u.waitUntil("Rook has reconciled without the webhook", func() bool { return ended() > before })
	require.Equal(t, templates, u.templates(), "no daemon restarts")

	u.run(`kubectl apply -f manifests/install.yaml
		for name in ceph-a ceph-b; do kubectl -n $name delete rolebinding rook-clusterset-writer; done`)
	u.restartReplicasFor()
	u.waitForRook()
	u.waitUntilReady()
	require.Equal(t, templates, u.templates(), "no daemon restarts")
}

// restartReplicasFor does what the kubelet would do after the namespaces in the Deployment have changed.
func (u user) restartReplicasFor(namespaces ...string) {
	u.t.Helper()
	u.stopReplicas()
	u.World.Settings.Namespaces = slices.Clone(namespaces)
	u.startReplica()
	u.startReplica()
}
