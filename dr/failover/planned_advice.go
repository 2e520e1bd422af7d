package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has what a planned failover tells the user when it fails.

// errLateClient begins the advice for volumes that a client has written to, or could write to, after their demotion.
var errLateClient = errors.New("these volumes weren't promoted, because those writes would be lost")

// explainFailure says where the volumes are and what to do next, if the command has failed after it had begun to demote
// them.
func (f *plannedFailover) explainFailure(ctx context.Context, moves []*move) error {
	if !f.hasBegunToDemote || f.DryRun || f.Report().Err() == nil {
		return nil
	}
	isAnyUnknown := f.showPrimaries(ctx, moves)
	f.FlushProgress()
	if f.hasLateWrites {
		var errs []error
		for _, command := range f.WayBack.Commands {
			errs = append(errs, advice.Error{Command: command, Err: fmt.Errorf("%w. To keep them, go back with this "+
				"command, stop any client, and fail over again", errLateClient)})
		}
		return errors.Join(errs...)
	}
	if isAnyUnknown || slices.ContainsFunc(moves, func(m *move) bool { return !m.From.Image.IsPrimary() }) {
		f.ExplainUnfinished()
	}
	return nil
}

// wayBack says how to take back a failover that is about to begin, without moving volumes that it didn't move.
func (f *plannedFailover) wayBack(moves []*move) run.WayBack {
	back := []string{"failover", moves[0].To.Cluster.Name, moves[0].From.Cluster.Name}
	way := run.WayBack{Text: "To go back, run"}
	moving := volume.Filter(moves, func(m *move) bool { return !m.To.Image.IsPrimary() })
	if len(moving) == len(moves) || len(moving) == 0 {
		way.Commands = []advice.Command{f.Recommend(back...)}
		return way
	}
	// The other volumes were already primary in the second cluster.
	names := map[string][]string{}
	for _, m := range moving {
		names[m.Key.Namespace] = append(names[m.Key.Namespace], m.Key.Name)
	}
	for _, namespace := range slices.Sorted(maps.Keys(names)) {
		selection := pvc.Selection{Namespace: namespace, Names: names[namespace]}
		way.Commands = append(way.Commands, advice.Volume(slices.Concat(back, selection.Arguments())...))
	}
	return way
}

// lastReadTimeout keeps a cluster that is down from delaying the end of a command that has failed.
const lastReadTimeout = 30 * time.Second

// showPrimaries says where each volume is primary now, and returns whether that is unknown for any of them. It also
// works after Ctrl-C.
func (f *plannedFailover) showPrimaries(ctx context.Context, moves []*move) (isAnyUnknown bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastReadTimeout)
	defer cancel()
	// The last read of an image can be from before its demotion, so an image that can't be read now is forgotten.
	readAgain := func(s *volume.Side) error {
		err := observe.Refresh(ctx, s)
		if err != nil {
			s.Image = rbd.Image{}
		}
		return err
	}
	errs := volume.CallConcurrently(volume.MaxParallel, moves, func(m *move) error {
		return errors.Join(readAgain(m.To), readAgain(m.From))
	})
	for i, m := range moves {
		switch where := m.Primaries(); {
		case f.SayIfUnknown(m):
			isAnyUnknown = true
		case len(where) > 0:
			f.Conclude(m, "now primary in %s", strings.Join(where, " and "))
		case errs[i] != nil:
			f.Say(m, "its state is unknown")
		default:
			f.Say(m, "now primary in neither cluster; no data is lost")
		}
	}
	return isAnyUnknown
}

// seemsDown returns whether an error says that a cluster couldn't be reached, rather than that it has said no.
func seemsDown(err error, cluster string) bool {
	unreadable, isUnreadable := errors.AsType[obstacle.UnreadableError](err)
	if !isUnreadable || unreadable.Cluster != cluster || errors.Is(unreadable.Err, obstacle.ErrNoContext) {
		return false
	}
	failure, hasFailed := errors.AsType[rbd.Error](unreadable.Err)
	exit, hasExited := errors.AsType[exec.CodeExitError](unreadable.Err)
	isErrorOfCeph := hasFailed && failure.Number != rbd.TimedOut
	isExitOfProgram := hasExited && exit.Code != rbd.TimedOut
	hasCephAnswered := isErrorOfCeph || isExitOfProgram
	hasAPIAnswered := volume.IsDenied(unreadable.Err) || errors.Is(unreadable.Err, toolbox.ErrMissing)
	return !hasCephAnswered && !hasAPIAnswered && !errors.Is(unreadable.Err, context.Canceled)
}
