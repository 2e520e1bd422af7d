package check

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

// checkNodes reports whether the webhook survives the loss of a node.
func checkNodes(ctx context.Context, e *Env) (outcome.Outcome, error) {
	endpoints, err := e.listEndpoints(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	nodes := &corev1.NodeList{}
	if err := e.Client.List(ctx, nodes, client.Limit(2)); err != nil {
		return outcome.Outcome{}, fmt.Errorf("list the nodes: %w", err)
	}
	return nodesOutcome(e.ManagerNamespace, endpoints, len(nodes.Items) > 1), nil
}

// nodesOutcome leaves it to checkEndpoints to report that too few pods are ready.
func nodesOutcome(namespace string, all []discoveryv1.EndpointSlice, hasSeveralNodes bool) outcome.Outcome {
	if !hasSeveralNodes {
		return outcome.Pass("the cluster doesn't have a second node")
	}
	// A pod is an endpoint once for each IP family.
	pods, nodes := map[string]bool{}, map[string]bool{}
	var pod, node string
	for _, endpoint := range readyEndpoints(all) {
		if endpoint.TargetRef != nil && ptr.Deref(endpoint.NodeName, "") != "" {
			pod, node = endpoint.TargetRef.Name, *endpoint.NodeName
			pods[pod], nodes[node] = true, true
		}
	}
	switch {
	case len(pods) < 2:
		return outcome.Pass("not checked, because fewer than two rook-clusterset pods are ready")
	case len(nodes) == 1:
		return outcome.Warn(
			advice.DeletePod(namespace, pod).After("If another node can run them, let the scheduler move one"),
			"all %d ready rook-clusterset pods run on node %s. If it fails, Rook can't create mons or OSDs",
			len(pods), node)
	}
	return outcome.Pass("the rook-clusterset pods run on %d nodes", len(nodes))
}
