package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// chooseReleased leaves out the released volumes that don't move.
func (f *plannedFailover) chooseReleased(moves []*move) error {
	for _, m := range moves {
		m.Release = m.FindRelease(time.Now())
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
	case volume.IsSuperseded(f.Runner, v):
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
	if volume.IsSuperseded(f.Runner, v) {
		return describeTakenName(v)
	}
	return describeMove(v)
}

func describeTakenName(v *volume.Volume) string {
	return fmt.Sprintf("Another volume has taken its name, so it can't move. %s. If you don't need it, volume prune "+
		"deletes it", v.DescribeRebind())
}

// checkNameFree refuses a released volume if a namesake that the user hasn't selected has the standby PVC.
func checkNameFree(m *move) error {
	hasLostName := m.To.IsRetired() && m.To.IsDisplaced() && !m.To.IsHidden()
	if m.Release != nil && hasLostName {
		return obstacle.Refuse("%s. %s", m.DescribeRelease(), describeTakenName(m.Volume))
	}
	return nil
}

func (f *plannedFailover) retireStaying(ctx context.Context, _ []*move) error {
	primaryInSource := volume.Filter(f.staying, func(v *volume.Volume) bool { return v.From.Image.IsPrimary() })
	return volume.Retire(ctx, f.Runner, primaryInSource)
}
