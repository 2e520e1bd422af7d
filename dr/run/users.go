package run

import (
	"context"
	"sync"
	"time"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// LateClientTimeout is how long a client may keep the image open after a demotion, while the volume isn't primary
// anywhere. The watch of a dead client ends after 30 seconds.
const LateClientTimeout = 45 * time.Second

// AwaitUnused refuses volumes that a running pod uses. It waits for pods that are shutting down, for nodes that still
// have a volume attached, and for other Ceph clients.
func AwaitUnused(ctx context.Context, r *Runner, sides []*volume.Side) error {
	return AwaitUnusedWithin(ctx, r, r.Timeout, sides)
}

// AwaitUnusedWithin is like AwaitUnused, but has its own timeout instead of that of the command.
func AwaitUnusedWithin(ctx context.Context, r *Runner, timeout time.Duration, sides []*volume.Side) error {
	return AwaitInRounds(ctx, r, timeout, sides, newUnusedCheck(ctx, r, sides))
}

// newUnusedCheck returns the rounds of AwaitUnused.
func newUnusedCheck(ctx context.Context, r *Runner, sides []*volume.Side) func() func(*volume.Side) error {
	var retried sync.Map
	return func() func(*volume.Side) error {
		read := map[*volume.Inventory]func() (observe.Users, error){}
		for _, s := range sides {
			read[s.Cluster] = sync.OnceValues(func() (observe.Users, error) {
				return observe.ReadUsers(ctx, s.Cluster, r.Namespace)
			})
		}
		return func(s *volume.Side) error {
			found, err := read[s.Cluster]()
			if err != nil {
				return err
			}
			if err := s.CheckNoPod(ctx, found.Pods); err != nil {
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
			return observe.CheckNoClient(ctx, s)
		}
	}
}

// AttachedError returns the pending error for a volume that is still attached to a node.
func AttachedError(s *volume.Side, a storagev1.VolumeAttachment) error {
	return obstacle.Pending("node %s in %s still has it attached (VolumeAttachment %s)", a.Spec.NodeName,
		s.Cluster.Name, a.Name)
}
