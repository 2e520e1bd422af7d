package plugin

import (
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	klog "k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
)

func TestCommandThatRunsForAMinutePrintsNoLogs(t *testing.T) {
	stderr, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	require.NoError(t, err)
	defer func(original *os.File) { os.Stderr = original }(os.Stderr)
	os.Stderr = stderr

	_, _, err = command(t, "", "probe", "mon=127.0.0.1:1")
	require.Error(t, err)
	inAMinute := time.Now().Add(time.Minute)
	synctest.Test(t, func(*testing.T) {
		// The clock of synctest is fake, so this returns at once.
		time.Sleep(time.Until(inAMinute))
		ctrl.Log.Info("a message of controller-runtime")
	})
	klog.ErrorS(io.ErrUnexpectedEOF, "a message of client-go")

	printed, err := os.ReadFile(stderr.Name())
	require.NoError(t, err)
	require.Empty(t, string(printed))
}
