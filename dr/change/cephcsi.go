package change

import (
	"cmp"
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WriteCSIRecord tells the driver about the volume, unless it already knows it, and calls CorrectCSIImageID. This has
// to come before the PersistentVolume: the driver otherwise writes a part of the record itself, which its omap
// generator can't complete.
func WriteCSIRecord(ctx context.Context, r *run.Runner, s *volume.Side) error {
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown {
		return nil
	}
	if err := CorrectCSIImageID(ctx, r, s); err != nil {
		return err
	}
	// The checks have usually found the record already, but the command itself can have written it since.
	record, err := observe.EarlierCSIRecord(ctx, s, h)
	if record.Image == "" {
		record, err = observe.CSIRecord(ctx, s, h)
	}
	if err != nil || record.Image != "" {
		return err
	}
	return r.Change(ctx, s, "register it with the CSI driver", func() error {
		return s.Pool().WriteCSIRecord(ctx, h, rbd.CSIRecord{Image: s.ImageName, PersistentVolume: s.PV.Name})
	})
}

// CorrectCSIImageID removes the image ID from the driver's record, unless it is that of s.Image. With the ID of a
// replaced image, deleting the PVC would purge that image from the trash, and leave the volume's data there for good.
//
// rbd-mirror can replace a copy at any time, and the driver stores the ID even if it only attaches that copy. So every
// command that changes a volume calls this, and so does the volume agent for a copy.
func CorrectCSIImageID(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if s.PV == nil {
		return nil
	}
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown {
		return nil
	}
	// The checks read the record anyway, so a record that is right doesn't cost a request.
	if record, err := observe.EarlierCSIRecord(ctx, s, h); err != nil || !record.NamesOtherImage(s.Image) {
		return err
	}
	return forgetCSIImageID(ctx, r, s, s.Image)
}

// ForgetCSIImageID removes the image ID from the driver's record, for a command that replaces the image.
func ForgetCSIImageID(ctx context.Context, r *run.Runner, s *volume.Side) error {
	return forgetCSIImageID(ctx, r, s, rbd.Image{})
}

func forgetCSIImageID(ctx context.Context, r *run.Runner, s *volume.Side, unlessOf rbd.Image) error {
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown {
		return nil
	}
	record, err := observe.CSIRecord(ctx, s, h)
	if err != nil {
		return err
	}
	isOfOtherVolume := record.Image != "" && record.Image != s.ImageName
	if isOfOtherVolume || !record.NamesOtherImage(unlessOf) {
		return nil
	}
	return r.Change(ctx, s, "remove the ID of its old image from the CSI driver's record",
		func() error { return s.Pool().RemoveCSIImageID(ctx, h) })
}

// RemoveCSIRecord undoes WriteCSIRecord, or what the driver has written when it provisioned the volume.
func RemoveCSIRecord(ctx context.Context, r *run.Runner, s *volume.Side) error {
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown {
		return nil
	}
	record, err := observe.CSIRecord(ctx, s, h)
	if err != nil {
		return err
	}
	if name := record.Image; name != "" && name != s.ImageName {
		return nil
	}
	return r.Change(ctx, s, "unregister it from the CSI driver", func() error {
		return s.Pool().RemoveCSIRecord(ctx, h, cmp.Or(record.PersistentVolume, s.PV.Name),
			s.PV.Spec.CSI.VolumeAttributes["journalPool"])
	})
}
