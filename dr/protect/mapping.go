package protect

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file gives a volume the settings of package mapping.

func (p protector) makeSafe(ctx context.Context, t *task) (err error) {
	t.remap, err = change.MakeSafe(ctx, p.Runner, t.Pair)
	return err
}

func (t *task) hasUnlistedMappings() bool { return t.remap != nil && !t.remap.IsListed }

func (p protector) listOldMappings(ctx context.Context, tasks []*task) error {
	attachments, listErr := tasks[0].From.Cluster.ListAttachments(ctx)
	return volume.ForEach(tasks, func(t *task) (err error) {
		if listErr != nil {
			return listErr
		}
		t.remap, err = change.ListOldMappings(ctx, p.Runner, t.From, attachments)
		if p.DryRun && t.remap != nil && !t.remap.IsEmpty() {
			p.Say(t, "its application would need one restart")
		}
		return err
	})
}
