package exporter

import (
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// rejectionInterval limits how often one pod stores a rejection for each type of daemon in a namespace. Rook can try to
// create hundreds of OSDs at once.
const rejectionInterval = 30 * time.Second

// StoreRejection stores that admission has kept Rook from creating a daemon, and the message that Rook got. Rook
// removes a new mon after each attempt, so nothing else would show that it keeps failing.
//
// Any client on the network can send a request in Rook's name. So the rejection is only stored if the objects in the
// cluster show that Rook is creating the daemon.
func (e *Ensurer) StoreRejection(ctx context.Context, daemon rook.Daemon, message string, now time.Time) error {
	cluster, err := e.view.Cluster(ctx, daemon.Namespace)
	if err != nil {
		return err
	}
	if cluster == nil {
		return nil
	}
	isExpected, err := e.isBeingCreated(ctx, daemon)
	if err != nil {
		return err
	}
	if !isExpected || e.rejections.Take(daemon.Namespace+"/"+string(daemon.Type), now) > 0 {
		return nil
	}
	return e.store.WriteRejection(ctx, *cluster, daemon.Type, v1alpha1.Rejection{
		Daemon: daemon.Name(), Message: reason.Shorten(message, reason.MaxDetail), Time: kube.Time(now),
	})
}

// isBeingCreated returns whether a daemon has no Deployment, but an object that Rook creates before it. A mon's Service
// counts even if we can't export it, because that is one of the causes of a rejection.
func (e *Ensurer) isBeingCreated(ctx context.Context, daemon rook.Daemon) (bool, error) {
	objects, err := e.view.Daemon(ctx, daemon)
	isAnnounced := objects.Prepared || objects.Service != nil
	return objects.Deployment == nil && isAnnounced, err
}
