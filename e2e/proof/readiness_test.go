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
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// useUnreadyOSD keeps the pod of a running OSD from becoming Ready. Ceph sends clients to it all the same, so its
// Service must lead to it. The clients are new pods, because an established connection does not need an endpoint.
func (p *proof) useUnreadyOSD(ctx context.Context, st rig.T) {
	const id = "2"
	c := p.EastCeph
	// Nobody sets the condition of this gate.
	gate := `{"spec":{"template":{"spec":{"readinessGates":[{"conditionType":"example.com/never"}]}}}}`
	rig.Need(c.API.Kubectl(ctx, nil, "-n", c.Namespace, "patch", "deployment", "rook-ceph-osd-"+id, "--type=merge",
		"-p",
		gate))(st)
	require.NoError(st, rig.Until(ctx, func() error { return checkUpButNotReady(ctx, c, id) }))

	object := objectWithPrimary(ctx, st, c, rig.Pool, id)
	for _, from := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		client := rig.Need(rig.StartToolbox(ctx, from.API, from.Namespace, "new-client"))(st).To(c.Shell.Access).
			Within(time.Minute)
		text := "written in " + from.Name
		started := time.Now()
		require.NoError(st, realceph.PutObject(ctx, client, rig.Pool, object, strings.NewReader(text)))
		require.Equal(st, rig.SumOf([]byte(text)), rig.Need(realceph.ObjectSum(ctx, client, rig.Pool, object))(st))
		st.Notef("a new pod in %s wrote and read an object of osd.%s in %.1fs",
			from.Name, id, time.Since(started).Seconds())
	}
	require.NoError(st, checkUpButNotReady(ctx, c, id))
}

// checkUpButNotReady returns an error unless Ceph counts the OSD as up in its current pod, and this pod is not Ready.
func checkUpButNotReady(ctx context.Context, c *rig.CephCluster, id string) error {
	pod, err := c.PodOf(ctx, rig.OSDLabels(id))
	if err != nil {
		return err
	}
	isReady := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }
	if len(pod.Spec.ReadinessGates) == 0 || slices.ContainsFunc(pod.Status.Conditions, isReady) {
		return errors.New("the old pod still runs, or the new one is Ready")
	}
	osds, err := realceph.OSDDump(ctx, c.Shell)
	if err == nil && (osds[id].Up != 1 || osds[id].Cluster.Addr().String() != pod.Status.PodIP) {
		err = fmt.Errorf("osd.%s is up: %d, with cluster address %s", id, osds[id].Up, osds[id].Cluster.Addr())
	}
	return err
}

// objectWithPrimary returns the name of an object for which clients connect to the OSD.
func objectWithPrimary(ctx context.Context, st rig.T, c *rig.CephCluster, pool, id string) (name string) {
	tried := 0
	require.NoError(st, rig.Until(ctx, func() error {
		tried++
		name = fmt.Sprintf("object-%d", tried)
		out, err := c.Shell.Run(ctx, nil, "ceph", "osd", "map", pool, name, "--format=json")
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
