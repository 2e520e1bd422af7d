//go:build linux

package disaster

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

func say(lines ...string) { _, _ = fmt.Fprintf(os.Stdout, "\n%s\n", strings.Join(lines, "\n")) }

// command returns a command line in the demo's environment. It has a process group of its own, so that it doesn't get
// the user's Ctrl-C and complain about it. It is killed when the demo ends.
func (d *demo) command(line string) *exec.Cmd {
	cmd := exec.CommandContext(d.T.Context(), "bash", "-c", `source "$0/environment" && `+line, d.dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	return cmd
}

// show runs a command line on the user's terminal, so that the plugin can draw its progress bar.
func (d *demo) show(line string) error {
	say("$ " + line)
	cmd := d.command(line)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stdout
	return cmd.Run()
}

// run shows a command that has to succeed.
func (d *demo) run(line string) {
	d.T.Helper()
	require.NoError(d.T, d.show(line), line)
}

// runUnhealthy shows a volume status that has to find a problem.
func (d *demo) runUnhealthy(line string) {
	d.T.Helper()
	require.True(d.T, isUnhealthy(d.show(line)), "%s should have had the exit code 1", line)
}

func isUnhealthy(err error) bool {
	exit, hasExited := errors.AsType[*exec.ExitError](err)
	return hasExited && exit.ExitCode() == 1
}

// capture returns the output of a command that has to succeed, without showing it.
func (d *demo) capture(line string) string {
	d.T.Helper()
	text, err := d.command(line).CombinedOutput()
	require.NoError(d.T, err, "%s: %s", line, text)
	return string(text)
}

// status returns what volume status says about the PVC shop/data.
func (d *demo) status() status.Status {
	d.T.Helper()
	text, err := d.command(plugin + "status east west data -o json").Output()
	if !isUnhealthy(err) {
		require.NoError(d.T, err, "volume status")
	}
	var list output.List[status.Status]
	require.NoError(d.T, json.Unmarshal(text, &list))
	require.Len(d.T, list.Items, 1)
	return list.Items[0]
}
