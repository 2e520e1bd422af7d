//go:build linux

package volumes

import (
	_ "embed"
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

//go:embed testdata/writer.py
var writerScript string

// writer is a running testdata/writer.py.
type writer struct {
	t       testing.TB
	input   io.WriteCloser
	answers *json.Decoder
	ended   chan error
}

func startWriter(s *drtest.Site, names []string) *writer {
	command := []string{"python3", "-c", writerScript, plainceph.Pool}
	for _, name := range names {
		command = append(command, drtest.ImageOf(name))
	}
	stdin, input := io.Pipe()
	output, stdout := io.Pipe()
	w := &writer{t: s.T, input: input, answers: json.NewDecoder(output), ended: make(chan error, 1)}
	go func() {
		err := s.Ceph.(drtest.RealCeph).Stream(s.T.Context(), stdin, stdout, command...)
		_, _ = stdin.CloseWithError(err), stdout.CloseWithError(err)
		w.ended <- err
	}()
	return w
}

// pausesDuring returns the longest pause and the sum of all pauses while the function ran, and until the writer had all
// of its locks again.
func (w *writer) pausesDuring(do func()) (longest, sum time.Duration) {
	w.t.Helper()
	w.newPauses()
	do()
	for _, pause := range w.newPauses() {
		longest, sum = max(longest, pause), sum+pause
	}
	return longest, sum
}

func (w *writer) newPauses() (pauses []time.Duration) {
	w.t.Helper()
	_, err := io.WriteString(w.input, "\n")
	require.NoError(w.t, err)
	require.NoError(w.t, w.answers.Decode(&pauses))
	return pauses
}

func (w *writer) stop() {
	w.t.Helper()
	require.NoError(w.t, w.input.Close())
	require.NoError(w.t, <-w.ended)
}
