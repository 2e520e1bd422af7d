package webhook

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

func TestWhichBodyIsDroppedWhenTheMemoryIsUsedUp(t *testing.T) {
	const sixteenth = maxArriving / 16
	// The first letter of a body is its source.
	type growth struct {
		body       string
		sixteenths int64
	}
	for name, tc := range map[string]struct {
		growths []growth
		dropped []string
	}{
		"none at the limit": {growths: []growth{{"a1", 8}, {"b1", 8}}},
		"the oldest of the source that has the most": {
			growths: []growth{{"b1", 6}, {"a1", 4}, {"a2", 5}, {"c1", 2}}, dropped: []string{"a1"},
		},
		"the oldest of equal sources": {
			growths: []growth{{"b1", 8}, {"a1", 8}, {"c1", 1}}, dropped: []string{"b1"},
		},
		"as many as are needed": {
			growths: []growth{{"a1", 1}, {"a2", 1}, {"a3", 14}, {"b1", 2}}, dropped: []string{"a1", "a2"},
		},
		"the one that grows, if its source has the most": {
			growths: []growth{{"b1", 7}, {"a1", 9}, {"a1", 1}}, dropped: []string{"a1"},
		},
		"no other one for a body that was dropped": {
			growths: []growth{{"a1", 9}, {"b1", 8}, {"c1", 8}, {"a1", 1}}, dropped: []string{"a1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var a incomingBodies
			var dropped []string
			bodies := map[string]*incomingBody{}
			for port, g := range tc.growths {
				if bodies[g.body] == nil {
					request := &http.Request{RemoteAddr: fmt.Sprintf("127.0.0.%d:%d", g.body[0], port)}
					bodies[g.body] = a.begin(request, func() { dropped = append(dropped, g.body) })
				}
				continues := a.grow(bodies[g.body], g.sixteenths*sixteenth)
				require.Equal(t, !slices.Contains(dropped, g.body), continues, g.body)
				require.LessOrEqual(t, a.total, int64(maxArriving))
			}
			require.Equal(t, tc.dropped, dropped)

			for name, body := range bodies {
				require.Equal(t, !slices.Contains(dropped, name), a.end(body), name)
			}
			require.Zero(t, a.total)
			require.Empty(t, a.bySource)
			require.Empty(t, a.all)
		})
	}
}

func TestBodyIsChargedForWhatHasArrived(t *testing.T) {
	for name, tc := range map[string]struct{ length, charged int }{
		"an empty body":             {0, firstBuffer},
		"a small body":              {firstBuffer - 1, firstBuffer},
		"a body of several buffers": {3 * firstBuffer, 4 * firstBuffer},
		"the largest body":          {maxBody, maxBody + 1},
	} {
		t.Run(name, func(t *testing.T) {
			var a incomingBodies
			sent := strings.Repeat("0123456789", tc.length/10+1)[:tc.length]
			body := a.begin(&http.Request{ContentLength: maxBody}, func() {})
			content, err := a.read(body, iotest.HalfReader(strings.NewReader(sent)))
			require.NoError(t, err)
			require.True(t, bytes.Equal([]byte(sent), content))
			require.EqualValues(t, tc.charged, a.total)
		})
	}
}

func TestDroppedBodyIsNotScanned(t *testing.T) {
	var a incomingBodies
	first := a.begin(&http.Request{}, func() {})
	require.True(t, a.grow(first, maxBody))
	charged, err := a.costOf(first, []byte("{}"))
	require.NoError(t, err)
	require.EqualValues(t, minCost, charged)

	require.True(t, a.grow(a.begin(&http.Request{}, func() {}), maxArriving))
	_, err = a.costOf(first, []byte("{}"))
	require.ErrorIs(t, err, errTooSlow)
}

func TestStalledBodiesDoNotDelayAReview(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newGate(t, false, readAll)
		started := time.Now()
		// Each of these bodies has a buffer of 1 MiB, so together they use up the memory.
		const header = "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 2000000\r\n\r\n{"
		answers := make(chan string, maxArriving>>20)
		for range cap(answers) {
			conn := g.dial(t)
			_, err := io.WriteString(conn, header+strings.Repeat(" ", 600_000))
			require.NoError(t, err)
			go func() {
				answer, _ := io.ReadAll(conn)
				answers <- string(answer)
			}()
		}
		synctest.Wait()
		require.Zero(t, g.rejected(reason.TooBusy))

		status, _, err := g.post(t, "application/json", strings.NewReader("{}"), 2)
		require.NoError(t, err)
		require.Equal(t, http.StatusOK, status)
		require.Zero(t, time.Since(started))

		require.Contains(t, <-answers, "HTTP/1.1 503 ")
		require.Less(t, time.Since(started), bodyTimeout, "the dropped body does not wait for its timeout")
		require.Equal(t, 1, g.rejected(reason.TooBusy))
		for range cap(answers) - 1 {
			require.Contains(t, <-answers, "HTTP/1.1 400 ")
		}
	})
}
