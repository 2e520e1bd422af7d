package agent

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// peerSilence is how long the records of the other agent count as current after its last heartbeat. Older ones would
// undo what a command has done in the meantime.
const peerSilence = 5 * time.Minute

// observation is what a round has read about one volume. Its side From is in the agent's cluster, whichever side is
// primary.
type observation struct {
	*volume.Volume

	// pool is nil if the volume isn't in one of the agent's pools. Its images aren't read then.
	pool *poolState
	// namespace is that of the PVC in this cluster.
	namespace *corev1.Namespace
	// isPlaceholder is true for a PVC from the application's manifests that waits for the standby of a protected
	// volume.
	isPlaceholder bool
	// readErr and peerReadErr say why the image couldn't be read in this cluster and in the other one.
	readErr, peerReadErr error
	// isManagedElsewhere and shadowingErr are only set for a PVC that should have a copy, but has none. The first is
	// true if a VolumeReplication manages the PVC, and the second refuses a PVC that shadows a mirrored volume.
	isManagedElsewhere bool
	shadowingErr       error
	// outdatedErr refuses a primary image that a pod uses, although the other cluster has taken it over by force.
	outdatedErr error
	// deletionErr refuses a protected volume whose image is gone in this cluster, or whose primary image is gone.
	deletionErr error
	// isDisconnected is true if the primary's cluster no longer hears from the rbd-mirror that writes the copy.
	isDisconnected bool
	// rollback says whether the agent has noticed a rollback of the primary image that no verification has covered.
	rollback rollbackCheck
}

// poolMemory is what the agent remembers about a pool between two rounds.
type poolMemory struct {
	images, peerImages rbd.Catalog
	// heartbeat is the other agent's last record about itself, and heard is when that was seen to change. It is zero
	// until then, so the clocks of the two clusters don't have to agree.
	heartbeat string
	heard     time.Time
	// since is when the agent first read the other cluster's pool.
	since time.Time
	// rollbackChecks has the last look for a rollback by the name of the image.
	rollbackChecks map[string]rollbackCheck
}

// poolState is one pool in both clusters.
type poolState struct {
	*poolMemory

	// local and peer have no image.
	local, peer *volume.Side
	// err and peerErr say why the pool couldn't be read in one of the clusters.
	err, peerErr error
	// localRecords are what the agent has published, and cachedPeerRecords its copy of what the peer has published.
	localRecords, cachedPeerRecords records.Omap
	// peerRecords are what the peer publishes now, or the cached ones if the peer doesn't answer.
	peerRecords records.Omap
	// verifications and peerVerifications have the omaps of VerificationsObject.
	verifications, peerVerifications records.Omap
	// rejected says why a record of the peer can't be used, by the name of its image.
	rejected map[string]error
}

// isPeerAgentAlive returns whether the peer's records are current.
func (p *poolState) isPeerAgentAlive(now time.Time) bool {
	return p.peerErr == nil && !p.heard.IsZero() && now.Sub(p.heard) < peerSilence
}

// observe reads both clusters. It doesn't change anything.
func (a *Agent) observe(ctx context.Context) (*round, error) {
	r := &round{Agent: a, now: time.Now()}
	r.local, r.peer = a.newClusters()
	if a.pools == nil {
		a.pools = map[string]*poolMemory{}
		a.refusals = map[string]refusal{}
	}
	var errs []error
	for _, name := range a.Pools {
		if a.pools[name] == nil {
			a.pools[name] = &poolMemory{rollbackChecks: map[string]rollbackCheck{}}
		}
		at := volume.Location{RookNamespace: a.Namespace, PoolName: name}
		pool := &poolState{
			poolMemory: a.pools[name], rejected: map[string]error{},
			local: &volume.Side{Cluster: r.local, Location: at}, peer: &volume.Side{Cluster: r.peer, Location: at},
		}
		if pool.err = pool.readLocal(ctx); pool.err == nil {
			pool.peerErr = pool.readPeer(ctx, r.now)
		}
		r.pools = append(r.pools, pool)
		errs = append(errs, pool.err)
	}
	if !slices.Contains(errs, nil) {
		return nil, errors.Join(errs...)
	}
	// Read the objects after the images. A failover creates the PVC before it promotes the image, so in this order a
	// volume that is failing over never looks released.
	if err := r.readObjects(ctx); err != nil {
		return nil, err
	}
	r.peer.Claims = map[types.NamespacedName]*corev1.PersistentVolumeClaim{}
	for _, pool := range r.pools {
		if pool.err == nil {
			r.addPeerObjects(pool)
			pool.err = r.addDeletedPVs(ctx, pool)
		}
	}
	r.observeVolumes(ctx)
	return r, nil
}

func (p *poolState) readLocal(ctx context.Context) error {
	var err error
	if p.localRecords, err = records.ReadOmap(ctx, p.local, v1alpha1.RecordsObject); err != nil {
		return err
	}
	if p.cachedPeerRecords, err = records.ReadOmap(ctx, p.local, v1alpha1.PeerRecordsObject); err != nil {
		return err
	}
	p.peerRecords = p.cachedPeerRecords
	if p.verifications, err = records.ReadOmap(ctx, p.local, v1alpha1.VerificationsObject); err != nil {
		return err
	}
	return p.local.Cluster.Unreadable("list the images of pool "+p.local.PoolName, p.images.Update(ctx, p.local.Pool()))
}

func (p *poolState) readPeer(ctx context.Context, now time.Time) error {
	published, err := records.ReadOmap(ctx, p.peer, v1alpha1.RecordsObject)
	if err != nil {
		return err
	}
	if p.peerVerifications, err = records.ReadOmap(ctx, p.peer, v1alpha1.VerificationsObject); err != nil {
		return err
	}
	if err := p.peerImages.Update(ctx, p.peer.Pool()); err != nil {
		return p.peer.Cluster.Unreadable("list the images of pool "+p.peer.PoolName, err)
	}
	if p.since.IsZero() {
		p.since = now
	} else if published[records.Heartbeats.Prefix] != p.heartbeat {
		p.heard = now
	}
	p.heartbeat = published[records.Heartbeats.Prefix]
	p.peerRecords = published
	return nil
}

func (r *round) readObjects(ctx context.Context) error {
	if err := r.local.Read(ctx, ""); err != nil {
		return err
	}
	// Another Ceph cluster can have a pool of the same name.
	r.local.Classes = volume.Filter(r.local.Classes,
		func(class storagev1.StorageClass) bool { return class.Parameters["clusterID"] == r.Namespace })
	if _, err := r.local.Namespace(ctx, r.Namespace); err != nil {
		return err
	}
	r.mirrorState = observe.DaemonState(ctx, r.pools[0].local)
	var err error
	r.mirrorRestarted, err = r.pools[0].local.RbdMirror().LastRestart(ctx)
	return err
}

// addPeerObjects gives the peer's inventory the PersistentVolumes and PVCs that its records describe. It only takes a
// record for an image that really is mirrored to this pool.
func (r *round) addPeerObjects(pool *poolState) {
	for name, entry := range pool.images.Entries() {
		record := records.ImageIn(pool.peerRecords, name, entry.Image.Mirroring.GlobalID)
		described := record.DecodePV(pool.local.PoolName + "/" + name)
		if described == nil || !entry.Image.IsMirrored() {
			continue
		}
		pv, err := pvc.Distrust(described, entry.Image.Size)
		if err != nil {
			pool.rejected[name] = err
			continue
		}
		// With a resource version, the objects count as existing.
		pv.ResourceVersion = "1"
		r.peer.Volumes = append(r.peer.Volumes, *pv)
		if claim := pvc.FormerClaim(pv); record.Released == nil {
			claim.ResourceVersion = "1"
			r.peer.Claims[client.ObjectKeyFromObject(claim)] = claim
		}
	}
}

// addDeletedPVs gives the local inventory the former PersistentVolume of each protected primary image that has none.
func (r *round) addDeletedPVs(ctx context.Context, pool *poolState) error {
	known := sets.New[volume.Location]()
	for i := range r.local.Volumes {
		l, _ := volume.Locate(&r.local.Volumes[i])
		known.Insert(l)
	}
	for name, entry := range pool.images.Entries() {
		at := pool.local.Location
		at.ImageName = name
		if known.Has(at) || !entry.Image.IsPrimary() {
			continue
		}
		pv := records.ImageIn(pool.localRecords, name, entry.Image.Mirroring.GlobalID).DecodePV(at.Spec())
		if pv == nil {
			var err error
			if pv, err = observe.StoredPV(ctx, pool.local, rbd.MirroredImage{Name: name, IsPrimary: true}); err != nil {
				return err
			}
		}
		if pv != nil {
			// The metadata can be from the other cluster.
			pv.Spec.CSI.VolumeAttributes["clusterID"] = r.Namespace
			r.local.Volumes = append(r.local.Volumes, *pv)
		}
	}
	return nil
}

// observeVolumes pairs the objects of both clusters, and reads what the decision about each volume needs.
func (r *round) observeVolumes(ctx context.Context) {
	found := volume.Match(pvc.Selection{}, r.local, r.peer)
	slices.SortStableFunc(found, func(a, b *volume.Volume) int { return strings.Compare(a.Label, b.Label) })
	names, namespaces := volume.ProtectedClaims(r.local, r.peer)
	for _, v := range found {
		v.LacksCopy = namespaces.Has(v.Key.Namespace)
		o := observation{Volume: v, isPlaceholder: v.From.PV == nil && v.To.PV == nil && names.Has(v.Key)}
		// readObjects has listed the namespaces, so this can't fail.
		o.namespace, _ = r.local.Namespace(ctx, v.Key.Namespace)
		r.addImages(&o)
		if o.mayHaveLostImage() {
			o.deletionErr = o.checkNotDeleted(ctx)
		}
		switch isMirrored := v.From.Image.IsMirrored(); {
		case isMirrored && o.isOurs():
			o.outdatedErr = observe.CheckNoPodOnOutdatedData(ctx, v.Pair)
			o.isDisconnected = o.peerReadErr == nil && isDisconnected(ctx, v.Pair)
			o.rollback = r.noticeRollback(ctx, o)
		case !isMirrored && o.shouldHaveCopy():
			o.isManagedElsewhere = obstacle.IsRefused(v.From.CheckUnmanaged(ctx))
			o.shadowingErr = observe.CheckShadowsNothing(ctx, v.From)
		}
		r.volumes = append(r.volumes, &agentVolume{observation: o})
	}
}

// addImages gives a volume its pool and its images, if it is in one of the agent's pools.
func (r *round) addImages(o *observation) {
	known := o.From
	if known.PV == nil {
		known = o.To
	}
	if o.Reason != nil {
		return
	}
	if o.pool = r.poolOf(known); o.pool == nil {
		return
	}
	at := volume.Location{RookNamespace: r.Namespace, PoolName: known.PoolName, ImageName: known.ImageName}
	o.From.Location, o.To.Location = at, at
	// If the peer doesn't answer, its entry has the image as it was last seen.
	local, peer := o.pool.images.Entries()[at.ImageName], o.pool.peerImages.Entries()[at.ImageName]
	o.From.Image, o.To.Image = local.Image, peer.Image
	o.readErr = cmp.Or(o.pool.err, r.local.Unreadable("ask Ceph", local.Err))
	o.peerReadErr = cmp.Or(o.pool.peerErr, r.peer.Unreadable("ask Ceph", peer.Err))

	isStandby := local.Image.IsMirrored() && !local.Image.IsPrimary()
	if isStandby && o.pool.peerErr != nil && !peer.Image.IsPrimary() {
		// The peer's image was last seen before a failover, so its snapshots say nothing about the copy.
		o.To.Image = rbd.Image{}
	}
}

// mayHaveLostImage returns whether a protected volume lacks a mirrored image here, or its copy lacks the original.
func (o observation) mayHaveLostImage() bool {
	s := o.From
	switch {
	case o.pool == nil || o.readErr != nil || !s.IsMarked():
		return false
	case !s.Image.IsMirrored():
		return s.HasClaim()
	}
	return !s.Image.IsPrimary() && o.peerReadErr == nil && !o.To.Image.Exists()
}

// checkNotDeleted reads the images, because the catalogs can't tell a deleted image from one that isn't mirrored. It
// leaves the observation as it is.
func (o observation) checkNotDeleted(ctx context.Context) error {
	local, peer := *o.From, *o.To
	if err := observe.ReadImage(ctx, &local); err != nil {
		return err
	}
	read := []*volume.Side{&local}
	if o.peerReadErr == nil && observe.ReadImage(ctx, &peer) == nil {
		read = append(read, &peer)
	}
	if err := observe.CheckNotDeleted(ctx, read...); err != nil {
		return err
	}
	if local.Image.Exists() {
		return nil
	}
	// Only the copy is missing.
	return local.CheckMirrored()
}

// isDisconnected returns whether the cluster with the primary image has lost the rbd-mirror of the other cluster. That
// concerns all images of a pool, so a round only reads the report of the first one whose copy claims to be replaying.
func isDisconnected(ctx context.Context, p volume.Pair) bool {
	if p.To.Image.IsPrimary() {
		p = p.Reversed()
	}
	if !p.From.Image.IsPrimary() || p.To.Image.Report.State != rbd.Replaying {
		return false
	}
	// If the report can't be read, the age of the copy still shows the fault.
	sent, _ := observe.Once(p.From, "report on pool "+p.From.PoolName,
		func() (rbd.Report, error) { return observe.ReadReport(ctx, p.From) })
	return len(sent.Peers) > 0 && !sent.HasLivePeer()
}
