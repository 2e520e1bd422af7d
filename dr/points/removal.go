package points

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file is for the commands that give up an image. Ceph can't delete an image that has clones, and nothing expires
// the points of a volume that is no longer protected. Such a command calls ReadUnused and AnnounceDeletion before its
// question, and DeleteAll before it gives up the image. It holds the volume's lock all that time, so the agent can't
// add a point. A point that the agent takes after an interruption is found by the next run.

// Describe returns the number and the times of the points, such as "2 recovery points (from TIME to TIME)". The list
// must not be empty.
func (l List) Describe() string {
	if len(l) == 1 {
		return fmt.Sprintf("1 recovery point (of %s)", l[0].DataTime)
	}
	return fmt.Sprintf("%d recovery points (from %s to %s)", len(l), l[0].DataTime, l[len(l)-1].DataTime)
}

// Specs returns POOL/NAME for the image of each point, which is how Ceph lists the clones of an image.
func (l List) Specs(pool string) []string {
	var specs []string
	for _, p := range l {
		specs = append(specs, pool+"/"+p.Image)
	}
	return specs
}

// ReadUnused is like ReadOf, but refuses the volume if one of its points is in use.
func ReadUnused(ctx context.Context, s *volume.Side) (List, error) {
	found, err := ReadOf(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, p := range found {
		if err := CheckUnused(ctx, s, p); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// AnnounceDeletion tells the user that these points of the side's volume will be deleted, if there are any.
func AnnounceDeletion(r *run.Runner, s *volume.Side, l List) {
	if len(l) > 0 {
		r.Say(s, "its %s in %s will be deleted too, and can't be recovered", l.Describe(), s.Cluster.Name)
	}
}

// DeleteAll deletes the points of the side's volume, beginning with the oldest, and the record of their use.
func DeleteAll(ctx context.Context, r *run.Runner, s *volume.Side) error {
	found, err := ReadVolumes(ctx, s, s.ImageName)
	if err != nil {
		return err
	}
	if found.Restores[s.ImageName].Exists() {
		if err := ForgetRestore(ctx, r, s); err != nil {
			return err
		}
	}
	for _, p := range found.Points[s.ImageName] {
		if err := Delete(r.ForLongRequest(ctx), r, s, p); err != nil {
			return err
		}
	}
	return nil
}
