package status

import (
	"bytes"
	"encoding/json"
	"io"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/pages"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// lookedAt is the current time in these tests.
var lookedAt = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// daemonIn returns a mon in the state.
func daemonIn(state reason.Code, id string) inventory.Daemon {
	ip := netip.MustParseAddr(globalIP)
	d := inventory.Daemon{
		Daemon: rook.Daemon{Type: rook.Mon, ID: id, Namespace: "rook-ceph"},
		Export: *plugintest.Exported(func(e *inventory.Export) {
			e.Exists, e.Managed, e.Valid, e.Created = true, true, metav1.ConditionTrue, lookedAt.Add(-90*time.Minute)
		}),
		Deployed: true, Address: ip, ClusterIPs: []netip.Addr{netip.MustParseAddr(clusterIP)}, Listed: ip,
	}
	old := netip.MustParseAddr(clusterIP)
	newMon := func() {
		d.Deployed, d.Address, d.Listed, d.Export.GlobalIP = false, netip.Addr{}, netip.Addr{}, netip.Addr{}
	}
	switch state {
	case reason.OK:
	case reason.WriteDenied:
		newMon()
		d.Export = inventory.Export{}
		d.Denial = &inventory.Denial{
			Kind: "ServiceExport", Name: d.Daemon.Name(), Message: "exports need the label owner",
		}
	case reason.PodRejected:
		d.Rollout.Down, d.Rollout.PodRejected = true, true
	case reason.HostNetwork:
		d.Export, d.Rollout.HostNetwork, d.Address = inventory.Export{}, true, netip.MustParseAddr(nodeIP)
	case reason.ExportMissing:
		d.Export = inventory.Export{}
	case reason.ExportForeign:
		d.Export.Managed = false
	case reason.ExportOfRook:
		d.Export.Managed, d.Export.OfRook = false, true
	case reason.ExportNotValid:
		newMon()
		d.Export.Valid, d.Export.ValidReason, d.Export.ValidMessage = metav1.ConditionFalse, "AwaitingExport",
			"awaiting aggregation"
	case reason.AddressUnknown:
		newMon()
	case reason.NoDeployment:
		d.Deployed, d.Address = false, netip.Addr{}
	case reason.KeepsClusterIP:
		d.ClusterIPs, d.Address, d.Listed = []netip.Addr{old}, old, old
	case reason.AddressForeign:
		d.Foreign, d.Address = true, netip.MustParseAddr(nodeIP)
	case reason.NotAdvertised:
		d.Address = netip.Addr{}
	case reason.EndpointWrong:
		d.Listed = old
	case reason.AddressDrifted:
		d.Export.GlobalIP = netip.MustParseAddr("242.0.0.99")
	case reason.MonReplacing:
		d.Stopped, d.Replacing = true, true
	case reason.MonMoving:
		d.Move = &inventory.Move{Mon: id, From: old, To: ip}
	case reason.AtClusterIP:
		d.Address, d.Listed = old, old
	case reason.Leaving:
		d.Deployed, d.Address, d.Listed, d.Export.OrphanedSince = false, netip.Addr{}, netip.Addr{},
			lookedAt.Add(-10*time.Minute)
	default:
		newMon()
		d.Export.Refused, d.Export.RefusedDetail = state, "as the source says it"
	}
	return d
}

// diagnosed returns the diagnosis of a healthy cluster that has these daemons instead of its own.
func diagnosed(daemons ...inventory.Daemon) []health.Diagnosis {
	in := healthyCluster()
	in.Daemons = daemons
	in.Cluster.MonCount = 0
	d := health.Diagnose(health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Now: lookedAt})
	return []health.Diagnosis{d}
}

// monID returns the ID that Rook gives to the mon with that number.
func monID(i int) string {
	if i < 26 {
		return string(rune('a' + i))
	}
	return "a" + string(rune('a'+i-26))
}

func printed(t *testing.T, f Form, format string) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, f.print(output.About(&out, plugintest.West), plugintest.OutputFlags(format), true))
	return out.String()
}

func everyState(t *testing.T) Form {
	t.Helper()
	var daemons []inventory.Daemon
	for i, state := range reason.With(reason.State) {
		daemons = append(daemons, daemonIn(state, monID(i)))
	}
	diagnoses := diagnosed(daemons...)
	// Only a cluster in a rollback has this state.
	i := slices.Index(reason.With(reason.State), reason.AtClusterIP)
	rolledBack := inventory.Snapshot{
		Enabled: true, Cluster: &inventory.Cluster{Settings: settings.Namespace{Rollback: true}}, Daemons: daemons,
	}
	diagnoses[0].Daemons[i] = health.Diagnose(health.Input{Snapshot: rolledBack}).Daemons[i]
	f := newStatusForm(lookedAt, diagnoses,
		[]advice.Text{{
			Words: "MutatingWebhookConfiguration rook-clusterset is not installed: what Rook writes is not corrected",
		}})
	for i, state := range reason.With(reason.State) {
		require.Equal(t, string(state), f.Daemons[i].State, "no state is missing from the golden files")
		if i%2 == 0 {
			f.Daemons[i].Secret = globalIP
		}
	}
	f.Warnings = append(f.Warnings, advice.Say(`rook-ceph: mon "a" is waiting for Ceph to be healthy`))
	f.PeerTokens = append(f.PeerTokens,
		"Secret rook-ceph/cluster-peer-token-my-cluster can be copied to a peer. It has contained the "+
			"global IPs of the mons since 2026-03-01T11:00:00Z")
	return f
}

func TestStatusOutput(t *testing.T) {
	f := everyState(t)
	plugintest.CompareText(t, "status", func(w io.Writer) error {
		return f.print(w, plugintest.OutputFlags(""), false)
	})
	plugintest.CompareText(t, "status-all-namespaces", func(w io.Writer) error {
		return f.print(w, plugintest.OutputFlags(""), true)
	})
	for _, format := range []string{"wide", "json", "yaml", "name", "jsonpath={.daemons[*].state}"} {
		name, _, _ := strings.Cut(format, "=")
		plugintest.CompareGolden(t, "status-"+name, []byte(printed(t, f, format)))
	}
	rows := plugintest.OutputFlags("")
	rows.NoHeaders = true
	var out bytes.Buffer
	require.NoError(t, f.print(&out, rows, false))
	require.Equal(t, len(f.Daemons), strings.Count(out.String(), "\n"))
}

func TestREADMEShowsTheOutputOfStatus(t *testing.T) {
	var daemons []inventory.Daemon
	for i, id := range []string{"a", "b", "c", "0", "1", "2"} {
		d := daemonIn(reason.OK, id)
		d.Address = netip.AddrFrom4([4]byte{242, 0, 255, byte(253 - i)})
		d.Export.GlobalIP, d.Listed = d.Address, d.Address
		if i > 2 {
			d.Daemon.Type, d.Listed = rook.OSD, netip.Addr{}
		}
		daemons = append(daemons, d)
	}
	f := newStatusForm(lookedAt, diagnosed(daemons...), nil)
	shown, err := pages.Shown("../..", "README.md")
	require.NoError(t, err)
	var out bytes.Buffer
	require.NoError(t, f.print(&out, plugintest.OutputFlags(""), false))
	require.Contains(t, shown, out.String())
}

func TestStatusWithoutDaemons(t *testing.T) {
	f := newStatusForm(lookedAt, nil, nil)
	require.Equal(t, output.ExitUnknown, output.ExitCode(f.verdict()))
	require.Equal(t, "no daemons\n", printed(t, f, ""))
	for _, want := range []string{
		`"daemons": []`, `"problems": []`, `"warnings": []`, `"states": {}`, `"healthy": false`,
	} {
		require.Contains(t, printed(t, f, "json"), want)
	}
}

func TestSameProblemOfManyOSDsNeedsFewLines(t *testing.T) {
	daemons := slices.Repeat([]inventory.Daemon{daemonIn(reason.NoAnswer, "a")}, 1000)
	lines := strings.Split(strings.TrimSpace(printed(t, newStatusForm(lookedAt, diagnosed(daemons...), nil), "")), "\n")
	require.Len(t, lines, 1+1000+3+3+2, "the table, the state, its remedy and the summary")
	require.Contains(t, lines[1003], "994 more")
	require.Equal(t, "1000 daemons: 1000 no_answer", lines[len(lines)-2])
}

func TestRemovedMonsAreNotCounted(t *testing.T) {
	f := newStatusForm(lookedAt, diagnosed(daemonIn(reason.OK, "b"), daemonIn(reason.Leaving, "a")), nil)
	require.Equal(t, "1 daemon: 1 ok; not counted: 1 removed daemon", f.summary())
	require.NoError(t, f.verdict())
}

func TestProblemOfTheInstallationIsUnhealthy(t *testing.T) {
	f := newStatusForm(lookedAt, diagnosed(daemonIn(reason.OK, "a")), []advice.Text{{
		Words: "something is missing",
	}})
	require.EqualError(t, f.verdict(), "something is missing")
	require.Equal(t, output.ExitUnhealthy, output.ExitCode(f.verdict()))
}

// Text from the cluster must not control the terminal, and must not look like another line of the output.
func TestControlCharactersOfTheClusterAreEscaped(t *testing.T) {
	d := daemonIn(reason.ExportNotValid, "a")
	d.Export.ValidReason, d.Export.ValidMessage = "\x1b[2J", "all is well\nrook-ceph/rook-ceph-mon-b \u009b31m"
	f := newStatusForm(lookedAt, diagnosed(d), nil)
	var out bytes.Buffer
	require.NoError(t, f.print(output.Terminal{Writer: &out, Width: 500}, plugintest.OutputFlags("wide"), false))
	require.Equal(t, 6, strings.Count(out.String(), "\n"), out.String())
	require.Contains(t, out.String(), `\u001b[2J`)
	require.Contains(t, out.String(), `all is well rook-ceph/rook-ceph-mon-b \u009b31m`)
	require.NotContains(t, out.String(), "\x1b")

	out.Reset()
	require.NoError(t, f.print(output.Terminal{Writer: &out}, plugintest.OutputFlags("json"), false))
	require.NotContains(t, out.String(), "\u009b")
	var read Form
	require.NoError(t, json.Unmarshal(out.Bytes(), &read))
	require.Equal(t, f.Daemons[0].Message, read.Daemons[0].Message)
}
