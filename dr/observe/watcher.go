package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Watcher reads the volumes of a cluster for its volume agent, round after round. It reads the pools of the other
// cluster too, and takes that cluster's objects from the records of the agent there. Between two rounds it remembers
// the images, so that it only has to open those that have changed. It isn't safe for concurrent use.
type Watcher struct {
	// Namespace is that of the CephCluster, and Pools are the pools whose volumes it reads.
	Namespace string
	Pools     []string

	memories map[string]*poolMemory
}

// Reading is what a Watcher has found in one round. The side From of each volume is in the agent's cluster, whichever
// side is primary.
type Reading struct {
	Time        time.Time
	Local, Peer *volume.Inventory
	Pools       []*Pool
	// Volumes are like those of Find, but their images and their Release are already set.
	Volumes []*volume.Volume

	namespace    string
	observations map[*volume.Volume]*Observation
}

// Read reads both clusters. local and peer must not have been used before, and peer must be read-only. It only fails if
// it can't read the local objects, or any of the local pools.
func (w *Watcher) Read(ctx context.Context, local, peer *volume.Inventory) (*Reading, error) {
	r := &Reading{Time: time.Now(), Local: local, Peer: peer, namespace: w.Namespace}
	if w.memories == nil {
		w.memories = map[string]*poolMemory{}
	}
	var errs []error
	for _, name := range w.Pools {
		if w.memories[name] == nil {
			w.memories[name] = &poolMemory{}
		}
		at := volume.Location{RookNamespace: w.Namespace, PoolName: name}
		pool := &Pool{
			poolMemory: w.memories[name], Rejected: map[string]error{}, Oversized: map[string]records.Omap{},
			Local: &volume.Side{Cluster: local, Location: at}, Peer: &volume.Side{Cluster: peer, Location: at},
		}
		if pool.Err = pool.readLocal(ctx); pool.Err == nil {
			pool.PeerErr = pool.readPeer(ctx, r.Time)
		}
		r.Pools = append(r.Pools, pool)
		errs = append(errs, pool.Err)
	}
	if !slices.Contains(errs, nil) {
		return nil, errors.Join(errs...)
	}

	// Read the objects after the images. A failover creates the PVC before it promotes the image, so in this order a
	// volume that is failing over never looks released.
	if err := r.readObjects(ctx); err != nil {
		return nil, err
	}
	peer.Claims = map[types.NamespacedName]*corev1.PersistentVolumeClaim{}
	for _, pool := range r.Pools {
		if pool.Err == nil {
			pool.addPeerObjects()
			pool.Err = pool.addDeletedPVs(ctx)
		}
	}

	r.Volumes = volume.Match(pvc.Selection{}, local, peer)
	sortByLabel(r.Volumes)
	r.observations = map[*volume.Volume]*Observation{}
	for _, v := range r.Volumes {
		isSupported := v.Reason == nil
		classify(ctx, v, r)
		o := newObservation(v)
		if isSupported {
			r.addImages(ctx, o)
		}
		r.observations[v] = o
	}
	readNeeds(ctx, r.Volumes, local, peer)
	return r, nil
}

func (r *Reading) readObjects(ctx context.Context) error {
	if err := r.Local.Read(ctx, ""); err != nil {
		return err
	}
	// Another Ceph cluster can have a pool of the same name.
	r.Local.Classes = volume.Filter(r.Local.Classes,
		func(class storagev1.StorageClass) bool { return class.Parameters["clusterID"] == r.namespace })
	if _, err := r.Local.Namespace(ctx, r.namespace); err != nil {
		return err
	}
	restarted, err := LastRestart(ctx, r.Pools[0].Local)
	state := DaemonState(ctx, r.Pools[0].Local)
	for _, pool := range r.Pools {
		recorded := records.Heartbeats.Lookup(pool.Records, "")
		pool.Heartbeat = records.Heartbeat{
			Time: r.Time.UTC(), MirrorState: state, MirrorRestarted: latest(restarted, recorded.MirrorRestarted),
			PeerRead: recorded.PeerRead,
		}
		if pool.PeerErr != nil {
			pool.Heartbeat.PeerProblem = pool.PeerErr.Error()
		} else {
			pool.Heartbeat.PeerRead = pool.Heartbeat.Time
		}
	}
	return err
}

// PoolOf returns the pool of a side, or nil if it isn't one of the agent's.
func (r *Reading) PoolOf(s *volume.Side) *Pool {
	i := slices.IndexFunc(r.Pools, func(p *Pool) bool { return p.Local.PoolName == s.PoolName })
	isOfAnotherCeph := !s.Cluster.IsReadOnly && s.RookNamespace != r.namespace
	if i < 0 || isOfAnotherCeph {
		return nil
	}
	return r.Pools[i]
}

// checkPool implements imageSource.
func (r *Reading) checkPool(_ context.Context, s *volume.Side) error {
	if pool := r.PoolOf(s); pool != nil {
		return pool.Err
	}
	return obstacle.RefusedError{Err: otherPoolError(s)}
}

func otherPoolError(s *volume.Side) error {
	return fmt.Errorf("its pool %s in namespace %s isn't one of the volume agent's pools", s.PoolName, s.RookNamespace)
}

// describe implements imageSource. The listed images can't tell a deleted image from one that isn't mirrored, so it
// asks Ceph if a protected volume has no such image.
func (r *Reading) describe(ctx context.Context, s *volume.Side) (rbd.Image, bool, error) {
	pool := r.PoolOf(s)
	if pool == nil || pool.Err != nil || s.Cluster.IsReadOnly {
		return rbd.Image{}, false, nil //nolint:nilerr // addImages reports the error.
	}
	i, err := pool.image(ctx, s, s.IsMarked())
	return i, s.IsMarked() || i.Exists(), err
}

// addImages gives a volume its images, the agents' records and its Release, if it is in one of the agent's pools.
func (r *Reading) addImages(ctx context.Context, o *Observation) {
	local, peer := &o.Sites[0], &o.Sites[1]
	known := o.From
	if known.PV == nil {
		known = o.To
	}
	pool := r.PoolOf(known)
	if pool == nil {
		local.ReadErr = otherPoolError(known)
		return
	}
	at := pool.Local.Location
	at.ImageName = known.ImageName
	local.Location, peer.Location = at, at

	if local.ReadErr = pool.Err; local.ReadErr != nil {
		return
	}
	local.Image, local.ReadErr = pool.image(ctx, local.Side, o.IsMarked())
	// If the peer doesn't answer, this is its image as it was last seen.
	peer.Image, peer.ReadErr = pool.image(ctx, peer.Side, o.IsMarked() && pool.PeerErr == nil)
	peer.ReadErr = cmp.Or(pool.PeerErr, peer.ReadErr)
	local.IsRead, peer.IsRead = local.ReadErr == nil, peer.ReadErr == nil
	if local.HasCopy() && !peer.IsRead && !peer.Image.IsPrimary() {
		// The peer's image was last seen before a failover, so its snapshots say nothing about the copy.
		peer.Image = rbd.Image{}
	}

	described := peer.Image
	if !described.IsMirrored() {
		// The other agent can say why its cluster has no copy.
		described.Mirroring.GlobalID = local.Image.Mirroring.GlobalID
	}
	peer.Agent = agentIn(pool.PeerRecords, at.ImageName, described)
	peer.Agent.IsSilent = pool.isPeerAgentSilent(r.Time, peer.Agent.Time)
	if o.Protection == volume.Protected && local.Image.IsMirrored() {
		o.Release = pool.findRelease(o.Pair, r.Time)
	}
}

// Observe is like Volumes, for some of the reading's volumes. It may only be called once, and not after a write to any
// of them, because it uses the answers to the requests that the reading has already sent.
func (r *Reading) Observe(ctx context.Context, volumes []*volume.Volume) []*Observation {
	var all []*Observation
	for _, v := range volumes {
		o := r.observations[v]
		if pool := r.PoolOf(v.From); pool != nil {
			o.Sites[0].Agent.Heartbeat = pool.Heartbeat
		}
		all = append(all, o)
	}
	protected := onlyProtected(all)
	readLinks(ctx, protected)
	namesakes := byClaimName(r.Volumes)
	for _, o := range protected {
		readRest(ctx, o, namesakes[o.Key])
	}
	return all
}
