package points

import (
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

func TestPolicyOf(t *testing.T) {
	policyOf := func(text string) (Policy, error) {
		namespace := &corev1.Namespace{}
		namespace.Annotations = map[string]string{v1alpha1.RecoveryPointsAnnotation: text}
		return PolicyOf(namespace)
	}
	for text, want := range map[string]Policy{
		"24x1h":  {IsSet: true, Count: 24, Apart: time.Hour},
		"200x2d": {IsSet: true, Count: 200, Apart: 48 * time.Hour},
		"0":      {IsSet: true},
	} {
		got, err := policyOf(text)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	for _, text := range []string{"", "24", "1h", "24x", "24x0h", "-1x1h", "201x1h", "24x1w", "24 x 1h", "false"} {
		got, err := policyOf(text)
		require.ErrorContains(t, err, "such as 24x1h", text)
		require.Zero(t, got, "a mistake deletes nothing")
	}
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

func TestDiscardedStatesOnlyExpireWithTheRegularPointsOfTheirTime(t *testing.T) {
	// Each letter is an hour later than the one before. A capital is a state that a failover has discarded.
	for name, c := range map[string]struct{ existing, want string }{
		"they don't count":             {"abCDE", ""},
		"a newer point":                {"abCDe", "a"},
		"enough newer points":          {"bCDef", "bCD"},
		"too few points to expire one": {"Ab", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var existing List
			for hour, letter := range c.existing {
				p := records.Point{Kept: rbd.Kept{ID: "x"}}
				p.Image, p.Time = string(letter), time.Date(2027, 1, 31, hour, 0, 0, 0, time.UTC)
				if unicode.IsUpper(letter) {
					p.DiscardedFor = p.Time
				}
				existing = append(existing, p)
			}
			var got []string
			for _, p := range (Policy{IsSet: true, Count: 2, Apart: time.Hour}).expired(existing, true) {
				got = append(got, p.Image)
			}
			require.Equal(t, c.want, strings.Join(got, ""))
		})
	}
}
