package state

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func minute(n int) time.Time { return time.Unix(int64(60*(n+1)), 0).UTC() }

// randomGroup returns two to four members. Each lacks a few parts of sets, and may be deleted or already primary.
func randomGroup(random *rand.Rand) *Namespace {
	n := &Namespace{Name: "shop", IsGroup: true}
	for member := range 2 + random.IntN(3) {
		name := fmt.Sprint("v", member)
		s := volume.NewInventory(volume.Cluster{Name: "west"}).EmptySide()
		s.ImageName, s.Owner = name, &volume.Volume{}
		s.PV, s.Claim = &corev1.PersistentVolume{}, &corev1.PersistentVolumeClaim{Name: name}
		l := &Listing{Side: s, Newest: State{Source: Copy, Time: rbd.DataTime{Time: minute(20 + random.IntN(17))}}}
		switch random.IntN(12) {
		case 0:
			l.Newest.Source = Trash
		case 1:
			s.Image.Mirroring.Primary, l.Newest.Source = true, Primary
			fallthrough
		default:
			s.Image.ID, s.Image.Mirroring.State, s.Image.Mirroring.Mode = name, "enabled", "snapshot"
		}
		for at := 0; at < 20; at += 6 {
			p := records.Point{
				Image: fmt.Sprint(name, "-", at), Time: minute(at), Set: minute(at), Kept: rbd.Kept{ID: "1"},
			}
			if at == 0 || random.IntN(6) > 0 {
				l.Points = append(l.Points, l.stateOf(p))
			}
		}
		n.Selected = append(n.Selected, l)
	}
	return n
}

func isWithoutSet(d volume.Doubt) bool { return d.Kind == volume.NoSetDoubt }

func TestGroupGetsOneSetOrOneDoubtWhicheverMembersAreSelected(t *testing.T) {
	withSet := 0
	const groups = 2000
	for seed := range uint64(groups) {
		n := randomGroup(rand.New(rand.NewPCG(seed, 0)))
		all := Choose(n, Wish{})
		for i, c := range all {
			require.Equal(t, all[0].Set, c.Set, "seed %d", seed)
			if n.Selected[i].Image.IsPrimary() {
				require.Equal(t, Primary, c.Source, "seed %d", seed)
			} else {
				require.Equal(t, c.Set.IsZero(), slices.ContainsFunc(c.Doubts, isWithoutSet), "seed %d", seed)
				require.Equal(t, c.Set.IsZero(), c.Source != Point, "seed %d", seed)
			}
			alone := *n
			alone.Selected, alone.Others = n.Selected[i:i+1], slices.Delete(slices.Clone(n.Selected), i, i+1)
			require.Equal(t, c.Time, Choose(&alone, Wish{})[0].Time, "seed %d", seed)
		}
		if !all[0].Set.IsZero() {
			withSet++
		}
	}
	require.Greater(t, withSet, groups/20)
	require.Less(t, withSet, groups-groups/20)
}

func TestTimeChoosesTheNewestWholeSetBeforeIt(t *testing.T) {
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		n, at := randomGroup(random), minute(random.IntN(30))
		want := minute(0)
		for _, p := range n.Selected[0].Kept() {
			lacksIt := func(l *Listing) bool {
				return !slices.ContainsFunc(l.Points, func(s State) bool { return s.Time == p.DataTime })
			}
			if !p.Time.After(at) && !slices.ContainsFunc(n.Selected, lacksIt) {
				want = p.Time
			}
		}
		for _, c := range Choose(n, Wish{AsOf: at}) {
			require.Equal(t, want, c.Time.Time, "seed %d", seed)
			require.Empty(t, c.Doubts, "seed %d", seed)
		}
	}
}
