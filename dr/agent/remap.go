package agent

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// followRemaps notes when the old mappings of a primary image have ended, and removes its record once the copy has been
// verified since.
func (r *round) followRemaps(ctx context.Context) (err error) {
	for _, v := range r.volumes {
		switch s := &v.seen.Sites[0]; {
		case s.Remap == nil || s.RemapErr != nil || !s.HasPV():
		case s.Remap.AwaitsRestart():
			// The round may have begun before the last mapping ended.
			s.Remap.Ended = time.Now().UTC()
			r.Print(v.Label + ": its old mappings are gone, so its copy is due for verification")
			err = errors.Join(err, records.Remaps.Put(ctx, s.Side, s.ImageName, *s.Remap))
		case s.Remap.IsDone(v.seen.LastVerification):
			err = errors.Join(err, records.Remaps.Delete(ctx, s.Side, s.ImageName))
		}
	}
	return err
}

// remapped returns when the old mappings ended, if the copy is now due for the verification that finds their damage.
// That takes a snapshot from after their end. Otherwise, it returns zero.
func (v *agentVolume) remapped() time.Time {
	remap, last := v.seen.Sites[0].Remap, v.seen.LastVerification
	if remap == nil || remap.AwaitsRestart() || last != nil && last.DataTime.After(remap.Ended) {
		return time.Time{}
	}
	if !rbd.ParseTime(receivedSnapshot(v.Pair).Timestamp).After(remap.Ended) {
		return time.Time{}
	}
	return remap.Ended
}
