package agent

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestReadAccess(t *testing.T) {
	for name, c := range map[string]struct{ file, value, want string }{
		"Rook's mons":          {"mon_host", "[v2:10.0.0.1:3300,v1:10.0.0.1:6789],[v2:[fd00::1]:3300]\n", ""},
		"a second line":        {"mon_host", "10.0.0.1\nlog_to_stderr = true", "mon_host has an invalid value"},
		"a key with a comment": {"userKey", "c2VjcmV0 # old", "userKey has an invalid value"},
		"an empty user":        {"userID", "", "userID has an invalid value"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			files := map[string]string{
				"userID": "agent", "userKey": "c2VjcmV0", "mon_host": "10.0.0.1", c.file: c.value,
			}
			for name, value := range files {
				require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600))
			}
			_, err := readAccess(dir)
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.want)
			require.NotContains(t, err.Error(), "c2VjcmV0")
		})
	}
}

// fakeScript answers each request with the key that it was started with, unless the link is cut.
type fakeScript struct {
	starts atomic.Int32
	isCut  atomic.Bool
}

func (s *fakeScript) start(ctx context.Context, who access, stdin io.Reader, stdout io.Writer, _ ...string) error {
	s.starts.Add(1)
	go func() {
		lines := bufio.NewScanner(stdin)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			var request struct{ ID int }
			if json.Unmarshal(lines.Bytes(), &request) == nil && !s.isCut.Load() {
				fmt.Fprintf(stdout, `{"id": %d, "result": [%q]}`, request.ID, who.key)
			}
		}
	}()
	<-ctx.Done()
	return nil
}

func TestPeerConnectionFollowsItsKeyAndRecoversFromACut(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		script, c := &fakeScript{}, newPeerConnection(dir)
		c.start = script.start
		defer c.close()
		requireKey := func(to access, starts int) {
			c.configure(to, nil)
			keys, err := rbd.Mons(t.Context(), c.caller())
			require.NoError(t, err)
			require.Equal(t, []string{to.key}, keys)
			require.EqualValues(t, starts, script.starts.Load())
		}
		requireKey(access{"reader", "first", "10.0.0.1"}, 1)
		requireKey(access{"reader", "first", "10.0.0.2"}, 1)
		requireKey(access{"reader", "rotated", "10.0.0.2"}, 2)

		script.isCut.Store(true)
		began := time.Now()
		for range 100 {
			_, err := rbd.Mons(t.Context(), c.caller())
			require.ErrorIs(t, err, context.DeadlineExceeded)
		}
		require.Equal(t, time.Minute, time.Since(began), "only the first request waits")
		script.isCut.Store(false)
		requireKey(access{"reader", "rotated", "10.0.0.2"}, 3)

		c.configure(access{}, errNoPeerKey)
		_, err := rbd.Mons(t.Context(), c.caller())
		require.ErrorIs(t, err, errNoPeerKey)
	})
}

func TestErrorOfTheScriptHasNoKey(t *testing.T) {
	c := newLocalConnection(t.TempDir())
	who := access{"agent", "c2VjcmV0", "10.0.0.1"}
	c.configure(who, nil)
	input, _ := io.Pipe()
	defer func() { _ = input.Close() }()
	err := c.startProcess(t.Context(), who, input, io.Discard,
		"sh", "-c", `cat "$(dirname "$CEPH_CONF")/keyring" >&2; exit 1`)
	require.ErrorContains(t, err, "key = KEY")
}

func TestOnlyTheScriptForThePeerIsToldToEncrypt(t *testing.T) {
	isTold := func(c *connection) bool {
		return c.startProcess(t.Context(), access{"agent", "c2VjcmV0", "10.0.0.1"}, strings.NewReader(""), io.Discard,
			"printenv", rbd.RemoteVariable) == nil
	}
	require.True(t, isTold(newPeerConnection(t.TempDir())))
	require.False(t, isTold(newLocalConnection(t.TempDir())))
}

func TestMonsOfThePeerSurviveARestart(t *testing.T) {
	stored := map[string]string{}
	call := func(_ context.Context, request rbd.Request) (json.RawMessage, error) {
		if request.Operation == "set_omap" {
			stored = request.Args[1].(map[string]string)
		}
		return json.Marshal(stored)
	}
	pool := volume.NewInventory(volume.Cluster{RBD: func(string) rbd.Caller { return call }}).EmptySide()
	peer := func(context.Context, rbd.Request) (json.RawMessage, error) {
		return json.Marshal([]string{"v2:10.0.0.4:3300", "v2:[fd00::4]:3300", "v2:not an address"})
	}
	given := access{monHost: "[v2:10.0.0.1:3300]"}
	require.NoError(t, (&peerMons{pool: pool}).learn(t.Context(), given, peer))

	restarted := &peerMons{pool: pool}
	require.Equal(t, "v2:10.0.0.4:3300,v2:[fd00::4]:3300,[v2:10.0.0.1:3300]",
		restarted.extend(t.Context(), given).monHost)
	ofNewPeer := access{monHost: "[v2:10.9.0.1:3300]"}
	require.Equal(t, ofNewPeer, restarted.extend(t.Context(), ofNewPeer))
	require.ErrorIs(t, restarted.learn(t.Context(), given,
		func(context.Context, rbd.Request) (json.RawMessage, error) { return nil, errors.ErrUnsupported }),
		errors.ErrUnsupported)
}
