package observe

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// peerSilence is how long the records of the other agent count as current after its last heartbeat. Older ones would
// undo what a command has done in the meantime.
const peerSilence = 5 * time.Minute

// poolMemory is what a Watcher remembers about a pool between two rounds.
type poolMemory struct {
	images, peerImages rbd.Catalog
	// peerHeartbeat is the other agent's last record about itself, and heard is when that was seen to change. It is
	// zero until then, so the clocks of the two clusters don't have to agree.
	peerHeartbeat string
	heard         time.Time
	// since is when the watcher first read the other cluster's pool.
	since time.Time
}

// Pool is one of the volume agent's pools in both clusters, as one round has read it.
type Pool struct {
	*poolMemory
	// Local and Peer have no image.
	Local, Peer *volume.Side
	// Err and PeerErr say why the pool couldn't be read in one of the clusters.
	Err, PeerErr error
	// Heartbeat is the one that the agent is going to publish in this round.
	Heartbeat records.Heartbeat
	// Records are what the agent has published, and CachedPeerRecords is its copy of what the peer has published.
	Records, CachedPeerRecords records.Omap
	// PeerRecords are what the peer publishes now, or the cached ones if the peer doesn't answer.
	PeerRecords records.Omap
	// Oversized has the abridged entries of each local object that is too large, by the name of that object.
	Oversized map[string]records.Omap
	// Verifications has the local omap of records.Verifications.
	Verifications, peerVerifications records.Omap
	// Rejected says why a record of the peer can't be used, by the name of its image.
	Rejected map[string]error
}

// Images returns the mirrored images of the local pool by their names. The caller must not modify the map.
func (p *Pool) Images() map[string]rbd.CatalogEntry { return p.images.Entries() }

// PeerImages is like Images for the other cluster. If that doesn't answer, they are as they were last seen.
func (p *Pool) PeerImages() map[string]rbd.CatalogEntry { return p.peerImages.Entries() }

// IsPeerAgentAlive returns whether the peer's records are certain to be current.
func (p *Pool) IsPeerAgentAlive(now time.Time) bool {
	return p.PeerErr == nil && !p.heard.IsZero() && now.Sub(p.heard) < peerSilence
}

// isPeerAgentSilent returns whether the peer's records are certain to be outdated. After its own start, the agent needs
// a while to see the other one's heartbeat change, so until then it goes by the time in that heartbeat, if there is
// one.
func (p *Pool) isPeerAgentSilent(now, heartbeat time.Time) bool {
	if p.IsPeerAgentAlive(now) {
		return false
	}
	isOld := !heartbeat.IsZero() && now.Sub(heartbeat) > agentSilence
	return p.PeerErr != nil || isOld || now.Sub(p.since) >= peerSilence
}

func (p *Pool) readLocal(ctx context.Context) error {
	var err error
	if p.Records, err = p.readRecords(ctx, records.Images.Object); err != nil {
		return err
	}
	if p.CachedPeerRecords, err = p.readRecords(ctx, records.PeerImages.Object); err != nil {
		return err
	}
	p.PeerRecords = p.CachedPeerRecords
	if err := p.images.Update(ctx, p.Local.Pool()); err != nil {
		return p.Local.Cluster.Unreadable("list the images of pool "+p.Local.PoolName, err)
	}
	// This object has the records.Remaps. In this order, an image whose settings have just changed has its record.
	p.Verifications, err = Omap(ctx, p.Local, records.Verifications.Object)
	return err
}

func (p *Pool) readRecords(ctx context.Context, object string) (records.Omap, error) {
	found, err := readObject(ctx, p.Local, object)
	if found.IsAbridged {
		p.Oversized[object] = found.Entries
	}
	return found.Entries, err
}

func (p *Pool) readPeer(ctx context.Context, now time.Time) error {
	published, err := Omap(ctx, p.Peer, records.Images.Object)
	if err != nil {
		return err
	}
	if p.peerVerifications, err = Omap(ctx, p.Peer, records.Verifications.Object); err != nil {
		return err
	}
	if err := p.peerImages.Update(ctx, p.Peer.Pool()); err != nil {
		return p.Peer.Cluster.Unreadable("list the images of pool "+p.Peer.PoolName, err)
	}
	heartbeat := published[records.Heartbeats.Prefix]
	if p.since.IsZero() {
		p.since = now
	} else if heartbeat != p.peerHeartbeat {
		p.heard = now
	}
	p.peerHeartbeat = heartbeat
	p.PeerRecords = published
	return nil
}

// image returns the image of a side from the listed ones. If it isn't among them and mayAsk is true, it asks Ceph once.
func (p *Pool) image(ctx context.Context, s *volume.Side, mayAsk bool) (rbd.Image, error) {
	listed := p.Images()
	if s.Cluster.IsReadOnly {
		listed = p.PeerImages()
	}
	entry, isListed := listed[s.ImageName]
	if !isListed && mayAsk {
		entry.Image, entry.Err = Once(s, "image "+s.Spec(),
			func() (rbd.Image, error) { return s.Pool().Find(ctx, s.ImageName) })
	}
	return entry.Image, s.Cluster.Unreadable("ask Ceph", entry.Err)
}

// addPeerObjects gives the peer's inventory the PersistentVolumes and PVCs that its records describe. It only takes a
// record for an image that really is mirrored to this pool.
func (p *Pool) addPeerObjects() {
	peer := p.Peer.Cluster
	for name, entry := range p.Images() {
		record := records.ImageIn(p.PeerRecords, name, entry.Image.Mirroring.GlobalID)
		described := record.DecodePV(p.Local.PoolName + "/" + name)
		if described == nil || !entry.Image.IsMirrored() {
			continue
		}
		pv, err := pvc.Distrust(described, entry.Image.Size)
		if err != nil {
			p.Rejected[name] = err
			continue
		}
		// With a resource version, the objects count as existing.
		pv.ResourceVersion = "1"
		peer.Volumes = append(peer.Volumes, *pv)
		if claim := pvc.FormerClaim(pv); record.Released == nil {
			claim.ResourceVersion = "1"
			peer.Claims[client.ObjectKeyFromObject(claim)] = claim
		}
	}
}

// addDeletedPVs gives the local inventory the former PersistentVolume of each protected primary image that has none.
func (p *Pool) addDeletedPVs(ctx context.Context) error {
	local := p.Local.Cluster
	known := sets.New[volume.Location]()
	for i := range local.Volumes {
		l, _ := volume.Locate(&local.Volumes[i])
		known.Insert(l)
	}
	for name, entry := range p.Images() {
		at := p.Local.Location
		at.ImageName = name
		if known.Has(at) || !entry.Image.IsPrimary() {
			continue
		}
		pv := records.ImageIn(p.Records, name, entry.Image.Mirroring.GlobalID).DecodePV(at.Spec())
		if pv == nil {
			var err error
			if pv, err = StoredPV(ctx, p.Local, rbd.MirroredImage{Name: name, IsPrimary: true}); err != nil {
				return err
			}
		}
		if pv != nil {
			// The metadata can be from the other cluster.
			pv.Spec.CSI.VolumeAttributes["clusterID"] = at.RookNamespace
			local.Volumes = append(local.Volumes, *pv)
		}
	}
	return nil
}

// IsPeerRecordCurrent returns whether the side To of a volume comes from a current record of a primary image. An
// outdated record would undo what a command has done in the meantime.
func (p *Pool) IsPeerRecordCurrent(sides volume.Pair, now time.Time) bool {
	return p.IsPeerAgentAlive(now) && sides.To.PV != nil && sides.To.Image.IsPrimary()
}

// findRelease is like volume.Pair.FindRelease, for a mirrored volume whose side To comes from the peer's records.
func (p *Pool) findRelease(sides volume.Pair, now time.Time) *pvc.Release {
	s := sides.From
	switch {
	case s.Image.IsPrimary() && s.Binding() == pvc.Claimed:
		return nil
	case s.Image.IsPrimary():
		return s.Release(records.ImageIn(p.Records, s.ImageName, s.Image.Mirroring.GlobalID).Released, now)
	case p.IsPeerRecordCurrent(sides, now) || !s.HasPV():
		return sides.To.RecordedRelease()
	}
	return s.RecordedRelease()
}

// Checkpoint returns the valid checkpoint of one of the listed images, or nil.
func (p *Pool) Checkpoint(image string, now time.Time) *records.Checkpoint {
	at := volume.Location{ImageName: image}
	local := &volume.Side{Location: at, Image: p.Images()[image].Image}
	peer := &volume.Side{Location: at, Image: p.PeerImages()[image].Image}
	if !local.Image.Exists() {
		return nil
	}
	stored := map[*volume.Side]records.Omap{local: p.Verifications}
	if p.PeerErr == nil {
		stored[peer] = p.peerVerifications
	}
	_, checkpoint := records.VerificationsIn(stored, volume.Pair{From: local, To: peer}, now)
	return checkpoint
}
