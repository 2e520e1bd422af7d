package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/remotecommand"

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

// Kubectl runs kubectl as an administrator, and returns its standard output. Its error contains the standard error.
func (n *Node) Kubectl(ctx context.Context, in []byte, args ...string) (string, error) {
	cmd := n.Command(ctx, n.program("kubectl"), append([]string{"--kubeconfig=" + n.Kubeconfig}, args...)...)
	return output("kubectl "+strings.Join(args, " ")+" in "+n.Name, func(stdout, stderr io.Writer) error {
		cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(in), stdout, stderr
		return cmd.Run()
	})
}

// WaitForCRDs waits until all CRDs are established. kubectl wait fails on a CRD that has no conditions yet, so this
// repeats it.
func (n *Node) WaitForCRDs(ctx context.Context) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, time.Second, process.HangTimeout, true,
		func(ctx context.Context) (bool, error) {
			_, last = n.Kubectl(ctx, nil, "wait", "crd", "--all", "--for=condition=Established")
			return last == nil, nil
		})
	return errors.Join(err, last)
}

// Exec runs a command in a container, or in the only one if the name is empty, and returns its standard output. Its
// error contains the standard error, and wraps client-go's CodeExitError if the command failed.
func (n *Node) Exec(
	ctx context.Context, namespace, pod, container string, stdin io.Reader, command ...string,
) (string, error) {
	core, err := typedcorev1.NewForConfig(n.Config)
	if err != nil {
		return "", fmt.Errorf("create a client for pods: %w", err)
	}
	options := &corev1.PodExecOptions{
		Container: container, Command: command, Stdin: stdin != nil, Stdout: true, Stderr: true,
	}
	request := core.RESTClient().Post().Namespace(namespace).Resource("pods").Name(pod).SubResource("exec")
	executor, err := remotecommand.NewSPDYExecutor(n.Config, http.MethodPost,
		request.VersionedParams(options, scheme.ParameterCodec).URL())
	if err != nil {
		return "", fmt.Errorf("create a client for commands: %w", err)
	}
	what := fmt.Sprintf("run %s in pod %s/%s of %s", strings.Join(command, " "), namespace, pod, n.Name)
	return output(what, func(stdout, stderr io.Writer) error {
		// The executor ignores Config.Dial.
		return n.InNetNS(func() error {
			return executor.StreamWithContext(ctx,
				remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: stderr})
		})
	})
}

func output(what string, run func(stdout, stderr io.Writer) error) (string, error) {
	var stdout, stderr bytes.Buffer
	if err := run(&stdout, &stderr); errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		// The streams can still write to the buffers.
		return "", fmt.Errorf("%s: %w", what, err)
	} else if err != nil {
		return stdout.String(), fmt.Errorf("%s: %w: %s%s", what, err, stdout.String(), stderr.String())
	}
	return stdout.String(), nil
}
