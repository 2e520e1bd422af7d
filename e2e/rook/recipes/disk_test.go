package recipes_test

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// replaceDisk uses the replacement of Rook 1.21, which destroys an OSD, keeps its Deployment without a pod until there
// is a new disk, and then creates the Deployment again with the same ID.
func (p *recipe) replaceDisk(ctx context.Context, st rig.T) {
	const osd, content = "deployment/rook-ceph-osd-2", "written before the replacement"
	c, t := p.EastCeph, p.terminalOfEast(ctx, st)
	if strings.HasPrefix(c.Kubectl(ctx, st, "get", osd, "-o", "jsonpath={.metadata.labels.rook-version}"), "v1.20.") {
		st.Skip("Rook 1.20 can't replace a disk in place")
	}
	// Two OSDs have to hold all data in the meantime.
	for pool := range strings.FieldsSeq(rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "pool", "ls"))(st)) {
		rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "pool", "set", pool, "size", "2"))(st)
	}
	require.NoError(st, realceph.PutObject(ctx, c.Shell, rig.Pool, "kept", strings.NewReader(content)))
	address := rig.Need(realceph.OSDDump(ctx, c.Shell))(st)["2"].Public.Addr()
	others := sites.DaemonRestarts(ctx, st, c)
	delete(others, rig.Need(c.PodOf(ctx, rig.OSDLabels("2")))(st).Name)
	device := c.Kubectl(ctx, st, "get", osd, "-o",
		`jsonpath={.spec.template.spec.containers[0].env[?(@.name=="ROOK_BLOCK_PATH")].value}`)
	uid := c.Kubectl(ctx, st, "get", osd, "-o", "jsonpath={.metadata.uid}")

	c.Kubectl(ctx, st, "annotate", osd, "osd.rook.io/replace=yes-really-replace-osd-2")
	t.Eventually("kubectl -n rook-ceph get " + osd + " -o yaml | grep replace-ready-for-swap")
	st.Notef("while the disk is missing:\n%s", t.Run("kubectl rook-clusterset status -n rook-ceph || true"))
	eraseDisk(t, c, device)
	// Without its discovery daemon, Rook only looks for disks in a reconcile.
	c.Kubectl(ctx, st, "delete", "pod", "-l", "app=rook-ceph-operator")
	finishReplacement(t, osd, uid)

	c.CheckAddresses(ctx, st)
	c.RequireGlobalIP(st, "rook-ceph-osd-2", address)
	require.Subset(st, sites.DaemonRestarts(ctx, st, c), others)
	inWest := p.WestCeph.Shell.To(c.WithCurrentMons(ctx, st).Shell.Access)
	p.ReachAllDaemons(ctx, st, inWest)
	require.Equal(st, rig.SumOf([]byte(content)), rig.Need(realceph.ObjectSum(ctx, inWest, rig.Pool, "kept"))(st))
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
}

// finishReplacement waits until the Deployment with this UID is gone. Rook 1.21.5 takes the new OSD for a duplicate of
// that Deployment's OSD, and only goes on once an admin has deleted the Deployment (pkg/operator/ceph/cluster/osd/
// create.go compares their UUIDs before it looks for a replacement).
func finishReplacement(t rig.Terminal, osd, uid string) {
	t.Eventually(fmt.Sprintf(`uid=$(kubectl -n rook-ceph get %[1]s --ignore-not-found -o jsonpath={.metadata.uid})
		[ "$uid" = %[2]s ] || exit 0
		kubectl -n rook-ceph logs %[3]s | grep 'duplicate OSD ID'
		kubectl -n rook-ceph delete %[1]s`, osd, uid, rig.OperatorDeployment))
}

// eraseDisk empties a loop device, after it has made sure that the device belongs to the cluster.
func eraseDisk(t rig.Terminal, c *rig.CephCluster, device string) {
	backingFile := fmt.Sprintf("/sys/block/%s/loop/backing_file", strings.TrimPrefix(device, "/dev/"))
	require.Contains(t.T, string(rig.Need(os.ReadFile(backingFile))(t.T)), c.Dir)
	t.Run("blkdiscard --force " + device)
}
