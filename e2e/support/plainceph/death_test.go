package plainceph_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// doomedTest records the error that would fail a test.
type doomedTest struct {
	testing.TB

	failure atomic.Value
}

func (t *doomedTest) Error(args ...any) { t.failure.Store(fmt.Sprint(args...)) }

func (t *doomedTest) Failed() bool { return t.failure.Load() != nil }

func TestCommandEndsSoonAfterADaemonHasDied(t *testing.T) {
	doomed := &doomedTest{TB: t}
	w := drtest.StartRelease(doomed, drtest.CloningRelease()).WithVolumes("a")
	// Each site has a PID namespace of its own.
	w.East.Exec("kill -KILL %s", w.East.Exec("pidof ceph-osd"))
	killed := time.Now()
	require.Error(t, drtest.RunProtect(w.Command()))
	require.Less(t, time.Since(killed), drtest.HangTimeout/4)
	require.Equal(t, "ceph-osd has died in east", doomed.failure.Load())
}
