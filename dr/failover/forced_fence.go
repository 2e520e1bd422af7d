package failover

import (
	"cmp"
	"context"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// fence gets rbd-mirror out of the way of promotions. It is safe for concurrent use.
//
// A promotion waits until the daemon has closed the image, and the daemon can wait for the lost cluster forever. A new
// daemon doesn't open any image until that cluster answers. Unlike stopping the daemon, restarting it leaves nothing to
// undo if the command is interrupted. The watches of the old process would last for another 30 seconds, or for as long
// as a lost node keeps it running, so it is blocklisted too.
//
// A restart can damage the copies that are being transferred, so it is only right if no peer answers, or if a promotion
// is stuck.
type fence struct {
	*run.Runner

	// turn has an element while a restart is under way, and protects restarted.
	turn chan struct{}
	// restarted has the time of the last restart, by the namespace of the Ceph cluster.
	restarted map[string]time.Time
}

func newFence(r *run.Runner) *fence {
	return &fence{Runner: r, turn: make(chan struct{}, 1), restarted: map[string]time.Time{}}
}

// blocker is the rbd-mirror of one Ceph cluster. It has a connection with an address of its own for each pool.
type blocker struct {
	// image is one of those that the daemon has open.
	image     *volume.Side
	addresses sets.Set[string]
}

// findBlockers returns the daemons that have one of the images open, by the namespaces of their Ceph clusters. It
// leaves out an image that it can't read, because the promotion reports that error. It doesn't use the Image of a side,
// which a step may be changing.
func findBlockers(ctx context.Context, images []*volume.Side) map[string]blocker {
	var mu sync.Mutex
	blockers := map[string]blocker{}
	_ = volume.ForEach(images, func(i *volume.Side) error {
		clients, err := i.Pool().Clients(ctx, i.ImageName)
		if rbd.HasNumber(err, rbd.NotFound) {
			clients, _ = i.Pool().Clients(ctx, rbd.HiddenName(i.ImageName))
		}
		mu.Lock()
		defer mu.Unlock()
		for _, c := range volume.Filter(clients, func(c rbd.Client) bool { return c.IsMirror }) {
			if _, isKnown := blockers[i.RookNamespace]; !isKnown {
				blockers[i.RookNamespace] = blocker{i, sets.New[string]()}
			}
			blockers[i.RookNamespace].addresses.Insert(c.Address)
		}
		return nil
	})
	return blockers
}

// restartOf returns when the command has last restarted the daemon of a side, or zero.
func (f *fence) restartOf(s *volume.Side) time.Time {
	f.turn <- struct{}{}
	defer func() { <-f.turn }()
	return f.restarted[s.RookNamespace]
}

// remove restarts and blocklists the daemons, but each at most once within promotionTimeout, however many promotions
// are stuck. It only warns of a failure, because the promotions may succeed all the same.
func (f *fence) remove(ctx context.Context, blockers map[string]blocker) {
	f.turn <- struct{}{}
	defer func() { <-f.turn }()
	for namespace, b := range blockers {
		if time.Since(f.restarted[namespace]) < promotionTimeout {
			continue
		}
		f.restarted[namespace] = time.Now()
		err := f.Change(ctx, b.image, "unblock the promotion by restarting rbd-mirror", func() error {
			f.recordRuns(ctx, b.image)
			return b.image.RbdMirror().Kill(ctx)
		})
		if addresses := sets.List(b.addresses); err == nil {
			err = f.Change(ctx, b.image, "blocklist the old rbd-mirror at "+strings.Join(addresses, ", "),
				func() error { return rbd.Blocklist(ctx, b.image.Pool().Call, addresses) })
		}
		if err != nil {
			f.Warn("%v", err)
		}
	}
}

// recordRuns notes in each pool of the side's Ceph cluster for how long its rbd-mirror has been running, so that the
// restart doesn't count against the volumes that fail over later.
func (f *fence) recordRuns(ctx context.Context, s *volume.Side) {
	for _, pool := range s.Cluster.Pools() {
		if pool.RookNamespace != s.RookNamespace {
			continue
		}
		if err := recordRun(ctx, pool); err != nil {
			f.Warn("this restart can raise doubts about the volumes in pool %s that fail over later: %v",
				pool.PoolName, err)
		}
	}
}

func recordRun(ctx context.Context, pool *volume.Side) error {
	const keptRuns = 8
	started, podsErr := pool.RbdMirror().LastRestart(ctx)
	heartbeat, _, heartbeatErr := records.Heartbeats.Get(ctx, pool, "")
	runs, _, err := records.FencedRuns.Get(ctx, pool, "")
	if err := cmp.Or(podsErr, heartbeatErr, err); err != nil {
		return err
	}
	if heartbeat.MirrorRestarted.After(started) {
		// The agent remembers a pod that is gone.
		started = heartbeat.MirrorRestarted
	}
	// The end is compared with the times of snapshots, and the user's own clock can be far off.
	now, err := rbd.Clock(ctx, pool.Pool().Call)
	if err != nil {
		return err
	}
	runs = append(runs, records.MirrorRun{Started: started, Ended: now})
	return records.FencedRuns.Put(ctx, pool, "", runs[max(0, len(runs)-keptRuns):])
}
