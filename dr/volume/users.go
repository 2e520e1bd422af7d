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

// LateClientTimeout is how long a client may keep the image open after a demotion, while the volume isn't primary
// anywhere. The watch of a dead client ends after 30 seconds.
const LateClientTimeout = 45 * time.Second

// Users are the objects of a cluster that can use a volume.
type Users struct {
	Pods        []corev1.Pod
	Attachments []storagev1.VolumeAttachment
}

// ReadUsers lists the cluster's VolumeAttachments, and its pods in one namespace, or in all if namespace is empty.
func ReadUsers(ctx context.Context, cluster *Inventory, namespace string) (Users, error) {
	pods := &corev1.PodList{}
	if err := cluster.Client.List(ctx, pods, client.InNamespace(namespace)); err != nil {
		return Users{}, cluster.Unreadable("list the pods", err)
	}
	attachments, err := cluster.ListAttachments(ctx)
	return Users{pods.Items, attachments}, err
}

// AwaitUnused refuses volumes that a running pod uses. It waits for pods that are shutting down, for nodes that still
// have a volume attached, and for other Ceph clients.
func AwaitUnused(ctx context.Context, r *Runner, sides []*Side) error {
	return AwaitUnusedWithin(ctx, r, r.Timeout, sides)
}

// AwaitUnusedWithin is like AwaitUnused, but has its own timeout instead of that of the command.
func AwaitUnusedWithin(ctx context.Context, r *Runner, timeout time.Duration, sides []*Side) error {
	var retried sync.Map
	return AwaitInRounds(ctx, r, timeout, sides, func() func(*Side) error {
		read := map[*Inventory]func() (Users, error){}
		for _, s := range sides {
			read[s.Cluster] = sync.OnceValues(func() (Users, error) { return ReadUsers(ctx, s.Cluster, r.Namespace) })
		}
		return func(s *Side) error {
			found, err := read[s.Cluster]()
			if err != nil {
				return err
			}
			if err := s.CheckNoPod(found.Pods); err != nil {
				return err
			}
			for _, a := range s.AttachmentsIn(found.Attachments) {
				// The driver can't detach a copy, but the node has already released it.
				if pvc.IsStuck(a) && !s.Image.IsPrimary() {
					continue
				}
				if _, isRetried := retried.Load(s); pvc.IsStuck(a) && !isRetried {
					retried.Store(s, true)
					// If this fails, the attacher only takes longer.
					_ = s.RetryDetach(ctx, r.Writer(s), found.Attachments)
				}
				return AttachedError(s, a)
			}
			if !s.Image.Exists() {
				return nil
			}
			return s.CheckNoClient(ctx)
		}
	})
}

// AttachedError returns the pending error for a volume that is still attached to a node.
func AttachedError(s *Side, a storagev1.VolumeAttachment) error {
	return obstacle.Pending("node %s in %s still has it attached (VolumeAttachment %s)", a.Spec.NodeName,
		s.Cluster.Name, a.Name)
}

// Clients returns the Ceph clients that have the image open, including the mirror daemons.
func (s *Side) Clients(ctx context.Context) ([]rbd.Client, error) {
	clients, err := s.Pool().Clients(ctx, s.OpenName())
	return clients, s.Cluster.Unreadable("list its clients", err)
}

// MirrorWatchers returns the mirror daemons that have the image open.
func (s *Side) MirrorWatchers(ctx context.Context) ([]rbd.Client, error) {
	clients, err := s.Clients(ctx)
	return Filter(clients, func(c rbd.Client) bool { return c.IsMirror }), err
}

// CheckNoClient returns a pending error while a client other than a mirror daemon has the image open.
func (s *Side) CheckNoClient(ctx context.Context) error {
	clients, err := s.Clients(ctx)
	for _, c := range clients {
		if !c.IsMirror {
			return obstacle.Pending("%s at %s still has its image open in %s", c.Name, c.Address, s.Cluster.Name)
		}
	}
	return err
}

// CheckNodesReady returns the nodes that use a volume, and a pending error if one of them isn't Ready. Writing to an
// image or taking a snapshot of it takes its exclusive lock, and Ceph blocklists a node that doesn't hand it over.
func CheckNodesReady(ctx context.Context, s *Side) ([]string, error) {
	found, err := ReadUsers(ctx, s.Cluster, s.Claim.Namespace)
	if err != nil {
		return nil, err
	}
	nodes := s.NodesIn(found.Pods, found.Attachments)
	for _, node := range nodes {
		isReady, err := s.Cluster.IsNodeReady(ctx, node)
		if err != nil {
			return nil, err
		}
		if !isReady {
			return nil, obstacle.Pending("node %s in %s uses it and isn't Ready", node, s.Cluster.Name)
		}
	}
	return nodes, nil
}
