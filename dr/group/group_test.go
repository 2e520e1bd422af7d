package group

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var (
	noon = time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)

	volumeA, volumeB, volumeC = volume.Location{ImageName: "a"}, volume.Location{ImageName: "b"},
		volume.Location{ImageName: "c"}
)

func at(minute int) time.Time { return noon.Add(time.Duration(minute) * time.Minute) }

func ordinary(minute int) (p records.Point) {
	p.Time, p.Kept.ID = at(minute), "1"
	return p
}

func ofSet(minute int) records.Point {
	p := ordinary(minute)
	p.Set = p.Time
	return p
}

func TestWhoBelongsToASet(t *testing.T) {
	copied := func(minute int, members ...volume.Location) Part {
		return Part{Set: at(minute), Time: at(minute), Members: NewRoster(members)}
	}
	kept := func(minute, size int) Part { return Part{Set: at(minute), Time: at(minute), Size: size} }
	superseded, temporary, setBack := kept(2, 2), kept(2, 2), kept(2, 2)
	superseded.IsUnusable, temporary.IsTemporary, setBack.Time = true, true, at(-9)
	ab1, ab2, abc2 := copied(1, volumeA, volumeB), copied(2, volumeA, volumeB), copied(2, volumeA, volumeB, volumeC)
	for name, c := range map[string]struct {
		a, b, c []Part
		// want is the minute of the newest whole set, or 0.
		want int
	}{
		"c has only just joined":        {[]Part{ab1, ab2}, []Part{ab1, ab2}, nil, 2},
		"c has been left out":           {[]Part{ab2}, []Part{ab2}, []Part{kept(1, 3)}, 2},
		"b is still receiving":          {[]Part{ab1, ab2}, []Part{ab1}, nil, 1},
		"c has lost its part":           {[]Part{abc2}, []Part{abc2}, nil, 0},
		"a point doesn't need c":        {[]Part{kept(1, 3), kept(2, 2)}, []Part{kept(2, 2)}, []Part{kept(1, 3)}, 2},
		"a point has lost its part":     {[]Part{kept(1, 2), kept(2, 2)}, []Part{kept(1, 2)}, nil, 1},
		"a point is being taken":        {[]Part{temporary}, nil, nil, 0},
		"a has been promoted since":     {[]Part{superseded}, []Part{kept(2, 2)}, nil, 0},
		"the clock has been set back":   {[]Part{kept(1, 2), setBack}, []Part{kept(1, 2), setBack}, nil, 2},
		"format 3, and c is new":        {[]Part{kept(1, 0), kept(2, 0)}, []Part{kept(2, 0)}, nil, 2},
		"format 3, and b lacks its own": {[]Part{kept(1, 0), kept(2, 0)}, []Part{kept(1, 0)}, nil, 1},
	} {
		t.Run(name, func(t *testing.T) {
			newest := Holdings{volumeA: c.a, volumeB: c.b, volumeC: c.c}.NewestWhole()
			if c.want == 0 {
				require.False(t, newest.Exists())
			} else {
				require.Equal(t, at(c.want), newest.ID)
			}
		})
	}
}

func TestTimeChoosesTheNewestCommonSet(t *testing.T) {
	type list = []records.Point
	for name, c := range map[string]struct {
		a, b list
		// want is the minute of the point that a gets.
		want int
	}{
		"both have the newest set":          {list{ofSet(1), ofSet(2)}, list{ofSet(1), ofSet(2)}, 2},
		"b lacks the newest set":            {list{ofSet(1), ofSet(2)}, list{ofSet(1)}, 1},
		"b has only just joined":            {list{ofSet(1), ofSet(2)}, nil, 2},
		"both have later ordinary points":   {list{ofSet(1), ordinary(2)}, list{ofSet(1), ordinary(3)}, 2},
		"only a has a later ordinary point": {list{ofSet(1), ordinary(2)}, list{ofSet(1)}, 1},
		"they have no set in common":        {list{ordinary(1), ofSet(2)}, list{ordinary(1)}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			eligible := Points{volumeA: c.a, volumeB: c.b}.ForAsOf(at(9))[volumeA]
			require.Equal(t, at(c.want), eligible[len(eligible)-1].Time)
		})
	}
}

func TestSetsKeepTheirOrderWhateverTheClockDoes(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 137))
	members := []Member{{Location: volumeA}, {Location: volumeB}}
	var last time.Time
	var snapshot uint64
	for range 2000 {
		clock := at(random.IntN(10))
		id := slices.MaxFunc([]time.Time{clock, PlanSet("shop", members).Labels[0].Set}, time.Time.Compare)
		isKilled := random.IntN(4) == 0 && clock.Before(id)
		require.True(t, id.After(last) || !isKilled && !id.Equal(last), "%s follows %s", id, last)
		last = id
		for i := range members {
			snapshot++
			members[i].Image.Snapshots = []rbd.Snapshot{{ID: snapshot}}
			if !isKilled {
				require.True(t, id.After(members[i].Last.SetID()))
				members[i].Last = records.LastSet{Set: clock, ID: id, Snapshot: snapshot}
			}
		}
	}
}

func TestRosterOfTheLargestGroupFitsIntoALabel(t *testing.T) {
	var members []volume.Location
	for i := range maxConsentedSize {
		members = append(members, volume.Location{PoolName: "pool", ImageName: fmt.Sprint("csi-vol-", i)})
	}
	roster := NewRoster(members)
	require.Less(t, len(roster), 15<<10)
	require.True(t, roster.has(members[1234]))
	require.False(t, roster.has(volumeA))
	require.Error(t, Annotations{on}.CheckSize(maxConsentedSize+1))
}
