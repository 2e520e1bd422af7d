package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// publish tells the other agent and the verification what the round has found, and returns that.
func (r *round) publish(ctx context.Context) Report {
	var report Report
	for _, v := range r.volumes {
		report.Volumes = append(report.Volumes, v.status)
	}
	report.Undecided = map[string]int{}
	for _, v := range r.undecided() {
		if !v.IsNewClone(r.now) {
			report.Undecided[v.Key.Namespace]++
		}
	}
	report.LastRehearsals, report.Err = r.readLastRehearsals(ctx)
	for _, pool := range r.reading.Pools {
		report.PeerErr = errors.Join(report.PeerErr, pool.PeerErr)
		report.Err = errors.Join(report.Err, pool.Err, r.writeRecords(ctx, pool))
	}
	r.queueVerifications()
	return report
}

// undecided returns the PVCs without a copy in the namespaces about which nobody has decided. They aren't among the
// round's volumes, so that each namespace gets one alert, and its PVCs don't get Events.
func (r *round) undecided() []*volume.Volume {
	return volume.Filter(r.reading.Volumes,
		func(v *volume.Volume) bool { return !isReported(v) && v.Need.IsUndecided() && v.LacksCopy() })
}

// writeRecords writes the agent's records into a pool, and keeps what the peer has published there.
func (r *round) writeRecords(ctx context.Context, pool *observe.Pool) error {
	if pool.Err != nil {
		return nil //nolint:nilerr // The round has already reported that it couldn't read the pool.
	}
	s := pool.Local
	for object, abridged := range pool.Oversized {
		r.Print("shorten the records in object " + object + " of pool " + s.PoolName + ", which are too large")
		if err := records.Abridge(ctx, s, object, abridged); err != nil {
			return err
		}
	}
	if err := records.UpdateOmap(ctx, s, records.Images.Object, pool.Records, r.ownRecords(pool)); err != nil {
		return err
	}
	// The heartbeat comes last, so that the peer doesn't take the records from before an outage for current ones.
	if err := records.Heartbeats.Put(ctx, s, "", pool.Heartbeat.Limited()); err != nil {
		return s.Cluster.Unreadable("write the heartbeat to pool "+s.PoolName, err)
	}
	if pool.PeerErr != nil {
		return nil //nolint:nilerr // The round reports that separately.
	}

	var err error
	if pool.IsPeerAgentAlive(r.now) {
		err = records.UpdateOmap(ctx, s, records.PeerImages.Object, records.AboutVolumes(pool.CachedPeerRecords),
			records.Fit(records.AboutVolumes(pool.PeerRecords)))
	}
	return errors.Join(err,
		records.UpdateOmap(ctx, s, records.Verifications.Object, pool.Verifications, r.newestVerifications(pool)))
}

// ownRecords returns the records that a pool should have, with the heartbeat that it has now.
func (r *round) ownRecords(pool *observe.Pool) records.Omap {
	wanted := records.Heartbeats.Part(pool.Records)
	for name, entry := range pool.Images() {
		if key := records.Images.Prefix + name; entry.Err != nil {
			wanted[key] = pool.Records[key]
		} else if err := pool.Rejected[name]; err != nil {
			records.Images.Set(wanted, name,
				records.Image{GlobalID: entry.Image.Mirroring.GlobalID, Problem: err.Error()}.Limited())
		}
	}
	var missing []records.ImageClaim
	for _, v := range r.undecided() {
		missing = append(missing, records.ClaimOf(v.From))
	}
	for _, v := range r.volumes {
		hasLostCopy := v.From.HasPV() && v.seen.Sites[0].IsRead && v.seen.Directions()[0].AwaitsCopy()
		if isMirrored := v.role != NoRole || hasLostCopy; isMirrored && v.pool == pool {
			records.Images.Set(wanted, v.From.ImageName, v.record().Limited())
		}
		if v.From.HasClaim() && v.isMissingInPeer() {
			claim := observe.MissingClaim(v.From, v.Need)
			if v.role == NoRole {
				err := r.workOn(v).Err
				claim.Refusal, claim.Needs = messageOf(err), protect.SpaceNeedOf(err)
			}
			missing = append(missing, claim)
		}
	}
	return records.WithMissingClaims(wanted, "", missing)
}

// isMissingInPeer returns whether the other cluster may not know of the volume, so that a forced failover there has to
// be told that it can't recover the PVC.
func (v *agentVolume) isMissingInPeer() bool {
	if v.role == PrimaryRole && v.action == maintainPrimary {
		return !v.hasCompleteCopy() || !v.standby().Agent.Record.HasStandby
	}
	return v.LacksCopy()
}

// record returns what the peer should know about a mirrored volume.
func (v *agentVolume) record() records.Image {
	s := v.From
	record := records.Image{
		GlobalID:   cmp.Or(s.Image.Mirroring.GlobalID, v.To.Image.Mirroring.GlobalID),
		NotChecked: v.seen.Sites[0].NotChecked, Group: v.seen.Sites[0].Agent.Record.Group,
		Replay: v.seen.Sites[0].Replay,
	}
	// While the images change their roles, the objects are changing too, and a problem would be outdated by the time
	// the other agent reads it.
	if v.isSettled || v.role == NoRole {
		record.Problem = strings.Join(v.status.Own.Findings, ". ")
		record.IsUnknown = v.status.Own.IsUnknown
	}
	if v.role == PrimaryRole {
		record.PV = json.RawMessage(s.Encode())
		record.Released, record.FirstCopy = v.Release, v.firstCopy
		record.PrimarySince, record.RepairProblem = v.primarySince, v.seen.Sites[0].Agent.Record.RepairProblem
		record.ForcedFailover = s.PV.Annotations[v1alpha1.ForcedFailoverAnnotation]
		return record
	}
	record.HasStandby, record.PointLoss = v.status.Own.HasStandby, v.points.AfterPromotion
	record.PointsProblem, record.CannotKeepPoints = messageOf(v.points.Problem), points.IsUnable(v.points.Problem)
	return record
}

// newestVerifications returns the pool's results with the newer ones that the other agent has found, and with the
// checkpoints that still apply. It never changes one of this agent's own checkpoints, because a verification can be
// writing it.
func (r *round) newestVerifications(pool *observe.Pool) records.Omap {
	wanted := records.Omap{}
	maps.Copy(wanted, pool.Verifications)
	for key := range records.Checkpoints.Part(wanted) {
		image := strings.TrimPrefix(key, records.Checkpoints.Prefix)
		if pool.Images()[image].Err == nil && pool.Checkpoint(image, r.now) == nil {
			delete(wanted, key)
		}
	}
	for _, v := range r.volumes {
		if v.pool != pool || v.role != StandbyRole {
			continue
		}
		if record := v.seen.LastVerification; record != nil {
			records.Verifications.Set(wanted, v.From.ImageName, *record)
		}
		if c := v.seen.Checkpoint; c != nil {
			records.Checkpoints.Set(wanted, v.From.ImageName, *c)
		}
	}
	return wanted
}
