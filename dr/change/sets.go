package change

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// TakeSet takes a set of primary volumes in one namespace, and returns it. Their images have just been read, and
// observe.CheckCanTakeSet and observe.CheckNodesReady have accepted them. every is the group's interval if the caller
// goes on to replace the schedules, and otherwise zero.
func TakeSet(ctx context.Context, r *run.Runner, sides []*volume.Side, every rbd.Interval) (rbd.TakenSet, error) {
	var taken rbd.TakenSet
	err := r.Change(ctx, sides[0], "take a set of snapshots", func() error {
		all, err := readMembers(ctx, sides)
		if err != nil {
			return err
		}
		plan := group.PlanSet(sides[0].Claim.Namespace, all)
		var members []rbd.SetMember
		for i, s := range sides {
			members = append(members,
				rbd.SetMember{Pool: s.PoolName, Image: s.ImageName, Label: plan.Labels[i], Size: s.Image.Size})
		}
		if taken, err = rbd.TakeSet(ctx, sides[0].Pool().Call, members); err != nil {
			return err
		}
		changed := map[string]records.LastSet{}
		for i, s := range sides {
			changed[s.Spec()] = records.LastSet{
				Set: taken.Set, ID: taken.ID, Snapshot: taken.Snapshots[i], IsMember: plan.IsMember[i],
				Interval: cmp.Or(every, all[i].Last.Interval), Size: len(sides),
			}
		}
		return forEachPool(sides, func(inPool []*volume.Side) error {
			wanted := records.Omap{}
			for _, s := range inPool {
				records.LastSets.Set(wanted, s.ImageName, changed[s.Spec()])
			}
			return records.UpdateOmap(ctx, inPool[0], records.LastSets.Object, nil, wanted)
		})
	})
	return taken, err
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

// PostponeSchedules gives the members of a group the fallback for a set of this time. Unless isUrgent is true, the
// mgr only follows that after the next call, so call it again with the same time when the next set is due.
func PostponeSchedules(
	ctx context.Context, r *run.Runner, sides []*volume.Side, every rbd.Interval, set time.Time, isUrgent bool,
) error {
	return forEachPool(sides, func(inPool []*volume.Side) error {
		var images []rbd.ScheduledImage
		for _, s := range inPool {
			images = append(images, rbd.ScheduledImage{Name: s.ImageName, ID: s.Image.ID})
		}
		return r.Change(ctx, inPool[0], "postpone the scheduled snapshots of its group", func() error {
			return inPool[0].Pool().SetFallback(ctx, images, group.Fallback(every, set), isUrgent)
		})
	})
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
