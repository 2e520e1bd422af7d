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

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// retryDelay is how long a volume waits at most after a point couldn't be taken. Some of the checks are slow.
const retryDelay = 5 * time.Minute

// Volume is what the agent has seen of a volume. Its side To is in the agent's cluster, whichever side is primary.
type Volume struct {
	volume.Pair

	// IsStandby is true if the volume should get points here, because it isn't primary and hasn't been released.
	IsStandby bool
	// IsFollowing is true if the standby also has a copy that follows its original, and both have just been read.
	IsFollowing bool
	// IsVerified is the result of the function of that name.
	IsVerified bool
	// Interval is the time between two mirror snapshots.
	Interval time.Duration
}

// State is the result of a round for one volume.
type State struct {
	// Points are the finished points, from the oldest to the newest.
	Points []Summary
	// IsRequested is true if the volume's Namespace asks for points in this cluster, or tries to.
	IsRequested bool
	// Problem says why those points aren't being taken.
	Problem error
}

// Keeper takes and expires the points of one Ceph cluster. A new Keeper needs one transfer before it can take a point,
// and remembers nothing else that matters. It isn't safe for concurrent use.
type Keeper struct {
	// WithLock runs work with a runner that locks a volume before its first write.
	WithLock func(ctx context.Context, work func(context.Context, *volume.Runner) error) error

	memories map[volume.Location]*memory
}

// memory is what a Keeper remembers about a volume that should get points.
type memory struct {
	baseline baseline
	// requested is when the request was first seen, and ready when the next point could first have been taken.
	requested, ready time.Time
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
	// memory is nil unless the volume should get points.
	memory *memory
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
	byNamespace := map[string][]*subject{}
	for _, s := range subjects {
		if s.memory != nil && s.IsFollowing {
			s.updateBaseline(ctx)
			byNamespace[s.To.Owner.Key.Namespace] = append(byNamespace[s.To.Owner.Key.Namespace], s)
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		k.takeTogether(ctx, chooseTogether(byNamespace[namespace], now), subjects, now)
	}
	states := map[volume.Location]State{}
	var errs []error
	for _, s := range subjects {
		errs = append(errs, volume.FailureOf(s.To, k.expire(ctx, s)))
		states[s.To.Location] = s.state(now)
	}
	return states, errors.Join(errs...)
}

// readSubjects returns the volumes with their points, and a stand-in for each volume of which only points are left.
func readSubjects(ctx context.Context, pools []*volume.Side, volumes []Volume) ([]*subject, error) {
	var subjects []*subject
	for _, pool := range pools {
		all, err := Read(ctx, pool)
		if err != nil {
			return nil, err
		}
		inPool := volume.Filter(volumes, func(v Volume) bool { return v.To.PoolName == pool.PoolName })
		for _, p := range all {
			if !slices.ContainsFunc(inPool, func(v Volume) bool { return v.To.ImageName == p.Volume }) {
				inPool = append(inPool, formerVolume(pool, p))
			}
		}
		for _, v := range inPool {
			s := &subject{Volume: v, points: all.Of(v.To.ImageName)}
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

func formerVolume(pool *volume.Side, p Point) Volume {
	v := &volume.Volume{Pair: volume.Pair{From: pool.Cluster.EmptySide(), To: pool.Cluster.EmptySide()}}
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
		if !s.IsStandby || s.policy.Count == 0 {
			continue
		}
		if s.memory = earlier[s.To.Location]; s.memory == nil {
			s.memory = &memory{requested: now}
		}
		k.memories[s.To.Location] = s.memory
	}
}

// updateBaseline notes the present state of a copy that has no baseline, unless it is still a first copy.
func (s *subject) updateBaseline(ctx context.Context) {
	if s.memory.baseline.appliesTo(s.Volume) {
		s.memory.baseline.wasVerified = s.IsVerified
		return
	}
	s.memory.baseline = baseline{}
	// The image is read after its watchers, so that they were there before any later snapshot.
	watchers, err := s.To.MirrorWatchers(ctx)
	if err != nil || len(watchers) == 0 {
		return
	}
	i, err := s.To.DescribeImage(ctx, s.To.PoolName, s.To.ImageName)
	if complete, _ := i.NewestComplete(); err == nil && complete.IsCompleteCopy() {
		s.memory.baseline = baseline{imageID: i.ID, newest: i.Newest(), watchers: watchers, wasVerified: s.IsVerified}
	}
}

// choice is a point that is about to be taken.
type choice struct {
	*subject
	candidate
}

// chooseTogether returns the points that the volumes of one namespace get in this round. It returns none for a while
// if another volume needs a point for the same period, but can't get it yet.
func chooseTogether(subjects []*subject, now time.Time) []choice {
	var chosen []choice
	var late []*subject
	for _, s := range subjects {
		next, exists := findCandidate(s.From.Image, s.To.Image, s.memory.baseline)
		hasBaseline := s.memory.baseline.imageID != ""
		switch {
		case now.Before(s.memory.retry):
		case hasBaseline && exists && s.policy.needsPoint(s.points, next.time):
			if s.memory.ready.IsZero() {
				s.memory.ready = now
			}
			chosen = append(chosen, choice{s, next})
		case s.Interval <= s.policy.Apart:
			late = append(late, s)
		}
	}
	for _, c := range chosen {
		isMissing := func(s *subject) bool { return s.policy.needsPoint(s.points, c.time) }
		hasWaitedEnough := now.Sub(c.memory.ready) >= c.policy.patience()
		if hasWaitedEnough {
			return chosen
		}
		if slices.ContainsFunc(late, isMissing) {
			return nil
		}
	}
	return chosen
}

// takeTogether takes the chosen points, or none of them if the pools lack the space.
func (k *Keeper) takeTogether(ctx context.Context, chosen []choice, all []*subject, now time.Time) {
	if len(chosen) == 0 {
		return
	}
	spaceErr := checkSpace(ctx, chosen, all)
	for _, c := range chosen {
		err := spaceErr
		if err == nil {
			err = k.take(ctx, c, now)
		}
		// rbd-mirror can have replaced the snapshot with a newer one.
		if obstacle.IsPending(err) || rbd.HasNumber(err, rbd.NotFound) {
			continue
		}
		c.memory.err = err
		c.memory.ready = time.Time{}
		if err != nil {
			c.memory.retry = now.Add(min(retryDelay, c.policy.Apart))
		}
	}
}

// checkSpace refuses new points unless there is room to overwrite all volumes that would have points then.
func checkSpace(ctx context.Context, chosen []choice, all []*subject) error {
	var demands volume.Demands
	for _, s := range all {
		isChosen := slices.ContainsFunc(chosen, func(c choice) bool { return c.subject == s })
		if hasPoints := len(s.points) > 0 || isChosen; !hasPoints || !s.To.Image.Exists() {
			continue
		}
		space, err := volume.Once(s.To, "space of "+s.To.Spec(),
			func() (rbd.Space, error) { return s.To.Pool().Space(ctx, s.To.OpenName()) })
		if err != nil {
			return s.To.Cluster.Unreadable("read the free space", err)
		}
		demands = append(demands, demand(s.To.Image, space))
	}
	if demands.Fit() {
		return nil
	}
	free := slices.MinFunc(demands, func(a, b volume.Demand) int { return cmp.Compare(a.Free, b.Free) }).Free
	return obstacle.Refuse("no recovery point is taken, because the volumes with points could need %s if they were "+
		"overwritten, and only %s is free. The existing points are kept. Add capacity, or lower the number in the "+
		"annotation %s of a namespace, which deletes its oldest points (%s)", volume.FormatBytes(demands.Size()),
		volume.FormatBytes(free), v1alpha1.RecoveryPointsAnnotation, Page+"#space")
}

// take returns a pending error if rbd-mirror has opened the image again since the baseline.
func (k *Keeper) take(ctx context.Context, c choice, now time.Time) error {
	watchers, err := c.To.MirrorWatchers(ctx)
	if err != nil {
		return err
	}
	if !slices.Equal(watchers, c.memory.baseline.watchers) {
		c.memory.baseline = baseline{}
		c.memory.ready = time.Time{}
		c.updateBaseline(ctx)
		return obstacle.Pending("rbd-mirror has restarted")
	}
	releases, err := volume.Once(c.To, "releases", func() ([]int, error) { return c.To.Pool().Releases(ctx) })
	if err != nil {
		return c.To.Cluster.Unreadable("ask for the release of Ceph", err)
	}
	isUnknownRelease := slices.ContainsFunc(releases, func(release int) bool { return release > lastLaggingRelease })
	return k.WithLock(ctx, func(ctx context.Context, r *volume.Runner) error {
		p, err := Take(ctx, r, c.To, c.snapshot, Summary{
			Image: ImageName(c.To.ImageName, now), DataTime: rbd.DataTime{Time: c.time},
			IsUnverified: !c.IsVerified || isUnknownRelease,
		})
		if err == nil {
			c.points = append(c.points, p)
		}
		return err
	})
}

// expire deletes a volume's expired points. One that is in use or locked stays until a later round.
func (k *Keeper) expire(ctx context.Context, s *subject) error {
	for _, p := range s.policy.expired(s.points, s.IsFollowing) {
		err := CheckUnused(ctx, s.To, p)
		if err == nil {
			err = k.deleteIfUnchanged(ctx, s, p)
		}
		if err == nil {
			s.points = slices.DeleteFunc(s.points, func(other Point) bool { return other.Image == p.Image })
		} else if !obstacle.IsRefused(err) && !obstacle.IsPending(err) {
			return err
		}
	}
	return nil
}

// deleteIfUnchanged reads the point again under the lock, because a failover can have finished it in the meantime.
func (k *Keeper) deleteIfUnchanged(ctx context.Context, s *subject, p Point) error {
	if !s.To.Image.Exists() {
		// The agent only reads mirrored images, and the lock is refused for an image that isn't as it was read.
		if err := s.To.ReadImage(ctx); err != nil {
			return err
		}
	}
	return k.WithLock(ctx, func(ctx context.Context, r *volume.Runner) error {
		if err := r.LockOnDemand(s.To); err != nil {
			return err
		}
		current, err := ReadOf(ctx, s.To)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(current, func(other Point) bool { return other.Image == p.Image && other.Kept == p.Kept }) {
			return obstacle.Pending("a command has changed its recovery points")
		}
		return Delete(ctx, r, s.To, p)
	})
}

func (s *subject) state(now time.Time) State {
	state := State{Points: s.points.Summaries()}
	if s.IsStandby && s.policyErr != nil {
		state.IsRequested, state.Problem = true, s.policyErr
	}
	if s.memory == nil {
		return state
	}
	state.IsRequested, state.Problem = true, s.memory.err
	last := s.memory.requested
	if count := len(state.Points); count > 0 && state.Points[count-1].Time.After(last) {
		last = state.Points[count-1].Time
	}
	if age := now.Sub(last); state.Problem == nil && age > s.policy.maxAge(s.Interval) {
		state.Problem = obstacle.Refuse("no recovery point has been taken for %s. A point needs two mirror snapshots "+
			"in a row that arrive without a restart of rbd-mirror, a shrink or a user snapshot between them",
			duration.HumanDuration(age))
	}
	return state
}
