package rookstandin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

const canaryError = "error deleting canary deployment"

// assignMons finds a node for each new mon with a canary Deployment. All canaries stay until the end, so that they run
// on different nodes.
func (o *Operator) assignMons(ctx context.Context, mons []mon) error {
	var canaries []*appsv1.Deployment
	defer func() {
		// In native mode, DNS returns the address of a new mon only while its canary runs.
		if o.cluster.Spec.Native() {
			return
		}
		for _, canary := range canaries {
			o.remove(context.WithoutCancel(ctx), canary, canaryError)
		}
	}()
	for _, m := range mons {
		if _, placed := o.memory.mapping[m.id]; placed {
			continue
		}
		canary, node, err := o.schedule(ctx, m)
		if canary != nil {
			canaries = append(canaries, canary)
		}
		if err != nil {
			return fmt.Errorf("assignmon: error scheduling monitor: %w", err)
		}
		o.memory.mapping[m.id] = &nodeInfo{Name: node.Name, Hostname: node.Name, Address: node.Address}
	}
	return nil
}

func (o *Operator) schedule(ctx context.Context, m mon) (*appsv1.Deployment, Node, error) {
	canary := o.canaryDeployment(m)
	timing := o.options.Timing
	var refused error
	err := o.try(ctx, timing.CanaryTries+1, timing.CanaryInterval, func() error {
		refused = o.write.create(ctx, canary.DeepCopy())
		if !apierrors.IsAlreadyExists(refused) {
			return nil
		}
		o.remove(ctx, canary, canaryError)
		return refused
	})
	if err = cmp.Or(err, refused); err != nil {
		return nil, Node{}, err
	}
	var name string
	err = o.try(ctx, timing.CanaryTries, timing.CanaryInterval, func() error {
		found, scheduled, err := o.scheduled(ctx, canary)
		if name = found; err == nil && !scheduled {
			err = errors.New("canary pod scheduling failed retries")
		}
		return err
	})
	return canary, o.nodeFor(name, m.id), err
}

// scheduled returns the node of the Deployment's pod, if it is scheduled. The name can be empty.
func (o *Operator) scheduled(ctx context.Context, d *appsv1.Deployment) (node string, ok bool, err error) {
	if o.options.AssumePods != nil {
		return "", true, nil
	}
	pods, err := o.pods(ctx, d.Spec.Selector.MatchLabels)
	for i := range pods {
		if pods[i].Spec.NodeName != "" {
			return pods[i].Spec.NodeName, true, nil
		}
	}
	return "", false, err
}

// nodeFor returns a node by name, or chooses one if the name is unknown.
func (o *Operator) nodeFor(name, id string) Node {
	nodes := o.options.Nodes
	if i := slices.IndexFunc(nodes, func(node Node) bool { return node.Name == name }); i >= 0 {
		return nodes[i]
	}
	node := nodes[shapes.MonIndex(id)%len(nodes)]
	node.Name = cmp.Or(name, node.Name)
	return node
}

// deleteCanaries deletes the remaining canaries.
func (o *Operator) deleteCanaries(ctx context.Context) {
	list := &appsv1.DeploymentList{}
	err := o.write.client.List(ctx, list, client.InNamespace(o.cluster.Namespace),
		client.MatchingLabels{"app": shapes.MonApp, shapes.CanaryLabel: "true"})
	o.logError("failed to list canaries", "", err)
	for i := range list.Items {
		o.remove(ctx, &list.Items[i], canaryError)
	}
}
