package scenarios_test

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// requireHarmlessWrites writes a label, an annotation and the unchanged object to the Deployment of each daemon, and
// asserts that none of these writes changes a pod template. It compares within each write, so the migration can go on
// meanwhile.
func (c *cluster) requireHarmlessWrites() {
	c.t.Helper()
	k8s, ctx := c.World.Plane.Client, c.t.Context()
	all := &appsv1.DeploymentList{}
	require.NoError(c.t, k8s.List(ctx, all, client.InNamespace(c.Namespace), client.HasLabels{"ceph_daemon_type"}))
	require.GreaterOrEqual(c.t, len(all.Items), 8)
	value := strconv.Itoa(int(serial.Add(1)))
	for i := range all.Items {
		for what, change := range map[string]func(*appsv1.Deployment){
			"a label":       func(d *appsv1.Deployment) { d.Labels["cost-center"] = value },
			"an annotation": func(d *appsv1.Deployment) { d.Annotations["example.com/backup"] = value },
			"no change":     func(*appsv1.Deployment) {},
		} {
			err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
				d := &appsv1.Deployment{}
				if err := k8s.Get(ctx, client.ObjectKeyFromObject(&all.Items[i]), d); err != nil {
					return err
				}
				before := d.Spec.Template.DeepCopy()
				change(d)
				if err := k8s.Update(ctx, d); err != nil {
					return err
				}
				require.Equal(c.t, *before, d.Spec.Template, "%s on %s", what, d.Name)
				return nil
			})
			require.NoError(c.t, client.IgnoreNotFound(err))
		}
	}
}

func TestHarmlessWritesRestartNoDaemon(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	mds := c.createDaemon("cephfs/v1.20.6")
	hasAddress := func(name string) bool { _, has := rook.Address(c.deployment(name)); return has }
	monTimeout := func(timeout string) {
		c.patchCephCluster(map[string]any{
			"healthCheck": map[string]any{"daemonHealth": map[string]any{"mon": map[string]any{"timeout": timeout}}},
		})
		c.reconcile()
	}

	c.step("the migration is disabled", func(*testing.T) {
		monTimeout("1h")
		for _, label := range [][2]string{
			{"migrate", "false"}, {"cephfs", "true"}, {"mgr", "true"}, {"enabled", "true"},
		} {
			c.label(label[0], label[1])
		}
		c.waitUntil("all daemons have global IPs to move to", func() bool {
			return c.ready() != "" && len(c.addresses().Daemons) == 8
		})
		c.requireHarmlessWrites()
	})
	c.step("a mon is stopped", func(*testing.T) {
		c.label("migrate", "true")
		c.waitUntil("mon a is stopped", func() bool { return *c.deployment("rook-ceph-mon-a").Spec.Replicas == 0 })
		c.requireHarmlessWrites()
	})
	_, allow := c.deny("deployments", "request.name == 'rook-ceph-osd-0'")
	c.step("the mons and one OSD are migrated", func(*testing.T) {
		c.label("migrate", "false")
		monTimeout("1s")
		c.label("migrate", "true")
		c.waitUntil("OSD 0 is migrated", func() bool { return hasAddress("rook-ceph-osd-0") })
		c.requireHarmlessWrites()
	})
	allow()
	c.step("all daemons are migrated", func(*testing.T) {
		c.waitUntil("the MDS and the mgr are migrated", func() bool {
			return hasAddress(mds.Name) && hasAddress("rook-ceph-mgr-a")
		})
		c.waitForGlobalIPs(3)
		c.requireHarmlessWrites()
	})
	c.step("an OSD waits for Rook's next update", func(t *testing.T) {
		c.label("migrate", "false")
		export := c.exports()["rook-ceph-osd-1"]
		c.deleteOnPurpose(&export)
		c.waitUntil("the leader has marked the OSD", func() bool {
			return c.deployment("rook-ceph-osd-1").Annotations[v1alpha1.AskedAnnotation] == v1alpha1.AskedAtNextUpdate
		})
		c.requireHarmlessWrites()
		templates := c.templates()
		c.reconcile()
		require.Equal(t, templates, c.templates(), "the migration is suspended")
		c.label("migrate", "true")
		c.waitForGlobalIPs(3)
	})
}
