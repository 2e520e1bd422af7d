package probe

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// podsAtOnce limits the pods that probe at the same time.
const podsAtOnce = 10

// origin is where one pod runs.
type origin struct {
	// node is empty if the scheduler chooses it.
	node string
	// isHostNetwork is true to connect as the kernel of the node does, instead of from the pod network.
	isHostNetwork bool
	isNotReady    bool
}

// mirrorOrigins returns the nodes and the network of rbd-mirror, or any one node if it doesn't run.
func mirrorOrigins(ctx context.Context, c cluster.Connection) (origins []origin, _ error) {
	pods, err := c.Core.Pods(c.Namespace).List(ctx,
		metav1.ListOptions{LabelSelector: rook.AppLabel + "=rook-ceph-rbd-mirror"})
	if err != nil {
		return nil, fmt.Errorf("list the pods of rbd-mirror: %w", err)
	}
	for i := range pods.Items {
		pod := &pods.Items[i]
		o := origin{node: pod.Spec.NodeName, isHostNetwork: pod.Spec.HostNetwork}
		if pod.Status.Phase == corev1.PodRunning && !slices.Contains(origins, o) {
			origins = append(origins, o)
		}
	}
	if len(origins) == 0 {
		return []origin{{}}, nil
	}
	return origins, nil
}

// nodeOrigins returns the host network of each node that can mount a volume.
func nodeOrigins(ctx context.Context, c cluster.Connection) (origins []origin, _ error) {
	nodes, err := c.Core.Nodes().List(ctx,
		metav1.ListOptions{LabelSelector: corev1.LabelOSStable + "!=" + string(corev1.Windows)})
	if err != nil {
		return nil, fmt.Errorf("list the nodes: %w", err)
	}
	for i := range nodes.Items {
		node := inventory.ReadNode(&nodes.Items[i])
		origins = append(origins, origin{node: node.Name, isHostNetwork: true, isNotReady: !node.IsReady})
	}
	if len(origins) == 0 {
		return nil, errors.New("the cluster has no Linux nodes")
	}
	return origins, nil
}

// runAll probes the addresses from each origin. One that can't run its pod only makes its own result unknown.
func (p Pods) runAll(
	ctx context.Context, c cluster.Connection, origins []origin, addresses []string,
) []cephprobe.Finding {
	found := make([][]cephprobe.Finding, len(origins))
	var group errgroup.Group
	group.SetLimit(podsAtOnce)
	for i, from := range origins {
		group.Go(func() error {
			err := errors.New("the node is not Ready")
			if !from.isNotReady {
				found[i], err = p.run(ctx, c, from, addresses)
			}
			if err != nil {
				found[i] = []cephprobe.Finding{cephprobe.NotProbed(from.node, err)}
			}
			return nil
		})
	}
	// The findings have the errors.
	_ = group.Wait()
	return slices.Concat(found...)
}
