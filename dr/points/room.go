package points

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A pool's capacity or quota, divided by reserveDivisor, is the reserve that points must leave free.
const reserveDivisor = 10

// MaxPerPool is the number of points in a pool at which the agent takes no more. It reads all of their records in every
// round, so this limits its memory. It is enough for 2,000 volumes with 40 points each.
const MaxPerPool = 80_000

// Room is the space in a pool that holds the data of recovery points. All sizes are in bytes, before replication.
//
// Points can only hold on to data that exists, so the most that they can grow by is the used size of their volumes.
type Room struct {
	Cluster string `json:"cluster"`
	Pool    string `json:"pool"`
	Free    int64  `json:"freeBytes"`
	Reserve int64  `json:"reserveBytes"`
	// Stored is the pool's own data.
	Stored int64 `json:"storedBytes"`
	// Nearfull and Backfillfull are the values of Free below which Ceph says so of one of the pool's OSDs. The reserve
	// doesn't protect those, because other pools can fill them too.
	Nearfull     int64 `json:"nearfullBelowBytes,omitempty"`
	Backfillfull int64 `json:"backfillfullBelowBytes,omitempty"`
	// Used is the allocated size of the volumes that have points in the pool, unless all of those are expendable.
	Used int64 `json:"usedByVolumesBytes"`
}

// ReadRoom returns the room in the pool that has the data of a volume and its points, without Used. Each pool is read
// once.
func ReadRoom(ctx context.Context, s *volume.Side, existing List) (Room, error) {
	pool := dataPoolOf(s, existing)
	room, err := readSpace(ctx, s, pool)
	if err != nil {
		return room, err
	}
	osds, err := observe.Once(s, "fullness of "+pool,
		func() (rbd.Fullness, error) { return s.Pool().Fullness(ctx, pool) })
	room.Nearfull, room.Backfillfull = osds.FreeAt(osds.Nearfull, room.Free), osds.FreeAt(osds.Backfillfull, room.Free)
	return room, s.Cluster.Unreadable("read how full the OSDs are", err)
}

// readSpace is ReadRoom without the limits of the OSDs, which only the mgr knows. A recovery mustn't depend on that.
func readSpace(ctx context.Context, s *volume.Side, pool string) (Room, error) {
	space, err := observe.Once(s, "space for points in "+pool,
		func() (rbd.Space, error) { return s.Pool().FreeSpaceIn(ctx, pool) })
	return Room{
		Cluster: s.Cluster.Name, Pool: pool, Free: space.Available, Reserve: space.Capacity / reserveDivisor,
		Stored: max(0, space.Capacity-space.Available),
	}, s.Cluster.Unreadable("read the free space", err)
}

// dataPoolOf goes by the points if the image is gone.
func dataPoolOf(s *volume.Side, existing List) string {
	if !s.Image.Exists() && len(existing) > 0 {
		return cmp.Or(existing[len(existing)-1].DataPool, s.PoolName)
	}
	return cmp.Or(s.Image.DataPool, s.PoolName)
}

// Floor is the free space that work which nobody has asked for leaves alone.
func (r Room) Floor() int64 { return max(r.Reserve, r.Backfillfull) }

// IsNearfull returns whether one of the pool's OSDs is nearfull.
func (r Room) IsNearfull() bool { return r.Free < r.Nearfull }

// BeforeExpendable returns how much more the pool can store until all new points are expendable. It can be negative.
func (r Room) BeforeExpendable() int64 { return r.Free - r.Floor() - r.Used }

// BeforeDeletion returns how much more the pool can store until points are deleted early. It is negative beyond that.
func (r Room) BeforeDeletion() int64 { return r.Free - r.Reserve }

// String says how far the pool is from each of the two limits.
func (r Room) String() string {
	if r.IsNearfull() {
		return fmt.Sprintf("An OSD of pool %s in %s is nearfull, so only namespaces with the annotation %s get new "+
			"recovery points, and the expendable ones of the others are deleted early.", r.Pool, r.Cluster,
			v1alpha1.RecoveryPointsAnnotation)
	}
	return fmt.Sprintf("Pool %s in %s has room for %s more before all new recovery points are expendable, and for %s "+
		"before points are deleted early.", r.Pool, r.Cluster, volume.FormatBytes(max(0, r.BeforeExpendable())),
		volume.FormatBytes(max(0, r.Free-max(r.Reserve, r.Nearfull))))
}

// UsedSize returns the allocated size that the volume of these points had when the agent last took one. It is zero if
// all of them are expendable, because the agent keeps no room for those.
func (l List) UsedSize() int64 {
	if !slices.ContainsFunc(l, isGuaranteed) {
		return 0
	}
	return l.lastUsed()
}

func (l List) lastUsed() int64 {
	for _, p := range slices.Backward(l) {
		if isOfAgent(p) {
			return p.Used
		}
	}
	return 0
}

// ledger counts what the points need while a round takes new ones. It is safe for concurrent use.
type ledger struct {
	mu sync.Mutex
	// used is Room.Used by the data pool, and shares has what each volume adds to it.
	used   map[string]int64
	shares map[*subject]int64
	// counts has the number of points by the pool.
	counts map[string]int
}

func newLedger(subjects []*subject) *ledger {
	l := &ledger{used: map[string]int64{}, shares: map[*subject]int64{}, counts: map[string]int{}}
	for _, s := range subjects {
		l.counts[s.To.PoolName] += len(s.points)
		if s.To.Image.Exists() {
			l.shares[s] = s.points.UsedSize()
			l.used[dataPoolOf(s.To, s.points)] += l.shares[s]
		}
	}
	return l
}

// admission is the room that a batch of points has been given.
type admission struct {
	// used has the allocated size of each volume.
	used         []int64
	isExpendable bool
}

// admit measures the volumes of a batch, and books the room for their new points.
func (l *ledger) admit(ctx context.Context, batch []choice) (admission, error) {
	rooms, used := make([]Room, len(batch)), make([]int64, len(batch))
	errs := forEach(len(batch), func(i int) (err error) {
		s := batch[i].To
		if rooms[i], err = ReadRoom(ctx, s, batch[i].points); err != nil {
			return err
		}
		if err := rooms[i].checkTakes(batch[i].policy); err != nil {
			return err
		}
		space, err := s.Pool().Space(ctx, s.OpenName())
		used[i] = space.Used
		return s.Cluster.Unreadable("read its used size", err)
	})
	if err := cmp.Or(errs...); err != nil {
		return admission{}, err
	}
	return l.book(batch, rooms, used)
}

// book makes the points of a batch expendable, unless their pools would stay above their Floor if all volumes with
// guaranteed points were overwritten. It refuses them if a pool has too many. rooms and used have an element for each
// point.
func (l *ledger) book(batch []choice, rooms []Room, used []int64) (admission, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	added, growth := map[string]int{}, map[string]int64{}
	for i, c := range batch {
		pool := c.To.PoolName
		if added[pool]++; l.counts[pool]+added[pool] > MaxPerPool {
			return admission{}, obstacle.Refuse("no recovery point is taken, because pool %s already has %d of them, "+
				"and the limit is %d. Ask for fewer points with the annotation %s of some namespaces (%s)", pool,
				l.counts[pool], MaxPerPool, v1alpha1.RecoveryPointsAnnotation, Page+"#limits")
		}
		growth[rooms[i].Pool] += used[i] - l.shares[c.subject]
	}
	lacksRoom := func(r Room) bool {
		r.Used = l.used[r.Pool] + growth[r.Pool]
		return r.BeforeExpendable() < 0
	}
	isExpendable := slices.ContainsFunc(rooms, lacksRoom)
	for i, c := range batch {
		l.counts[c.To.PoolName]++
		if !isExpendable {
			l.used[rooms[i].Pool] += used[i] - l.shares[c.subject]
			l.shares[c.subject] = used[i]
		}
	}
	return admission{used: used, isExpendable: isExpendable}, nil
}

// checkTakes refuses a new point if the pool has less than its reserve free, and one that nobody has asked for if the
// pool is nearfull.
func (r Room) checkTakes(p Policy) error {
	switch {
	case r.BeforeDeletion() < 0:
	case r.IsNearfull() && p.Mode == Default:
		return obstacle.Refuse("no recovery point is taken, because an OSD of pool %s is nearfull. Add capacity, or "+
			"ask for points despite that with the annotation %s of the namespace (%s)", r.Pool,
			v1alpha1.RecoveryPointsAnnotation, Page+"#space")
	default:
		return nil
	}
	return obstacle.Refuse("no recovery point is taken, because pool %s has only %s free, which is less than its "+
		"reserve of %s. Add capacity, or ask for fewer points with the annotation %s of a namespace (%s)", r.Pool,
		volume.FormatBytes(r.Free), volume.FormatBytes(r.Reserve), v1alpha1.RecoveryPointsAnnotation, Page+"#space")
}
