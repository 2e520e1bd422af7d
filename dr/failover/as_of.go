package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the checks and the messages that a forced failover with --as-of shares with volume restore.

var errNotForAll = errors.New("nothing was changed, because --as-of only goes ahead if it can for all selected volumes")

// settleWish returns the wish that the command goes by. It shows the instant that a relative time stands for, and puts
// that instant into the advice to run the command again.
func settleWish(ctx context.Context, r *run.Runner, asked state.Wish, listings []*state.Listing) (state.Wish, error) {
	wish, err := asked.Settle(r.ForLongRequest(ctx), listings, time.Now())
	if wish.AsOf.Equal(asked.AsOf) {
		wish.Announce(r)
		return wish, err
	}
	r.Command = r.Command.Replace(volume.FormatAsOf(asked.AsOf), volume.FormatAsOf(wish.AsOf))
	r.Announce("An earlier run had the same --as-of, so this one keeps to its time, %s.", volume.FormatAsOf(wish.AsOf))
	return wish, err
}

// explainNoPoint adds to the refusal of a volume how to select only one of its namesakes.
func explainNoPoint(r *run.Runner, d *delivery) error {
	err := d.choice.Err
	for _, other := range r.Namesakes(d.Owner) {
		err = fmt.Errorf("%w. To take back only the other volume that has had this PVC, run the command with %s", err,
			other.Arguments())
	}
	return err
}

// adviseOnOthers returns, for each namespace in which only some volumes have no point, the command for the others.
// words are the name of the command, its contexts and its flags.
func adviseOnOthers(all []*delivery, words ...string) error {
	var errs []error
	namespaces := byNamespace(all)
	for _, namespace := range slices.Sorted(maps.Keys(namespaces)) {
		others := pvc.Selection{Namespace: namespace}
		for _, d := range namespaces[namespace] {
			if d.choice.Exists() {
				others.Names = append(others.Names, d.Owner.UniqueName())
			}
		}
		lacksPoint := func(d *delivery) bool { return obstacle.IsRefused(d.choice.Err) }
		if len(others.Names) > 0 && slices.ContainsFunc(namespaces[namespace], lacksPoint) {
			errs = append(errs, points.AdviseOnOthers(others, words...))
		}
	}
	return errors.Join(errs...)
}

// showPoint tells the user which point the volume gets in the named cluster, or that it already has it.
func showPoint(r *run.Runner, d *delivery, cluster string) {
	c := d.choice
	d.Owner.DataTime = new(c.Time)
	if c.IsWritten && c.Wish.Returns && !c.HasLaterWrites {
		r.Say(d, "an earlier run has already given it the data of %s, so nothing more is discarded", c.Time)
		return
	}
	if c.IsWritten {
		// Any other time makes it a new command. This one chooses the same points for all volumes, as a rule.
		again := c.Wish.AsOf.Add(time.Second)
		if next, _ := d.Kept().AsOf(again, cluster); next.Image != c.Point.Image && !c.Time.Time.Equal(c.Wish.AsOf) {
			again = c.Time.Time
		}
		r.Say(d, "an earlier run has already given it the data of %s, so nothing more is discarded, and it keeps "+
			"whatever was written since. To go back to that point once more, use --as-of %s", c.Time,
			volume.FormatAsOf(again))
		return
	}
	r.SayDetail(d, "%s gets the data of the recovery point of %s", cluster, c.Point)
	if doubt := c.Point.Doubt(); doubt != "" {
		r.WarnOf(d, "%s", doubt)
	}
	if c.Point.DiscardedFor.IsZero() {
		return
	}
	warning := "this recovery point is the state that a command with --as-of has discarded, so it has whatever made " +
		"you go back then"
	if !c.Wish.Returns {
		warning += ". No points are taken in " + cluster + " while the volume is primary there"
	}
	r.WarnOf(d, "%s", warning)
}

// discardedEarlier returns the states that earlier runs with the same time have discarded. One of those runs may have
// been killed before it could say so.
func (d *delivery) discardedEarlier() []records.PointSummary {
	return volume.Filter(d.Kept().Summaries(), func(p records.PointSummary) bool {
		isOfThisRun := d.discarded != nil && p.Image == d.discarded.Image
		return !p.DiscardedFor.IsZero() && p.DiscardedFor.Equal(d.choice.Wish.AsOf) && !isOfThisRun
	})
}
