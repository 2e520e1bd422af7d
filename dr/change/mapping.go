package change

import (
	"context"
	"encoding/json"
	"slices"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// MakeSafe gives the image of the side From the settings of package mapping, and returns its record or nil. If that
// isn't listed yet, the caller has to call ListOldMappings next.
//
// It never adds an object map: rebuilding that under a mapping which is older than the feature loses data.
func MakeSafe(ctx context.Context, r *run.Runner, p volume.Pair) (*records.Remap, error) {
	s := p.From
	stored, err := observe.Omap(ctx, s, records.Remaps.Object)
	if err != nil {
		return nil, err
	}
	remap := records.Remaps.Lookup(stored, s.ImageName).For(s.Image)
	inherited, err := observe.InheritedMapOptions(ctx, p)
	if err != nil {
		return nil, err
	}
	if err := inherited.Check(s.Image); err != nil {
		return nil, err
	}
	// The inherited options don't count as present, because they can be newer than a mapping.
	safe := mapping.Safe(s.Image, inherited.Merge())
	if !slices.Equal(mapping.Missing(s.PV, s.Image), mapping.Missing(s.PV, safe)) {
		// The record comes first, because nothing else would show afterwards that the mappings are old.
		remap = &records.Remap{Image: s.Image.ID}
		if err := writeRemap(ctx, r, s, "note that its settings are changing", remap); err != nil {
			return nil, err
		}
	}
	if err := setMapOptions(ctx, r, s, safe.MapOptions); err != nil || s.Image.HasLock() {
		return remap, err
	}
	return remap, r.Change(ctx, s, "enable the image feature "+rbd.LockFeature,
		func() error { return s.Pool().EnableLock(ctx, s.OpenName()) })
}

func setMapOptions(ctx context.Context, r *run.Runner, s *volume.Side, options string) error {
	if s.Image.MapOptions == options {
		return nil
	}
	edit := mapping.Edit{Before: s.Image.MapOptions, After: options}
	return r.Change(ctx, s, "set the image's map options to "+options, func() error {
		err := s.Pool().SetMetadata(ctx, s.OpenName(), v1alpha1.MapOptionsMetadataKey, pvc.Encode(edit))
		if err != nil {
			return err
		}
		return s.Pool().SetMetadata(ctx, s.OpenName(), rbd.MapOptionsKey, options)
	})
}

// ListOldMappings completes the record from MakeSafe, and returns it or nil. The VolumeAttachments of the cluster have
// to be listed after that call.
func ListOldMappings(
	ctx context.Context, r *run.Runner, s *volume.Side, all []storagev1.VolumeAttachment,
) (*records.Remap, error) {
	old, err := observe.Mappings(ctx, s, all)
	remap := &records.Remap{Image: s.Image.ID, IsListed: true, Mappings: old}
	switch {
	case err != nil:
		return nil, err
	case !old.IsEmpty():
		return remap, writeRemap(ctx, r, s, "note the mappings that lack these settings", remap)
	case s.Image.IsMirrored():
		// The agent sets Ended, because the clock of a command can differ from that of the snapshots.
		return remap, writeRemap(ctx, r, s, "note that its copy has to be verified", remap)
	}
	return nil, writeRemap(ctx, r, s, "note that nothing has it mapped", nil)
}

// writeRemap removes the record if remap is nil.
func writeRemap(ctx context.Context, r *run.Runner, s *volume.Side, what string, remap *records.Remap) error {
	return r.Change(ctx, s, what, func() error {
		if remap == nil {
			return records.Remaps.Delete(ctx, s, s.ImageName)
		}
		return records.Remaps.Put(ctx, s, s.ImageName, *remap)
	})
}

// ForgetRemap removes the record in the side's cluster, unless an old mapping still exists. The image keeps its lock,
// so nothing else would tell a later volume protect of that mapping.
func ForgetRemap(ctx context.Context, r *run.Runner, s *volume.Side) error {
	remap, exists, err := records.Remaps.Get(ctx, s, s.ImageName)
	if !exists {
		return err
	}
	switch err := observe.CheckRemapped(ctx, s, remap.For(s.Image)); {
	case obstacle.IsRefused(err):
		return nil
	case err != nil:
		return err
	}
	return writeRemap(ctx, r, s, "remove the record of its old mappings", nil)
}

// RestoreMapOptions removes the map options that MakeSafe has added. The image keeps its lock, which is Ceph's default.
func RestoreMapOptions(ctx context.Context, r *run.Runner, s *volume.Side) error {
	const editKey = v1alpha1.MapOptionsMetadataKey
	stored, err := s.Pool().Metadata(ctx, rbd.MirroredImage{Name: s.OpenName()}, editKey, rbd.MapOptionsKey)
	var edit mapping.Edit
	if err != nil || json.Unmarshal([]byte(stored[editKey]), &edit) != nil {
		return s.Cluster.Unreadable("read its map options", err)
	}
	return r.Change(ctx, s, "remove the map options that it got for mirroring", func() error {
		err := s.Pool().SetMetadata(ctx, s.OpenName(), rbd.MapOptionsKey, edit.Undo(stored[rbd.MapOptionsKey]))
		if err != nil {
			return err
		}
		return s.Pool().SetMetadata(ctx, s.OpenName(), editKey, "")
	})
}
