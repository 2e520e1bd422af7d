package volume

import (
	"context"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// lateClientTimeout is how long a client may stay after a demotion, while the volume is primary nowhere. The watch of a
// dead client ends after 30 s.
const lateClientTimeout = 45 * time.Second

// users are the objects of a cluster that can use a volume.
type users struct {
	pods        []corev1.Pod
	attachments []storagev1.VolumeAttachment
}

func (r Run) readUsers(ctx context.Context, cluster *inventory) (users, error) {
	pods := &corev1.PodList{}
	if err := cluster.Client.List(ctx, pods, client.InNamespace(r.Namespace)); err != nil {
		return users{}, cluster.unreadable("list the pods", err)
	}
	attachments, err := cluster.ListAttachments(ctx)
	return users{pods.Items, attachments}, err
}

// checkUnused refuses volumes that a pod uses. It waits for pods that are ending, for nodes and for other clients.
func (r Run) checkUnused(ctx context.Context, replicas []*replica) error {
	var retried sync.Map
	return awaitInRounds(ctx, r, replicas, func() func(*replica) error {
		read := map[*inventory]func() (users, error){}
		for _, c := range replicas {
			read[c.cluster] = sync.OnceValues(func() (users, error) { return r.readUsers(ctx, c.cluster) })
		}
		return func(c *replica) error {
			found, err := read[c.cluster]()
			if err != nil {
				return err
			}
			if err := c.CheckNoPod(found.pods); err != nil {
				return err
			}
			for _, a := range c.AttachmentsIn(found.attachments) {
				if pvc.IsStuck(a) && !c.image.IsPrimary() {
					continue
				}
				if _, isRetried := retried.Load(c); pvc.IsStuck(a) && !isRetried {
					retried.Store(c, true)
					// If this fails, the attacher only takes longer.
					_ = c.RetryDetach(ctx, r.writer(c), found.attachments)
				}
				return obstacle.Pending("node %s in %s still has it attached (VolumeAttachment %s)", a.Spec.NodeName,
					c.cluster.Name, a.Name)
			}
			if !c.image.Exists() {
				return nil
			}
			return c.checkUnwatched(ctx)
		}
	})
}

func (c *replica) clients(ctx context.Context) ([]rbd.Client, error) {
	clients, err := c.script().Clients(ctx, c.openName())
	return clients, c.cluster.unreadable("list its clients", err)
}

// checkUnwatched reports a client that has the image open, other than a mirror daemon.
func (c *replica) checkUnwatched(ctx context.Context) error {
	clients, err := c.clients(ctx)
	if i := slices.IndexFunc(clients, func(client rbd.Client) bool { return !client.IsMirror }); i >= 0 {
		return obstacle.Pending("%s at %s still has its image open in %s", clients[i].Name, clients[i].Address, c.cluster.Name)
	}
	return err
}

// checkNoLateWrites refuses demoted images that have writes which the peer will never get, or a client that can still
// make some. The kernel doesn't map a demoted image, but goes on writing to one that it had mapped (seen with Linux
// 6.12). That client can be gone again by now, so only the data shows what it did.
func (r Run) checkNoLateWrites(ctx context.Context, demoted []*replica) error {
	long := toolbox.WithTimeout(ctx, r.Timeout)
	r.Timeout = min(r.Timeout, lateClientTimeout)
	return await(ctx, r, demoted, func(c *replica) error {
		if err := c.checkUnwatched(ctx); err != nil {
			return err
		}
		hasChanged, err := c.script().HasChanged(long, c.openName(), c.image.Newest().ID)
		if err != nil {
			return c.cluster.unreadable("compare the image with its last snapshot", err)
		}
		if hasChanged {
			return obstacle.Refuse("a client in %s has written to it after the demotion", c.cluster.Name)
		}
		return nil
	})
}
