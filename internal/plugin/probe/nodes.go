package probe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/probe"
)

// podsAtOnce limits the pods that probe at the same time.
const podsAtOnce = 10

// Origin says where in a cluster the connections come from.
type Origin struct {
	// Nodes each get a pod. Without any, there is one pod, and the scheduler chooses its node.
	Nodes []string
	// HostNetwork is true to connect as the kernel clients of a node do, instead of from the pod network.
	HostNetwork bool
}

// OriginOf returns the nodes and the network of the given pods.
func OriginOf(pods []corev1.Pod) (o Origin) {
	for i := range pods {
		pod := &pods[i]
		if pod.Status.Phase == corev1.PodRunning && !slices.Contains(o.Nodes, pod.Spec.NodeName) {
			o.Nodes = append(o.Nodes, pod.Spec.NodeName)
			o.HostNetwork = pod.Spec.HostNetwork
		}
	}
	return o
}

// FromPods probes the addresses from temporary pods in the namespace of the connection, with the default time limits.
// If image is empty, the pods use that of the installation, or else that of the version.
func FromPods(
	ctx context.Context, c cluster.Connection, from Origin, image, version string, addresses []string, errOut io.Writer,
) ([]cephprobe.Finding, error) {
	flags := probeFlags{origin: from, image: image, timeout: probeTimeout, podTimeout: probePodTimeout}
	return flags.runPods(ctx, c, version, addresses, errOut)
}

// runPods probes from each node of the flags. If there are several, one that can't run its pod only makes its own
// result unknown.
func (f probeFlags) runPods(
	ctx context.Context, c cluster.Connection, version string, addresses []string, errOut io.Writer,
) ([]cephprobe.Finding, error) {
	nodes, isAway := f.origin.Nodes, map[string]bool{}
	if f.allNodes {
		list, err := c.Clients.CoreV1().Nodes().List(ctx,
			metav1.ListOptions{LabelSelector: corev1.LabelOSStable + "!=" + string(corev1.Windows)})
		if err != nil {
			return nil, fmt.Errorf("list the nodes: %w", err)
		}
		for i := range list.Items {
			node := inventory.ReadNode(&list.Items[i])
			nodes = append(nodes, node.Name)
			isAway[node.Name] = !node.IsReady
		}
	}
	switch {
	case len(nodes) == 0:
		return f.runPod(ctx, c, "", version, addresses, errOut)
	case len(nodes) == 1 && !f.allNodes:
		return f.runPod(ctx, c, nodes[0], version, addresses, errOut)
	}
	found, shared := make([][]cephprobe.Finding, len(nodes)), &lockedWriter{w: errOut}
	var group errgroup.Group
	group.SetLimit(podsAtOnce)
	for i, node := range nodes {
		group.Go(func() error {
			err := errors.New("the node is not Ready")
			if !isAway[node] {
				found[i], err = f.runPod(ctx, c, node, version, addresses, shared)
			}
			if err != nil {
				found[i] = []cephprobe.Finding{cephprobe.NotProbed(node, err)}
			}
			return nil
		})
	}
	// The findings have the errors.
	_ = group.Wait()
	return slices.Concat(found...), nil
}

type lockedWriter struct {
	mu sync.Mutex
	w  io.Writer
}

func (l *lockedWriter) Write(text []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(text)
}
