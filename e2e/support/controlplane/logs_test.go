package controlplane

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

func TestEndedReplicasAreReportedOnce(t *testing.T) {
	p := &Plane{dir: t.TempDir()}
	t.Cleanup(func() { require.NoError(t, p.processes.Kill()) })
	start := func(name, script string) *Replica {
		process, err := p.processes.Start(p.dir, name, "sh", nil, "-c", script)
		require.NoError(t, err)
		r := &Replica{plane: p, process: process, name: name}
		p.replicas = append(p.replicas, r)
		return r
	}
	stopped, crashed := start("stopped", "exec sleep 1000"), start("crashed", "echo no memory; exit 3")
	require.NoError(t, stopped.Stop())
	require.Eventually(t, func() bool { return crashed.Ended() != nil }, process.HangTimeout, time.Millisecond)

	ended := p.EndedReplicas()
	require.Len(t, ended, 1)
	require.EqualError(t, ended[0], "crashed ended (exit status 3). Last lines of its log:\nno memory\n")
	require.Empty(t, p.EndedReplicas())

	logs := t.TempDir()
	t.Setenv(logsVariable, logs)
	dir, err := p.KeepLogs("TestName/case")
	require.NoError(t, err)
	require.Equal(t, filepath.Join(logs, "TestName", "case"), dir)
	text, err := os.ReadFile(filepath.Join(dir, "crashed.log"))
	require.NoError(t, err)
	require.Equal(t, "no memory\n", string(text))
	require.FileExists(t, filepath.Join(dir, "stopped.log"))
}
