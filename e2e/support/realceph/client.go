// Package realceph replaces the simulated Ceph of package rookstandin with real Ceph. It runs the operator's commands
// with the program ceph, and has functions for the tasks of an admin.
//
// The caller decides where programs run: a Runner runs commands of the operator outside of pods, and a Client runs
// commands in a pod.
package realceph

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// Client runs a program of Ceph, which is the first of args, with access to a cluster, and returns its standard output.
// Errors contain the command and its standard error.
type Client interface {
	Run(ctx context.Context, stdin io.Reader, args ...string) (string, error)
}

// run runs a program and ignores its output.
func run(ctx context.Context, c Client, args ...string) error {
	_, err := c.Run(ctx, nil, args...)
	return err
}

// runJSON runs a program and decodes its output.
func runJSON(ctx context.Context, c Client, into any, args ...string) error {
	out, err := c.Run(ctx, nil, append(args, "--format", "json")...)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(out), into); err != nil {
		return fmt.Errorf("decode the output of %s: %w", strings.Join(args, " "), err)
	}
	return nil
}
