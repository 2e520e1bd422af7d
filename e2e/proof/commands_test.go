package proof_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

const (
	exitUnhealthy  = 1
	exitInProgress = 3
)

// command runs a command of rook-clusterset for the namespace, and returns its output and its exit code. The exit codes
// 1 and 3 report a finding, and are no error.
func (c *cephCluster) command(ctx context.Context, in string, args ...string) (out string, code int, err error) {
	cmd := c.node.Command(ctx, c.program, append(args, "--kubeconfig="+c.node.Kubeconfig, "-n", c.namespace)...)
	var stderr bytes.Buffer
	cmd.Stdin, cmd.Stderr = strings.NewReader(in), &stderr
	stdout, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(stdout) > 0 {
		if code := exit.ExitCode(); code == exitUnhealthy || code == exitInProgress {
			return string(stdout), code, nil
		}
	}
	if err != nil {
		return "", 0, fmt.Errorf("run rook-clusterset %s in %s: %w: %s%s",
			strings.Join(args, " "), c.name, err, stdout, &stderr)
	}
	return string(stdout), 0, nil
}

// commandJSON runs a command like command, and decodes its output.
func (c *cephCluster) commandJSON(ctx context.Context, into any, in string, args ...string) (code int, err error) {
	out, code, err := c.command(ctx, in, append(args, "-o", "json")...)
	if err != nil {
		return 0, err
	}
	if err := json.Unmarshal([]byte(out), into); err != nil {
		return 0, fmt.Errorf("decode the output of rook-clusterset %s in %s: %w", args[0], c.name, err)
	}
	return code, nil
}

// status has the fields of the command status that the test reads.
type status struct {
	Daemons []daemonStatus
	States  map[string]int
	// Problems concern the whole installation.
	Problems []string
	Warnings []string
	exitCode int
}

type daemonStatus struct{ Service, Deployment, Endpoint, State, Message string }

func (c *cephCluster) status(ctx context.Context) (s status, err error) {
	s.exitCode, err = c.commandJSON(ctx, &s, "", "status")
	return s, err
}

// checkHealthy returns an error unless the command status finds all mons and OSDs at their global IPs, and no problem.
// It does not wait until Rook has written the peer token.
func (c *cephCluster) checkHealthy(ctx context.Context) error {
	s, err := c.status(ctx)
	if err == nil && (s.exitCode == exitUnhealthy || s.States["ok"] != 3+c.osds) {
		err = fmt.Errorf("the status of %s is %+v", c.name, s)
	}
	return err
}
