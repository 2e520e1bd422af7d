//go:build linux

package drtest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// loginAs starts the script in this site as a user of the given site's Ceph cluster, as the volume agent does.
func (s *site) loginAs(user string, of *site, env ...string) rbd.Caller {
	dir := "/tmp/" + user + "-of-" + of.name
	_, err := s.Run(s.t.Context(), of.run("ceph auth get client.%s", user), "sh", "-ec", fmt.Sprintf(
		`mkdir -p %s; cd %[1]s; cat >keyring; printf '[global]\nmon_host = %s\nkeyring = %[1]s/keyring\n' >ceph.conf`,
		dir, of.ceph.(realCeph).MonHost()))
	require.NoError(s.t, err)
	prefix := slices.Concat([]string{
		"env", "CEPH_CONF=" + dir + "/ceph.conf", "CEPH_ARGS=--id=" + user, rbd.UserVariable + "=" + user,
	}, env)
	return rbd.NewSession(func(ctx context.Context, stdin io.Reader, stdout io.Writer, command ...string) error {
		return s.ceph.(realCeph).Stream(ctx, stdin, stdout, slices.Concat(prefix, command)...)
	}).Call
}

// isVisibleOnTheLink returns whether a capture of the link has the marker. The function has to send at least 512 KiB.
func (w *world) isVisibleOnTheLink(marker string, send func()) bool {
	packets, err := w.link.(*plainceph.Pair).Capture(w.t.Context(), w.t.TempDir(), send)
	require.NoError(w.t, err)
	require.Greater(w.t, len(packets), 512<<10, "the capture has the data")
	count := bytes.Count(packets, []byte(marker))
	w.t.Logf("%d bytes have crossed the link, with the marker %s %d times", len(packets), marker, count)
	return count > 0
}

func TestCaptureOfTheLinkHasNoDataOfTheVolume(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		p := withRooksTokens(t, w)
		p.connect(peering.Choices{Encryption: peering.DoNotEncrypt})
		w.withProtected("a")
		isMirroredInClearText := func(marker string) bool {
			want := w.east.write("a", marker)
			defer func() { requireData(t, want, w.west.read("a"), "the copy") }()
			return w.isVisibleOnTheLink(marker, func() { w.mirror(w.east, w.west, "a") })
		}
		// A verification reads data through the agent's key, and so does this.
		const reader = v1alpha1.AgentReaderName
		record := map[string]string{"key": string(bytes.Repeat([]byte("of-the-reader "), 50_000))}
		require.NoError(t, w.east.pool().SetOmap(t.Context(), "record", record))
		isReadInClearText := func(env ...string) bool {
			return w.isVisibleOnTheLink("of-the-reader", func() {
				pool := rbd.Pool{Name: "pool", Call: w.west.loginAs(reader, w.east, env...)}
				got, err := pool.WholeOmap(t.Context(), "record")
				require.NoError(t, err)
				require.Equal(t, record, got)
			})
		}
		// rbd-mirror can take 30 seconds to report the state of a copy.
		awaitProtected := func() {
			w.await("the volume is protected", func() bool {
				s := w.command().status()["a"]
				t.Log(s.State, s.Problems)
				require.NotContains(t, encode(s.Problems), "encryption")
				return s.State == status.Protected
			})
		}
		require.True(t, isMirroredInClearText("opted-out"))
		require.True(t, isReadInClearText())
		require.False(t, isReadInClearText(rbd.RemoteVariable+"=1"), "the agent encrypts wherever it can")
		awaitProtected()

		// This is the state after an earlier release, with connections that are open.
		for _, user := range []string{rbd.PeerClient("pool"), reader} {
			w.east.run("ceph config rm client.%s %s", user, rbd.ClientModeOption)
		}
		require.Contains(t, encode(w.command().status()["a"].Problems), "is mirrored to west without encryption")
		osdStarted := w.east.run("ceph osd info osd.0")
		p.connect(peering.Choices{})
		require.False(t, isMirroredInClearText("after-connect"))
		require.False(t, isReadInClearText())
		awaitProtected()
		require.Equal(t, string(osdStarted), string(w.east.run("ceph osd info osd.0")))
	})
}

func TestOSDThatCannotEncryptIsFound(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		awaitObstacle := func(want string) {
			w.await("the obstacle is: "+want, func() bool {
				transport, err := rbd.InspectTransport(t.Context(), w.east.Call)
				require.NoError(t, err)
				return transport.Obstacle() == want
			})
		}
		restartOSD := func(flags string) {
			_, err := w.east.Run(t.Context(), nil, "sh", "-ec", `osd=$(pidof ceph-osd); kill $osd
while kill -0 $osd; do sleep 0.2; done 2>/dev/null; timeout 120 ceph-osd -i 0 $1 >/dev/null 2>&1`, "sh", flags)
			require.NoError(t, err)
		}
		awaitObstacle("")
		// The configuration database doesn't know about these flags.
		restartOSD("--ms-service-mode=crc")
		awaitObstacle("osd.0 doesn't allow the secure mode")
		// Such an OSD can only reach a mon that speaks msgr1 too.
		const v1 = "v1:192.0.2.1:6789"
		w.east.run("ceph mon set-addrs a [%s,%s]", w.east.ceph.(realCeph).MonHost(), v1)
		restartOSD("--ms-bind-msgr2=false --mon-host=" + v1)
		awaitObstacle("osd.0 only speaks msgr1")
	})
}
