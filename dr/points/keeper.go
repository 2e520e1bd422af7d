package points

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Volume is what the agent has seen of a volume. Its side To is in the agent's cluster, whichever side is primary.
type Volume struct {
	volume.Pair

	// IsStandby is true if the volume should get points here, because it isn't primary and hasn't been released.
	IsStandby bool
	// IsFollowing is true if the standby also has a copy that follows its original, and both have just been read.
	IsFollowing bool
	// IsPrimary is true if the volume serves production in this cluster.
	IsPrimary bool
	// PrimarySince is when the agent first saw that.
	PrimarySince time.Time
	// Verification is the last result for the copy, or nil. IsVerified is true unless that has found damage, or a
	// resumed transfer still has to be compared.
	Verification *volume.Verification
	IsVerified   bool
	// Torn is as in records.Replay.
	Torn uint64
	// PeerImages are all mirrored images in the original's pool, by name. The volumes of a pool share them.
	PeerImages map[string]rbd.Image
	// Interval is the time between two mirror snapshots.
	Interval time.Duration
	// IsInGroup is true if it belongs to a consistency group.
	IsInGroup bool
	// Parts are the parts of sets that its copy holds.
	Parts []group.Part
	// NewestSet is the time of the newest whole set in the copies, or zero if its own has no part of that.
	NewestSet time.Time
	// IsMirroredBack is true if the volume is primary, and the other cluster has a complete copy that follows it.
	IsMirroredBack bool
}

// State is the result of a round for one volume.
type State struct {
	// Points are the finished points, from the oldest to the newest.
	Points []records.PointSummary
	// IsRequested is true if the volume should get points in this cluster, or its annotation is invalid.
	IsRequested bool
	// Problem says why those points aren't being taken. See IsUnable.
	Problem error
	// DeletedEarly says which points the agent has deleted for lack of space in the last hour. It is nil if none.
	DeletedEarly *EarlyDeletion
	// ExhaustedPool names the pool of the points if that is below its reserve, and the agent may delete nothing more.
	ExhaustedPool string
	// AfterPromotion is empty unless a promotion would cost the volume points, because its pool is short of space.
	AfterPromotion records.PointLoss
	// NewestSet is the time of the newest set that the copies or the points of the volume's group have, or zero.
	NewestSet time.Time
}

// Keeper takes and expires the points of one Ceph cluster. A new Keeper needs one transfer before it can take a point,
// and remembers nothing else that matters. It isn't safe for concurrent use.
type Keeper struct {
	// WithLock runs work with a runner that locks a volume before its first write.
	WithLock func(ctx context.Context, work func(context.Context, *run.Runner) error) error
	// Release is the oldest major release of Ceph among the daemons and the agent's library, or zero if it is unknown.
	Release int
	// FirstCopies are the copies that the other cluster can't begin for lack of space in this one.
	FirstCopies []records.SpaceNeed

	memories map[volume.Location]*memory
	// deletedEarly has the recent early deletions of each volume, and freeing the last one in each data pool.
	deletedEarly map[volume.Location]EarlyDeletion
	freeing      map[string]freeing
}

// memory is what a Keeper remembers about a volume that should get points.
type memory struct {
	baseline   baseline
	succession succession
	// requested is when the request is known to have begun, and ready when the next point could first have been taken.
	requested, ready time.Time
	// lastSet is the time of the newest set that has been seen, and lastUnverified the last round in which the copy
	// wasn't verified.
	lastSet, lastUnverified time.Time
	// triedSet is the last round that has tried to clone its part of a set.
	triedSet time.Time
	// err is why the last attempt has failed, and retry is the time of the next one.
	err   error
	retry time.Time
}

// subject is a volume during a round.
type subject struct {
	Volume

	policy    Policy
	policyErr error
	points    List
	// blocked says why no point can be taken at all. If that is because the records can't be read, points is empty.
	blocked error
	// memory is nil unless the volume should get points.
	memory *memory
	// exhaustedPool and afterPromotion are as in State.
	exhaustedPool  string
	afterPromotion records.PointLoss
	// keptSet is the newest whole set that its group has as points, or zero if it has no part of that.
	keptSet group.Set
}

// target is a point that is about to be changed.
type target struct {
	*subject

	point records.Point
}

// Round takes the points that are due, and deletes those that have expired. pools are the pools that could be read,
// and volumes are the volumes in them. It returns the state of each volume by its location, and the failures that don't
// keep points from being taken.
func (k *Keeper) Round(
	ctx context.Context, pools []*volume.Side, volumes []Volume, now time.Time,
) (map[volume.Location]State, error) {
	subjects, err := readSubjects(ctx, pools, volumes)
	if err != nil {
		return nil, err
	}
	k.remember(subjects, now)
	namespaces := groupBy(subjects, (*subject).namespace)
	for _, inNamespace := range namespaces {
		noteKeptSet(membersOf(inNamespace))
	}
	followCopies(ctx, subjects, now)
	for _, inNamespace := range namespaces {
		noteLastSet(membersOf(inNamespace))
	}
	err = errors.Join(
		k.takeAll(ctx, namespaces, newLedger(subjects), now),
		k.expire(ctx, namespaces, now),
		k.markAll(ctx, subjects),
		k.keepReserves(ctx, subjects, now))
	for _, inNamespace := range namespaces {
		if slices.ContainsFunc(inNamespace, (*subject).hasLostKeptSet) {
			noteKeptSet(membersOf(inNamespace))
		}
	}
	states := map[volume.Location]State{}
	for _, s := range subjects {
		state := s.state(now)
		if deletion, exists := k.deletedEarly[s.To.Location]; exists {
			state.DeletedEarly = &deletion
		}
		states[s.To.Location] = state
	}
	return states, err
}

func (s *subject) namespace() string { return s.To.Owner.Key.Namespace }

func (s *subject) canTake() bool { return s.memory != nil && s.IsFollowing && s.blocked == nil }

// readSubjects returns the volumes with their points, and a stand-in for each volume of which only points are left.
func readSubjects(ctx context.Context, pools []*volume.Side, volumes []Volume) ([]*subject, error) {
	var subjects []*subject
	for _, pool := range pools {
		stored, readErr := ReadPool(ctx, pool)
		inPool := volume.Filter(volumes, func(v Volume) bool { return v.To.PoolName == pool.PoolName })
		former := maps.Clone(stored.Points)
		for _, v := range inPool {
			delete(former, v.To.ImageName)
		}
		for _, image := range slices.Sorted(maps.Keys(former)) {
			inPool = append(inPool, formerVolume(pool, former[image][0]))
		}
		for _, v := range inPool {
			s := &subject{Volume: v, points: stored.Points[v.To.ImageName], blocked: readErr}
			namespace, err := pool.Cluster.Namespace(ctx, v.To.Owner.Key.Namespace)
			if err != nil {
				return nil, err
			}
			s.policy, s.policyErr = PolicyOf(namespace)
			subjects = append(subjects, s)
		}
	}
	return subjects, nil
}

func formerVolume(pool *volume.Side, p records.Point) Volume {
	v := &volume.Volume{From: pool.Cluster.EmptySide(), To: pool.Cluster.EmptySide()}
	v.To.Location = pool.Location
	v.To.ImageName = p.Volume
	v.Identify(types.NamespacedName{Namespace: p.Namespace, Name: p.Volume}, v.To.Spec())
	return Volume{Pair: v.Pair}
}

// remember gives each volume that should get points its memory, and forgets the others.
func (k *Keeper) remember(subjects []*subject, now time.Time) {
	earlier := k.memories
	k.memories = map[volume.Location]*memory{}
	for _, s := range subjects {
		if !s.IsStandby || !s.policy.TakesPoints() {
			continue
		}
		if s.memory = earlier[s.To.Location]; s.memory == nil {
			s.memory = &memory{}
			// After a restart of the agent, the existing points show how long the request has been open.
			hasOwnPoints := slices.ContainsFunc(s.points, func(p records.Point) bool { return !s.policy.spares(p) })
			if earlier != nil || !hasOwnPoints {
				s.memory.requested = now
			}
		}
		if !s.IsVerified {
			s.memory.lastUnverified = now
		}
		s.blocked = cmp.Or(checkRelease(k.Release), s.blocked)
		k.memories[s.To.Location] = s.memory
	}
}

// checkRelease refuses a major release of Ceph that can't keep points.
func checkRelease(release int) error {
	if release == 0 || release >= rbd.FirstCloningRelease {
		return nil
	}
	return unableError{obstacle.Refuse("Ceph %d can't clone its copy. Recovery points need Ceph %d or later in the "+
		"standby cluster and in the image of its volume agent", release, rbd.FirstCloningRelease)}
}

// followCopies notes what is new about the volumes that can get points.
func followCopies(ctx context.Context, subjects []*subject, now time.Time) {
	byPool := map[string]snapshotIDs{}
	var withoutBaseline []*subject
	for _, s := range volume.Filter(subjects, (*subject).canTake) {
		if byPool[s.To.PoolName] == nil {
			byPool[s.To.PoolName] = snapshotIDsOf(maps.Values(s.PeerImages))
		}
		s.memory.succession = s.memory.succession.advance(s.From.Image, byPool[s.To.PoolName])
		if s.memory.baseline.appliesTo(s.Volume) {
			s.memory.baseline.wasVerified = s.IsVerified
		} else {
			s.memory.baseline, withoutBaseline = baseline{}, append(withoutBaseline, s)
		}
		if _, isDue := s.dueCandidate(); isDue && s.memory.ready.IsZero() && !now.Before(s.memory.retry) {
			s.memory.ready = now
		}
	}
	forEach(len(withoutBaseline), func(i int) error {
		withoutBaseline[i].updateBaseline(ctx)
		return nil
	})
}

// updateBaseline notes the present state of a copy, unless it is still a first copy.
func (s *subject) updateBaseline(ctx context.Context) {
	s.memory.baseline = baseline{}
	i, err := observe.DescribeImage(ctx, s.To, s.To.PoolName, s.To.ImageName)
	if complete, _ := i.NewestComplete(); err == nil && complete.IsCompleteCopy() {
		s.memory.baseline = baseline{imageID: i.ID, newest: i.Newest(), wasVerified: s.IsVerified}
	}
}

// expire deletes the expired points.
func (k *Keeper) expire(ctx context.Context, namespaces [][]*subject, now time.Time) error {
	var expired []target
	for _, subjects := range namespaces {
		expired = append(expired, expiredIn(subjects, now)...)
	}
	_, err := k.deleteAll(ctx, expired)
	return err
}

// markAll marks the points that a failover has superseded, and those that may be damaged.
func (k *Keeper) markAll(ctx context.Context, subjects []*subject) error {
	needsMarks := func(s *subject) bool { return len(s.supersededParts()) > 0 || len(s.suspects()) > 0 }
	return sideBySide(volume.Filter(subjects, needsMarks), oneVolume, func(s *subject, _ time.Time) error {
		return errors.Join(
			k.rewrite(ctx, s.supersededParts(), "mark the set of %s as one from before the failover"),
			k.rewrite(ctx, s.suspects(), "mark the recovery point of %s as unverified"))
	})
}

// suspects returns the points that can have the damage which a verification has found, with their marks. Nobody knows
// when it began, so those are all points since the copy was last equal. The mark outlasts the record of that damage.
func (s *subject) suspects() []target {
	var suspects []target
	for _, p := range s.points {
		if s.IsStandby && p.IsFinished() && !p.IsDamaged && s.Verification.MayHaveDamaged(p.Time) {
			p.IsUnverified, p.IsDamaged = true, true
			suspects = append(suspects, target{s, p})
		}
	}
	return suspects
}

func (s *subject) state(now time.Time) State {
	state := State{
		Points: s.points.Summaries(), ExhaustedPool: s.exhaustedPool, AfterPromotion: s.afterPromotion,
		NewestSet: s.newestSet(),
	}
	if s.IsStandby && s.policyErr != nil {
		state.IsRequested, state.Problem = true, s.policyErr
	}
	if s.memory == nil {
		return state
	}
	state.IsRequested = true
	last := s.memory.requested
	for _, p := range s.points {
		if p.IsFinished() && !p.IsTemporary && p.Time.After(last) {
			last = p.Time
		}
	}
	switch age := now.Sub(last); {
	case s.blocked != nil:
		state.Problem = s.blocked
	case s.memory.err != nil:
		state.Problem = s.memory.err
	case age <= s.policy.maxAge(s.Interval):
	case s.Interval > s.policy.apart():
		state.Problem = obstacle.Refuse("no recovery point has been taken for %s, because it only gets a mirror "+
			"snapshot every %s. Shorten its snapshot interval, or ask for points that are further apart",
			duration.HumanDuration(age), duration.HumanDuration(s.Interval))
	default:
		state.Problem = obstacle.Refuse("no recovery point has been taken for %s. A point needs two mirror snapshots "+
			"in a row that arrive without a resumed transfer, a shrink or a user snapshot between them",
			duration.HumanDuration(age))
	}
	return state
}
