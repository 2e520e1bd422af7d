package scenarios_test

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

const labelPause = "kubectl -n rook-ceph label cephcluster my-cluster ceph.rook.io/do-not-reconcile"

func (u user) pauseRook() { u.run(labelPause + "=rook-clusterset-2026-03-01T120000Z") }

func (u user) cleansUpAfterUninstallation(t *testing.T) {
	u.pauseRook()
	out := u.run("! kubectl rook-clusterset check --uninstall --context west")
	require.Contains(t, out, "rook-ceph-mon-")
	commands := regexp.MustCompile(`(?m)^ +kubectl --context=west .*$`).FindAllString(out, -1)
	require.Len(t, commands, 1, "the daemons still need their exports:\n%s", out)
	u.run(commands[0])
	require.False(t, u.isPaused())
}
