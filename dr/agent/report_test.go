package agent

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func statusOf(claim string, state status.State, problems ...string) VolumeStatus {
	return VolumeStatus{
		Namespace: "shop", Claim: claim, PersistentVolume: "pv-" + claim, State: state, Problems: problems,
		Role: StandbyRole, ClaimUID: "uid",
	}
}

// scrape returns each value by the name of its metric without the prefix, followed by the name of its PVC.
func scrape(t *testing.T, c *collector) map[string]float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	require.NoError(t, registry.Register(c))
	families, err := registry.Gather()
	require.NoError(t, err)
	values := map[string]float64{}
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			words := []string{strings.TrimPrefix(family.GetName(), "rook_clusterset_")}
			for _, label := range metric.GetLabel() {
				if label.GetName() == "persistentvolumeclaim" || label.GetName() == "state" {
					words = append(words, label.GetValue())
				}
			}
			values[strings.Join(words, " ")] = metric.GetGauge().GetValue()
		}
	}
	return values
}

func TestAgeKeepsGrowingWhenTheRoundsStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, now := &collector{}, time.Now()
		require.Equal(t, map[string]float64{"agent_last_round_timestamp_seconds": 0, "agent_peer_up": 0}, scrape(t, c))

		db, old := statusOf("db", status.Protected), statusOf("old", status.Released)
		db.Interval, db.Copy, db.VerificationDue = "5m", &rbd.DataTime{Time: now}, now
		db.Verification = &volume.Verification{Result: volume.Different, Time: now}
		db.IsOutdatedInUse, old.IsShadowed = true, true
		db.Points = points.State{IsRequested: true, Problem: errors.ErrUnsupported}
		db.NotChecked = []volume.Unchecked{{Subject: volume.Secrets, Cluster: localName}}
		old.Released = &pvc.Release{Since: now}
		c.set(Report{Volumes: []VolumeStatus{db, old}, PeerErr: errors.ErrUnsupported}, now)
		time.Sleep(time.Hour)
		at := float64(now.Unix())
		require.Equal(t, map[string]float64{
			"agent_last_round_timestamp_seconds": at, "agent_peer_up": 0, "volumes_not_checked": 1,
			"volume_state db protected": 1, "volume_copy_age_seconds db": 3600,
			"volume_snapshot_interval_seconds db": 300, "volume_verification_different db": 1,
			"volume_verification_timestamp_seconds db": at, "volume_verification_due_timestamp_seconds db": at,
			"volume_state old released": 1, "volume_released_timestamp_seconds old": at,
			"volume_outdated_in_use db": 1, "volume_shadowed old": 1, "volume_recovery_points_failing db": 1,
		}, scrape(t, c))
	})
}

func TestEventIsOnlyRepeatedBeforeItExpires(t *testing.T) {
	n := &notifier{client: fake.NewClientBuilder().Build(), log: slog.New(slog.DiscardHandler)}
	began := time.Now()
	withoutPoints := func(v VolumeStatus) VolumeStatus {
		v.Points = points.State{IsRequested: true, Problem: errors.ErrUnsupported}
		return v
	}
	for _, step := range []struct {
		minute int
		volume VolumeStatus
		events int
	}{
		{0, statusOf("db", status.Pending), 0},
		{1, statusOf("db", status.Unprotected, "the pool has 1.5Gi free"), 1},
		{2, statusOf("db", status.Unprotected, "the pool has 1Gi free"), 1},
		{3, statusOf("db", status.Problem, "the namespace is missing"), 2},
		{52, statusOf("db", status.Problem, "the namespace is missing"), 2},
		{54, statusOf("db", status.Problem, "the namespace is missing"), 3},
		{200, statusOf("db", status.Protected), 3},
		{201, withoutPoints(statusOf("db", status.Protected)), 4},
		{202, withoutPoints(statusOf("db", status.Protected)), 4},
		{300, withoutPoints(statusOf("db", status.Problem, "the namespace is missing")), 6},
	} {
		n.notify(t.Context(), []VolumeStatus{step.volume}, began.Add(time.Duration(step.minute)*time.Minute))
		events := &corev1.EventList{}
		require.NoError(t, n.client.List(t.Context(), events))
		require.Len(t, events.Items, step.events, fmt.Sprint("minute ", step.minute))
	}
}
