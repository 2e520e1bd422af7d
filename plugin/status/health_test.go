package status

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	leader "github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// moment is a case at one time: what the leader has stored, and what a command makes of that.
type moment struct {
	cluster.Examined
	want   reason.Class
	stored v1alpha1.CephClusterAddressesStatus
}

// moments returns the case when its state begins, and a day later.
func (c stateCase) moments() (first, later moment) {
	cluster := healthyCluster()
	in := leader.Input{Snapshot: cluster.Snapshot, RookMemory: cluster.RookMemory, Name: cluster.Cluster.Name}
	c.edit(&in)
	var stored v1alpha1.CephClusterAddressesStatus
	if c.code == reason.RookBlocked {
		stored.Rejected = map[string]v1alpha1.Rejection{
			"osd": {Daemon: "rook-ceph-osd-7", Message: "it has no global IP", Time: metav1.NewTime(lookedAt)},
		}
	}
	first = observe(in, stored, lookedAt)
	stored = *first.stored.DeepCopy()
	for kind, rejection := range stored.Rejected {
		rejection.Time = metav1.NewTime(lookedAt.Add(24 * time.Hour))
		stored.Rejected[kind] = rejection
	}
	later = observe(in, stored, lookedAt.Add(24*time.Hour))
	first.want, later.want = c.first, c.later
	return first, later
}

func observe(in leader.Input, before v1alpha1.CephClusterAddressesStatus, now time.Time) (m moment) {
	in.Health.Checked = now
	m.stored = leader.Decide(in, before, now)
	m.Input = method.Input{
		Methods:  migration.Methods(),
		Snapshot: in.Snapshot, RookMemory: in.RookMemory, Settings: method.DefaultSettings, Now: now,
	}
	m.Diagnosis = health.Diagnose(
		health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Reported: m.stored, Now: now})
	return m
}

// isWatched returns whether the namespace has metrics of its own.
func (m moment) isWatched() bool { return m.Enabled && m.Cluster != nil }

// series returns the labels of each metric, with its name in __name__ and its value in __value__.
func (m moment) series(t *testing.T) (all []map[string]string) {
	t.Helper()
	registry := prometheus.NewRegistry()
	require.NoError(t, registry.Register(prometheus.CollectorFunc(func(metrics chan<- prometheus.Metric) {
		leader.Metrics(m.Diagnosis, m.stored.Conditions, metrics)
	})))
	families, err := registry.Gather()
	require.NoError(t, err)
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			labels := map[string]string{"__name__": family.GetName(), "__value__": "0"}
			if metric.GetGauge().GetValue() == 1 {
				labels["__value__"] = "1"
			}
			for _, label := range metric.GetLabel() {
				labels[label.GetName()] = label.GetValue()
			}
			all = append(all, labels)
		}
	}
	return all
}

func codeOf(err error) int {
	if err == nil {
		return 0
	}
	return output.ExitCode(err)
}

var exitCodes = map[reason.Class]int{healthy: 0, unhealthy: 1, unknown: 2, inProgress: 3}

func TestEveryStateHasOneClass(t *testing.T) {
	for _, c := range stateCases() {
		t.Run(c.name, func(t *testing.T) {
			first, later := c.moments()
			form := newStatusForm(lookedAt, []health.Diagnosis{first.Diagnosis}, nil)
			require.Contains(t, printed(t, form, "json"), `"state": "`+string(c.code)+`"`)
			require.Equal(t, c.code == reason.ExportMissing, form.States[string(reason.ExportMissing)] > 0)
			for _, m := range []moment{first, later} {
				m.requireClassInCommands(t)
				m.requireClassInConditions(t)
				m.requireClassInMetrics(t)
				m.requireTokenAsPeerSecretSeesIt(t)
			}
		})
	}
}

func (m moment) requireClassInCommands(t *testing.T) {
	t.Helper()
	diagnoses, remedy := []health.Diagnosis{m.Diagnosis}, m.Diagnosis.Cause().Remedy
	require.Equal(t, m.want != healthy, !remedy.IsZero(), "each class but healthy has a remedy")
	require.NotRegexp(t, "NAMESPACE|DAEMON", remedy.Words)

	form := newStatusForm(m.Now, diagnoses, nil)
	require.Equal(t, m.want, form.Class, "status: %s", m.Diagnosis.Cause())
	require.Equal(t, exitCodes[m.want], codeOf(form.verdict()))
	var shown bytes.Buffer
	output.PrintAdvice(output.About(&shown, plugintest.West), "", remedy)
	require.Contains(t, output.OneLine(printed(t, form, "")), output.OneLine(shown.String()))

	report := check.Report{{Check: "health", Outcome: check.HealthOutcome(diagnoses)}}
	require.Equal(t, exitCodes[m.want], codeOf(check.Verdict(report)), "check")
	summary := " is " + m.want.Words()
	if m.want == inProgress {
		summary = " has pending changes"
	}
	require.Contains(t, report[0].Found, summary)
	require.Contains(t, report[0].Do.Words, remedy.Words)

	if m.Cluster == nil {
		return
	}
	var text, forPrograms bytes.Buffer
	require.NoError(t, printPlans(&forPrograms, plugintest.OutputFlags("json"), []planned{{Examined: m.Examined}}))
	var plans struct {
		Items []struct{ Class reason.Class }
	}
	require.NoError(t, json.Unmarshal(forPrograms.Bytes(), &plans))
	require.Equal(t, m.want, plans.Items[0].Class, "plan")
	if !m.Enabled {
		return
	}
	require.NoError(t, printPlans(output.About(&text, plugintest.West), plugintest.OutputFlags(""),
		[]planned{{Examined: m.Examined}}))
	require.Contains(t, text.String(), summary+"\n")
	require.NotContains(t, text.String(), "Run plan")
	if m.want == inProgress {
		return
	}
	require.Equal(t, exitCodes[m.want], codeOf(planVerdict([]planned{{Examined: m.Examined}})))
	if !strings.HasPrefix(remedy.Words, "Run plan") {
		require.Contains(t, output.OneLine(text.String()), output.OneLine(shown.String()))
	}
}

func (m moment) requireClassInConditions(t *testing.T) {
	t.Helper()
	condition := meta.FindStatusCondition(m.stored.Conditions, v1alpha1.ConditionHealthy)
	require.Equal(t, m.want.Event(), condition.Reason)
	require.Equal(t, m.want == healthy, condition.Status == metav1.ConditionTrue)
	require.Contains(t, condition.Message, m.Diagnosis.Cause().Remedy.Words)
	isOnlyThePeer := m.PeerTokenProblem().Code != ""
	if isOnlyThePeer || m.want == healthy && !m.Diagnosis.IsSkipped && !m.Cluster.Settings.Rollback {
		require.True(t, meta.IsStatusConditionTrue(m.stored.Conditions, v1alpha1.ConditionReady))
	}
}

func (m moment) requireClassInMetrics(t *testing.T) {
	t.Helper()
	worst, alerts := healthy, map[string]bool{}
	for _, labels := range m.series(t) {
		worst = worst.Worse(reason.Class(labels["class"]))
		if labels["class"] == string(unhealthy) {
			alerts[labels["state"]] = true
		}
	}
	require.Equal(t, m.want, worst)
	require.LessOrEqual(t, len(alerts), 1, "one cause is one unhealthy state, however many daemons wait")
}

// requireTokenAsPeerSecretSeesIt asserts that a token is only offered if each mon of Rook's list is at its global IP.
func (m moment) requireTokenAsPeerSecretSeesIt(t *testing.T) {
	t.Helper()
	isRefused := slices.ContainsFunc(m.Daemons, func(d inventory.Daemon) bool {
		return d.Listed.IsValid() && (!d.AtGlobalIP() || d.Listed != d.Address)
	})
	if isRefused {
		require.NotContains(t, m.Diagnosis.Token.Message, "can be copied")
		require.False(t, meta.IsStatusConditionTrue(m.stored.Conditions, v1alpha1.ConditionReady))
	}
}

func TestTokenIsNotOfferedWhileRookRemovesAMon(t *testing.T) {
	cluster := healthyCluster()
	in := health.Input{Snapshot: cluster.Snapshot, RookMemory: cluster.RookMemory, Now: lookedAt}
	in.Cluster.Phase = "Progressing"
	require.Equal(t, reason.PeerTokenRight, health.Diagnose(in).Token.Code)
	in.Daemons = append(in.Daemons, daemonIn(reason.Leaving, "d"))
	require.Equal(t, reason.PeerTokenStale, health.Diagnose(in).Token.Code)
}

func TestLongMigrationIsNotStuckWhileDaemonsAreMigrated(t *testing.T) {
	cluster := healthyCluster()
	in := leader.Input{Snapshot: cluster.Snapshot, Name: cluster.Cluster.Name}
	var m moment
	for hours, step := range []struct {
		reason    reason.Code
		remaining int
		want      reason.Class
	}{
		{reason.MonStopped, 5, inProgress},
		{reason.CephUnhealthy, 5, inProgress},
		{reason.MonStopped, 4, inProgress},
		{reason.Settling, 4, inProgress},
		{reason.CephUnhealthy, 4, inProgress},
		// Another reason is no progress.
		{reason.Settling, 4, unhealthy},
		{reason.MigrationOff, 4, inProgress},
		// The time of a pause does not count.
		{reason.CephUnhealthy, 4, inProgress},
	} {
		atStep(step.reason)(&in)
		in.Migration.Remaining = step.remaining
		m = observe(in, m.stored, lookedAt.Add(time.Duration(hours)*time.Hour))
		require.Equal(t, step.want, m.Diagnosis.Class, "after %d hours", hours)
	}
}

// notDiagnosed are the states that no diagnosis of a namespace has. They are about the installation, or only report
// that a problem has ended.
var notDiagnosed = []reason.Code{
	reason.WebhookUnserved, reason.StatusNotStored,
	reason.MigrationDone, reason.RollbackDone, reason.MigrationIncomplete, reason.PeersUpToDate,
}

// The test reads the source, so that it fails for a new state that lacks a class, a remedy or a case.
func TestEveryStateHasAClassARemedyAndACase(t *testing.T) {
	covered := slices.Concat(notDiagnosed, stepsThatPass, stepsThatNeedAnAdmin)
	for _, c := range stateCases() {
		covered = append(covered, c.code)
	}
	states, hasStates := reason.With(reason.State), regexp.MustCompile("^(States|Steps) of")
	source, err := parser.ParseFile(token.NewFileSet(), "../../api/reason/reason.go", nil, parser.ParseComments)
	require.NoError(t, err)
	for _, declaration := range source.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok || !hasStates.MatchString(group.Doc.Text()) {
			continue
		}
		for _, spec := range group.Specs {
			code := spec.(*ast.ValueSpec).Values[0].(*ast.CallExpr).Args[0].(*ast.BasicLit)
			states = append(states, reason.Code(strings.Trim(code.Value, `"`)))
		}
	}
	require.Subset(t, states, []reason.Code{reason.Served, reason.MonStopped}, "the groups of reason.go were not found")
	for _, state := range states {
		require.Contains(t, exitCodes, state.Class(), "add %s to api/reason/remedies.go", state)
		require.True(t, state.Class() == healthy || state.Remedy("", "").Words != "", "%s has no remedy", state)
		require.Contains(t, covered, state, "add a case to health_states_test.go")
	}
}
