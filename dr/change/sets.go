package change

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// TakeSet takes a set of primary volumes in one namespace, and returns it. Their images have just been read, and
// observe.CheckCanTakeSet has accepted them. every is the group's interval if the caller goes on to replace the
// schedules, and otherwise zero. needsWatchers is as in rbd.SetMember.
func TakeSet(
	ctx context.Context, r *run.Runner, sides []*volume.Side, every rbd.Interval, needsWatchers bool,
) (rbd.TakenSet, error) {
	var taken rbd.TakenSet
	err := r.Change(ctx, sides[0], "take a set of snapshots", func() error {
		all, err := readMembers(ctx, sides)
		if err != nil {
			return err
		}
		plan := group.PlanSet(sides[0].Claim.Namespace, all)
		var members []rbd.SetMember
		for i, s := range sides {
			members = append(members, rbd.SetMember{
				Pool: s.PoolName, Image: s.ImageName, Label: plan.Labels[i], Size: s.Image.Size,
				NeedsWatchers: needsWatchers,
			})
		}
		if taken, err = rbd.TakeSet(ctx, sides[0].Pool().Call, members); err != nil {
			return err
		}
		changed := map[string]records.LastSet{}
		for i, s := range sides {
			changed[s.Spec()] = records.LastSet{
				Set: taken.Set, ID: taken.ID, Snapshot: taken.Snapshots[i], IsMember: plan.IsMember[i],
				Interval: cmp.Or(every, all[i].Last.Interval), Size: len(sides),
				Mapping: all[i].Last.Mapping, IsBlocklisted: all[i].Last.IsBlocklisted,
			}.WithMapping(taken.Mappings[i])
		}
		return storeLastSets(ctx, sides, changed)
	})
	return taken, err
}

// storeLastSets writes the records of those sides that have one, by their Spec.
func storeLastSets(ctx context.Context, sides []*volume.Side, changed map[string]records.LastSet) error {
	return forEachPool(sides, func(inPool []*volume.Side) error {
		wanted := records.Omap{}
		for _, s := range inPool {
			if last, isChanged := changed[s.Spec()]; isChanged {
				records.LastSets.Set(wanted, s.ImageName, last)
			}
		}
		return records.UpdateOmap(ctx, inPool[0], records.LastSets.Object, nil, wanted)
	})
}

// singleTimeout keeps a client that doesn't hand over its lock from using up the time of the other volumes.
const singleTimeout = 45 * time.Second

// Single is a primary volume that gets a snapshot by itself.
type Single struct {
	Side *volume.Side
	// NeedsWatchers is as in rbd.SetMember. IsInGroup is true if the volume is only left out of its group's sets.
	NeedsWatchers, IsInGroup bool
	// Err is set by TakeSingles.
	Err error
}

// TakeSingles takes an ordinary snapshot of each volume, and records that the agent does so at this interval. Its error
// concerns all of them.
func TakeSingles(ctx context.Context, r *run.Runner, singles []*Single, every rbd.Interval, now time.Time) error {
	var sides []*volume.Side
	for _, single := range singles {
		sides = append(sides, single.Side)
	}
	return r.Change(ctx, sides[0], fmt.Sprintf("take snapshots of single volumes (%d)", len(sides)), func() error {
		all, err := readMembers(ctx, sides)
		if err != nil {
			return err
		}
		limited, cancel := context.WithTimeout(ctx, singleTimeout)
		defer cancel()
		mappings := make([]string, len(singles))
		var running sync.WaitGroup
		for i, single := range singles {
			s := single.Side
			running.Go(func() {
				mappings[i], single.Err = s.Pool().TakeSingle(limited, s.ImageName, single.NeedsWatchers)
			})
		}
		running.Wait()
		changed := map[string]records.LastSet{}
		for i, single := range singles {
			last := all[i].Last
			if !single.IsInGroup {
				last = records.LastSet{Mapping: last.Mapping, IsBlocklisted: last.IsBlocklisted}
			}
			if single.Err == nil {
				last.Single, last.Interval, last.AwaySince = now.UTC().Truncate(time.Second), every, time.Time{}
				changed[single.Side.Spec()] = last.WithMapping(mappings[i])
			}
		}
		return storeLastSets(ctx, sides, changed)
	})
}

// NoteAway records that the volumes get no snapshots at this interval because the owner of a lock doesn't answer. It
// returns since when that is so, which a restart of the agent therefore doesn't change.
func NoteAway(
	ctx context.Context, r *run.Runner, sides []*volume.Side, every rbd.Interval, now time.Time,
) (time.Time, error) {
	since := now.UTC().Truncate(time.Second)
	all, err := readMembers(ctx, sides)
	if err != nil {
		return since, err
	}
	for _, m := range all {
		if !m.Last.AwaySince.IsZero() && m.Last.AwaySince.Before(since) {
			since = m.Last.AwaySince
		}
	}
	changed := map[string]records.LastSet{}
	for i, m := range all {
		if !m.Last.AwaySince.Equal(since) {
			m.Last.AwaySince, m.Last.Interval = since, every
			changed[sides[i].Spec()] = m.Last
		}
	}
	if len(changed) == 0 {
		return since, nil
	}
	return since, r.Change(ctx, sides[0], "note that a node doesn't answer",
		func() error { return storeLastSets(ctx, sides, changed) })
}

// NoteBlocklisted records that Ceph has blocklisted the mapping with this address, unless another one has followed.
func NoteBlocklisted(ctx context.Context, r *run.Runner, s *volume.Side, address string) error {
	return r.Change(ctx, s, "note that its mapping has been blocklisted", func() error {
		last, _, err := records.LastSets.Get(ctx, s, s.ImageName)
		if err != nil || last.Mapping != address {
			return err
		}
		last.IsBlocklisted = true
		return records.LastSets.Put(ctx, s, s.ImageName, last)
	})
}

func readMembers(ctx context.Context, sides []*volume.Side) ([]group.Member, error) {
	var members []group.Member
	for _, s := range sides {
		last, _, err := records.LastSets.Get(ctx, s, s.ImageName)
		if err != nil {
			return nil, err
		}
		members = append(members, group.Member{Location: s.Location, Image: s.Image, Last: last})
	}
	return members, nil
}

// PostponeSchedules gives the volumes a fallback. Unless isUrgent is true, the mgr only follows that after the next
// call, so call it again with the same fallback when the next set is due.
func PostponeSchedules(
	ctx context.Context, r *run.Runner, sides []*volume.Side, fallback rbd.ScheduleItem, isUrgent bool,
) error {
	return forEachPool(sides, func(inPool []*volume.Side) error {
		return r.Change(ctx, inPool[0], postponing,
			func() error { return inPool[0].Pool().SetFallback(ctx, scheduledImages(inPool), fallback, isUrgent) })
	})
}

// CopySchedule gives volumes the fallback that PostponeSchedules has given to a source in the same pool. That costs the
// mgr nothing, but it only follows them after a call of PostponeSchedules that comes more than a minute later.
func CopySchedule(
	ctx context.Context, r *run.Runner, sides []*volume.Side, fallback rbd.ScheduleItem, source *volume.Side,
) error {
	return r.Change(ctx, sides[0], postponing, func() error {
		return source.Pool().CopyFallback(ctx, scheduledImages(sides), fallback, scheduledImage(source))
	})
}

const postponing = "postpone the scheduled snapshots"

func scheduledImage(s *volume.Side) rbd.ScheduledImage {
	return rbd.ScheduledImage{Name: s.ImageName, ID: s.Image.ID}
}

func scheduledImages(sides []*volume.Side) (images []rbd.ScheduledImage) {
	for _, s := range sides {
		images = append(images, scheduledImage(s))
	}
	return images
}

// ForgetSets removes the record of an image's last set, if it has one. Its schedule must no longer be a fallback.
func ForgetSets(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if _, exists, err := records.LastSets.Get(ctx, s, s.ImageName); !exists {
		return err
	}
	return r.Change(ctx, s, "forget its last set", func() error { return records.LastSets.Delete(ctx, s, s.ImageName) })
}

func forEachPool(sides []*volume.Side, do func([]*volume.Side) error) error {
	byPool := map[string][]*volume.Side{}
	for _, s := range sides {
		byPool[s.PoolName] = append(byPool[s.PoolName], s)
	}
	for _, inPool := range byPool {
		if err := do(inPool); err != nil {
			return err
		}
	}
	return nil
}
