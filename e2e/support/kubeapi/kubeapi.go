// Package kubeapi reaches a Kubernetes cluster through its API server alone. The cluster can be one of package node,
// or any other that a kubeconfig names.
package kubeapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/remotecommand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// Network is the place from which the API server can be reached.
type Network interface {
	// Command returns a command that runs there.
	Command(ctx context.Context, program string, args ...string) *exec.Cmd
	// InNetNS calls a function whose connections start there.
	InNetNS(f func() error) error
}

// API gives an administrator's access to a cluster.
type API struct {
	// ClusterName names the cluster in errors.
	ClusterName string
	Config      *rest.Config
	Client      client.WithWatch
	// Kubeconfig is a file whose current context is the cluster. It only works in Network.
	Kubeconfig  string
	Network     Network
	KubectlPath string
}

// Open returns the cluster of the current context of a kubeconfig, as this machine reaches it.
func Open(name, kubeconfig, kubectl string) (*API, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig of %s: %w", name, err)
	}
	config.QPS = -1
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme.Scheme})
	if err != nil {
		return nil, fmt.Errorf("create a client for %s: %w", name, err)
	}
	return &API{
		ClusterName: name, Config: config, Client: c, Kubeconfig: kubeconfig, Network: ownNetwork{},
		KubectlPath: kubectl,
	}, nil
}

type ownNetwork struct{}

func (ownNetwork) Command(ctx context.Context, program string, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, program, args...)
}

func (ownNetwork) InNetNS(f func() error) error { return f() }

// Kubectl runs kubectl as an administrator, and returns its standard output. Its error contains the standard error.
func (a *API) Kubectl(ctx context.Context, in []byte, args ...string) (string, error) {
	cmd := a.Network.Command(ctx, a.KubectlPath, append([]string{"--kubeconfig=" + a.Kubeconfig}, args...)...)
	return output("kubectl "+strings.Join(args, " ")+" in "+a.ClusterName, func(stdout, stderr io.Writer) error {
		cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(in), stdout, stderr
		return cmd.Run()
	})
}

// WaitForCRDs waits until all CRDs are established. kubectl wait fails on a CRD that has no conditions yet, so this
// repeats it.
func (a *API) WaitForCRDs(ctx context.Context) error {
	var last error
	err := wait.PollUntilContextTimeout(ctx, time.Second, process.HangTimeout, true,
		func(ctx context.Context) (bool, error) {
			_, last = a.Kubectl(ctx, nil, "wait", "crd", "--all", "--for=condition=Established")
			return last == nil, nil
		})
	return errors.Join(err, last)
}

// Exec runs a command in a container, or in the only one if the name is empty, and returns its standard output. Its
// error contains the standard error, and wraps client-go's CodeExitError if the command failed.
func (a *API) Exec(
	ctx context.Context, namespace, pod, container string, stdin io.Reader, command ...string,
) (string, error) {
	core, err := typedcorev1.NewForConfig(a.Config)
	if err != nil {
		return "", fmt.Errorf("create a client for pods: %w", err)
	}
	options := &corev1.PodExecOptions{
		Container: container, Command: command, Stdin: stdin != nil, Stdout: true, Stderr: true,
	}
	request := core.RESTClient().Post().Namespace(namespace).Resource("pods").Name(pod).SubResource("exec")
	executor, err := remotecommand.NewSPDYExecutor(a.Config, http.MethodPost,
		request.VersionedParams(options, scheme.ParameterCodec).URL())
	if err != nil {
		return "", fmt.Errorf("create a client for commands: %w", err)
	}
	what := fmt.Sprintf("run %s in pod %s/%s of %s", strings.Join(command, " "), namespace, pod, a.ClusterName)
	return output(what, func(stdout, stderr io.Writer) error {
		// The executor ignores Config.Dial.
		return a.Network.InNetNS(func() error {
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
