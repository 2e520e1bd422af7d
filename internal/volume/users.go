package volume

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/connect"
)

// releaseTimeout is how long a node may take to release a volume after its pod has ended. The watch of a dead client
// ends after 30 s.
const releaseTimeout = 45 * time.Second

// checkUnused refuses volumes that a pod, a node or another client uses. All are in one cluster.
func (r Run) checkUnused(ctx context.Context, copies []*replica) error {
	if len(copies) == 0 {
		return nil
	}
	cluster, pods := copies[0].cluster, &corev1.PodList{}
	if err := cluster.Client.List(ctx, pods, client.InNamespace(r.Namespace)); err != nil {
		return cluster.unreadable("list the pods", err)
	}
	r.Timeout = min(r.Timeout, releaseTimeout)
	return await(ctx, r, copies, func(c *replica) error {
		if i := slices.IndexFunc(pods.Items, c.isUsedBy); i >= 0 {
			return refuse("pod %s in %s uses it: stop the application first", pods.Items[i].Name, cluster.Name)
		}
		if err := c.checkDetached(ctx); err != nil {
			return err
		}
		return c.checkUnwatched(ctx)
	})
}

func (c *replica) isUsedBy(pod corev1.Pod) bool {
	hasEnded := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	if hasEnded || !c.hasClaim() || pod.Namespace != c.claim.Namespace {
		return false
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		if v.Ephemeral != nil {
			return pod.Name+"-"+v.Name == c.claim.Name
		}
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == c.claim.Name
	})
}

func (c *replica) checkDetached(ctx context.Context) error {
	attachments := &storagev1.VolumeAttachmentList{}
	if err := c.cluster.Client.List(ctx, attachments); err != nil {
		return c.cluster.unreadable("list the VolumeAttachments", err)
	}
	for _, a := range attachments.Items {
		if ptr.Deref(a.Spec.Source.PersistentVolumeName, "") == c.pv.Name {
			return pending("node %s in %s still has it attached (VolumeAttachment %s)", a.Spec.NodeName, c.cluster.Name,
				a.Name)
		}
	}
	return nil
}

// watcher is a client that has an image open.
type watcher struct {
	Address string `json:"address"`
	Client  uint64 `json:"client"`
}

func (c *replica) watchers(ctx context.Context) ([]watcher, error) {
	var status struct {
		Watchers []watcher `json:"watchers"`
	}
	err := c.query(ctx, &status, "status", c.openSpec())
	return status.Watchers, err
}

// checkUnwatched reports a client that has the image open. Mirror daemons have that too. Like librbd, it knows them by
// their watch of the object rbd_mirroring. rados prints those watchers only as text.
func (c *replica) checkUnwatched(ctx context.Context) error {
	watchers, err := c.watchers(ctx)
	if err != nil {
		return err
	}
	for _, w := range watchers {
		name := fmt.Sprint("client.", w.Client)
		if slices.Contains(c.mirrorDaemons, name) {
			continue
		}
		out, err := c.cluster.Toolbox(c.rookNamespace)(ctx, nil,
			"rados", "--pool", c.pool, "listwatchers", "rbd_mirroring")
		if err != nil {
			return c.cluster.unreadable("find the mirror daemons", err)
		}
		if c.mirrorDaemons = strings.Fields(string(out)); !slices.Contains(c.mirrorDaemons, name) {
			return pending("%s at %s still has its image open in %s", name, w.Address, c.cluster.Name)
		}
	}
	return nil
}

// checkNoLateWrites refuses demoted images that have writes which the peer will never get, or a client that can still
// make some. The kernel doesn't map a demoted image, but goes on writing to one that it had mapped (seen with Linux
// 6.12). That client can be gone again by now, so only the data shows what it did.
func (r Run) checkNoLateWrites(ctx context.Context, demoted []*replica) error {
	long := connect.WithTimeout(ctx, r.Timeout)
	r.Timeout = min(r.Timeout, releaseTimeout)
	return await(ctx, r, demoted, func(c *replica) error {
		if err := c.checkUnwatched(ctx); err != nil {
			return err
		}
		hasChanged, err := c.script().HasChanged(long, c.openName(), c.image.newest().ID)
		if err != nil {
			return c.cluster.unreadable("compare the image with its last snapshot", err)
		}
		if hasChanged {
			return refuse("a client in %s has written to it after the demotion", c.cluster.Name)
		}
		return nil
	})
}
