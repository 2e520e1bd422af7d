package change

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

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
	return remap, applySettings(ctx, r, s, inherited.Follow(safe.MapOptions), !s.Image.HasLock())
}

// FollowMode gives the image of the side From the ms_mode that its own map options hide.
func FollowMode(ctx context.Context, r *run.Runner, p volume.Pair) error {
	inherited, err := observe.InheritedMapOptions(ctx, p)
	if err != nil {
		return err
	}
	return applySettings(ctx, r, p.From, inherited.Follow(p.From.Image.MapOptions), false)
}

// applySettings records how to undo its changes before it makes them.
func applySettings(ctx context.Context, r *run.Runner, s *volume.Side, options string, addsLock bool) error {
	changesOptions := s.Image.MapOptions != options
	if !changesOptions && !addsLock {
		return nil
	}
	earlier, present, err := readEdit(ctx, s)
	if err != nil {
		return err
	}
	edit := mapping.Edit{Before: present, After: options}
	if earlier != nil {
		edit.Before, edit.Locked = earlier.Undo(present), earlier.Locked
	}
	if addsLock {
		edit.Locked = s.ImageName
	}
	record := sync.OnceValue(func() error {
		return s.Pool().SetMetadata(ctx, s.OpenName(), v1alpha1.MapOptionsMetadataKey, pvc.Encode(edit))
	})
	change := func(what string, write func() error) error {
		return r.Change(ctx, s, what, func() error {
			if err := record(); err != nil {
				return err
			}
			return write()
		})
	}
	if changesOptions {
		err = change("set the image's map options to "+options,
			func() error { return s.Pool().SetMetadata(ctx, s.OpenName(), rbd.MapOptionsKey, options) })
	}
	if err != nil || !addsLock {
		return err
	}
	return change("enable the image feature "+rbd.LockFeature,
		func() error { return s.Pool().EnableLock(ctx, s.OpenName()) })
}

// readEdit returns the record of applySettings or nil, and the map options that the image has now.
func readEdit(ctx context.Context, s *volume.Side) (_ *mapping.Edit, options string, _ error) {
	const editKey = v1alpha1.MapOptionsMetadataKey
	stored, err := s.Pool().Metadata(ctx, rbd.MirroredImage{Name: s.OpenName()}, editKey, rbd.MapOptionsKey)
	edit := &mapping.Edit{}
	if json.Unmarshal([]byte(stored[editKey]), edit) != nil {
		edit = nil
	}
	return edit, stored[rbd.MapOptionsKey], s.Cluster.Unreadable("read its map options", err)
}

// HasAddedLock returns whether the image has its lock from MakeSafe. RestoreMapOptions removes the record of that.
func HasAddedLock(ctx context.Context, s *volume.Side) (bool, error) {
	edit, _, err := readEdit(ctx, s)
	return edit != nil && edit.Locked == s.ImageName && s.Image.HasLock(), err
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

// RestoreMapOptions removes the map options that MakeSafe has added. The image keeps its lock, on which a mapping can
// rely.
func RestoreMapOptions(ctx context.Context, r *run.Runner, s *volume.Side) error {
	edit, present, err := readEdit(ctx, s)
	if edit == nil {
		return err
	}
	return r.Change(ctx, s, "remove the map options that it got for mirroring", func() error {
		if err := s.Pool().SetMetadata(ctx, s.OpenName(), rbd.MapOptionsKey, edit.Undo(present)); err != nil {
			return err
		}
		return s.Pool().SetMetadata(ctx, s.OpenName(), v1alpha1.MapOptionsMetadataKey, "")
	})
}
