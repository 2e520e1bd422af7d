package volume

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
)

// publish writes the agent's records into a pool, and keeps what the peer has published there.
func (w *round) publish(ctx context.Context, pool *poolState) error {
	if pool.err != nil {
		return nil //nolint:nilerr // The round has already reported that it couldn't read the pool.
	}
	err := storeRecords(ctx, pool.local, v1alpha1.RecordsObject, pool.own, w.ownRecords(pool))
	if err != nil {
		return err
	}
	// The heartbeat comes last, so that the peer doesn't take the records from before an outage for current ones.
	heartbeat := agentRecord{Time: w.now.UTC(), MirrorRestarted: w.mirrorRestarted}
	if earlier := pool.own.agent(); earlier.MirrorRestarted.After(heartbeat.MirrorRestarted) {
		heartbeat.MirrorRestarted = earlier.MirrorRestarted
	}
	err = storeRecords(ctx, pool.local, v1alpha1.RecordsObject, nil, records{agentKey: encode(heartbeat)})
	if err != nil || pool.peerErr != nil {
		return err
	}
	if pool.isPeerAgentAlive(w.now) {
		err = storeRecords(ctx, pool.local, v1alpha1.PeerRecordsObject, pool.kept.aboutVolumes(),
			pool.ofPeer.aboutVolumes())
	}
	return errors.Join(err, storeRecords(ctx, pool.local, v1alpha1.VerificationsObject, pool.verifications,
		w.newestVerifications(pool)))
}

// ownRecords returns the records that a pool should have, with the heartbeat that it has now.
func (w *round) ownRecords(pool *poolState) records {
	wanted := records{agentKey: pool.own[agentKey]}
	for name, entry := range pool.images.Entries() {
		if entry.Err != nil {
			wanted[volumeKeyPrefix+name] = pool.own[volumeKeyPrefix+name]
		} else if err := pool.rejected[name]; err != nil {
			wanted[volumeKeyPrefix+name] = encode(
				volumeRecord{GlobalID: entry.Image.Mirroring.GlobalID, Problem: err.Error()})
		}
	}
	var missing []*corev1.PersistentVolumeClaim
	for _, t := range w.volumes {
		if t.isIgnored {
			continue
		}
		if t.pool == pool && t.status.Role != NoRole {
			wanted[volumeKeyPrefix+t.from.imageName] = encode(t.record())
		}
		isUncopied := t.status.State == Unprotected || t.status.Role != StandbyRole && t.isWaiting
		if isUncopied && t.from.HasClaim() {
			missing = append(missing, t.from.Claim)
		}
	}
	return wanted.withMissingClaims("", missing)
}

// record returns what the peer should know about a mirrored volume.
func (t *tended) record() volumeRecord {
	s := t.from
	record := volumeRecord{GlobalID: s.image.Mirroring.GlobalID}
	if t.status.Role == PrimaryRole {
		record.PV, record.Released = json.RawMessage(s.Encode()), t.release
		record.ForcedFailover = s.PV.Annotations[v1alpha1.ForcedFailoverAnnotation]
		return record
	}
	record.Problem = strings.Join(slices.Concat(t.status.Problems, t.status.Unknown), ". ")
	record.HasStandby = record.Problem == "" && s.HasPV() && s.IsMarked() && !s.IsRetired()
	return record
}

// newestVerifications returns the pool's results with the newer ones that the other agent has found.
func (w *round) newestVerifications(pool *poolState) records {
	wanted := records{}
	maps.Copy(wanted, pool.verifications)
	for _, t := range w.volumes {
		if t.pool != pool || t.status.Role != StandbyRole {
			continue
		}
		if record := pool.lastVerification(t, w.now); record != nil {
			wanted[t.from.imageName] = encode(record)
		}
	}
	return wanted
}

// findVerification returns the record of an image in the omap of VerificationsObject, if it is about the images of the pair
// that are known.
func findVerification(r records, image string, p pair) *verificationRecord {
	record := &verificationRecord{}
	known := filter(p.sides(), func(s *side) bool { return s.image.Exists() })
	if json.Unmarshal([]byte(r[image]), record) != nil || !record.appliesTo(known) {
		return nil
	}
	return record
}

// maxClockSkew is how far in the future the time of a verification may be. A later one would put off the next.
const maxClockSkew = time.Hour

// lastVerification returns the newest result for a volume, or nil. Only the standby takes the other agent's word for
// it, because the primary's agent does the verifying.
func (p *poolState) lastVerification(t *tended, now time.Time) *verificationRecord {
	sources := []records{p.verifications}
	if t.status.Role == StandbyRole {
		sources = append(sources, p.peerVerifications)
	}
	var newest *verificationRecord
	for _, stored := range sources {
		record := findVerification(stored, t.from.imageName, t.pair)
		if record != nil && record.Time.Sub(now) < maxClockSkew && (newest == nil || record.Time.After(newest.Time)) {
			newest = record
		}
	}
	return newest
}
