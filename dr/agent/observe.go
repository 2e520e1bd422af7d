package agent

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// peerSilence is how long the records of the other agent count as current after its last heartbeat. Older ones would
// undo what a command has done in the meantime.
const peerSilence = 5 * time.Minute

// poolMemory is what the agent remembers about a pool between two rounds.
type poolMemory struct {
	images, peerImages rbd.Catalog
	// heartbeat is the other agent's last record about itself, and heard is when that was seen to change. It is zero
	// until then, so the clocks of the two clusters don't have to agree.
	heartbeat string
	heard     time.Time
	// since is when the agent first read the other cluster's pool.
	since time.Time
}

// poolState is one pool in both clusters.
type poolState struct {
	*poolMemory

	// local and peer have no image.
	local, peer *volume.Side
	// err and peerErr say why the pool couldn't be read in one of the clusters.
	err, peerErr error
	// localRecords is what the agent has published, and kept is its copy of what the peer has published.
	localRecords, cachedPeerRecords volume.Records
	// peerRecords is what the peer publishes now. It is kept if the peer doesn't answer.
	peerRecords volume.Records
	// verifications and peerVerifications have the omaps of VerificationsObject.
	verifications, peerVerifications volume.Records
	// rejected says why a record of the peer can't be used, by the name of its image.
	rejected map[string]error
}

// isPeerAgentAlive returns whether the peer's records are current.
func (p *poolState) isPeerAgentAlive(now time.Time) bool {
	return p.peerErr == nil && !p.heard.IsZero() && now.Sub(p.heard) < peerSilence
}

// observe reads both clusters. It doesn't change anything.
func (a *Agent) observe(ctx context.Context) (*round, error) {
	w := &round{Agent: a, now: time.Now()}
	w.local, w.peer = a.newClusters()
	if a.pools == nil {
		a.pools, a.refusals = map[string]*poolMemory{}, map[string]refusal{}
	}
	var errs []error
	for _, name := range a.Pools {
		if a.pools[name] == nil {
			a.pools[name] = &poolMemory{}
		}
		at := volume.Location{RookNamespace: a.Namespace, PoolName: name}
		pool := &poolState{
			poolMemory: a.pools[name], rejected: map[string]error{},
			local: &volume.Side{Cluster: w.local, Location: at}, peer: &volume.Side{Cluster: w.peer, Location: at},
		}
		if pool.err = pool.readLocal(ctx); pool.err == nil {
			pool.peerErr = pool.readPeer(ctx, w.now)
		}
		w.pools, errs = append(w.pools, pool), append(errs, pool.err)
	}
	if !slices.Contains(errs, nil) {
		return nil, errors.Join(errs...)
	}
	// The objects come after the images. A failover creates the PVC before it promotes the image, so the volume never
	// looks released.
	if err := w.readObjects(ctx); err != nil {
		return nil, err
	}
	w.peer.Claims = map[types.NamespacedName]*corev1.PersistentVolumeClaim{}
	for _, pool := range w.pools {
		if pool.err == nil {
			w.addPeerObjects(pool)
			pool.err = w.addDeletedPVs(ctx, pool)
		}
	}
	w.findVolumes()
	return w, nil
}

func (p *poolState) readLocal(ctx context.Context) error {
	var err error
	if p.localRecords, err = volume.ReadRecords(ctx, p.local, v1alpha1.RecordsObject); err != nil {
		return err
	}
	if p.cachedPeerRecords, err = volume.ReadRecords(ctx, p.local, v1alpha1.PeerRecordsObject); err != nil {
		return err
	}
	p.peerRecords = p.cachedPeerRecords
	if p.verifications, err = volume.ReadRecords(ctx, p.local, v1alpha1.VerificationsObject); err != nil {
		return err
	}
	return p.local.Cluster.Unreadable("list the images of pool "+p.local.PoolName, p.images.Update(ctx, p.local.Pool()))
}

func (p *poolState) readPeer(ctx context.Context, now time.Time) error {
	published, err := volume.ReadRecords(ctx, p.peer, v1alpha1.RecordsObject)
	if err != nil {
		return err
	}
	if p.peerVerifications, err = volume.ReadRecords(ctx, p.peer, v1alpha1.VerificationsObject); err != nil {
		return err
	}
	if err := p.peerImages.Update(ctx, p.peer.Pool()); err != nil {
		return p.peer.Cluster.Unreadable("list the images of pool "+p.peer.PoolName, err)
	}
	if p.since.IsZero() {
		p.since = now
	} else if published[volume.AgentKey] != p.heartbeat {
		p.heard = now
	}
	p.heartbeat, p.peerRecords = published[volume.AgentKey], published
	return nil
}

func (w *round) readObjects(ctx context.Context) error {
	if err := w.local.Read(ctx, ""); err != nil {
		return err
	}
	// Another Ceph cluster can have a pool of the same name.
	w.local.Classes = volume.Filter(w.local.Classes,
		func(class storagev1.StorageClass) bool { return class.Parameters["clusterID"] == w.Namespace })
	if _, err := w.local.Namespace(ctx, w.Namespace); err != nil {
		return err
	}
	var err error
	w.mirrorRestarted, err = w.pools[0].local.RbdMirror().LastRestart(ctx)
	return err
}

// addPeerObjects gives the peer's inventory the PersistentVolumes and PVCs that its records describe. It only takes a
// record for an image that really is mirrored to this pool.
func (w *round) addPeerObjects(pool *poolState) {
	for name, entry := range pool.images.Entries() {
		record := pool.peerRecords.Volume(name, entry.Image.Mirroring.GlobalID)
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
		w.peer.Volumes = append(w.peer.Volumes, *pv)
		if claim := pvc.FormerClaim(pv); record.Released == nil {
			claim.ResourceVersion = "1"
			w.peer.Claims[client.ObjectKeyFromObject(claim)] = claim
		}
	}
}

// addDeletedPVs gives the local inventory the former PersistentVolume of each protected primary image that has none.
func (w *round) addDeletedPVs(ctx context.Context, pool *poolState) error {
	known := sets.New[volume.Location]()
	for i := range w.local.Volumes {
		l, _ := volume.Locate(&w.local.Volumes[i])
		known.Insert(l)
	}
	for name, entry := range pool.images.Entries() {
		at := pool.local.Location
		at.ImageName = name
		if known.Has(at) || !entry.Image.IsPrimary() {
			continue
		}
		pv := pool.localRecords.Volume(name, entry.Image.Mirroring.GlobalID).DecodePV(at.Spec())
		if pv == nil {
			var err error
			if pv, err = volume.StoredPV(ctx, pool.local, rbd.MirroredImage{Name: name, IsPrimary: true}); err != nil {
				return err
			}
		}
		if pv != nil {
			// The metadata can be from the other cluster.
			pv.Spec.CSI.VolumeAttributes["clusterID"] = w.Namespace
			w.local.Volumes = append(w.local.Volumes, *pv)
		}
	}
	return nil
}

// findVolumes pairs the objects of both clusters, and gives each side its image.
func (w *round) findVolumes() {
	found := volume.Match(pvc.Selection{}, w.local, w.peer)
	slices.SortStableFunc(found, func(a, b *volume.Volume) int { return strings.Compare(a.Label, b.Label) })
	for _, v := range found {
		t := &agentVolume{Volume: v, status: newStatus(v)}
		w.volumes = append(w.volumes, t)
		known := v.From
		if known.PV == nil {
			known = v.To
		}
		if v.Reason != nil || w.poolOf(known) == nil {
			continue
		}
		t.pool = w.poolOf(known)
		at := volume.Location{RookNamespace: w.Namespace, PoolName: known.PoolName, ImageName: known.ImageName}
		v.From.Location, v.To.Location = at, at
		v.From.Image = t.pool.images.Entries()[at.ImageName].Image
		// If the peer doesn't answer, this is the image as it was last seen.
		v.To.Image = t.pool.peerImages.Entries()[at.ImageName].Image
	}
	names, namespaces := volume.ProtectedClaims(w.local, w.peer)
	for _, t := range w.volumes {
		t.LacksCopy = namespaces.Has(t.Key.Namespace)
		t.isIgnored = t.From.PV == nil && t.To.PV == nil && names.Has(t.Key)
	}
	maps.DeleteFunc(w.refusals, func(_ string, r refusal) bool { return w.now.Sub(r.at) > time.Hour })
}
