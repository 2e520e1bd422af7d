package health_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
)

func TestHowLongARejectionCounts(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	exists := func(kind rook.Type, id string) func(*health.Input) {
		return func(in *health.Input) {
			in.Daemons = append(in.Daemons, inventory.Daemon{
				Daemon: rook.Daemon{Type: kind, ID: id}, Deployed: true,
			})
		}
	}
	unchanged := func(*health.Input) {}
	slowFailover := func(in *health.Input) { in.Failover.Timeout = time.Hour }
	monIsBack := func(in *health.Input) { in.Health = rook.Health{Status: "HEALTH_OK", Checked: now, Mons: 3} }
	for name, c := range map[string]struct {
		age    time.Duration
		edit   func(*health.Input)
		counts bool
	}{
		"between two attempts":          {11 * time.Minute, unchanged, true},
		"Rook has stopped trying":       {25 * time.Minute, unchanged, false},
		"Rook has a long mon timeout":   {50 * time.Minute, slowFailover, true},
		"the new mon exists":            {time.Second, exists(rook.Mon, "d"), false},
		"another daemon exists":         {time.Second, exists(rook.OSD, "3"), true},
		"the lost mon has just come up": {time.Minute, monIsBack, true},
		"the lost mon has stayed up":    {5 * time.Minute, monIsBack, false},
		"Submariner is uninstalled": {
			time.Second, func(in *health.Input) { in.Cluster.Provider.LacksExportKind = true }, true,
		},
		"the namespace is disabled": {time.Second, func(in *health.Input) { in.Enabled = false }, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := health.Input{Now: now}
			in.Enabled, in.Cluster = true, &inventory.Cluster{MonCount: 3}
			in.Failover.Timeout, in.Failover.Interval = 10*time.Minute, 45*time.Second
			in.Reported.Rejected = map[string]v1alpha1.Rejection{
				"mon": {Daemon: "rook-ceph-mon-d", Time: metav1.NewTime(now.Add(-c.age))},
			}
			c.edit(&in)
			require.Equal(t, c.counts, len(in.Rejections()) > 0)
		})
	}
}

func TestOnlyRepeatedRejectionsAreUnhealthy(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		last, now time.Duration
		want      reason.Class
	}{
		"a single attempt, long ago":   {10 * time.Second, 9 * time.Minute, reason.InProgress},
		"attempts for two minutes":     {2 * time.Minute, 2 * time.Minute, reason.InProgress},
		"attempts for several minutes": {4 * time.Minute, 6 * time.Minute, reason.Unhealthy},
	} {
		t.Run(name, func(t *testing.T) {
			in := health.Input{Now: began.Add(c.now)}
			in.Enabled, in.Cluster = true, &inventory.Cluster{}
			in.Reported.Since = map[string]metav1.Time{"rook_blocked": metav1.NewTime(began)}
			in.Reported.Rejected = map[string]v1alpha1.Rejection{
				"osd": {Daemon: "rook-ceph-osd-3", Time: metav1.NewTime(began.Add(c.last))},
			}
			cause := health.Diagnose(in).Cause()
			require.Equal(t, reason.RookBlocked, cause.Code)
			require.Equal(t, c.want, cause.Class)
		})
	}
}
