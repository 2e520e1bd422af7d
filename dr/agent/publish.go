package agent

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// publish writes the agent's records into a pool, and keeps what the peer has published there.
func (w *round) publish(ctx context.Context, pool *poolState) error {
	if pool.err != nil {
		return nil //nolint:nilerr // The round has already reported that it couldn't read the pool.
	}
	err := volume.StoreRecords(ctx, pool.local, v1alpha1.RecordsObject, pool.localRecords, w.ownRecords(pool))
	if err != nil {
		return err
	}
	// The heartbeat comes last, so that the peer doesn't take the records from before an outage for current ones.
	heartbeat := volume.AgentRecord{Time: w.now.UTC(), MirrorRestarted: w.mirrorRestarted}
	if earlier := pool.localRecords.Agent(); earlier.MirrorRestarted.After(heartbeat.MirrorRestarted) {
		heartbeat.MirrorRestarted = earlier.MirrorRestarted
	}
	err = volume.StoreRecords(ctx, pool.local, v1alpha1.RecordsObject, nil,
		volume.Records{volume.AgentKey: volume.Encode(heartbeat)})
	if err != nil || pool.peerErr != nil {
		return err
	}
	if pool.isPeerAgentAlive(w.now) {
		err = volume.StoreRecords(ctx, pool.local, v1alpha1.PeerRecordsObject, pool.cachedPeerRecords.AboutVolumes(),
			pool.peerRecords.AboutVolumes())
	}
	return errors.Join(err, volume.StoreRecords(ctx, pool.local, v1alpha1.VerificationsObject, pool.verifications,
		w.newestVerifications(pool)))
}

// ownRecords returns the records that a pool should have, with the heartbeat that it has now.
func (w *round) ownRecords(pool *poolState) volume.Records {
	wanted := volume.Records{volume.AgentKey: pool.localRecords[volume.AgentKey]}
	for name, entry := range pool.images.Entries() {
		if entry.Err != nil {
			wanted[volume.VolumeKeyPrefix+name] = pool.localRecords[volume.VolumeKeyPrefix+name]
		} else if err := pool.rejected[name]; err != nil {
			wanted[volume.VolumeKeyPrefix+name] = volume.Encode(
				volume.VolumeRecord{GlobalID: entry.Image.Mirroring.GlobalID, Problem: err.Error()})
		}
	}
	var missing []*corev1.PersistentVolumeClaim
	for _, t := range w.volumes {
		if t.isIgnored {
			continue
		}
		if t.pool == pool && t.status.Role != NoRole {
			wanted[volume.VolumeKeyPrefix+t.From.ImageName] = volume.Encode(t.record())
		}
		isUncopied := t.status.State == status.Unprotected || t.status.Role != StandbyRole && t.isWaiting
		if isUncopied && t.From.HasClaim() {
			missing = append(missing, t.From.Claim)
		}
	}
	return wanted.WithMissingClaims("", missing)
}

// record returns what the peer should know about a mirrored volume.
func (t *agentVolume) record() volume.VolumeRecord {
	s := t.From
	record := volume.VolumeRecord{GlobalID: s.Image.Mirroring.GlobalID}
	if t.status.Role == PrimaryRole {
		record.PV, record.Released = json.RawMessage(s.Encode()), t.Release
		record.ForcedFailover = s.PV.Annotations[v1alpha1.ForcedFailoverAnnotation]
		return record
	}
	record.Problem = strings.Join(slices.Concat(t.status.Problems, t.status.Unknown), ". ")
	record.HasStandby = record.Problem == "" && s.HasPV() && s.IsMarked() && !s.IsRetired()
	return record
}

// newestVerifications returns the pool's results with the newer ones that the other agent has found.
func (w *round) newestVerifications(pool *poolState) volume.Records {
	wanted := volume.Records{}
	maps.Copy(wanted, pool.verifications)
	for _, t := range w.volumes {
		if t.pool != pool || t.status.Role != StandbyRole {
			continue
		}
		if record := pool.lastVerification(t, w.now); record != nil {
			wanted[t.From.ImageName] = volume.Encode(record)
		}
	}
	return wanted
}

// findVerification returns the record of an image in the omap of VerificationsObject, if it is about the images of the
// pair that are known.
func findVerification(r volume.Records, image string, p volume.Pair) *volume.VerificationRecord {
	record := &volume.VerificationRecord{}
	known := volume.Filter(p.Sides(), func(s *volume.Side) bool { return s.Image.Exists() })
	if json.Unmarshal([]byte(r[image]), record) != nil || !record.AppliesTo(known) {
		return nil
	}
	return record
}

// maxClockSkew is how far in the future the time of a verification may be. A later one would put off the next.
const maxClockSkew = time.Hour

// lastVerification returns the newest result for a volume, or nil. Only the standby takes the other agent's word for
// it, because the primary's agent does the verifying.
func (p *poolState) lastVerification(t *agentVolume, now time.Time) *volume.VerificationRecord {
	sources := []volume.Records{p.verifications}
	if t.status.Role == StandbyRole {
		sources = append(sources, p.peerVerifications)
	}
	var newest *volume.VerificationRecord
	for _, stored := range sources {
		record := findVerification(stored, t.From.ImageName, t.Pair)
		if record != nil && record.Time.Sub(now) < maxClockSkew && (newest == nil || record.Time.After(newest.Time)) {
			newest = record
		}
	}
	return newest
}
