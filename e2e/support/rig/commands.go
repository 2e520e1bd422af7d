package rig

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

// Command runs a command of rook-clusterset for the namespace, and returns its output and its exit code. The exit codes
// 1 and 3 report a finding, and are no error.
func (c *CephCluster) Command(ctx context.Context, args ...string) (out string, code int, err error) {
	cmd := c.API.Network.Command(ctx, c.program, append(args, "--kubeconfig="+c.API.Kubeconfig, "-n", c.Namespace)...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(stdout) > 0 {
		if code := exit.ExitCode(); code == exitUnhealthy || code == exitInProgress {
			return string(stdout), code, nil
		}
	}
	if err != nil {
		return "", 0, fmt.Errorf("run rook-clusterset %s in %s: %w: %s%s",
			strings.Join(args, " "), c.Name, err, stdout, &stderr)
	}
	return string(stdout), 0, nil
}

// CommandJSON runs a command like command, and decodes its output.
func (c *CephCluster) CommandJSON(ctx context.Context, into any, args ...string) (code int, err error) {
	out, code, err := c.Command(ctx, append(args, "-o", "json")...)
	if err != nil {
		return 0, err
	}
	if err := json.Unmarshal([]byte(out), into); err != nil {
		return 0, fmt.Errorf("decode the output of rook-clusterset %s in %s: %w", args[0], c.Name, err)
	}
	return code, nil
}

// Status has the fields of the command status that the test reads.
type Status struct {
	Daemons []DaemonStatus
	States  map[string]int
	// Problems concern the whole installation.
	Problems []string
	Warnings []string
	ExitCode int
}

// DaemonStatus is the row of one daemon in the output of the status command.
type DaemonStatus struct{ Service, Deployment, Endpoint, State, Message string }

// Status runs the status command for this Ceph cluster.
func (c *CephCluster) Status(ctx context.Context) (s Status, err error) {
	s.ExitCode, err = c.CommandJSON(ctx, &s, "status")
	return s, err
}

// CheckHealthy returns an error unless the command status finds all mons and OSDs at their global IPs, and no problem.
// It does not wait until Rook has written the peer token.
func (c *CephCluster) CheckHealthy(ctx context.Context) error {
	s, err := c.Status(ctx)
	if err == nil && (s.ExitCode == exitUnhealthy || s.States["ok"] != 3+c.OSDs) {
		err = fmt.Errorf("the status of %s is %+v", c.Name, s)
	}
	return err
}
