package failover

import (
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A PVC can have been deleted to stop the application, or because the application has given the volume up. Nothing in
// the cluster tells these cases apart, so a released volume only moves if the user names it, answers a question or
// passes --released=move.

// ReleasedChoice says what a failover does with released volumes.
type ReleasedChoice string

// The values of ReleasedChoice.
const (
	// NoChoice moves the released volumes that the user has named. A planned failover asks about each of the others,
	// and a forced failover leaves them behind.
	NoChoice ReleasedChoice = ""
	// MoveReleased fails released volumes over too, and gives each of them a new PVC.
	MoveReleased ReleasedChoice = "move"
	// LeaveReleased leaves all released volumes behind.
	LeaveReleased ReleasedChoice = "leave"
)

// isRequested returns whether the command line asks for a released volume to move.
func isRequested(r *run.Runner, choice ReleasedChoice, v *volume.Volume) bool {
	if choice != NoChoice {
		return choice == MoveReleased
	}
	isNamedByClaim := slices.Contains(r.Names, v.Key.Name) && !run.IsSuperseded(r, v)
	return isNamedByClaim || r.NamesVolumeOf(v)
}

// checkOnlyRequest refuses a requested volume if one of its released namesakes is requested too. Only one of them can
// get the PVC.
func checkOnlyRequest(r *run.Runner, choice ReleasedChoice, v *volume.Volume) error {
	isRival := func(other *volume.Volume) bool { return other.Release != nil && isRequested(r, choice, other) }
	if slices.ContainsFunc(r.Namesakes(v), isRival) {
		return volume.AmbiguousNameError(v)
	}
	return nil
}

// leaveBehind skips the released volumes that stay, and tells the user about each of them. total is the number of
// volumes in the failover. A volume is refused instead if the user has asked for it, or if no volume would be left to
// fail over. describeRemedy says how a volume can move after all.
func leaveBehind(
	r *run.Runner, choice ReleasedChoice, staying []*volume.Volume, total int,
	describeRemedy func(*volume.Volume) string,
) error {
	var errs []error
	for _, v := range staying {
		if !run.IsSuperseded(r, v) {
			errs = append(errs, volume.FailureOf(v, v.CheckNotShadowed()))
		}
		if isRequested(r, choice, v) || r.IsNamed(v) || len(staying) == total {
			errs = append(errs, volume.FailureOf(v, obstacle.Refuse("%s. %s", v.DescribeRelease(), describeRemedy(v))))
		} else {
			r.Skip(v, "%s. %s", v.DescribeRelease(), describeRemedy(v))
		}
	}
	for _, v := range staying {
		v.Standby().FreeName()
	}
	return errors.Join(errs...)
}

// describeMove says how to move a released volume whose name is free.
func describeMove(v *volume.Volume) string {
	return "To move it, run the failover with " + v.Arguments() + " --released=move"
}
