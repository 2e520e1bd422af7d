package volume

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// lateClientTimeout is how long a client may keep the image open after a demotion, while the volume isn't primary
// anywhere. The watch of a dead client ends after 30 seconds.
const lateClientTimeout = 45 * time.Second

// users are the objects of a cluster that can use a volume.
type users struct {
	pods        []corev1.Pod
	attachments []storagev1.VolumeAttachment
}

func readUsers(ctx context.Context, cluster *inventory, namespace string) (users, error) {
	pods := &corev1.PodList{}
	if err := cluster.Client.List(ctx, pods, client.InNamespace(namespace)); err != nil {
		return users{}, cluster.unreadable("list the pods", err)
	}
	attachments, err := cluster.ListAttachments(ctx)
	return users{pods.Items, attachments}, err
}

// awaitUnused refuses volumes that a running pod uses. It waits for pods that are shutting down, for nodes that still
// have a volume attached, and for other Ceph clients.
func awaitUnused(ctx context.Context, r *runner, sides []*side) error {
	return awaitUnusedFor(ctx, r, r.Timeout, sides)
}

func awaitUnusedFor(ctx context.Context, r *runner, timeout time.Duration, sides []*side) error {
	var retried sync.Map
	return awaitInRounds(ctx, r, timeout, sides, func() func(*side) error {
		read := map[*inventory]func() (users, error){}
		for _, s := range sides {
			read[s.cluster] = sync.OnceValues(func() (users, error) { return readUsers(ctx, s.cluster, r.Namespace) })
		}
		return func(s *side) error {
			found, err := read[s.cluster]()
			if err != nil {
				return err
			}
			if err := s.CheckNoPod(found.pods); err != nil {
				return err
			}
			for _, a := range s.AttachmentsIn(found.attachments) {
				// The driver can't detach a copy, but the node has already released it.
				if pvc.IsStuck(a) && !s.image.IsPrimary() {
					continue
				}
				if _, isRetried := retried.Load(s); pvc.IsStuck(a) && !isRetried {
					retried.Store(s, true)
					// If this fails, the attacher only takes longer.
					_ = s.RetryDetach(ctx, r.writer(s), found.attachments)
				}
				return errAttached(s, a)
			}
			if !s.image.Exists() {
				return nil
			}
			return s.checkNoClient(ctx)
		}
	})
}

func errAttached(s *side, a storagev1.VolumeAttachment) error {
	return obstacle.Pending("node %s in %s still has it attached (VolumeAttachment %s)", a.Spec.NodeName,
		s.cluster.Name, a.Name)
}

func (s *side) clients(ctx context.Context) ([]rbd.Client, error) {
	clients, err := s.pool().Clients(ctx, s.openName())
	return clients, s.cluster.unreadable("list its clients", err)
}

// checkNoClient returns a pending error while a client other than a mirror daemon has the image open.
func (s *side) checkNoClient(ctx context.Context) error {
	clients, err := s.clients(ctx)
	for _, c := range clients {
		if !c.IsMirror {
			return obstacle.Pending("%s at %s still has its image open in %s", c.Name, c.Address, s.cluster.Name)
		}
	}
	return err
}

// checkNoLateWrites refuses demoted images that have writes which the peer will never get, or a client that can still
// make some. The kernel doesn't map a demoted image, but it goes on writing to one that it had already mapped (seen
// with Linux 6.12). That client can be gone again by now, so only the data shows what it did.
func checkNoLateWrites(ctx context.Context, r *runner, demoted []*side) error {
	return await(ctx, r, min(r.Timeout, lateClientTimeout), demoted, func(s *side) error {
		if err := s.checkNoClient(ctx); err != nil {
			return err
		}
		hasChanged, err := s.pool().HasChanged(r.forLongRequest(ctx), s.openName(), s.image.Newest().ID)
		if err != nil {
			return s.cluster.unreadable("compare the image with its last snapshot", err)
		}
		if hasChanged {
			return obstacle.Refuse("a client in %s has written to it after the demotion", s.cluster.Name)
		}
		return nil
	})
}
