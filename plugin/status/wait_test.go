package status

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// phase is what --wait reads for some time. The last phase of a test lasts until the user interrupts the command.
type phase struct {
	form        Form
	err         error
	lasts       time.Duration
	hasNoLeader bool
}

const interruptAfter = time.Hour

// waitThrough runs --wait with a simulated clock, and returns its progress, its duration and its error.
func waitThrough(t *testing.T, phases ...phase) (lines []string, took time.Duration, err error) {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	current := func() phase {
		var end time.Duration
		for _, p := range phases {
			if end += p.lasts; took < end {
				return p
			}
		}
		return phases[len(phases)-1]
	}
	// The clock of the leader is a day behind.
	renewed := lookedAt.Add(-24 * time.Hour)
	var out strings.Builder
	err = waiter{
		read: func(context.Context) (Form, error) { return current().form, current().err },
		renewed: func(context.Context) (time.Time, bool) {
			if !current().hasNoLeader {
				renewed = renewed.Add(minPause)
			}
			return renewed, current().err == nil
		},
		show:   func(Form) error { return nil },
		errOut: output.Terminal{Writer: &out, Width: 500},
		now:    func() time.Time { return lookedAt.Add(took) },
		sleep: func(_ context.Context, d time.Duration) {
			if took += d; took >= interruptAfter {
				interrupt()
			}
		},
	}.run(ctx)
	return slices.Collect(strings.Lines(out.String())), took, err
}

func TestWaitEnds(t *testing.T) {
	const mon = "rook-ceph-mon-b"
	healthyBut := func(edit func(*method.Input)) Form {
		return reported(healthyCluster(), reason.MigrationDone, "", edit)
	}
	done := phase{form: reported(healthyCluster(), reason.MigrationDone, "")}
	moving := reported(runningCluster(), reason.MonMoving, mon, secondMonMoves)
	recovering := reported(healthyCluster(), reason.CephUnhealthy, "", lastOSDRemains, withHealthChecks("PG_DEGRADED"))
	firewall := reported(runningCluster(), reason.NewAddressUnreachable, mon)
	nodeBack := reported(runningCluster(), reason.NodeAway, mon)
	nodeAway := reported(runningCluster(), reason.NodeAway, mon,
		func(in *method.Input) { in.Nodes = append(in.Nodes, inventory.Node{Name: "away"}) })
	deadOSD := reported(runningCluster(), reason.CephUnhealthy, mon, withHealthChecks("OSD_DOWN", "PG_DEGRADED"))
	resumed := reported(runningCluster(), reason.MigrationOff, "")
	noWebhook := newStatusForm(lookedAt, moving.diagnoses, []advice.Text{{Words: "the webhook has no ready endpoints"}})
	staleToken := healthyBut(func(in *method.Input) { in.RookMemory.TokenCorrectSince = time.Time{} })
	paused := healthyBut(func(in *method.Input) { in.Cluster.PausedSince = in.Now })
	refused := errors.New("connection refused")
	const minute = time.Minute

	for name, c := range map[string]struct {
		phases []phase
		code   int
		after  time.Duration
		says   string
	}{
		"at once in a healthy cluster": {[]phase{done}, 0, 0, ""},
		"after a mon was out of quorum, and Ceph has recovered": {
			[]phase{{form: moving, lasts: 10 * minute}, {form: recovering, lasts: 30 * minute}, done},
			0, 40 * minute, "",
		},
		"only after the manager has reported": {
			[]phase{{form: reported(healthyCluster(), "", ""), lasts: minute}, done}, 0, minute, "",
		},
		"not because of the report on an earlier migration": {
			[]phase{{form: healthyBut(rollBack), lasts: minute}, {form: moving}}, 3, interruptAfter, "interrupted",
		},
		"not because of an earlier suspension": {[]phase{{form: resumed, lasts: minute}, done}, 0, minute, ""},
		"only after the peer token is correct": {
			[]phase{{form: staleToken, lasts: 20 * minute}, done}, 0, 20 * minute, "",
		},
		"only after Rook is resumed": {[]phase{{form: paused, lasts: minute}, done}, 0, minute, ""},
		"not because of brief problems": {
			[]phase{
				{form: firewall, lasts: minute / 2},
				{form: moving, lasts: minute},
				{form: firewall, lasts: minute / 2},
				done,
			},
			0, 2 * minute, "",
		},
		"not because the API server restarts": {
			[]phase{{err: refused, lasts: 3 * minute}, {form: noWebhook, lasts: minute / 2}, done},
			0, 3*minute + minute/2, "",
		},
		"not because of brief problems around an outage of the API server": {
			[]phase{
				{form: noWebhook, lasts: minute / 2},
				{err: refused, lasts: 3 * minute},
				{form: noWebhook, lasts: minute / 2},
				done,
			},
			0, 4 * minute, "",
		},
		"not because a node reboots and catches up": {
			[]phase{{form: nodeAway, lasts: 3 * minute}, {form: nodeBack, lasts: 5 * minute}, done}, 0, 8 * minute, "",
		},
		"if an OSD is down that the migration hasn't restarted": {[]phase{{form: deadOSD}}, 1, 6 * minute, "blocked"},
		"if the migration is suspended": {
			[]phase{{form: reported(runningCluster(), reason.MigrationOff, "", suspend)}}, 1, 0, "suspended",
		},
		"if the namespace was just enabled with a suspended migration": {
			[]phase{{form: reported(runningCluster(), "", "", suspend)}}, 1, 0, "suspended",
		},
		"if the namespace isn't enabled": {
			[]phase{{form: reported(runningCluster(), "", "", func(in *method.Input) { in.Enabled = false })}},
			1, 0, "see the messages above",
		},
		"if the cluster stays unhealthy": {[]phase{{form: firewall}}, 1, minute, "see the messages above"},
		"if the migration stays blocked": {[]phase{{form: nodeAway}}, 1, 6 * minute, "blocked"},
		"if the manager is down": {
			[]phase{{form: noWebhook, hasNoLeader: true}}, 1, minute, "no ready endpoints",
		},
		"if the manager has no leader": {[]phase{{form: moving, hasNoLeader: true}}, 1, minute, "leader"},
		"if the manager never reports": {
			[]phase{{form: reported(runningCluster(), "", "")}}, 1, 6 * minute, "hasn't reported",
		},
		"if the API server stays away": {[]phase{{err: refused}}, 2, 6 * minute, "connection refused"},
		"if the user lacks a permission": {
			[]phase{{err: apierrors.NewForbidden(schema.GroupResource{}, "", refused)}}, 2, 0, "forbidden",
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, took, err := waitThrough(t, c.phases...)
			require.Equal(t, c.code, codeOf(err), "%v", err)
			require.Equal(t, c.after, took)
			if c.code != 0 {
				require.ErrorContains(t, err, c.says)
			}
		})
	}
}

func TestWaitPrintsEachChangeAndALineEveryMinute(t *testing.T) {
	lines, _, err := waitThrough(t,
		phase{form: reported(runningCluster(), reason.Settling, "rook-ceph-mon-a"), lasts: 10 * time.Second},
		phase{
			form:  reported(runningCluster(), reason.MonMoving, "rook-ceph-mon-b", secondMonMoves),
			lasts: 90 * time.Second,
		},
		phase{form: reported(healthyCluster(), reason.MigrationDone, "")})
	require.NoError(t, err)
	require.Equal(t, []string{
		"12:00:00 rook-ceph: 0 of 5 daemons migrated, about 11 minutes left; rook-ceph-mon-a is next\n",
		"12:00:10 rook-ceph: 1 of 5 daemons migrated, about 7 minutes left; rook-ceph-mon-b is moving\n",
		"12:01:10 rook-ceph: 1 of 5 daemons migrated, about 7 minutes left; rook-ceph-mon-b is moving\n",
	}, lines)
}
