package status

import (
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file keeps the checks from recommending volume protect if it would be refused.

// protectRefusal says whether volume protect is known to refuse a volume.
type protectRefusal struct {
	isRefused bool
	// instead takes the place of the advice. It is empty if another problem of the volume already has the reason.
	instead string
}

func refusalOfProtect(seen *observe.Observation) protectRefusal {
	isRefused := false
	for _, s := range seen.Sites {
		if s.Cluster.Err != nil || unreadableCluster(s.ReadErr) != "" {
			return protectRefusal{isRefused: true, instead: obstacle.UntilBack(s.Cluster.Name)}
		}
		isHook := s.Image.IsPrimary() && s.HasClaim() && pvc.CheckNotHook(s.Claim) != nil
		isClosed := obstacle.IsRefused(s.WayErr)
		isRefused = isRefused || s.ManagedErr != nil || s.Image.Phase() == rbd.Journaled || isHook || isClosed
	}
	areBothPrimary := seen.From.Image.IsPrimary() && seen.To.Image.IsPrimary()
	return protectRefusal{isRefused: isRefused || areBothPrimary}
}

// apply returns the error without advice that would be refused.
func (r protectRefusal) apply(err error) error {
	if !r.isRefused {
		return err
	}
	return obstacle.WithoutProtect(err, r.instead)
}

// addRepairable adds a problem that volume protect repairs.
func (s *Status) addRepairable(format string, args ...any) {
	err := obstacle.NeedsProtect(format, args...)
	s.add(err)
	if !s.protect.isRefused {
		s.mark(err.Error(), func(t *traits) { t.needsProtect = true })
	}
}

// warnOf adds a warning that may recommend volume protect.
func (s *Status) warnOf(err error) { s.addWarning("%s", s.protect.apply(err)) }
