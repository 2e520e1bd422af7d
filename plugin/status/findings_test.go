package status

import (
	"bytes"
	"encoding/json"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func commandsIn(text string) (commands []string) {
	for line := range strings.Lines(text) {
		if plugintest.StartOfCommand.MatchString(line) {
			commands = append(commands, strings.TrimSpace(line))
		}
	}
	return commands
}

func TestStatusPrintsEachCommandOnce(t *testing.T) {
	text := printed(t, everyState(t), "")
	require.NotEmpty(t, commandsIn(text))
	for _, command := range commandsIn(text) {
		require.Equal(t, 1, strings.Count(text, command+"\n"), command)
	}
}

func TestStatusPrintsEachCauseOnce(t *testing.T) {
	const cause = "as the source says it"
	in := healthyCluster()
	in.ProviderProblem = reason.Reason{Code: reason.RangeInvalid, Detail: cause}
	in.Daemons = []inventory.Daemon{daemonIn(reason.RangeInvalid, "a"), daemonIn(reason.RangeInvalid, "b")}
	f := newStatusForm(lookedAt, []health.Diagnosis{health.Diagnose(health.Input{Snapshot: in.Snapshot})}, nil)
	f.Warnings, f.showsFindings = []advice.Text{{Words: "rook-ceph: " + cause}}, true
	all := advice.Join(f.warnings()...).Words + printed(t, f, "") + f.verdict().Error()
	require.Equal(t, 1, strings.Count(output.OneLine(all), cause), all)
}

func TestSuspendedMigrationOnlyPrintsTheCommandThatResumesIt(t *testing.T) {
	resume := []string{"kubectl --context=west label namespace rook-ceph --overwrite rook-clusterset.io/migrate=true"}
	for name, c := range map[string]struct {
		in        method.Input
		monMethod string
	}{
		"mons move":                    {runningCluster(), v1alpha1.MethodMove},
		"mons are replaced":            {runningCluster(), v1alpha1.MethodReplace},
		"a mon has lost its global IP": {withDriftedMon(), v1alpha1.MethodMove},
	} {
		t.Run(name, func(t *testing.T) {
			in := c.in
			in.Cluster.Settings.MigrationOff, in.Cluster.Settings.MonMethod = true, c.monMethod
			step := &v1alpha1.MigrationStatus{Reason: reason.MigrationOff}
			d := health.Diagnose(health.Input{
				Snapshot: in.Snapshot, Reported: v1alpha1.CephClusterAddressesStatus{Migration: step}, Now: in.Now,
			})
			status := printed(t, newStatusForm(in.Now, []health.Diagnosis{d}, nil), "")
			require.Equal(t, resume, commandsIn(status), status)
			examined := cluster.Examined{Input: in, Diagnosis: d, Published: step}
			require.Empty(t, migrationNotes(examined, progressOf(examined)))

			var plan bytes.Buffer
			require.NoError(t, printPlans(output.About(&plan, plugintest.West), plugintest.OutputFlags(""),
				[]planned{{Input: in, Diagnosis: d}}))
			require.Equal(t, resume, commandsIn(plan.String()))
		})
	}
}

func withDriftedMon() method.Input {
	in := healthyCluster()
	in.Daemons[1].Export.GlobalIP = netip.MustParseAddr("242.0.0.99")
	return in
}

func TestStatusWithoutWarningsHasAnEmptyList(t *testing.T) {
	api := monWith(plugintest.Exported(nil), "True", globalIP, globalIP).Stored(t)
	text, err := json.Marshal(statusOf(t, api, "rook-ceph"))
	require.NoError(t, err)
	require.Contains(t, string(text), `"warnings":[]`)
}

func TestPlanAsJSON(t *testing.T) {
	in := runningCluster()
	in.Daemons[4].Export = inventory.Export{}
	in.Enabled = false
	d := health.Diagnose(health.Input{Snapshot: in.Snapshot, Now: in.Now})
	var out bytes.Buffer
	require.NoError(t, printPlans(&out, plugintest.OutputFlags("json"),
		[]planned{{Input: in, Diagnosis: d}}))
	plugintest.CompareGolden(t, "plan-json", out.Bytes())
}

func TestStatusLeadsWithTheWorstFact(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*health.Input)
		// first is the beginning of the output, and state that of mon a.
		first string
		state reason.Code
	}{
		"no new client can connect to the mons": {func(in *health.Input) {
			in.Reported.UnreachableMons = &v1alpha1.UnreachableMons{
				Reason: reason.MonsUnreachable, Mons: []string{"a", "b", "c"}, Message: "new clients can't connect",
			}
		}, "new clients can't connect", reason.MonsUnreachable},
		"Pod Security rejects the pod of a mon that is moving": {func(in *health.Input) {
			in.Daemons[0] = daemonIn(reason.MonMoving, "a")
			in.Daemons[0].Rollout.Down, in.Daemons[0].Rollout.PodRejected = true, true
		}, "rook-ceph/rook-ceph-mon-a is down", reason.PodRejected},
	} {
		t.Run(name, func(t *testing.T) {
			healthy := healthyCluster()
			in := health.Input{Snapshot: healthy.Snapshot, RookMemory: healthy.RookMemory, Now: lookedAt}
			in.Cluster.Settings.Mistakes = []string{"a lesser problem"}
			c.edit(&in)
			diagnosis := health.Diagnose(in)
			text := printed(t, newStatusForm(lookedAt, []health.Diagnosis{diagnosis}, nil), "")
			firstLine, _, _ := strings.Cut(text, "\n")
			require.Contains(t, firstLine, c.first)
			require.Equal(t, c.state, diagnosis.Daemons[0].Code)
			require.Equal(t, c.state, diagnosis.Cause().Code)
		})
	}
}
