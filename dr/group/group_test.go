package group

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var noon = time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)

func TestWhichPointsFitTogether(t *testing.T) {
	at := func(minute int) time.Time { return noon.Add(time.Duration(minute) * time.Minute) }
	ordinary := func(minute int) (p records.Point) {
		p.Time = at(minute)
		return p
	}
	set := func(minute int) records.Point {
		p := ordinary(minute)
		p.Set = p.Time
		return p
	}
	superseded, withoutSet := set(2), ordinary(1)
	superseded.IsSuperseded, withoutSet.IsWithoutSet = true, true
	type list = []records.Point
	for name, c := range map[string]struct {
		a, b list
		// wantComplete is the minute of the newest complete set or 0, and wantAsOf that of the last point for a.
		wantComplete, wantAsOf int
	}{
		"both have the newest set":          {list{set(1), set(2)}, list{set(1), set(2)}, 2, 2},
		"b lacks the newest set":            {list{set(1), set(2)}, list{set(1)}, 1, 1},
		"b has only just joined":            {list{set(1), set(2)}, nil, 0, 2},
		"both have later ordinary points":   {list{set(1), ordinary(2)}, list{set(1), ordinary(3)}, 1, 2},
		"only a has a later ordinary point": {list{set(1), ordinary(2)}, list{set(1)}, 1, 1},
		"b lacks the very first set":        {list{withoutSet, set(2)}, list{withoutSet}, 0, 1},
		"a has been primary since":          {list{superseded}, list{set(2)}, 0, 2},
	} {
		t.Run(name, func(t *testing.T) {
			a := volume.Location{ImageName: "a"}
			all := Points{a: c.a, {ImageName: "b"}: c.b}
			if newest := all.NewestComplete(); c.wantComplete == 0 {
				require.False(t, newest.Exists())
			} else {
				require.Equal(t, at(c.wantComplete), newest.Time)
			}
			eligible := all.ForAsOf(a, at(9))
			require.Equal(t, at(c.wantAsOf), eligible[len(eligible)-1].Time)
		})
	}
}
