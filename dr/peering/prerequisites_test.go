package peering

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

func (s *testSite) removeDaemon() {
	require.NoError(s.t, s.Issuer.Client.DeleteAllOf(s.t.Context(), &corev1.Pod{}, client.InNamespace("rook")))
}

func TestAllMissingPrerequisitesAreFoundAtOnce(t *testing.T) {
	patch := func(site string) string { return "Mirroring isn't set up for CephBlockPool data in " + site }
	create := func(site string) string { return "There is no CephRBDMirror in " + site }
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
			missing, err := MissingPrerequisites(t.Context(), [2]Site{east.Issuer, west.Issuer}, []string{"data"},
				test.from)
			require.NoError(t, err)
			var firstSentences []string
			for _, message := range slices.Concat(missing[0], missing[1]) {
				sentence, _, _ := strings.Cut(message.Error(), ". ")
				firstSentences = append(firstSentences, sentence)
			}
			require.Equal(t, test.want, firstSentences)
		})
	}
}

func TestConnectExplainsAnEmptyPoolName(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	_, err := MissingPrerequisites(t.Context(), [2]Site{east.Issuer, west.Issuer}, []string{"data", ""}, "")
	require.EqualError(t, err, "the name of a CephBlockPool is empty: check the list for an extra comma")
}

func TestConnectOnlyWaitsForADaemonThatRookWillStart(t *testing.T) {
	west := newTestSite(t, "west")
	west.removeDaemon()
	err := west.Issuer.checkDaemon(t.Context())
	require.ErrorContains(t, err, "There is no CephRBDMirror in west")
	require.False(t, obstacle.IsPending(err))

	west.create(`{apiVersion: ceph.rook.io/v1, kind: CephRBDMirror, metadata: {name: mine}}`)
	require.True(t, obstacle.IsPending(west.Issuer.checkDaemon(t.Context())))
}
