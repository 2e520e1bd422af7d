//go:build linux

package disaster

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
)

// plainTest is a test that reports a failure without a stack trace, and for which Ctrl-C isn't a failure.
type plainTest struct {
	testing.TB

	context func() context.Context
}

// withoutTraces also silences the libraries. controller-runtime prints a stack trace unless it has a logger.
func withoutTraces(t *testing.T) testing.TB {
	t.Helper()
	ctrllog.SetLogger(logr.Discard())
	log.SetOutput(io.Discard)
	// After Ctrl-C, the next request fails, so the test ends in the ordinary way and stops the clusters.
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	t.Cleanup(stop)
	return plainTest{t, func() context.Context { return ctx }}
}

func (t plainTest) Context() context.Context { return t.context() }

func (t plainTest) isInterrupted() bool {
	return t.Context().Err() != nil && t.TB.Context().Err() == nil
}

func (t plainTest) Errorf(format string, args ...any) {
	// The first failure cancels the work that is under way, whose errors would only distract.
	if !t.isInterrupted() && !t.Failed() {
		say("The demo has failed: " + withoutTrace(fmt.Sprintf(format, args...)))
		t.Fail()
	}
}

func (t plainTest) FailNow() {
	if t.isInterrupted() {
		say("The demo was interrupted, and stops its clusters.")
		t.SkipNow()
	}
	t.TB.FailNow()
}

// testifyFrame matches what testify puts around an error and its message.
var testifyFrame = regexp.MustCompile(`(?s:Error Trace:.*?\tError:)|\tTest:.*|\tMessages:`)

func withoutTrace(failure string) string {
	return strings.Join(strings.Fields(testifyFrame.ReplaceAllString(failure, "")), " ")
}

// recorder keeps a failure instead of reporting it.
type recorder struct{ failure string }

func (r *recorder) Errorf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }
func (r *recorder) FailNow()                          {}

func TestFailureHasNoTrace(t *testing.T) {
	r := &recorder{}
	require.NoError(r, io.EOF, "site read west")
	require.Equal(t, "Received unexpected error: EOF site read west", withoutTrace(r.failure))
}
