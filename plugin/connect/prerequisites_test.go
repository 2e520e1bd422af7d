package connect

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func (s *testSite) removeDaemon() {
	require.NoError(s.t, s.Issuer.Client.DeleteAllOf(s.t.Context(), &corev1.Pod{}, client.InNamespace("rook")))
}

func TestConnectPrintsAllThatIsMissingAtOnce(t *testing.T) {
	patch := func(context string) string {
		return "kubectl --context=" + context + " -n rook patch cephblockpool data --type merge " +
			`-p '{"spec":{"mirroring":{"enabled":true,"mode":"image"}}}'`
	}
	create := func(context string) string {
		return `echo '{"apiVersion":"ceph.rook.io/v1","kind":"CephRBDMirror","metadata":{"name":"mirror"},` +
			`"spec":{"count":1}}' | kubectl --context=` + context + " -n rook create -f -"
	}
	ordinary := func(s *testSite) {
		s.patchPool(`{"spec":{"mirroring":null}}`)
		s.removeDaemon()
	}
	ready := func(*testSite) {}
	for name, test := range map[string]struct {
		east, west func(*testSite)
		from       string
		want       []string
	}{
		"a pool keeps the mode that it has": {east: ready, west: ready},
		"two ordinary pools": {
			east: ordinary, west: ordinary,
			want: []string{patch("east"), create("east"), patch("west"), create("west")},
		},
		"the source of a one-way mirror needs no daemon": {
			east: ordinary, west: ordinary, from: "east", want: []string{patch("east"), patch("west"), create("west")},
		},
		"a mirror that exists may be one-way": {east: (*testSite).removeDaemon, west: ready},
		"no daemon at all": {
			east: (*testSite).removeDaemon, west: (*testSite).removeDaemon,
			want: []string{create("east"), create("west")},
		},
		"mirroring without a mode": {
			east: ready, west: func(s *testSite) { s.patchPool(`{"spec":{"mirroring":{"mode":null}}}`) },
			want: []string{patch("west")},
		},
		"a daemon that Rook hasn't started yet": {
			east: ready, want: []string{patch("west")},
			west: func(s *testSite) {
				ordinary(s)
				s.create(`{apiVersion: ceph.rook.io/v1, kind: CephRBDMirror, metadata: {name: mine}}`)
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			test.east(east)
			test.west(west)
			o := connectOptions{pools: []string{"data"}, from: test.from}
			var out bytes.Buffer
			err := o.checkPrerequisites(t.Context(), &out, [2]site{
				{Site: east.Issuer, flags: o.FlagsFor("east", "west")},
				{Site: west.Issuer, flags: o.FlagsFor("west", "east")},
			})
			var commands []string
			for line := range strings.SplitSeq(out.String(), "\n") {
				if command, isCommand := strings.CutPrefix(line, "    "); isCommand {
					commands = append(commands, command)
				}
			}
			require.Equal(t, test.want, commands)
			if test.want == nil {
				require.NoError(t, err)
				return
			}
			require.Equal(t, output.ExitCode(output.Unhealthy(errPrerequisites)), output.ExitCode(err))
			require.Contains(t, out.String(), "toolbox isn't running in west")
		})
	}
}

func TestConnectExplainsAnEmptyPoolName(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	o := connectOptions{pools: []string{"data", ""}}
	err := o.checkPrerequisites(t.Context(), &bytes.Buffer{}, [2]site{{Site: east.Issuer}, {Site: west.Issuer}})
	require.EqualError(t, err, "the name of a CephBlockPool is empty: check the list for an extra comma")
}

func TestConnectOnlyWaitsForADaemonThatRookWillStart(t *testing.T) {
	west := newTestSite(t, "west")
	west.removeDaemon()
	err := west.Issuer.checkDaemon(t.Context())
	require.ErrorContains(t, err, "There is no CephRBDMirror in west")
	require.False(t, IsNotReady(err))

	west.create(`{apiVersion: ceph.rook.io/v1, kind: CephRBDMirror, metadata: {name: mine}}`)
	require.True(t, IsNotReady(west.Issuer.checkDaemon(t.Context())))
}
