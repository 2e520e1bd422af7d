package change

import (
	"cmp"
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WriteCSIRecord tells the driver about the volume, unless it already knows it. This has to come before the
// PersistentVolume: the driver otherwise writes a part of the record itself, which its omap generator can't complete.
func WriteCSIRecord(ctx context.Context, r *run.Runner, s *volume.Side) error {
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown {
		return nil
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
