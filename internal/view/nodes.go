package view

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// nodePage is larger than kube.PageSize, because a step has only seconds to read thousands of nodes.
const nodePage = 250

// Nodes returns all nodes. It reads the API server, because only a few steps of a migration need them.
func (v *View) Nodes(ctx context.Context) ([]inventory.Node, error) {
	var nodes []inventory.Node
	read := func(object runtime.Object) runtime.Object {
		found, _ := object.(*corev1.Node)
		nodes = append(nodes, inventory.ReadNode(found))
		return nil
	}
	paged := kube.Paged{Reader: v.from.Live, Size: nodePage, Keep: read}
	if err := paged.List(ctx, &corev1.NodeList{}); err != nil {
		return nil, fmt.Errorf("list the nodes: %w", err)
	}
	return nodes, nil
}
