package rook_test

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// replaceDisk uses the replacement of Rook 1.21, which destroys an OSD, keeps its Deployment without a pod until there
// is a new disk, and then creates the Deployment again with the same ID.
func (p *part) replaceDisk(ctx context.Context, pt rig.Point) {
	const osd, content = "deployment/rook-ceph-osd-2", "written before the replacement"
	c, t := p.EastCeph, p.terminalOfEast(ctx, pt)
	if strings.HasPrefix(c.Kubectl(ctx, pt, "get", osd, "-o", "jsonpath={.metadata.labels.rook-version}"), "v1.20.") {
		pt.Skip("Rook 1.20 can't replace a disk in place")
	}
	// Two OSDs have to hold all data in the meantime.
	for pool := range strings.FieldsSeq(rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "pool", "ls"))(pt)) {
		rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "pool", "set", pool, "size", "2"))(pt)
	}
	require.NoError(pt, realceph.PutObject(ctx, c.Shell, rig.Pool, "kept", strings.NewReader(content)))
	address := rig.Need(realceph.OSDDump(ctx, c.Shell))(pt)["2"].Public.Addr()
	others := daemonRestarts(ctx, pt, c)
	delete(others, rig.Need(c.PodOf(ctx, rig.OSDLabels("2")))(pt).Name)
	device := c.Kubectl(ctx, pt, "get", osd, "-o",
		`jsonpath={.spec.template.spec.containers[0].env[?(@.name=="ROOK_BLOCK_PATH")].value}`)
	uid := c.Kubectl(ctx, pt, "get", osd, "-o", "jsonpath={.metadata.uid}")

	c.Kubectl(ctx, pt, "annotate", osd, "osd.rook.io/replace=yes-really-replace-osd-2")
	eventually(t, "kubectl -n rook-ceph get "+osd+" -o yaml | grep replace-ready-for-swap")
	pt.Notef("while the disk is missing:\n%s", t.Run("kubectl rook-clusterset status -n rook-ceph || true"))
	eraseDisk(t, c, device)
	// Without its discovery daemon, Rook only looks for disks in a reconcile.
	c.Kubectl(ctx, pt, "delete", "pod", "-l", "app=rook-ceph-operator")
	finishReplacement(t, osd, uid)

	c.CheckAddresses(ctx, pt)
	c.RequireGlobalIP(pt, "rook-ceph-osd-2", address)
	require.Subset(pt, daemonRestarts(ctx, pt, c), others)
	inWest := p.WestCeph.Shell.To(c.WithCurrentMons(ctx, pt).Shell.Access)
	p.ReachAllDaemons(ctx, pt, inWest)
	require.Equal(pt, rig.SumOf([]byte(content)), rig.Need(realceph.ObjectSum(ctx, inWest, rig.Pool, "kept"))(pt))
	require.NoError(pt, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
}

// finishReplacement waits until the Deployment with this UID is gone. Rook 1.21.5 takes the new OSD for a duplicate of
// that Deployment's OSD, and only goes on once an admin has deleted the Deployment (pkg/operator/ceph/cluster/osd/
// create.go compares their UUIDs before it looks for a replacement).
func finishReplacement(t rig.Terminal, osd, uid string) {
	eventually(t, fmt.Sprintf(`uid=$(kubectl -n rook-ceph get %[1]s --ignore-not-found -o jsonpath={.metadata.uid})
		[ "$uid" = %[2]s ] || exit 0
		kubectl -n rook-ceph logs %[3]s | grep 'duplicate OSD ID'
		kubectl -n rook-ceph delete %[1]s`, osd, uid, rig.OperatorDeployment))
}

// eraseDisk empties a loop device, after it has made sure that the device belongs to the cluster.
func eraseDisk(t rig.Terminal, c *rig.CephCluster, device string) {
	backingFile := fmt.Sprintf("/sys/block/%s/loop/backing_file", strings.TrimPrefix(device, "/dev/"))
	require.Contains(t.Pt, string(rig.Need(os.ReadFile(backingFile))(t.Pt)), c.Dir)
	t.Run("blkdiscard --force " + device)
}
