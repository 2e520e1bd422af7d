//go:build linux

package peering_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// isVisibleOnTheLink returns whether a capture of the link has the marker. The function has to send at least 512 KiB.
func isVisibleOnTheLink(w *drtest.World, marker string, send func()) bool {
	packets, err := w.Link.(*plainceph.Pair).Capture(w.T.Context(), w.T.TempDir(), send)
	require.NoError(w.T, err)
	require.Greater(w.T, len(packets), 512<<10, "the capture has the data")
	count := bytes.Count(packets, []byte(marker))
	w.T.Logf("%d bytes have crossed the link, with the marker %s %d times", len(packets), marker, count)
	return count > 0
}

func TestCaptureOfTheLinkHasNoDataOfTheVolume(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		p := withRooksTokens(t, w)
		p.connect(peering.Choices{Encryption: peering.DoNotEncrypt})
		w.WithProtected("a")
		isMirroredInClearText := func(marker string) bool {
			want := w.East.Write("a", marker)
			defer func() { drtest.RequireData(t, want, w.West.Read("a"), "the copy") }()
			return isVisibleOnTheLink(w, marker, func() { w.Mirror(w.East, w.West, "a") })
		}
		// A verification reads data through the agent's key, and so does this.
		const reader = v1alpha1.AgentReaderName
		record := map[string]string{"key": string(bytes.Repeat([]byte("of-the-reader "), 50_000))}
		require.NoError(t, w.East.Pool().SetOmap(t.Context(), "record", record))
		isReadInClearText := func(env ...string) bool {
			return isVisibleOnTheLink(w, "of-the-reader", func() {
				pool := rbd.Pool{Name: "pool", Call: w.West.LoginAs(reader, w.East, env...)}
				got, err := pool.WholeOmap(t.Context(), "record")
				require.NoError(t, err)
				require.Equal(t, record, got)
			})
		}
		// rbd-mirror can take 30 seconds to report the state of a copy.
		awaitProtected := func() {
			w.Await("the volume is protected", func() bool {
				s := w.Command().Status()["a"]
				t.Log(s.State, s.Problems)
				require.NotContains(t, drtest.Encode(s.Problems), "encryption")
				return s.State == status.Protected
			})
		}
		require.True(t, isMirroredInClearText("opted-out"))
		require.True(t, isReadInClearText())
		require.False(t, isReadInClearText(rbd.RemoteVariable+"=1"), "the agent encrypts wherever it can")
		awaitProtected()

		// This is the state after an earlier release, with connections that are open.
		for _, user := range []string{rbd.PeerClient("pool"), reader} {
			w.East.Exec("ceph config rm client.%s %s", user, rbd.ClientModeOption)
		}
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "is mirrored to west without encryption")
		osdStarted := w.East.Exec("ceph osd info osd.0")
		p.connect(peering.Choices{})
		require.False(t, isMirroredInClearText("after-connect"))
		require.False(t, isReadInClearText())
		awaitProtected()
		require.Equal(t, string(osdStarted), string(w.East.Exec("ceph osd info osd.0")))
	})
}

func TestOSDThatCannotEncryptIsFound(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		awaitObstacle := func(want string) {
			w.Await("the obstacle is: "+want, func() bool {
				transport, err := rbd.InspectTransport(t.Context(), w.East.Call)
				require.NoError(t, err)
				return transport.Obstacle() == want
			})
		}
		restartOSD := func(flags string) {
			_, err := w.East.Run(t.Context(), nil, "sh", "-ec", `osd=$(pidof ceph-osd); kill $osd
while kill -0 $osd; do sleep 0.2; done 2>/dev/null; timeout 120 ceph-osd -i 0 $1 >/dev/null 2>&1`, "sh", flags)
			require.NoError(t, err)
		}
		awaitObstacle("")
		// The configuration database doesn't know about these flags.
		restartOSD("--ms-service-mode=crc")
		awaitObstacle("osd.0 doesn't allow the secure mode")
		// Such an OSD can only reach a mon that speaks msgr1 too.
		const v1 = "v1:192.0.2.1:6789"
		w.East.Exec("ceph mon set-addrs a [%s,%s]", w.East.Ceph.(drtest.RealCeph).MonHost(), v1)
		restartOSD("--ms-bind-msgr2=false --mon-host=" + v1)
		awaitObstacle("osd.0 only speaks msgr1")
	})
}
