// Package proof_test tests rook-clusterset with real Ceph and a simulated Rook, in two Kubernetes clusters with the
// same pod and service networks. Only global IPs are routed between them. e2e/README.md describes the test.
package proof_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// proof is the state of one test. Its methods are the steps.
type proof struct{ *rig.Rig }

func TestProof(t *testing.T) {
	p := newProof(t, "make e2e")
	// The migration mostly waits, and has a Ceph cluster of its own.
	p.Overlap.Step, p.Overlap.Until = "migrate-replace", "unready-osd"
	p.Run(t, []rig.Step{
		rig.NewStep("clusters", "both clusters run, and rook-clusterset is installed", p.startClusters),
		rig.NewStep("ceph", "both Ceph clusters use global IPs", p.createCephClusters),
		rig.NewStep("peer-access", "a pod in west reads and writes in east at global IPs", p.reachEast),
		rig.NewStep("unmanaged", "a Ceph cluster without rook-clusterset is not reachable", p.failWithoutProduct),
		rig.NewStep("restart-pods", "pods restart at their global IPs without the webhook", p.restartPods),
		rig.NewStep("migrate-replace", "the unmanaged Ceph cluster is migrated while clients use it", p.migrate),
		rig.NewStep("connect", "connect mirrors a pool between the clusters", p.connectPool),
		rig.NewStep("failover", "a volume is protected, fails over and is mirrored back", p.mirrorImage),
		rig.NewStep("replace-mon", "Rook replaces a mon while a client continues", p.ReplaceMon),
		// It comes here, because replace-mon has replaced one of the three mons.
		rig.NewStep("renew-token", "connect repairs the mirror after all mons of east have other addresses",
			p.renewToken),
		rig.NewStep("unready-osd", "new clients read and write while a running OSD is not Ready", p.useUnreadyOSD),
		rig.NewStep("lose-globalnet", "local clients continue while Globalnet loses all addresses", p.loseGlobalnet),
	})
}

// TestControls shows that Ceph needs all changes that admission makes. It runs without rook-clusterset.
func TestControls(t *testing.T) {
	p := newProof(t, "make e2e-controls")
	p.Run(t, []rig.Step{
		rig.NewStep("clusters", "both clusters run, and east has a Ceph cluster", p.startWithoutProduct),
		rig.NewStep("simpler-ways", "simpler ways to set the address fail", p.trySimplerWays),
	})
}

// newProof prepares a run with Ceph 18, for the simulated Rook.
func newProof(t *testing.T, command string) *proof {
	t.Helper()
	return &proof{Rig: rig.New(t, command, "proof", assets.Ceph)}
}

// startClusters starts both clusters, connects them and installs rook-clusterset.
func (p *proof) startClusters(ctx context.Context, st rig.T) {
	p.StartClusterset(ctx, st)
	installed := time.Now()
	_, _, err := rig.Both(func(i int, _ rig.Member) (*rig.Cluster, error) {
		c := p.Clusters()[i]
		return c, installProduct(ctx, c, install.Settings{
			Namespaces: []string{rig.CephNamespace, plainNamespace, movedNamespace},
		})
	})
	require.NoError(st, err)
	st.Notef("after the installation, all replicas are Ready after %.0fs", time.Since(installed).Seconds())
}
