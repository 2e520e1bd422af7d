package protect

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkIndependent refuses an image that depends on another image which isn't mirrored, because rbd-mirror would never
// copy it. The refusal lists what the user has to do.
func checkIndependent(ctx context.Context, s *volume.Side) error {
	parent := s.Image.Parent
	if parent == nil && !slices.Contains(s.Image.OpFeatures, "clone-child") {
		return nil
	}
	if parent != nil {
		found, err := observe.DescribeImage(ctx, s, parent.Pool, parent.Image)
		if err != nil {
			return err
		}
		if found.IsMirrored() {
			return nil
		}
	}
	var remedies []string
	// Without deep-flatten, the snapshots of an image keep their parent when the image is flattened.
	if parent == nil || !slices.Contains(s.Image.Features, "deep-flatten") {
		descendants, err := s.Pool().Descendants(ctx, s.ImageName)
		if err != nil {
			return s.Cluster.Unreadable("list its clones", err)
		}
		if len(descendants) > 0 {
			remedies = append(remedies, "Its VolumeSnapshots and clones must be deleted or become independent. "+
				"To keep them, "+rbd.AdviseFlattening(descendants))
		}
		if len(s.Image.UserSnapshots) > 0 {
			remedies = append(remedies, "Remove the snapshots that rbd snap ls shows for "+s.Spec())
		}
	}
	if parent == nil {
		if len(remedies) == 0 {
			remedies = append(remedies, "Remove the snapshots that rbd snap ls --all shows for "+s.Spec())
		}
		return obstacle.Refuse("it was flattened, but its snapshots still depend on an image that isn't mirrored. %s",
			strings.Join(remedies, ". "))
	}
	err := volume.RefuseClone(parent, remedies...)
	if len(remedies) == 0 {
		return flattenError{err}
	}
	return err
}

// reasonToSkipClone returns why a new clone can't be protected, or nil if the command shouldn't skip the volume. It
// never skips a clone that the user has named, or one that Ceph can mirror along with its parent.
func (p protector) reasonToSkipClone(ctx context.Context, v *volume.Volume) error {
	if isNamed := len(p.Names) > 0; isNamed || v.Protection != volume.Unprotected || !v.IsNewClone(time.Now()) {
		return nil
	}
	if !v.From.Image.Exists() {
		// The image hasn't been read, because the command doesn't support this kind of volume at all.
		return v.Reason
	}
	if err := checkIndependent(ctx, v.From); obstacle.IsRefused(err) {
		return err
	}
	return nil
}

// flattenError is the refusal of a clone that only has to be flattened.
type flattenError struct{ error }

func (e flattenError) Unwrap() error { return e.error }

// checkSafeToFlatten refuses to flatten with a version of Ceph that can corrupt the data. Whichever client has the
// image's lock does the work, so the version of the daemons counts too.
func checkSafeToFlatten(ctx context.Context, s *volume.Side) error {
	versions, err := observe.CephVersions(ctx, s)
	if err != nil {
		return s.Cluster.Unreadable("ask for the version of Ceph", err)
	}
	if i := slices.IndexFunc(versions, rbd.Version.CorruptsWhenFlattening); i >= 0 {
		return obstacle.Refuse("it is a clone, and Ceph %s can corrupt the data of an image that it flattens. Upgrade "+
			"Ceph in %s, and the images of the toolbox and the volume agent", versions[i], s.Cluster.Name)
	}
	return nil
}

// flatten makes a clone independent of its parent. The application can keep running.
func flatten(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if _, err := observe.CheckNodesReady(ctx, s); err != nil {
		return err
	}
	ctx = r.ForLongRequest(ctx)
	err := r.Change(ctx, s, "flatten its image", func() error { return s.Pool().Flatten(ctx, s.ImageName) })
	if err != nil || r.DryRun {
		return err
	}
	if err := observe.ReadImage(ctx, s); err != nil {
		return err
	}
	return checkIndependent(ctx, s)
}
