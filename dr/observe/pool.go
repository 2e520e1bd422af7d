package observe

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// PoolInfo returns the mirroring mode and the peers of the side's pool, which it only reads once. A pool that doesn't
// exist counts as not mirrored.
func PoolInfo(ctx context.Context, s *volume.Side) (rbd.MirrorPool, error) {
	return Once(s, "info of "+s.PoolName, func() (rbd.MirrorPool, error) {
		info, err := s.Pool().MirrorInfo(ctx)
		return info, s.Cluster.Unreadable("ask Ceph", err)
	})
}

// Preflight returns the result of rbd.RunPreflight, which it only runs once for each Ceph cluster.
func Preflight(ctx context.Context, s *volume.Side) (rbd.Preflight, error) {
	return Once(s, "preflight", func() (rbd.Preflight, error) { return rbd.RunPreflight(ctx, s.Pool().Call) })
}

// CephVersions returns the Versions of the Preflight, or nil and its error.
func CephVersions(ctx context.Context, s *volume.Side) ([]rbd.Version, error) {
	found, err := Preflight(ctx, s)
	if err != nil {
		return nil, err
	}
	return found.Versions(), nil
}

// PoolID returns Ceph's ID of the side's pool, which it only reads once. It refuses a pool that doesn't exist.
func PoolID(ctx context.Context, s *volume.Side) (int64, error) {
	return Once(s, "ID of "+s.PoolName, func() (int64, error) {
		id, err := s.Pool().ID(ctx)
		if rbd.HasNumber(err, rbd.NotFound) {
			return 0, obstacle.Refuse("%s has no pool %s: create it, and run connect", s.Cluster.Name, s.PoolName)
		}
		return id, s.Cluster.Unreadable("ask Ceph", err)
	})
}

// readPool is like PoolInfo, but refuses a pool that doesn't mirror individual images, or whose peers all have the
// wrong direction.
func readPool(ctx context.Context, s *volume.Side, wrongDirection string) (rbd.MirrorPool, error) {
	pool, err := PoolInfo(ctx, s)
	if err != nil {
		return pool, err
	}
	if pool.Mode != "image" {
		return pool, obstacle.Refuse("pool %s in %s has the mirroring mode %s, but these commands need image mode. "+
			"Check spec.mirroring of the CephBlockPool",
			s.PoolName, s.Cluster.Name, pool.Mode)
	}
	if !slices.ContainsFunc(pool.Peers, func(p rbd.MirrorPeer) bool { return p.Direction != wrongDirection }) {
		return pool, obstacle.Refuse("pool %s in %s has no peer for this direction: run connect", s.PoolName,
			s.Cluster.Name)
	}
	return pool, nil
}

// CheckReceives refuses a pool that gets no data from a peer.
func CheckReceives(ctx context.Context, s *volume.Side) error {
	_, err := readPool(ctx, s, rbd.OnlySends)
	return err
}

// CheckPools refuses pools that don't mirror from the first cluster to the second. Ceph sends the data to the pool's
// peer, no matter which cluster the user has named.
func CheckPools(ctx context.Context, p volume.Pair) error {
	if err := CheckWayOpen(ctx, p); err != nil {
		return err
	}
	sender, err := readPool(ctx, p.From, rbd.OnlyReceives)
	if err != nil {
		return err
	}
	receiver, err := readPool(ctx, p.To, rbd.OnlySends)
	if err != nil {
		return err
	}
	// One entry is enough, because the other pool can still list a site under its former name.
	if sender.Lists(receiver) || receiver.Lists(sender) {
		return nil
	}
	hasConnected := func(peer rbd.MirrorPeer) bool { return peer.MirrorUUID != "" }
	isAgent := p.From.Cluster.IsReadOnly || p.To.Cluster.IsReadOnly
	if isAgent && !slices.ContainsFunc(sender.Peers, hasConnected) {
		// The volume agent can't compare the names of the sites, so it doesn't know who the peer is.
		return obstacle.Refuse("rbd-mirror in %s has never connected to pool %s in %s. Check that it is running, and "+
			"run connect", p.To.Cluster.Name, p.From.PoolName, p.From.Cluster.Name)
	}
	return otherPeerError(p.From, p.To.Cluster.Name)
}

// daemonStateLifetime is how long the volumes of a command share one reading of rbd-mirror's pods.
const daemonStateLifetime = 10 * time.Second

// DaemonState returns whether rbd-mirror runs in the side's cluster. That is unknown for the peer of the volume agent,
// and if the pods can't be listed. The state only explains what Ceph shows, so such a failure isn't an error.
func DaemonState(ctx context.Context, s *volume.Side) rbdmirror.State {
	if s.Cluster.IsReadOnly || s.Cluster.Err != nil {
		return rbdmirror.Unknown
	}
	period := time.Now().Truncate(daemonStateLifetime).Format(time.RFC3339)
	state, _ := Once(s, "state of rbd-mirror at "+period,
		func() (rbdmirror.State, error) { return s.RbdMirror().State(ctx) })
	return state
}

// Schedule returns the snapshot schedule that applies to the image. The schedules are only read once, so the result
// doesn't include the command's own changes.
func Schedule(ctx context.Context, s *volume.Side) (rbd.Schedule, error) {
	byImage, err := Once(s, "schedules", func() (map[string][]rbd.Schedule, error) {
		all, err := s.Pool().Schedules(ctx)
		return volume.GroupBy(all, func(one rbd.Schedule) string { return one.Image }),
			s.Cluster.Unreadable("ask Ceph", err)
	})
	own, inherited := byImage[s.ImageName], byImage["-"]
	found := rbd.ScheduleFor(slices.Concat(own, inherited), s.PoolName, s.ImageName)
	if err != nil || found.Image != s.ImageName || !slices.ContainsFunc(found.Items, rbd.ScheduleItem.MayBeFallback) {
		return found, err
	}
	// The agent writes this record before the schedule, so it has to be read afterwards.
	last, err := LastSet(ctx, s)
	found.SetsEvery, found.AwaySince = last.Interval, last.AwaySince
	return found, err
}

// CurrentInterval is like Interval, but also considers the schedule that applies to the image. Use it for an image that
// was already primary, because an admin may have chosen a shorter interval for it.
func CurrentInterval(ctx context.Context, s *volume.Side) rbd.Interval {
	// The mgr has the schedules, and its failure is no reason to stop a failover.
	current, err := Schedule(ctx, s)
	if err != nil {
		return s.Interval()
	}
	return s.Interval(current.Chosen())
}

// IntervalToKeep returns the snapshot interval that a volume should keep when it changes clusters: that of the sending
// image if it is still primary, and otherwise the one that is recorded on the receiving side.
func IntervalToKeep(ctx context.Context, p volume.Pair) rbd.Interval {
	if !p.From.Image.IsPrimary() {
		return p.To.Interval()
	}
	return CurrentInterval(ctx, p.From)
}

// LastRestart returns when the rbd-mirror of the side's cluster last started or was killed, which it only reads once.
func LastRestart(ctx context.Context, s *volume.Side) (time.Time, error) {
	return Once(s, "last restart", func() (time.Time, error) { return s.RbdMirror().LastRestart(ctx) })
}
