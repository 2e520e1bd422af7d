package rebind

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A failover does the work of volume rebind without asking if the other volume is empty. A pod can still mount that
// volume until its PVC is gone, so it is checked again afterwards. It has FoundEmptyAnnotation from before its PVC is
// deleted until it has passed that check, so the next run makes up for the check after a kill.

// Replacement gives a volume the name of a PVC that has an empty volume.
type Replacement struct {
	binder binder
	side   *volume.Side
	// rival is the empty volume. It is nil if an earlier run has already deleted its PVC.
	rival *corev1.PersistentVolume
	// unchecked are the volumes that have to be checked when the PVC is gone.
	unchecked  []*corev1.PersistentVolume
	isReserved bool
}

// CheckEmpty returns nil for a volume with a PVC that a failover would replace by itself.
func CheckEmpty(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if _, err := volume.Locate(s.PV); err != nil {
		return obstacle.Refuse("its contents can't be checked")
	}
	if err := s.CheckReplaceable(ctx); err != nil {
		return err
	}
	return observe.CheckEmpty(r.ForLongRequest(ctx), s)
}

// PlanReplacement returns nil unless an empty volume has the name of the side's PVC, or an earlier Replacement hasn't
// finished. It tells the user what it has found, and doesn't write.
func PlanReplacement(ctx context.Context, r *run.Runner, s *volume.Side) *Replacement {
	p := &Replacement{binder: binder{r}, side: s, unchecked: s.FoundEmpty()}
	if !s.IsDisplaced() {
		if len(p.unchecked) == 0 {
			return nil
		}
		return p
	}
	// The PVC that has followed a released volume is the one that the application wants.
	hasSuccessor := s.Owner.Release != nil && s.Binding() != pvc.Shadowed
	if p.rival = s.RivalPV(); p.rival == nil || hasSuccessor || s.PV.DeletionTimestamp != nil {
		return nil
	}
	if err := CheckEmpty(ctx, r, p.sideOf(p.rival)); err != nil {
		r.Say(s, "note: PersistentVolume %s keeps the PVC in %s, because %v", p.rival.Name, s.Cluster.Name, err)
		return nil
	}
	r.Say(s, "its PVC in %s has an empty volume, PersistentVolume %s, and will be bound to the mirrored one instead",
		s.Cluster.Name, p.rival.Name)
	if !slices.Contains(p.unchecked, p.rival) {
		p.unchecked = append(p.unchecked, p.rival)
	}
	return p
}

func (p *Replacement) sideOf(pv *corev1.PersistentVolume) *volume.Side {
	// The location of a volume that isn't supported leads to no image, which doesn't count as empty.
	s, _ := p.side.Cluster.SideOf(pv)
	return s
}

// Continue returns nil when the volume has its PVC, and the other volume is still empty. Call it again after a pending
// error. The volume's PersistentVolume has to exist.
func (p *Replacement) Continue(ctx context.Context) error {
	b, s := p.binder, p.side
	if b.DryRun {
		b.Say(s, "would bind the PVC in %s to PersistentVolume %s, and retain the empty volume", s.Cluster.Name,
			s.PV.Name)
		return nil
	}
	if err := p.reserve(ctx); err != nil {
		return err
	}
	annotations := map[string]string{v1alpha1.FoundEmptyAnnotation: s.PV.Name}
	err := s.TakeName(ctx, b.Writer(s), annotations)
	if obstacle.IsPending(err) {
		// The sooner the PVC is back, the less likely it is that a tool has to be refused.
		err = s.TakeName(ctx, b.Writer(s), annotations)
	}
	if err != nil {
		return err
	}
	for ; len(p.unchecked) > 0; p.unchecked = p.unchecked[1:] {
		if err := p.checkAgain(ctx, p.unchecked[0]); err != nil {
			return err
		}
	}
	return nil
}

// reserve first looks at the empty volume once more, because the user can have taken long to answer a question.
func (p *Replacement) reserve(ctx context.Context) error {
	s := p.side
	if p.isReserved || p.rival == nil {
		return nil
	}
	if err := observe.CheckSeemsEmpty(ctx, p.sideOf(p.rival)); obstacle.IsRefused(err) {
		return obstacle.Refuse("PersistentVolume %[1]s keeps the PVC in %[2]s after all, because %[3]v. If the "+
			"application doesn't need that volume, run volume rebind for this PVC in %[2]s", p.rival.Name,
			s.Cluster.Name, err)
	} else if err != nil {
		return err
	}
	if err := p.binder.reserve(ctx, s); err != nil {
		return err
	}
	p.isReserved = true
	return nil
}

func (p *Replacement) checkAgain(ctx context.Context, pv *corev1.PersistentVolume) error {
	b, s := p.binder, p.side
	if err := observe.CheckEmpty(b.ForLongRequest(ctx), p.sideOf(pv)); obstacle.IsRefused(err) {
		return obstacle.Refuse("its PVC in %[1]s now leads to the mirrored volume, but PersistentVolume %[2]s, which "+
			"had that PVC and was empty, may have been used in the meantime: %[3]v. That volume is retained. "+
			"Save what you need of it, and then run volume rebind for this PVC in %[1]s to confirm the mirrored one",
			s.Cluster.Name, pv.Name, err)
	} else if err != nil {
		return err
	}
	if err := s.ForgetFoundEmpty(ctx, b.Writer(s), pv); err != nil {
		return err
	}
	b.Say(s, "its PVC in %s now leads to the mirrored volume. The empty one is retained as PersistentVolume %s",
		s.Cluster.Name, pv.Name)
	return nil
}
