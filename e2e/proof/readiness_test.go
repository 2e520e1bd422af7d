package proof_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// useUnreadyOSD keeps the pod of a running OSD from becoming Ready. Ceph sends clients to it all the same, so its
// Service must lead to it. The clients are new pods, because an established connection does not need an endpoint.
func (p *proof) useUnreadyOSD(ctx context.Context, pt point) {
	const id = "2"
	c := p.eastCeph
	// Nobody sets the condition of this gate.
	gate := `{"spec":{"template":{"spec":{"readinessGates":[{"conditionType":"example.com/never"}]}}}}`
	need(c.node.Kubectl(ctx, nil, "-n", c.namespace, "patch", "deployment", "rook-ceph-osd-"+id, "--type=merge", "-p",
		gate))(pt)
	require.NoError(pt, until(ctx, func() error { return c.checkUpButNotReady(ctx, id) }))

	object := c.objectWithPrimary(ctx, pt, pool, id)
	for _, from := range []*cephCluster{p.eastCeph, p.westCeph} {
		client := need(startToolbox(ctx, from.node, from.namespace, "new-client"))(pt).to(c.shell.access).
			within(time.Minute)
		text := "written in " + from.name
		started := time.Now()
		require.NoError(pt, realceph.PutObject(ctx, client, pool, object, strings.NewReader(text)))
		require.Equal(pt, sumOf([]byte(text)), need(realceph.ObjectSum(ctx, client, pool, object))(pt))
		pt.logf("a new pod in %s wrote and read an object of osd.%s in %.1fs",
			from.name, id, time.Since(started).Seconds())
	}
	require.NoError(pt, c.checkUpButNotReady(ctx, id))
}

// checkUpButNotReady returns an error unless Ceph counts the OSD as up in its current pod, and this pod is not Ready.
func (c *cephCluster) checkUpButNotReady(ctx context.Context, id string) error {
	pod, err := c.podOf(ctx, osdLabels(id))
	if err != nil {
		return err
	}
	isReady := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }
	if len(pod.Spec.ReadinessGates) == 0 || slices.ContainsFunc(pod.Status.Conditions, isReady) {
		return errors.New("the old pod still runs, or the new one is Ready")
	}
	osds, err := realceph.OSDDump(ctx, c.shell)
	if err == nil && (osds[id].Up != 1 || osds[id].Cluster.Addr().String() != pod.Status.PodIP) {
		err = fmt.Errorf("osd.%s is up: %d, with cluster address %s", id, osds[id].Up, osds[id].Cluster.Addr())
	}
	return err
}

// objectWithPrimary returns the name of an object for which clients connect to the OSD.
func (c *cephCluster) objectWithPrimary(ctx context.Context, pt point, pool, id string) (name string) {
	tried := 0
	require.NoError(pt, until(ctx, func() error {
		tried++
		name = fmt.Sprintf("object-%d", tried)
		out, err := c.shell.Run(ctx, nil, "ceph", "osd", "map", pool, name, "--format=json")
		if err != nil {
			return err
		}
		var placed struct {
			Primary json.Number `json:"acting_primary"`
		}
		if err := json.Unmarshal([]byte(out), &placed); err != nil {
			return fmt.Errorf("read the placement of %s: %w", name, err)
		}
		if placed.Primary.String() != id {
			return fmt.Errorf("the primary of %s is osd.%s", name, placed.Primary)
		}
		return nil
	}))
	return name
}
