package protect

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file keeps the lock from a volume with several writers until somebody agrees. Such a volume isn't mirrored
// without the lock either, because its copy could silently miss writes.

// doubtAboutLock returns nil unless the lock would slow the volume down.
func doubtAboutLock(ctx context.Context, s *volume.Side) (*volume.Doubt, error) {
	if !mapping.LockMayHarm(s.PV, s.Image) {
		return nil, nil
	}
	count, err := observe.CountUsers(ctx, s)
	if err != nil || count < 2 {
		return nil, err
	}
	return &volume.Doubt{
		Kind: volume.SharedDoubt,
		Text: fmt.Sprintf("several nodes in %s have it mapped, and mirroring needs the image feature %s, which lets "+
			"only one of them write at a time and can cost most of their speed", s.Cluster.Name, rbd.LockFeature),
		Remedy: fmt.Sprintf("If that is acceptable, an admin can give PersistentVolume %s the annotation %s=true",
			s.PV.Name, v1alpha1.AllowLockAnnotation),
	}, nil
}

// askAboutLocks refuses the volumes that have such a doubt, unless the user accepts it.
func (p protector) askAboutLocks(ctx context.Context, tasks []*task) error {
	err := volume.ForEach(tasks, func(t *task) error {
		doubt, err := doubtAboutLock(ctx, t.From)
		if doubt != nil {
			t.AddDoubt(*doubt)
		}
		return err
	})
	run.SettleDoubts(p.Runner, tasks, "protect these volumes")
	return err
}

// checkLockIsHarmless is askAboutLocks for the volume agent, which has nobody to ask.
func checkLockIsHarmless(ctx context.Context, s *volume.Side) error {
	doubt, err := doubtAboutLock(ctx, s)
	if doubt == nil {
		return err
	}
	return obstacle.Refuse("%s. %s", doubt.Text, doubt.Remedy)
}
