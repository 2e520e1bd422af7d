package observe

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// CheckShadowsNothing refuses a volume that shadows another one, so that it isn't protected in that volume's place.
//
// If both clusters have created the PVC on their own, either volume can be the one with the application's data. One
// that a pod uses is accepted then, because it would otherwise have no copy.
func CheckShadowsNothing(ctx context.Context, s *volume.Side) error {
	shadowed := s.Shadows()
	if shadowed == nil {
		return nil
	}
	if !shadowed.IsUnused() {
		if pod, err := s.RunningPod(ctx); err != nil || pod != "" {
			return err
		}
	}
	return shadowed.CheckNotShadowed()
}

// Users are the objects of a cluster that can use a volume.
type Users struct {
	Pods        []corev1.Pod
	Attachments []storagev1.VolumeAttachment
}

// ReadUsers lists the cluster's VolumeAttachments, and its pods in one namespace, or in all if namespace is empty.
func ReadUsers(ctx context.Context, cluster *volume.Inventory, namespace string) (Users, error) {
	pods := &corev1.PodList{}
	if err := cluster.Client.List(ctx, pods, client.InNamespace(namespace)); err != nil {
		return Users{}, cluster.Unreadable("list the pods", err)
	}
	attachments, err := cluster.ListAttachments(ctx)
	return Users{pods.Items, attachments}, err
}

// Clients returns the Ceph clients that have the image open, including the mirror daemons.
func Clients(ctx context.Context, s *volume.Side) ([]rbd.Client, error) {
	clients, err := s.Pool().Clients(ctx, s.OpenName())
	return clients, s.Cluster.Unreadable("list its clients", err)
}

// CheckNoClient returns a pending error while a client other than a mirror daemon has the image open.
func CheckNoClient(ctx context.Context, s *volume.Side) error {
	clients, err := Clients(ctx, s)
	for _, c := range clients {
		if !c.IsMirror {
			return obstacle.Pending("%s at %s still has its image open in %s", c.Name, c.Address, s.Cluster.Name)
		}
	}
	return err
}

// CheckNodesReady returns the nodes that use a volume, and a pending error if one of them isn't Ready or doesn't
// answer. Writing to an image or taking a snapshot of it takes its exclusive lock, and Ceph blocklists a node that
// doesn't hand it over. Further volumes have to be in the same cluster and namespace.
func CheckNodesReady(ctx context.Context, s *volume.Side, others ...*volume.Side) ([]string, error) {
	found, err := ReadUsers(ctx, s.Cluster, s.Claim.Namespace)
	if err != nil {
		return nil, err
	}
	nodes := s.NodesIn(found.Pods, found.Attachments)
	for _, other := range others {
		nodes = append(nodes, other.NodesIn(found.Pods, found.Attachments)...)
	}
	nodes = slices.Compact(slices.Sorted(slices.Values(nodes)))
	for _, node := range nodes {
		isReady, err := s.Cluster.IsNodeReady(ctx, node)
		if err != nil {
			return nil, err
		}
		if !isReady {
			return nil, obstacle.Pending("node %s in %s uses it and isn't Ready", node, s.Cluster.Name)
		}
	}
	if len(nodes) == 0 || len(others) > 0 {
		// A set asks its clients itself.
		return nodes, nil
	}
	// Kubernetes needs almost a minute to notice an outage.
	isSilent, err := s.Pool().IsOwnerSilent(ctx, s.OpenName())
	if isSilent {
		return nil, obstacle.Pending("node %s in %s uses it and isn't answering", strings.Join(nodes, " or "),
			s.Cluster.Name)
	}
	return nodes, s.Cluster.Unreadable("ask its clients", err)
}

// readBlocklistedPods sets BlocklistedPods for a primary image. Ceph doesn't say which image a blocklisted client had,
// so this goes by the mapping that the volume agent has seen last.
func readBlocklistedPods(ctx context.Context, s *Site) error {
	last, err := LastSet(ctx, s.Side)
	if err != nil || last.Mapping == "" {
		return err
	}
	listed, err := Once(s.Side, "blocklist", func() (sets.Set[string], error) {
		addresses, err := rbd.BlocklistedAddresses(ctx, s.Pool().Call)
		return sets.New(addresses...), s.Cluster.Unreadable("read Ceph's blocklist", err)
	})
	// An entry with the nonce 0 stands for all clients at an IP address.
	host, _, _ := strings.Cut(last.Mapping, "/")
	if !last.IsBlocklisted && !listed.HasAny(last.Mapping, host+"/0") {
		return err
	}
	clients, err := Clients(ctx, s.Side)
	if err != nil || slices.ContainsFunc(clients, func(c rbd.Client) bool { return !c.IsMirror }) {
		return err
	}
	pods, err := s.Cluster.Pods(ctx, s.Claim.Namespace)
	for _, pod := range pods {
		// A pending pod has yet to map the volume.
		if s.IsUsedBy(pod) && pod.Status.Phase != corev1.PodPending && pod.DeletionTimestamp == nil {
			s.BlocklistedPods, s.Caution = append(s.BlocklistedPods, pod.Name), s.StopCaution(ctx)
		}
	}
	return err
}
