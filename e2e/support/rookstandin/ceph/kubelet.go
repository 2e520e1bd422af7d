package ceph

import (
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// RunKubelet simulates the scheduler and the kubelets for the pods of a namespace until ctx ends. Each pod gets a node,
// an address and a ready status. Missing nodes are created.
func RunKubelet(ctx context.Context, c client.WithWatch, namespace string, nodes []Node) error {
	return runKubelet(ctx, c, namespace, nodes, nil)
}

func runKubelet(ctx context.Context, c client.WithWatch, namespace string, nodes []Node, daemons *daemonPods) error {
	for _, node := range nodes {
		object := shapes.Make[corev1.Node](nil, "node",
			shapes.Values{"name": node.Name, "address": node.Address, "now": metav1.Now()})
		err := c.Create(ctx, object)
		if err == nil {
			// The API server taints a new node as not ready, and no controller runs that would remove the taint.
			err = c.Patch(ctx, object, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"taints":null}}`)))
		}
		if client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create Node %s: %w", node.Name, err)
		}
	}
	k := &kubelet{client: c, nodes: nodes, daemons: daemons}
	return follow.Namespace(ctx, c, namespace, k.handle, &corev1.PodList{})
}

// startedPods gives the pods of all namespaces different addresses.
var startedPods atomic.Uint32

type kubelet struct {
	client   client.Client
	nodes    []Node
	nextNode int
	// daemons runs the containers of mons and mgrs. It is nil if pods run nothing.
	daemons *daemonPods
}

// handle ignores errors, which are conflicts with other writers. The next event of the pod follows.
func (k *kubelet) handle(ctx context.Context, event watch.EventType, o client.Object) {
	pod, ok := o.(*corev1.Pod)
	switch {
	case !ok:
	case event == watch.Deleted:
		k.daemons.stop(ctx, pod)
	case pod.DeletionTimestamp != nil:
		k.daemons.stop(ctx, pod)
		_ = k.client.Delete(ctx, pod, client.GracePeriodSeconds(0))
	case pod.Spec.NodeName == "":
		node := pod.Spec.NodeSelector[corev1.LabelHostname]
		if node == "" {
			node = k.nodes[k.nextNode%len(k.nodes)].Name
			k.nextNode++
		}
		binding := &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: node}}
		_ = k.client.SubResource("binding").Create(ctx, pod, binding)
	case pod.Status.Phase != corev1.PodRunning:
		number := startedPods.Add(1)
		ip := netip.AddrFrom4([4]byte{10, 244, byte(number / 250), byte(number%250 + 2)})
		if !k.daemons.start(ctx, pod, ip) {
			_ = patchStatus(ctx, k.client, pod, "runs", shapes.Values{"ip": ip})
		}
	}
}

// patchStatus merges a shape into the status of a pod.
func patchStatus(ctx context.Context, c client.Client, pod *corev1.Pod, shape string, v shapes.Values) error {
	v["now"], v["containers"] = metav1.Now(), pod.Spec.Containers
	patch := client.RawPatch(types.MergePatchType, []byte(shapes.Text(nil, shape, v)))
	return c.Status().Patch(ctx, pod.DeepCopy(), patch)
}
