package points

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var friday = time.Date(2027, 1, 29, 0, 0, 0, 0, time.UTC)

func pointOf(at time.Time) records.Point {
	return records.Point{Image: at.String(), Time: at, Kept: rbd.Kept{ID: "x"}, RequestedBy: records.ByDefault}
}

// standbyWith returns a volume that follows its original, and has no points.
func standbyWith(p Policy) *subject { return &subject{IsFollowing: true, policy: p} }

// receive takes a point if the policy needs it, and deletes those that have then expired.
func (s *subject) receive(at time.Time, isExpendable bool) {
	if s.policy.needsPoint(s.points.lastRegular(), at) {
		p := pointOf(at)
		p.IsExpendable = isExpendable
		s.points = append(s.points, p)
	}
	expired := List(volume.Filter(s.points, s.expiry(at)))
	s.points = slices.DeleteFunc(s.points, func(p records.Point) bool { return slices.Contains(expired, p) })
}

func (l List) times() (times []time.Time) {
	for _, p := range l {
		times = append(times, p.Time)
	}
	return times
}

func TestDefaultKeepsADayOfHoursAndAWeekOfDays(t *testing.T) {
	s, end := standbyWith(Policy{Mode: Default, Tiers: defaultTiers}), friday.Add(10*day+9*time.Hour)
	for at := friday; !at.After(end); at = at.Add(20 * time.Minute) {
		s.receive(at, false)
	}
	var want []time.Time
	for n := range 6 {
		want = append(want, friday.Add(time.Duration(4+n)*day))
	}
	for n := range 24 {
		want = append(want, end.Add(time.Duration(n-23)*time.Hour))
	}
	require.Equal(t, want, s.points.times())
}

// firstOfLastPeriods is the rule of one tier, for a history from which nothing has been deleted.
func firstOfLastPeriods(history []time.Time, tier Tier) []time.Time {
	firsts := slices.CompactFunc(slices.Clone(history),
		func(a, b time.Time) bool { return a.Truncate(tier.Apart).Equal(b.Truncate(tier.Apart)) })
	return firsts[max(0, len(firsts)-tier.Count):]
}

func TestRetentionOfRandomHistories(t *testing.T) {
	holds := func(seed uint64) bool {
		random := rand.New(rand.NewPCG(seed, 0))
		policy, total := Policy{Mode: Listed}, 0
		for hours := 1; len(policy.Tiers) == 0 || random.IntN(2) == 0; hours += 1 + random.IntN(9) {
			tier := Tier{Count: 1 + random.IntN(6), Apart: time.Duration(hours) * time.Hour}
			policy.Tiers, total = append(policy.Tiers, tier), total+tier.Count
		}
		// The second volume has the same history, but runs out of room halfway.
		roomy, tight := standbyWith(policy), standbyWith(policy)
		var history []time.Time
		var guaranteed List
		for at, step := friday, 0; step < 80; step++ {
			at = at.Add(time.Duration(1+random.IntN(200)) * time.Minute)
			history = append(history, at)
			roomy.receive(at, false)
			if tight.receive(at, step >= 40); step < 40 {
				guaranteed = slices.Clone(tight.points)
			}
			var want []time.Time
			for _, tier := range policy.Tiers {
				want = append(want, firstOfLastPeriods(history, tier)...)
			}
			slices.SortFunc(want, time.Time.Compare)
			want = slices.Compact(want)
			isYoung := func(p records.Point) bool { return tight.points.lastRegular().Sub(p.Time) <= policy.span() }
			withYoung := slices.Concat(want, List(volume.Filter(guaranteed, isYoung)).times())
			slices.SortFunc(withYoung, time.Time.Compare)
			if !assert.Equal(t, want, roomy.points.times()) || !assert.LessOrEqual(t, len(want), total) ||
				!assert.Equal(t, slices.Compact(withYoung), tight.points.times()) {
				return false
			}
		}
		return true
	}
	for seed := range uint64(200) {
		require.True(t, holds(seed), "seed %d", seed)
	}
}

func TestDiscardedStatesOnlyExpireWithTheRegularPointsOfTheirTime(t *testing.T) {
	// Each letter is an hour later than the one before. A capital is a state that a failover has discarded.
	for name, c := range map[string]struct{ existing, want string }{
		"they don't count":             {"abCDE", ""},
		"a newer point":                {"abCDe", "a"},
		"enough newer points":          {"bCDef", "bCD"},
		"too few points to expire one": {"Ab", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := standbyWith(Policy{Mode: Listed, Tiers: []Tier{{2, time.Hour}}})
			for hour, letter := range c.existing {
				p := pointOf(friday.Add(time.Duration(hour) * time.Hour))
				if p.Image = string(letter); unicode.IsUpper(letter) {
					p.DiscardedFor = p.Time
				}
				s.points = append(s.points, p)
			}
			var got []string
			for _, p := range volume.Filter(s.points, s.expiry(friday)) {
				got = append(got, p.Image)
			}
			require.Equal(t, c.want, strings.Join(got, ""))
		})
	}
}

func TestWhichPointsTheDefaultReplaces(t *testing.T) {
	for name, c := range map[string]struct {
		requester           records.Requester
		isMissing, isSpared bool
	}{
		"its own":                        {requester: records.ByDefault},
		"those of a removed annotation":  {requester: records.ByAnnotation},
		"those of format 2":              {isSpared: true},
		"those of a deleted namespace":   {requester: records.ByAnnotation, isMissing: true, isSpared: true},
		"its own in a deleted namespace": {requester: records.ByDefault, isMissing: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := standbyWith(Policy{Mode: Default, Tiers: defaultTiers, isMissing: c.isMissing})
			old := pointOf(friday)
			old.RequestedBy = c.requester
			s.points = List{old}
			for hour := range 8 * 24 {
				s.receive(friday.Add(time.Duration(hour)*time.Hour), false)
			}
			require.Equal(t, c.isSpared, slices.Contains(s.points, old))
		})
	}
}
