package peering

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// daemon identifies the present pod of rbd-mirror.
func (s *testSite) daemon() types.UID {
	pods, err := s.Issuer.rbdMirror().Pods(s.t.Context())
	require.NoError(s.t, err)
	return pods[0].UID
}

// connectedInClearText returns two sites as an earlier release has left them.
func connectedInClearText(t *testing.T) (east, west *testSite) {
	t.Helper()
	east, west = newTestSite(t, "east"), newTestSite(t, "west")
	east.connect(west, Choices{})
	for _, s := range []*testSite{east, west} {
		s.transport.Config = slices.DeleteFunc(s.transport.Config,
			func(e rbd.ConfigEntry) bool { return e.Name == rbd.ClientModeOption })
	}
	return east, west
}

func (s *testSite) requireNothingToDo(peer *testSite) {
	plan, err := s.plan(peer, Choices{})
	require.NoError(s.t, err)
	require.Empty(s.t, changesOf(plan))
	for _, l := range plan.Links {
		require.Empty(s.t, l.Warnings)
	}
}

func TestNewMirrorIsEncryptedWithoutARestart(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	before := west.daemon()
	east.connect(west, Choices{})
	require.Equal(t, "secure", east.option(peerUser, rbd.ClientModeOption))
	require.Equal(t, "secure", west.option(peerUser, rbd.ClientModeOption))
	require.Equal(t, before, west.daemon())
	east.requireNothingToDo(west)
}

func TestExistingMirrorOnlyCountsAsEncryptedAfterTheRestart(t *testing.T) {
	east, west := connectedInClearText(t)
	plan, err := east.plan(west, Choices{})
	require.NoError(t, err)
	require.Contains(t, changesOf(plan), "restart rbd-mirror")
	interrupted := errors.New("interrupted")
	require.ErrorIs(t, plan.Apply(t.Context(), func(ctx context.Context, try func(context.Context) error) error {
		return errors.Join(withOperators(east, west)(ctx, try), interrupted)
	}), interrupted)
	require.False(t, east.transport.Encrypts(peerUser), "west's daemon hasn't restarted")
	require.False(t, rbd.AllowsClearText(east.option(peerUser, rbd.ClientModeOption)), "but its successor encrypts")

	before := west.daemon()
	east.connect(west, Choices{})
	require.NotEqual(t, before, west.daemon())
	require.True(t, east.transport.Encrypts(peerUser))
	east.requireNothingToDo(west)
}

func TestNoDaemonRestartsIfRookAlreadyEncrypts(t *testing.T) {
	east, west := connectedInClearText(t)
	east.setOption("global", "ms_service_mode", "secure")
	inEast, inWest := east.daemon(), west.daemon()
	east.connect(west, Choices{})
	require.Equal(t, inWest, west.daemon(), "it reads from east")
	require.NotEqual(t, inEast, east.daemon(), "it reads from west")
}

func TestMirrorThatCannotBeEncrypted(t *testing.T) {
	for cause, prevent := range map[string]func(*testSite){
		"osd.0 only speaks msgr1":             func(s *testSite) { s.transport.Daemons[1].HasOnlyMsgr1 = true },
		"osd.0 doesn't allow the secure mode": func(s *testSite) { s.setOption("osd", "ms_service_mode", "crc") },
		"ms_client_mode allows clear text in the global section": func(s *testSite) {
			s.setOption("global", rbd.ClientModeOption, "crc")
		},
	} {
		t.Run(cause+", and it is new", func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			prevent(east)
			_, err := east.plan(west, Choices{})
			require.ErrorAs(t, err, &UnencryptedError{})
			require.ErrorContains(t, err, "the data from east can't be encrypted, because "+cause)
			_, err = east.plan(west, Choices{From: "west"})
			require.NoError(t, err, "nobody reads from east")

			east.connect(west, Choices{Encryption: DoNotEncrypt})
			require.True(t, west.canLogInTo(east))
			require.Equal(t, "crc secure", east.option(peerUser, rbd.ClientModeOption))
			east.requireNothingToDo(west)
		})
		t.Run(cause+", and it exists", func(t *testing.T) {
			east, west := connectedInClearText(t)
			prevent(east)
			east.Token = east.Token.WithMonHost("242.0.0.9")
			plan := east.connect(west, Choices{})
			require.Equal(t, "242.0.0.9", west.peer().MonHost)
			require.Empty(t, east.transport.OwnClientModes(peerUser), "the reads would stop")
			require.Contains(t, plan.Links[1].Warnings[0].Text, cause)
			require.True(t, west.transport.Encrypts(peerUser), "the other direction")
		})
	}
}

func TestEncryptOverridesEarlierChoicesButNotTheDaemons(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.setOption("global", rbd.ClientModeOption, "crc")
	east.connect(west, Choices{Encryption: DoNotEncrypt})
	before := west.daemon()
	east.connect(west, Choices{Encryption: Encrypt})
	require.True(t, east.transport.Encrypts(peerUser))
	require.NotEqual(t, before, west.daemon())
	require.Equal(t, "crc", east.option("client.other", rbd.ClientModeOption))
	east.requireNothingToDo(west)

	east.transport.Daemons[1].RunningModes = "crc"
	_, err := east.plan(west, Choices{Encryption: Encrypt})
	require.ErrorAs(t, err, &UnencryptedError{})
}

func TestReaderOfTheAgentOnlyHasToEncryptWhereItCan(t *testing.T) {
	east, west := newAgentSite(t, "east"), newAgentSite(t, "west")
	west.setOption("osd.0", "ms_service_mode", "crc")
	east.exchange(west, "data")
	require.Equal(t, "secure", east.option(readerUser, rbd.ClientModeOption))
	require.Empty(t, west.option(readerUser, rbd.ClientModeOption))
}
