package world

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
)

// Output is the output and the exit code of a command.
type Output struct {
	Out, Err string
	Code     int
}

// Run runs rook-clusterset as an administrator. A non-zero exit code is not an error.
func (w *World) Run(ctx context.Context, args ...string) (Output, error) {
	return w.run(ctx, w.Plane.Kubeconfig, args)
}

// RunAsPod runs rook-clusterset with the permissions of its pods.
func (w *World) RunAsPod(ctx context.Context, args ...string) (Output, error) {
	kubeconfig, err := w.Plane.ServiceAccountKubeconfig(ctx, controlplane.Namespace, "rook-clusterset")
	if err != nil {
		return Output{}, err
	}
	return w.run(ctx, kubeconfig, args)
}

func (w *World) run(ctx context.Context, kubeconfig string, args []string) (Output, error) {
	program, err := w.Plane.Program(ctx)
	if err != nil {
		return Output{}, err
	}
	var out, errOut strings.Builder
	cmd := exec.CommandContext(ctx, program, append(args, "--kubeconfig", kubeconfig)...)
	cmd.Stdout, cmd.Stderr = &out, &errOut
	err = cmd.Run()
	if _, ended := errors.AsType[*exec.ExitError](err); err != nil && !ended {
		return Output{}, fmt.Errorf("rook-clusterset %s: %w", strings.Join(args, " "), err)
	}
	return Output{out.String(), errOut.String(), cmd.ProcessState.ExitCode()}, nil
}
