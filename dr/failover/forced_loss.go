package failover

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file says how much data a forced failover or a restore loses.

// maxContactLag is how much newer than the last contact with the other cluster its data can be, because the volume
// agent only looks once in each round.
const maxContactLag = 2 * time.Minute

// describeLoss returns a sentence about how much data a forced failover loses, given the times of the data that it
// promotes. Nothing shows when the other cluster stopped writing, so the sentence goes by the present time.
func describeLoss(times []rbd.DataTime, now time.Time) string {
	if len(times) == 0 {
		return "All later writes are lost."
	}
	age := formatRoundedUp(now.Sub(slices.MinFunc(times, compareTimes).Time))
	if slices.ContainsFunc(times, isUpperBound) {
		return fmt.Sprintf("You lose the writes of the last %s, and possibly more, because Ceph doesn't know exactly "+
			"how old the data is.", age)
	}
	return fmt.Sprintf("You lose up to %s of writes, because that is the age of the oldest data.", age)
}

// describeLossUntil continues describeLoss with the loss if the lost cluster stopped when it was last heard from. It
// returns "" if that time is unknown, or if data has arrived long after it, so that it wasn't the last contact.
func describeLossUntil(times []rbd.DataTime, heard time.Time, lost string) string {
	if len(times) == 0 || heard.IsZero() {
		return ""
	}
	newest := slices.MaxFunc(times, compareTimes).Time
	if newest.Sub(heard) > maxContactLag {
		return ""
	}
	if newest.After(heard) {
		heard = newest
	}
	amount := "about " + formatRoundedUp(heard.Sub(slices.MinFunc(times, compareTimes).Time))
	if slices.ContainsFunc(times, isUpperBound) {
		amount += " or more"
	}
	return fmt.Sprintf(" If %s stopped when it was last heard from, at %s, the loss is %s.", lost,
		heard.UTC().Format(time.RFC3339), amount)
}

// describeWayBack says what the volumes lose by going back to their points, including the good data between the oldest
// point and the time that the user has asked for. It returns "" if there are no volumes.
func describeWayBack(all []*delivery, asked, now time.Time) string {
	if len(all) == 0 {
		return ""
	}
	const text = "The volumes lose everything that was written after their recovery points."
	oldest := slices.MinFunc(all, func(a, b *delivery) int { return compareTimes(a.choice.Time, b.choice.Time) })
	at, until := oldest.choice.Time, "the time that you asked for, "+volume.FormatAsOf(asked)
	if asked.After(now) {
		asked, until = now, "now, because the time that you asked for is in the future"
	}
	gap := asked.Sub(at.Time)
	// The command that undoes another one can ask for a second more than the time of the point.
	if gap <= time.Second {
		return text
	}
	amount := "up to " + formatRoundedUp(gap) + " of good data"
	if at.IsUpperBound {
		amount = formatRoundedUp(gap) + " of good data, and possibly more"
	}
	return fmt.Sprintf("%s That includes %s: the point of %s is from %s, which is that long before %s.", text, amount,
		oldest.Owner.Label, at, until)
}

// previewLoss shows in a dry run what the question would say about the loss.
func previewLoss(r *run.Runner, loss string) {
	if r.DryRun && loss != "" {
		r.Announce("%s", loss)
	}
}

func compareTimes(a, b rbd.DataTime) int { return a.Time.Compare(b.Time) }
func isUpperBound(t rbd.DataTime) bool   { return t.IsUpperBound }

func formatRoundedUp(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d <= time.Minute:
		return "1 minute"
	case d <= 3*time.Hour:
		return fmt.Sprintf("%.0f minutes", math.Ceil(d.Minutes()))
	case d <= 3*day:
		return fmt.Sprintf("%.0f hours", math.Ceil(d.Hours()))
	}
	return fmt.Sprintf("%.0f days", math.Ceil(d.Hours()/day.Hours()))
}
