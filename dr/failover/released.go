package failover

import (
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ReleasedChoice says what a failover does with released volumes.
type ReleasedChoice string

// The values of ReleasedChoice.
const (
	// DecideByTime lets a planned failover move the volumes whose PVCs were deleted to stop the application. A forced
	// failover leaves all released volumes behind.
	DecideByTime ReleasedChoice = ""
	// MoveReleased fails released volumes over too, and gives each of them a new PVC.
	MoveReleased ReleasedChoice = "move"
	// LeaveReleased leaves all released volumes behind.
	LeaveReleased ReleasedChoice = "leave"
)

// chooseForRelease decides about one volume in a planned failover that began at the given time. It only returns
// DecideByTime if the user has to be asked.
func chooseForRelease(choice ReleasedChoice, release pvc.Release, began time.Time) ReleasedChoice {
	switch {
	case choice != DecideByTime:
		return choice
	case release.Since.IsZero():
		return DecideByTime
	case began.Sub(release.Since) <= volume.StopWindow:
		return MoveReleased
	}
	return LeaveReleased
}

// leaveBehind skips the released volumes that stay, and tells the user about each of them. total is the number of
// volumes in the failover. A volume is refused instead if the user has asked for it by name, or if no volume would be
// left to fail over.
func leaveBehind(r *volume.Runner, choice ReleasedChoice, staying []*volume.Volume, total int) error {
	var errs []error
	for _, v := range staying {
		isWanted := len(r.Names) > 0 && choice == DecideByTime
		remedy := "To bring it back, run the failover for it with --released=move"
		if volume.IsSuperseded(r, v) {
			isWanted = false
			// A forced failover only knows the PersistentVolume of one cluster.
			pv := v.Standby().PV
			if pv == nil {
				pv = v.Original().PV
			}
			remedy = "Another volume has taken its name, and its data stays in PersistentVolume " + pv.Name
		} else {
			errs = append(errs, volume.FailureOf(v, v.CheckNotHidden()))
		}
		if isWanted || len(staying) == total {
			errs = append(errs, volume.FailureOf(v, obstacle.Refuse("%s. %s", v.DescribeRelease(), remedy)))
		} else {
			r.Skip(v, "%s. %s", v.DescribeRelease(), remedy)
		}
	}
	for _, v := range staying {
		v.Standby().FreeName()
	}
	return errors.Join(errs...)
}
