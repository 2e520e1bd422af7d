package view

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// IndexPrepared adds the index by which prepared OSDs are found.
func IndexPrepared(ctx context.Context, prepared client.FieldIndexer) error {
	return index(ctx, prepared, &corev1.ConfigMap{}, osdIndex, rook.PreparedOSDs)
}

// Expected returns whether Rook is about to create the Deployment of a daemon: a prepare Job named the OSD, or the
// CephCluster owns the Service of the mon.
func (v *View) Expected(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) (bool, error) {
	if daemon.Type == rook.OSD {
		return isPrepared(ctx, v.from.Prepared, daemon)
	}
	service, err := daemonService(ctx, v.from.Cached, daemon.Namespace, daemon.Name())
	return service != nil && inventory.IsMonServiceOf(service, cluster), err
}

func isPrepared(ctx context.Context, from client.Reader, osd rook.Daemon) (bool, error) {
	if from == nil {
		return false, nil
	}
	list := &corev1.ConfigMapList{}
	err := from.List(ctx, list, client.InNamespace(osd.Namespace), client.MatchingFields{osdIndex: osd.ID},
		client.UnsafeDisableDeepCopy)
	if err != nil {
		return false, fmt.Errorf("look for the prepare of OSD %s/%s: %w", osd.Namespace, osd.ID, err)
	}
	return len(list.Items) > 0, nil
}
