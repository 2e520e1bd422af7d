package agent

import (
	"maps"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkpoint returns the checkpoint of an image's unfinished verification, or nil. It comes from the cluster where the
// image is primary, or from this agent's copy while that cluster doesn't answer.
func (p *poolState) checkpoint(image string) *records.Checkpoint {
	local, peer := p.images.Entries()[image].Image, p.peerImages.Entries()[image].Image
	stored := p.verifications
	if !local.IsPrimary() && p.peerErr == nil {
		stored = p.peerVerifications
	}
	text := stored[records.Checkpoints.Prefix+image]
	if text == "" || !local.Exists() {
		return nil
	}
	pair := volume.Pair{From: &volume.Side{Image: local}, To: &volume.Side{Image: peer}}
	return records.ValidCheckpoint(records.Checkpoints.Lookup(stored, image), findVerification(stored, image, pair),
		pair, time.Now())
}

// updateCheckpoints removes the checkpoints that no longer apply from the records of VerificationsObject, and adds
// those of the other agent. It never changes one of this agent's own, because a verification can be writing it.
func (p *poolState) updateCheckpoints(wanted records.Omap) {
	maps.DeleteFunc(wanted, func(key, _ string) bool {
		image, isCheckpoint := strings.CutPrefix(key, records.Checkpoints.Prefix)
		return isCheckpoint && p.images.Entries()[image].Err == nil && p.checkpoint(image) == nil
	})
	for image, entry := range p.images.Entries() {
		if c := p.checkpoint(image); c != nil && !entry.Image.IsPrimary() {
			wanted[records.Checkpoints.Prefix+image] = pvc.Encode(c)
		}
	}
}
