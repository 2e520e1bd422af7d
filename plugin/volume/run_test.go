package volume

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

func TestCommandToFinishHasTheSameArguments(t *testing.T) {
	cmd := failoverCommand()
	require.NoError(t, cmd.ParseFlags([]string{
		"admin@east; reboot", "west", "-A", "-l", "app in (a,b)", "--force", "--yes=false", "--accept", "in-use",
		"--accept=no-set", "--kubeconfig=other",
	}))
	require.Equal(t, "kubectl rook-clusterset volume --kubeconfig=other failover 'admin@east; reboot' west "+
		"--accept=in-use,no-set --all-namespaces --force '--selector=app in (a,b)' --yes=false",
		commandOf(cmd, cmd.Flags().Args()).Line(advice.Connection{Flags: []string{"--kubeconfig=other"}}))
}
