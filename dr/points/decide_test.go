package points

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

const day = 24 * time.Hour

func policyOf(text string) (Policy, error) {
	return PolicyOf(&corev1.Namespace{
		Name: "shop", Annotations: map[string]string{v1alpha1.RecoveryPointsAnnotation: text},
	})
}

func TestPolicyOf(t *testing.T) {
	week := Policy{Mode: Listed, Tiers: []Tier{{24, time.Hour}, {7, day}}}
	for text, want := range map[string]Policy{
		"24x1h,7x1d": week, "7x1d, 24x1h": week, " 24 x 1h  7x1d, ": week, "24x1h,0x1m,7x1d": week,
		"200x2d": {Mode: Listed, Tiers: []Tier{{200, 2 * day}}},
		"0":      {Mode: None}, "0x1h": {Mode: None}, " hold ": {Mode: Hold},
	} {
		got, err := policyOf(text)
		require.NoError(t, err, text)
		require.Equal(t, want, got, text)
	}
	for _, text := range []string{
		"", ",", "24", "1h", "24x", "24x0h", "-1x1h", "201x1h", "194x1h,7x1d", "24x1w", "2 4x1h", "24x1h,0", "false",
	} {
		got, err := policyOf(text)
		require.ErrorContains(t, err, "such as 24x1h,7x1d", text)
		require.Equal(t, Hold, got.Mode, "a mistake deletes nothing")
	}

	byDefault, err := PolicyOf(&corev1.Namespace{Name: "shop"})
	require.NoError(t, err)
	require.Equal(t, Policy{Mode: Default, Tiers: week.Tiers}, byDefault)
	require.Equal(t, 7*day, byDefault.span())
	longest, err := policyOf("200x9999d")
	require.NoError(t, err)
	require.Greater(t, longest.span(), 100*365*day)
}

func TestDefaultMakesDoWithALongSnapshotInterval(t *testing.T) {
	byDefault := Policy{Mode: Default, Tiers: defaultTiers}
	require.Less(t, byDefault.maxAge(5*time.Minute), 3*time.Hour)
	require.Greater(t, byDefault.maxAge(day), 3*day)
	require.Equal(t, byDefault.maxAge(day), byDefault.maxAge(100*day), "the other cluster can't silence the alert")
	require.Less(t, Policy{Mode: Listed, Tiers: defaultTiers}.maxAge(day), day)
}

func TestFindCandidate(t *testing.T) {
	noon := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)
	snapshot := func(id, of uint64, minute int) rbd.Snapshot {
		s := rbd.Snapshot{ID: id, Name: ".mirror.primary.x", Size: 8}
		s.Timestamp = noon.Add(time.Duration(minute) * time.Minute).Format(time.ANSIC)
		s.Namespace.Complete = true
		if of > 0 {
			s.Name, s.Namespace.PrimaryUUID, s.Namespace.PrimaryID = ".mirror.non_primary.x", "east", of
		}
		return s
	}
	type images struct {
		original, copied rbd.Image
		since            baseline
	}
	for name, c := range map[string]struct {
		change func(*images)
		// want is zero if there is no candidate.
		want time.Time
	}{
		"the data is that of the transfer before": {func(*images) {}, noon},
		"the volume has grown":                    {func(i *images) { i.copied.Snapshots[0].Size = 9 }, noon},
		"the other clock is ahead": {
			func(i *images) { i.original.Snapshots[0] = snapshot(10, 0, 600) }, noon.Add(6 * time.Minute),
		},
		"the volume has shrunk":          {change: func(i *images) { i.copied.Snapshots[0].Size = 7 }},
		"the agent didn't see its start": {change: func(i *images) { i.since.newest = i.copied.Snapshots[0] }},
		"the snapshot before is gone": {change: func(i *images) {
			i.original.Snapshots = i.original.Snapshots[1:]
		}},
		"the one before was never copied": {change: func(i *images) { i.since.newest = snapshot(50, 15, 1) }},
		"the transfer is under way": {change: func(i *images) {
			i.copied.Snapshots[0].Namespace.Complete = false
		}},
		"a user snapshot lies between": {change: func(i *images) {
			i.original.UserSnapshots = []rbd.UserSnapshot{{ID: 15, Name: "s"}}
		}},
		"a user snapshot has just been removed": {change: func(i *images) {
			i.copied.UserSnapshots = []rbd.UserSnapshot{{ID: 55, Name: "s"}}
		}},
		"an older user snapshot": {want: noon, change: func(i *images) {
			i.original.UserSnapshots = []rbd.UserSnapshot{{ID: 5, Name: "s"}}
			i.copied.UserSnapshots = []rbd.UserSnapshot{{ID: 45, Name: "s"}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			i := images{since: baseline{newest: snapshot(50, 10, 1)}}
			i.original.Snapshots = []rbd.Snapshot{snapshot(10, 0, 0), snapshot(20, 0, 5)}
			i.copied.Snapshots = []rbd.Snapshot{snapshot(60, 20, 6)}
			c.change(&i)
			got, exists := findCandidate(i.original, i.copied, i.since)
			require.Equal(t, !c.want.IsZero(), exists)
			require.Equal(t, c.want, got.time)
		})
	}
}
