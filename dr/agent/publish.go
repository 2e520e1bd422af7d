package agent

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// publish tells the admission policy, the other agent and the verification what the round has found, and returns that.
func (r *round) publish(ctx context.Context) Report {
	var report Report
	for _, v := range r.volumes {
		if v.action != ignore {
			v.assessment = r.assess(v)
			report.Volumes = append(report.Volumes, v.status)
		}
	}
	report.Err = r.guardStandbyClaims(ctx)
	for _, pool := range r.pools {
		report.PeerErr = errors.Join(report.PeerErr, pool.peerErr)
		report.Err = errors.Join(report.Err, pool.err, r.writeRecords(ctx, pool))
	}
	r.queueVerifications()
	return report
}

// writeRecords writes the agent's records into a pool, and keeps what the peer has published there.
func (r *round) writeRecords(ctx context.Context, pool *poolState) error {
	if pool.err != nil {
		return nil //nolint:nilerr // The round has already reported that it couldn't read the pool.
	}
	err := records.UpdateOmap(ctx, pool.local, v1alpha1.RecordsObject, pool.localRecords, r.ownRecords(pool))
	if err != nil {
		return err
	}
	// The heartbeat comes last, so that the peer doesn't take the records from before an outage for current ones.
	heartbeat := records.Heartbeat{
		Time: r.now.UTC(), MirrorRestarted: r.localMirrorRestarted(pool), MirrorState: r.mirrorState,
	}
	err = records.UpdateOmap(ctx, pool.local, v1alpha1.RecordsObject, nil,
		records.Omap{records.Heartbeats.Prefix: pvc.Encode(heartbeat)})
	if err != nil || pool.peerErr != nil {
		return err
	}
	if pool.isPeerAgentAlive(r.now) {
		err = records.UpdateOmap(ctx, pool.local, v1alpha1.PeerRecordsObject,
			records.AboutVolumes(pool.cachedPeerRecords),
			records.AboutVolumes(pool.peerRecords))
	}
	return errors.Join(err, records.UpdateOmap(ctx, pool.local, v1alpha1.VerificationsObject, pool.verifications,
		r.newestVerifications(pool)))
}

// ownRecords returns the records that a pool should have, with the heartbeat that it has now.
func (r *round) ownRecords(pool *poolState) records.Omap {
	wanted := records.Omap{records.Heartbeats.Prefix: pool.localRecords[records.Heartbeats.Prefix]}
	for name, entry := range pool.images.Entries() {
		if entry.Err != nil {
			wanted[records.Images.Prefix+name] = pool.localRecords[records.Images.Prefix+name]
		} else if err := pool.rejected[name]; err != nil {
			wanted[records.Images.Prefix+name] = pvc.Encode(
				records.Image{GlobalID: entry.Image.Mirroring.GlobalID, Problem: err.Error()})
		}
	}
	var missing []*corev1.PersistentVolumeClaim
	for _, v := range r.volumes {
		if v.action == ignore {
			continue
		}
		if v.pool == pool && v.role != NoRole {
			wanted[records.Images.Prefix+v.From.ImageName] = pvc.Encode(v.record())
		}
		awaitsStandby := v.role != StandbyRole && v.isUnfinished
		lacksCopy := v.status.State == status.Unprotected || v.status.State == status.NewClone || awaitsStandby
		if lacksCopy && v.From.HasClaim() {
			missing = append(missing, v.From.Claim)
		}
	}
	return records.WithMissingClaims(wanted, "", missing)
}

// record returns what the peer should know about a mirrored volume.
func (v *agentVolume) record() records.Image {
	s := v.From
	record := records.Image{GlobalID: s.Image.Mirroring.GlobalID}
	if v.role == PrimaryRole {
		record.PV = json.RawMessage(s.Encode())
		record.Released = v.Release
		record.ForcedFailover = s.PV.Annotations[v1alpha1.ForcedFailoverAnnotation]
		return record
	}
	// The other agent reads the state of the copy itself, so it only needs to know about the objects.
	var problems []string
	for _, err := range v.findings {
		problems = append(problems, err.Error())
	}
	record.Problem = strings.Join(problems, ". ")
	record.HasStandby = record.Problem == "" && s.HasPV() && s.IsMarked() && !s.IsMarkedReleased()
	if v.points.Problem != nil {
		record.PointsProblem = v.points.Problem.Error()
	}
	return record
}

// newestVerifications returns the pool's results with the newer ones that the other agent has found, and with the
// checkpoints that still apply.
func (r *round) newestVerifications(pool *poolState) records.Omap {
	wanted := records.Omap{}
	maps.Copy(wanted, pool.verifications)
	pool.updateCheckpoints(wanted)
	for _, v := range r.volumes {
		if v.pool != pool || v.role != StandbyRole {
			continue
		}
		if record := pool.lastVerification(v, r.now); record != nil {
			wanted[v.From.ImageName] = pvc.Encode(record)
		}
	}
	return wanted
}

// findVerification returns the record of an image in the omap of VerificationsObject, if it is about the images of the
// pair that are known.
func findVerification(r records.Omap, image string, p volume.Pair) *records.Verification {
	record := &records.Verification{}
	known := volume.Filter(p.Sides(), func(s *volume.Side) bool { return s.Image.Exists() })
	if json.Unmarshal([]byte(r[image]), record) != nil || !record.AppliesTo(known) {
		return nil
	}
	return record
}

// lastVerification returns the newest result for a volume, or nil. Only the standby takes the other agent's word for
// it, because the primary's agent does the verifying.
func (p *poolState) lastVerification(v *agentVolume, now time.Time) *records.Verification {
	sources := []records.Omap{p.verifications}
	if v.role == StandbyRole {
		sources = append(sources, p.peerVerifications)
	}
	var newest *records.Verification
	for _, stored := range sources {
		record := findVerification(stored, v.From.ImageName, v.Pair)
		if record == nil || record.AsOf().Sub(now) >= records.MaxClockSkew {
			continue
		}
		if newest == nil || !record.AsOf().Before(newest.AsOf()) {
			newest = record
		}
	}
	return newest
}
