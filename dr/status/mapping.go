package status

import (
	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
)

// checkMapping checks that a node of the cluster maps the volume with the settings that mirroring needs, now or after a
// failover.
func checkMapping(v *verdict, d observe.Direction) {
	s, image := d.Here, d.Here.Image
	if d.There.IsRead && d.There.Image.IsPrimary() && !image.IsPrimary() {
		// The copy gets the settings of its original with the next snapshot.
		image = d.There.Image
	}
	if v.Released != nil || !s.IsRead || !s.HasPV() || !image.IsMirrored() {
		return
	}
	if v.add(mapping.Check(s.PV, image, s.Cluster.Name)) {
		v.add(s.RemapErr)
	}
	if s.HiddenMode != "" {
		v.addRepairable("its image's own map options hide %s, which other volumes now get, so a node may connect "+
			"without encryption or fail to map it", s.HiddenMode)
	}
}

// checkRemapVerified checks that the copy has been verified since its old mappings have ended. checkMapping reports
// those that haven't.
func checkRemapVerified(v *verdict) {
	for _, s := range v.seen.Sites {
		switch {
		case s.Remap.IsDone(v.seen.LastVerification) || s.RemapErr != nil:
		case v.Agent != nil:
			v.isPending = true
			if !s.Remap.AwaitsRestart() {
				v.addWarning("%s", mapping.ErrUnverified)
			}
		default:
			v.add(mapping.ErrUnverified)
		}
	}
}
