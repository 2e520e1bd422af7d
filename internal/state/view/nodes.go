package view

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// nodePage is the page size for listing nodes. It is larger than kube.PageSize, because a migration step only has a few
// seconds to read what may be thousands of nodes.
const nodePage = 250

// Nodes returns all nodes.
func (w Workloads) Nodes(ctx context.Context) ([]inventory.Node, error) {
	var nodes []inventory.Node
	read := func(object runtime.Object) runtime.Object {
		found, _ := object.(*corev1.Node)
		nodes = append(nodes, inventory.ReadNode(found))
		return nil
	}
	paged := kube.Paged{Reader: w.live, Size: nodePage, Keep: read}
	if err := paged.List(ctx, &corev1.NodeList{}); err != nil {
		return nil, kube.Failed(err, "list the nodes")
	}
	return nodes, nil
}

// VolumeAffinity returns the required node affinity of the PV that is bound to a PVC. It returns nil if any node can
// use the PV, or if the PVC or the PV doesn't exist.
func (w Workloads) VolumeAffinity(ctx context.Context, namespace, name string) (*corev1.NodeSelector, error) {
	claim, err := kube.Get(ctx, w.live, namespace, name, "PVC", &corev1.PersistentVolumeClaim{})
	if err != nil {
		return nil, err
	}
	if claim == nil || claim.Spec.VolumeName == "" {
		return nil, nil
	}
	volume, err := kube.Get(ctx, w.live, "", claim.Spec.VolumeName, "PV", &corev1.PersistentVolume{})
	if err != nil {
		return nil, err
	}
	if volume == nil || volume.Spec.NodeAffinity == nil {
		return nil, nil
	}
	return volume.Spec.NodeAffinity.Required, nil
}
