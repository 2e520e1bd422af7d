package points

import (
	"fmt"
	"time"
)

// ShorterThan returns the items of the user's list whose periods are shorter than the time between two snapshots, so
// that they can't have a point each. It leaves out the default, which nobody has written.
func (p Policy) ShorterThan(interval time.Duration) []Tier {
	var found []Tier
	for _, t := range p.Tiers {
		if p.Mode == Listed && t.Apart < interval {
			found = append(found, t)
		}
	}
	return found
}

// String returns the tier as an item of the annotation, in the largest unit that fits.
func (t Tier) String() string {
	for _, unit := range []string{"d", "h", "m"} {
		if t.Apart%units[unit] == 0 {
			return fmt.Sprintf("%dx%d%s", t.Count, t.Apart/units[unit], unit)
		}
	}
	return fmt.Sprintf("%dx%ds", t.Count, t.Apart/time.Second)
}

// AsMonths returns the tier that somebody wants who has taken m for months, if it can be read that way.
func (t Tier) AsMonths() (Tier, bool) {
	isPlausible := t.Apart%time.Minute == 0 && t.Apart <= 12*time.Minute
	return Tier{Count: t.Count, Apart: t.Apart * (30 * 24 * 60)}, isPlausible
}
