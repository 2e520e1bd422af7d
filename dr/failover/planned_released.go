package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// chooseReleased leaves out the released volumes that don't move.
func (f *plannedFailover) chooseReleased(moves []*move) error {
	for _, m := range moves {
		m.Release = m.FindRelease(time.Now())
		// Elsewhere, a PVC counts until it is gone, because a pod can go on using it. Here, the pods have to stop.
		if deleted := m.From.Claim.DeletionTimestamp; deleted != nil && m.From.Image.IsPrimary() {
			m.Release = &pvc.Release{Since: deleted.UTC()}
		}
	}
	var errs []error
	for _, m := range volume.Filter(moves, func(m *move) bool { return m.Release != nil }) {
		isMoving, err := f.isMoving(m.Volume)
		switch {
		case err != nil:
			errs = append(errs, volume.FailureOf(m, err))
		case isMoving:
			f.Say(m, "%s, and it gets a new one in %s", m.DescribeDeletion(), m.To.Cluster.Name)
		default:
			f.staying = append(f.staying, m.Volume)
		}
	}
	errs = append(errs, leaveBehind(f.Runner, f.choices.Released, f.staying, len(moves), f.describeRemedy))
	return errors.Join(errs...)
}

// isMoving decides about a released volume, and asks the user if the command line doesn't say.
func (f *plannedFailover) isMoving(v *volume.Volume) (bool, error) {
	choice := f.choices.Released
	switch {
	case run.IsSuperseded(f.Runner, v):
		return false, nil
	case isRequested(f.Runner, choice, v):
		return true, checkOnlyRequest(f.Runner, choice, v)
	case choice == LeaveReleased || v.To.Image.IsPrimary():
		return false, nil
	}
	isChosen := func(other *volume.Volume) bool { return f.answers[other.ImageSpec()] }
	if slices.ContainsFunc(f.Namesakes(v), isChosen) {
		return false, nil
	}
	return f.askToMove(v)
}

// askToMove only asks once about each volume, even if the failover has a preparation.
func (f *plannedFailover) askToMove(v *volume.Volume) (bool, error) {
	if answer, isAnswered := f.answers[v.ImageSpec()]; isAnswered {
		return answer, nil
	}
	answer, err := f.Ask(fmt.Sprintf("%s: %s. If that was to stop the application, the volume should move. If the "+
		"application had given it up before, it should stay. Move it to %s?", v.Label, v.DescribeDeletion(),
		v.To.Cluster.Name))
	if err != nil {
		return false, obstacle.Refuse("%s, so it is unclear whether the application still needs it. Decide with "+
			"--released=move or --released=leave, or name the volumes that should move", v.DescribeDeletion())
	}
	f.answers[v.ImageSpec()] = answer
	return answer, nil
}

func (f *plannedFailover) describeRemedy(v *volume.Volume) string {
	if run.IsSuperseded(f.Runner, v) {
		return fmt.Sprintf("Another volume has taken its name, so it can't move. %s. If you don't need it, volume "+
			"prune deletes it", v.DescribeRebind())
	}
	return describeMove(v)
}

// checkNameFree refuses a released volume if another volume has got its PVC in the receiving cluster.
func checkNameFree(m *move) error {
	hasLostName := m.To.IsMarkedReleased() && m.To.IsDisplaced() && m.To.Binding() != pvc.Shadowed
	if m.Release != nil && hasLostName {
		return obstacle.Refuse("%s, and another volume has its PVC in %s. To give the PVC to this one, run volume "+
			"rebind %[2]s %s, and then the failover again", m.DescribeRelease(), m.To.Cluster.Name, m.Arguments())
	}
	return nil
}

func (f *plannedFailover) retireStaying(ctx context.Context, _ []*move) error {
	primaryInSource := volume.Filter(f.staying, func(v *volume.Volume) bool { return v.From.Image.IsPrimary() })
	return change.Retire(ctx, f.Runner, primaryInSource)
}

// forgetTakeoverOfStaying removes the record of a forced failover from the released volumes that stay, once the others
// have moved. Each later failback would otherwise conclude from it that their namespace is still taken over.
func (f *plannedFailover) forgetTakeoverOfStaying(ctx context.Context) {
	if f.Report().Err() != nil {
		return
	}
	for _, v := range f.staying {
		if !v.From.Image.IsPrimary() || v.CheckAgreement() != nil {
			continue
		}
		if err := change.RemoveAnnotation(ctx, f.Runner, v.From, v1alpha1.ForcedFailoverAnnotation); err != nil {
			f.WarnOf(v, "it still has the record of a forced failover: %v", err)
		}
	}
}
