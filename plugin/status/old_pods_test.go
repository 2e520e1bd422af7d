package status

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestStatusNamesPodsWithOldMonAddresses(t *testing.T) {
	written := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	pod := func(name string, started time.Duration, isReady bool) inventory.Pod {
		p := inventory.Pod{Name: name, Started: written.Add(started)}
		if isReady {
			p.ReadySince = p.Started
		}
		return p
	}
	const command = "kubectl -n rook-ceph delete pod "
	for name, c := range map[string]struct {
		pods      []inventory.Pod
		want, not []string
	}{
		"all are new": {pods: []inventory.Pod{pod("mds-a", time.Minute, true)}, not: []string{"mds-a"}},
		"one command for two old pods": {
			pods: []inventory.Pod{pod("mds-a", -time.Hour, true), pod("mds-b", -time.Hour, true)},
			want: []string{"mds-a, mds-b", command + "mds-a"},
			not:  []string{command + "mds-b", command + "mds-a mds-b"},
		},
		"no command while the other one starts": {
			pods: []inventory.Pod{pod("mds-a", time.Minute, false), pod("mds-b", -time.Hour, true)},
			want: []string{"again: mds-b"}, not: []string{command},
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := advice.Join(oldPodNotes("rook-ceph", c.pods, written)...).Words
			for _, want := range c.want {
				require.Contains(t, text, want)
			}
			for _, unwanted := range c.not {
				require.NotContains(t, text, unwanted)
			}
		})
	}
}
