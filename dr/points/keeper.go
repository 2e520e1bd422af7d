package points

import (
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

// retryDelay is how long a volume waits at most after a point couldn't be taken. Some of the checks are slow.
const retryDelay = 5 * time.Minute

// Volume is what the agent has seen of a volume. Its side To is in the agent's cluster, whichever side is primary.
type Volume struct {
	volume.Pair

	// IsStandby is true if the volume should get points here, because it isn't primary and hasn't been released.
	IsStandby bool
	// IsFollowing is true if the standby also has a copy that follows its original, and both have just been read.
	IsFollowing bool
	// Verification is the last result for the copy, or nil. IsVerified is the result of the function of that name.
	Verification *volume.Verification
	IsVerified   bool
	// PeerImages are all mirrored images in the original's pool, by name.
	PeerImages map[string]rbd.Image
	// Interval is the time between two mirror snapshots.
	Interval time.Duration
	// Members are the volumes of its consistency group, including itself. It is nil outside of a group.
	Members []volume.Location
	// Parts are the parts of sets that its copy holds.
	Parts []group.Part
	// PeerSets are the sets that the agent of the original's pool has announced, by namespace.
	PeerSets map[string][]records.Set
	// IsMirroredBack is true if the volume is primary, and the other cluster has a complete copy that follows it.
	IsMirroredBack bool
}

// State is the result of a round for one volume.
type State struct {
	// Points are the finished points, from the oldest to the newest.
	Points []records.PointSummary
	// IsRequested is true if the volume's Namespace asks for points in this cluster, or tries to.
	IsRequested bool
	// Problem says why those points aren't being taken.
	Problem error
	// DeletedEarly says which points the agent has deleted for lack of space in the last hour. It is nil if none.
	DeletedEarly *EarlyDeletion
	// ExhaustedPool names the pool of the points if that is below its reserve, and the agent may delete nothing more.
	ExhaustedPool string
	// NewestSet is the time of the newest complete set of the volume's consistency group, or zero.
	NewestSet time.Time
}

// Keeper takes and expires the points of one Ceph cluster. A new Keeper needs one transfer before it can take a point,
// and remembers nothing else that matters. It isn't safe for concurrent use.
type Keeper struct {
	// WithLock runs work with a runner that locks a volume before its first write.
	WithLock func(ctx context.Context, work func(context.Context, *run.Runner) error) error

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
	// err is why the last attempt has failed, and retry is the time of the next one.
	err   error
	retry time.Time
}

// subject is a volume during a round.
type subject struct {
	Volume

	policy    Policy
	policyErr error
	// points is empty if readErr is set.
	points  List
	readErr error
	// memory is nil unless the volume should get points.
	memory *memory
	// used is the allocated size of the copy in bytes. It is only measured before a point is taken.
	used int64
	// exhaustedPool is as in State.
	exhaustedPool string
	// newestSet and newestWholeSet are zero outside of a consistency group. They only differ after a volume has joined.
	newestSet, newestWholeSet group.Set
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
	byNamespace := map[string][]*subject{}
	for _, s := range subjects {
		if s.canTake() {
			s.updateBaseline(ctx)
			s.memory.succession = s.memory.succession.advance(s.From.Image, slices.Collect(maps.Values(s.PeerImages)))
		}
		byNamespace[s.namespace()] = append(byNamespace[s.namespace()], s)
	}
	var errs []error
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		inNamespace := byNamespace[namespace]
		errs = append(errs, k.keepSets(ctx, inNamespace, subjects, now))
		k.takeTogether(ctx, chooseTogether(inNamespace, now), subjects, now)
		errs = append(errs, k.expire(ctx, inNamespace))
	}
	for _, s := range subjects {
		errs = append(errs, volume.FailureOf(s.To, k.markSuspects(ctx, s)))
	}
	errs = append(errs, k.keepReserves(ctx, subjects, now))
	states := map[volume.Location]State{}
	for _, s := range subjects {
		state := s.state(now)
		if deletion, exists := k.deletedEarly[s.To.Location]; exists {
			state.DeletedEarly = &deletion
		}
		states[s.To.Location] = state
	}
	return states, errors.Join(errs...)
}

func (s *subject) namespace() string { return s.To.Owner.Key.Namespace }

func (s *subject) canTake() bool { return s.memory != nil && s.IsFollowing && s.readErr == nil }

// readSubjects returns the volumes with their points, and a stand-in for each volume of which only points are left.
func readSubjects(ctx context.Context, pools []*volume.Side, volumes []Volume) ([]*subject, error) {
	var subjects []*subject
	for _, pool := range pools {
		all, readErr := Read(ctx, pool)
		inPool := volume.Filter(volumes, func(v Volume) bool { return v.To.PoolName == pool.PoolName })
		for _, p := range all {
			if !slices.ContainsFunc(inPool, func(v Volume) bool { return v.To.ImageName == p.Volume }) {
				inPool = append(inPool, formerVolume(pool, p))
			}
		}
		for _, v := range inPool {
			s := &subject{Volume: v, points: all.Of(v.To.ImageName), readErr: readErr}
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
		if !s.IsStandby || s.policy.Count == 0 && s.Members == nil {
			continue
		}
		if s.memory = earlier[s.To.Location]; s.memory == nil {
			s.memory = &memory{}
			// After a restart of the agent, the existing points show how long the request has been open.
			if earlier != nil || len(s.points) == 0 {
				s.memory.requested = now
			}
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
	watchers, err := observe.MirrorWatchers(ctx, s.To)
	if err != nil || len(watchers) == 0 {
		return
	}
	i, err := observe.DescribeImage(ctx, s.To, s.To.PoolName, s.To.ImageName)
	if complete, _ := i.NewestComplete(); err == nil && complete.IsCompleteCopy() {
		s.memory.baseline = baseline{imageID: i.ID, newest: i.Newest(), watchers: watchers, wasVerified: s.IsVerified}
	}
}

// nextCandidate is findCandidate with all that is known about the snapshots which the original has already removed.
func (s *subject) nextCandidate() (candidate, bool) {
	original := s.memory.succession.complete(s.withSetSnapshot())
	next, exists := findCandidate(original, s.To.Image, s.memory.baseline)
	return next, exists && s.memory.baseline.imageID != ""
}

// choice is a point that is about to be taken.
type choice struct {
	*subject
	candidate

	// set is zero unless the point is a part of a set.
	set time.Time
}

// chooseTogether returns the points that the volumes of one namespace get in this round. It returns none for a while
// if another volume with the same snapshot interval needs a point for the same period, but can't get it yet. Waiting
// for a volume with a longer interval would only move the times of their points apart.
func chooseTogether(subjects []*subject, now time.Time) []choice {
	var chosen []choice
	var late []*subject
	for _, s := range subjects {
		if !s.canTake() || s.policy.Count == 0 {
			continue
		}
		switch next, exists := s.nextCandidate(); {
		case now.Before(s.memory.retry):
		case exists && s.policy.needsPoint(s.points, next.time) && !s.awaitsSet(next.time):
			if s.memory.ready.IsZero() {
				s.memory.ready = now
			}
			chosen = append(chosen, choice{subject: s, candidate: next})
		case s.Interval <= s.policy.Apart:
			late = append(late, s)
		}
	}
	for _, c := range chosen {
		isMissing := func(s *subject) bool { return s.Interval == c.Interval && s.policy.needsPoint(s.points, c.time) }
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
	errs := slices.Repeat([]error{checkRoom(ctx, chosen, all)}, len(chosen))
	if errs[0] == nil {
		isSet := !chosen[0].set.IsZero()
		errs = inBatches(chosen, isSet, func(batch []choice) []error { return k.take(ctx, batch, now) })
	}
	for i, c := range chosen {
		// rbd-mirror can have replaced the snapshot with a newer one.
		if obstacle.IsPending(errs[i]) || rbd.HasNumber(errs[i], rbd.NotFound) {
			continue
		}
		c.memory.err = errs[i]
		c.memory.ready = time.Time{}
		if errs[i] != nil {
			c.memory.retry = now.Add(min(retryDelay, c.policy.Apart))
		}
	}
}

// take takes points of different volumes under one lock, and returns an error or nil for each.
func (k *Keeper) take(ctx context.Context, batch []choice, now time.Time) []error {
	var sides []*volume.Side
	for _, c := range batch {
		sides = append(sides, c.To)
	}
	return k.forEachLocked(ctx, sides, func(ctx context.Context, r *run.Runner, i int) error {
		c := batch[i]
		p, err := c.describe(ctx, now)
		if err != nil {
			return err
		}
		if p, err = Take(ctx, r, c.To, c.snapshot, p); err == nil {
			c.points = append(c.points, p)
		}
		return err
	})
}

// describe returns the record of the point. The error is pending if rbd-mirror has opened the image again since the
// baseline.
func (c choice) describe(ctx context.Context, now time.Time) (records.Point, error) {
	watchers, err := observe.MirrorWatchers(ctx, c.To)
	if err != nil {
		return records.Point{}, err
	}
	if !slices.Equal(watchers, c.memory.baseline.watchers) {
		c.memory.baseline = baseline{}
		c.memory.ready = time.Time{}
		c.updateBaseline(ctx)
		return records.Point{}, obstacle.Pending("rbd-mirror has restarted")
	}
	found, err := observe.Preflight(ctx, c.To)
	p := records.Point{
		Used: c.used, IsTemporary: !c.set.IsZero(),
		Image: ImageName(c.To.ImageName, now), Time: c.time,
		IsDamaged:    c.Verification.CheckNotDamaged() != nil,
		IsUnverified: !c.IsVerified, Set: c.set, IsWithoutSet: c.Members != nil && c.set.IsZero(),
	}
	for _, v := range found.Daemons {
		if v.Major > rbd.LastLaggingRelease {
			p.UncheckedRelease = v.Major
		}
	}
	if p.IsTemporary {
		// A volume can get an ordinary point in the same round, if the other parts of the set are missing.
		p.Image += "-set"
	}
	return p, c.To.Cluster.Unreadable("ask for the release of Ceph", err)
}

// expire deletes the expired points of a namespace. One that is in use or locked stays until a later round.
func (k *Keeper) expire(ctx context.Context, subjects []*subject) error {
	var expired []target
	for _, s := range subjects {
		for _, p := range s.expired() {
			expired = append(expired, target{s, p})
		}
	}
	isGroup := slices.ContainsFunc(expired, func(t target) bool { return t.point.IsTemporary })
	errs := inBatches(expired, isGroup, func(batch []target) []error { return k.delete(ctx, batch) })
	return failuresOf(expired, errs)
}

// failuresOf joins the errors of some changes, apart from those that only mean that a point is in use or locked.
func failuresOf(targets []target, errs []error) error {
	var failures []error
	for i, err := range errs {
		if !obstacle.IsRefused(err) && !obstacle.IsPending(err) {
			failures = append(failures, volume.FailureOf(targets[i].To, err))
		}
	}
	return errors.Join(failures...)
}

// delete returns an error or nil for each point. That is a refusal if the point is in use, and a pending error if one
// of the volumes is locked.
func (k *Keeper) delete(ctx context.Context, batch []target) []error {
	errs := make([]error, len(batch))
	var unused []target
	for i, t := range batch {
		if errs[i] = CheckUnused(ctx, t.To, t.point); errs[i] == nil {
			unused = append(unused, t)
		}
	}
	results := k.changeLocked(ctx, unused,
		func(ctx context.Context, r *run.Runner, t target) error { return Delete(ctx, r, t.To, t.point) })
	for i, t := range batch {
		if errs[i] != nil {
			continue
		}
		if errs[i], results = results[0], results[1:]; errs[i] == nil {
			t.points = slices.DeleteFunc(t.points, func(p records.Point) bool { return p.Image == t.point.Image })
		}
	}
	return errs
}

// markSuspects marks the points that can have the damage which a verification has found. Nobody knows when it began, so
// those are all points since the copy was last equal. The mark outlasts the record of that damage.
func (k *Keeper) markSuspects(ctx context.Context, s *subject) error {
	if s.memory == nil {
		return nil
	}
	for _, p := range s.points {
		if !p.IsFinished() || p.IsDamaged || !s.Verification.MayHaveDamaged(p.Time) {
			continue
		}
		p.IsUnverified, p.IsDamaged = true, true
		err := k.rewrite(ctx, []target{{s, p}}, "mark the recovery point of %s as unverified")[0]
		if obstacle.IsPending(err) {
			return nil
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *subject) state(now time.Time) State {
	state := State{Points: s.points.Summaries(), ExhaustedPool: s.exhaustedPool, NewestSet: s.newestSet.Time}
	if s.IsStandby && s.policyErr != nil {
		state.IsRequested, state.Problem = true, s.policyErr
	}
	if s.memory == nil {
		return state
	}
	state.IsRequested = true
	last := s.memory.requested
	for _, p := range s.points.Finished() {
		if !p.IsTemporary && p.Time.After(last) {
			last = p.Time
		}
	}
	switch age := now.Sub(last); {
	case s.readErr != nil:
		state.Problem = s.readErr
	case s.memory.err != nil:
		state.Problem = s.memory.err
	case s.policy.Count == 0 || age <= s.policy.maxAge(s.Interval):
	case s.Interval > s.policy.Apart:
		state.Problem = obstacle.Refuse("no recovery point has been taken for %s, because it only gets a mirror "+
			"snapshot every %s. Shorten its snapshot interval, or ask for points that are further apart",
			duration.HumanDuration(age), duration.HumanDuration(s.Interval))
	default:
		state.Problem = obstacle.Refuse("no recovery point has been taken for %s. A point needs two mirror snapshots "+
			"in a row that arrive without a restart of rbd-mirror, a shrink or a user snapshot between them",
			duration.HumanDuration(age))
	}
	return state
}
