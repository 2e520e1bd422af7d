package proof_test

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/internal/network/probe"
)

// TestProbeRecognizesEachFault causes faults between the probe and real daemons.
// docs/set-up/connect.md#test-the-connection explains them.
func TestProbeRecognizesEachFault(t *testing.T) {
	if os.Getenv(rig.EnableVariable) == "" {
		t.Skip("needs root and real Ceph: run make e2e, which sets " + rig.EnableVariable)
	}
	require.Empty(t, node.Missing(), "missing on this machine")
	before := rig.ReadMachine(t)
	t.Run("with a mon and an OSD", func(t *testing.T) {
		l := newLab(t)
		for _, f := range faults(l) {
			t.Run(f.name, func(t *testing.T) {
				if f.inject != nil {
					f.inject()
					defer f.undo()
				}
				f.check(t, l)
			})
		}
	})
	require.Empty(t, rig.ReadMachine(t).Without(before), "left behind by the test")
}

// fault is a fault between the probe and the daemons, with the expected result of the probe.
type fault struct {
	name         string
	inject, undo func()
	addresses    []string
	exit         int
	verdicts     []probe.Verdict
}

func faults(l lab) []fault {
	rule := func(args ...string) (func(), func()) {
		change := func(op string) func() {
			return func() {
				l.in(labEast, append([]string{"iptables", "-w", op, "INPUT", "-p", "tcp", "-i", "wire"}, args...)...)
			}
		}
		return change("-A"), change("-D")
	}
	drop, undoDrop := rule("-d", labMon, "-j", "DROP")
	dropLarge, undoDropLarge := rule("-m", "length", "--length", "1400:65535", "-j", "DROP")
	both := []string{"mon=" + labMon, "osd=" + labOSD}
	return []fault{
		{"no fault", nil, nil, both, 0, []probe.Verdict{probe.OK, probe.OK, probe.OK, probe.OK}},
		{"no route", nil, nil, []string{"mon=242.9.0.10"}, 1, []probe.Verdict{probe.NotRouted, probe.NotRouted}},
		{
			"no process listens", nil, nil,
			[]string{"mon=" + labUnused},
			1,
			[]probe.Verdict{probe.ConnRefused, probe.ConnRefused},
		},
		{
			"a firewall drops packets", drop, undoDrop, both, 1,
			[]probe.Verdict{probe.ConnSwallowed, probe.ConnSwallowed, probe.OK, probe.OK},
		},
		{
			"a web server at the port of a mon", nil, nil,
			[]string{"mon=" + labWeb + ":3300"},
			1,
			[]probe.Verdict{probe.OtherServer},
		},
		{
			"a mon at the address of an OSD", nil, nil,
			[]string{"osd=" + labMon + ":3300"},
			1,
			[]probe.Verdict{probe.WrongDaemon},
		},
		{
			"the OSD advertises another global IP", nil, nil,
			[]string{"osd=" + labOther},
			1,
			[]probe.Verdict{probe.AdvertisesOther, probe.AdvertisesOther},
		},
		{
			"large packets are dropped", dropLarge, undoDropLarge, both, 1,
			[]probe.Verdict{probe.LargeFramesLost, probe.OK, probe.LargeFramesLost, probe.OK},
		},
		{"no fault again", nil, nil, both, 0, []probe.Verdict{probe.OK, probe.OK, probe.OK, probe.OK}},
	}
}

// check runs the probe in west and compares its result.
func (f fault) check(t *testing.T, l lab) {
	args := append([]string{"netns", "exec", labWest, l.program, "probe", "-o", "json", "--timeout", "10s"},
		f.addresses...)
	out, err := exec.CommandContext(t.Context(), "ip", args...).Output()
	code := 0
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exit.ExitCode()
	} else {
		require.NoError(t, err)
	}
	type finding struct {
		Address    string        `json:"address"`
		Entity     string        `json:"entity"`
		Advertised string        `json:"advertised"`
		SeenAs     string        `json:"seenAs"`
		Verdict    probe.Verdict `json:"verdict"`
		Message    string        `json:"message"`
	}
	var findings struct{ Items []finding }
	require.NoError(t, json.Unmarshal(out, &findings), string(out))
	var got []probe.Verdict
	for _, found := range findings.Items {
		got = append(got, found.Verdict)
		t.Logf("%s: %s answers, advertises %s, sees the probe at %s: %s %s",
			found.Address, found.Entity, found.Advertised, found.SeenAs, found.Verdict, found.Message)
	}
	require.Equal(t, f.verdicts, got)
	require.Equal(t, f.exit, code)
}
