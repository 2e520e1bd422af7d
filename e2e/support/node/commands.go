package node

import (
	"context"
	"os"
	"os/exec"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// Command returns a command that runs in the network namespace of the node. Stop kills it.
func (n *Node) Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--net=" + n.NetNS, program}, args...)...)
	cmd.Env = append(os.Environ(), n.environment()...)
	return cmd
}

// StartProcess starts a command in the network namespace of the node, with additional variables. Its log is
// NAME.log in Logs. Stop kills it, but the node doesn't mind if it ends before that.
func (n *Node) StartProcess(name string, env []string, command ...string) (*process.Process, error) {
	return process.Start(n.Logs, name, "nsenter", append(n.environment(), env...),
		append([]string{"--net=" + n.NetNS}, command...)...)
}
