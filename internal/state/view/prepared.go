package view

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// IndexPrepared adds the index that looks up the result of an OSD prepare Job by OSD ID.
func IndexPrepared(ctx context.Context, prepared client.FieldIndexer) error {
	return index(ctx, prepared, &corev1.ConfigMap{}, osdIndex, rook.PreparedOSDs)
}

// Expected reports whether Rook is about to create a Deployment for the daemon. An OSD is expected once a prepare Job
// has reported its ID, and a mon once it has a Service that the CephCluster owns.
func (v *View) Expected(ctx context.Context, daemon rook.Daemon, cluster inventory.Cluster) (bool, error) {
	if daemon.Type == rook.OSD {
		return isPrepared(ctx, v.from.Prepared, daemon)
	}
	service, err := daemonService(ctx, v.from.Cached, daemon.Namespace, daemon.Name())
	return service != nil && inventory.IsMonServiceOf(service, cluster), err
}

// isPrepared reports whether a prepare Job has reported the OSD. It returns false if from is nil.
func isPrepared(ctx context.Context, from client.Reader, osd rook.Daemon) (bool, error) {
	if from == nil {
		return false, nil
	}
	list := &corev1.ConfigMapList{}
	err := from.List(ctx, list, client.InNamespace(osd.Namespace), client.MatchingFields{osdIndex: osd.ID},
		client.UnsafeDisableDeepCopy)
	if err != nil {
		return false, kube.Failed(err, "look for the prepare of OSD %s/%s", osd.Namespace, osd.ID)
	}
	return len(list.Items) > 0, nil
}
