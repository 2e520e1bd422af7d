package scenarios_test

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

func TestWebhookOutage(t *testing.T) {
	c := shared.newNamespace(t, alone, true)
	c.createRookDeployment()
	c.createCephCluster()
	withOSDs := func(count int) func(*rookstandin.Options) {
		return func(o *rookstandin.Options) {
			for id := range count {
				o.OSDs = append(o.OSDs, rookstandin.OSD{ID: strconv.Itoa(id)})
			}
		}
	}
	// The operator ends with the step.
	c.step("Rook creates a cluster", func(*testing.T) {
		c.startOperator(withOSDs(6))
		c.waitForRook()
		c.waitForGlobalIPs(6)
	})
	if !testing.Short() {
		c.step("no replica is ready while the API server does not trust it", func(*testing.T) {
			c.breakWebhooks()
			c.waitUntil("no replica is ready", func() bool {
				return !slices.ContainsFunc(c.World.Replicas, func(r *controlplane.Replica) bool {
					return r.Ready(c.t.Context()) == nil
				})
			})
		})
	}
	c.killReplicas()
	t.Cleanup(c.startReplicas)

	c.step("a deleted pod is created again", func(t *testing.T) {
		c.waitUntil("the OSD has one pod", func() bool { return len(c.osdPods("0")) == 1 })
		before := c.osdPods("0")
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), &before[0], client.GracePeriodSeconds(0)))
		c.waitUntil("there is another pod", func() bool {
			now := c.osdPods("0")
			return len(now) == 1 && now[0].UID != before[0].UID
		})
	})
	// Without the policy keep-addresses, Rook needs a replica to update a daemon.
	if c.servesMutatingPolicies() {
		c.step("a restarted operator updates every daemon", func(t *testing.T) {
			before := c.deployment("rook-ceph-osd-5").Generation
			c.patchCephCluster(
				map[string]any{"annotations": map[string]any{"osd": map[string]string{"changed": "true"}}})
			c.startOperator(withOSDs(6))
			c.waitForRook()
			require.Empty(t, c.Operator.Journal().Refusals())
			require.Greater(t, c.deployment("rook-ceph-osd-5").Generation, before)
			c.waitForGlobalIPs(6)
		})
	}
	c.startOperator(withOSDs(7))
	c.step("only a new OSD waits", func(t *testing.T) {
		c.waitUntil("the new OSD is refused", func() bool {
			return c.Operator.Journal().Count(rookstandin.ReconcileFailed) > 1
		})
		for _, refused := range c.Operator.Journal().Of(rookstandin.Refused) {
			require.True(t, !c.servesMutatingPolicies() || refused.Object == c.Namespace+"/rook-ceph-osd-6",
				refused.Message)
		}
		c.waitUntil("status reports the outage", func() bool {
			return strings.Contains(c.status().Err,
				"Service rook-clusterset/rook-clusterset-webhook has no ready endpoints")
		})
	})
	if !testing.Short() {
		c.step("check reports every fault", c.checkReportsFaults)
		c.step("a leader that loses its Lease answers until no more requests come, and ends", func(t *testing.T) {
			c.startReplica()
			replica := c.World.Replicas[0]
			c.waitUntil("the replica leads", func() bool { return c.leader() != "" })
			taken := fmt.Appendf(nil, `{"spec":{"holderIdentity":"another replica","renewTime":%q}}`,
				time.Now().UTC().Format(metav1.RFC3339Micro))
			require.NoError(t,
				c.World.Plane.Client.Patch(t.Context(), lease(), client.RawPatch(types.MergePatchType, taken)))
			c.waitUntil("the replica is not ready", func() bool { return replica.Ready(t.Context()) != nil })
			// The replica answers for 20 s more. On a slow machine, that is enough for a write, but not for a reconcile
			// of Rook.
			c.restoresMonList(t)
			require.NoError(t, replica.Ended())
			c.waitUntil("the replica ends", func() bool { return replica.Ended() != nil })
			require.ErrorContains(t, replica.Ended(), "leader election lost")
			require.Len(t, c.World.Plane.EndedReplicas(), 1)
			c.World.Replicas = nil
		})
	}
	c.step("Rook goes on when replicas are back", func(*testing.T) {
		c.startReplicas()
		c.reconcile()
		c.waitForGlobalIPs(7)
	})
}

// osdPods returns the pods of an OSD.
func (c *cluster) osdPods(id string) []corev1.Pod {
	c.t.Helper()
	list := &corev1.PodList{}
	require.NoError(c.t,
		c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace),
			client.MatchingLabels{"ceph-osd-id": id}))
	return list.Items
}

// killReplicas ends all replicas as the loss of their nodes does.
func (c *cluster) killReplicas() {
	c.t.Helper()
	for _, replica := range c.World.Replicas {
		require.NoError(c.t, replica.Kill())
	}
	c.World.Replicas = nil
	c.World.Plane.Serve()
	c.scaleManager(0)
	// Without the Lease, the next leader does not wait until that of the old one expires.
	require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), lease()))
}

func lease() *coordinationv1.Lease {
	return &coordinationv1.Lease{
		Namespace: controlplane.Namespace, Name: "rook-clusterset-exporter",
	}
}

// leader returns the identity of the replica that holds the Lease.
func (c *cluster) leader() string {
	l := lease()
	_ = c.World.Plane.Client.Get(c.t.Context(), client.ObjectKeyFromObject(l), l)
	return ptr.Deref(l.Spec.HolderIdentity, "")
}

// scaleManager sets the number of pods, which only make the Deployment of rook-clusterset ready: the replicas are
// processes.
func (c *cluster) scaleManager(pods int32) {
	c.t.Helper()
	d := &appsv1.Deployment{Namespace: controlplane.Namespace, Name: "rook-clusterset"}
	patch := fmt.Appendf(nil, `{"spec":{"replicas":%d}}`, pods)
	require.NoError(c.t,
		c.World.Plane.Client.Patch(context.WithoutCancel(c.t.Context()), d,
			client.RawPatch(types.MergePatchType, patch)))
}

// startReplicas starts the replicas that are missing.
func (c *cluster) startReplicas() {
	c.t.Helper()
	c.scaleManager(2)
	for len(c.World.Replicas) < 2 {
		c.startReplica()
	}
}

func (c *cluster) startReplica() {
	c.t.Helper()
	name := fmt.Sprintf("replica-%d", serial.Add(1))
	// Other scenarios need the replica when the context of this one has ended.
	require.NoError(c.t, c.World.AddReplica(context.WithoutCancel(c.t.Context()), name, managerFlags...))
}

// servesMutatingPolicies returns false before Kubernetes 1.36.
func (c *cluster) servesMutatingPolicies() bool {
	_, err := c.World.Plane.Client.RESTMapper().RESTMapping(
		schema.GroupKind{Group: "admissionregistration.k8s.io", Kind: "MutatingAdmissionPolicy"}, "v1")
	return err == nil
}
