package toolbox

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// commandTimeout limits a command. Without a mon or a mgr, Ceph waits for five minutes or longer.
const commandTimeout = time.Minute

// maxCommand limits a command in an error, because it can contain a script.
const maxCommand = 120

type timeoutKey struct{}

// WithTimeout returns a context in which each command has this limit, instead of a minute.
func WithTimeout(ctx context.Context, timeout time.Duration) context.Context {
	return context.WithValue(ctx, timeoutKey{}, timeout)
}

func timeoutOf(ctx context.Context) time.Duration {
	timeout, _ := ctx.Value(timeoutKey{}).(time.Duration)
	return cmp.Or(timeout, commandTimeout)
}

// cephxKey matches a key of Ceph: base64 of at least 28 bytes that begin with a small number.
var cephxKey = regexp.MustCompile(`A[A-Za-z0-9+/]{37,}=*`)

// Stream runs a command in the first container of a pod until it ends, like kubectl exec. stdin can be nil. An error
// has the standard error of the command, without keys.
type Stream func(ctx context.Context, pod corev1.Pod, stdin io.Reader, stdout io.Writer, command ...string) error

// NewStream returns the Stream of a cluster.
func NewStream(config *rest.Config, core typedcorev1.CoreV1Interface) Stream {
	return func(ctx context.Context, pod corev1.Pod, stdin io.Reader, stdout io.Writer, command ...string) error {
		request := core.RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).
			SubResource("exec").VersionedParams(&corev1.PodExecOptions{
			Container: pod.Spec.Containers[0].Name, Command: command,
			Stdin: stdin != nil, Stdout: true, Stderr: true,
		}, scheme.ParameterCodec)
		executor, err := newExecutor(config, request)
		if err != nil {
			return fmt.Errorf("connect to the pod: %w", err)
		}
		return stream(ctx, executor, stdin, stdout)
	}
}

// Exec runs a command in the first container of a pod, and returns its standard output. An error contains no key.
type Exec func(ctx context.Context, pod corev1.Pod, stdin []byte, command ...string) ([]byte, error)

// Exec is an Exec for short commands. See WithTimeout.
func (s Stream) Exec(ctx context.Context, pod corev1.Pod, stdin []byte, command ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(ctx))
	defer cancel()
	var input io.Reader
	if stdin != nil {
		input = bytes.NewReader(stdin)
	}
	var stdout bytes.Buffer
	if err := s(ctx, pod, input, &stdout, command...); err != nil {
		shown := reason.Shorten(strings.Join(command, " "), maxCommand)
		return nil, fmt.Errorf("run %s in pod %s: %w", shown, pod.Name, err)
	}
	return stdout.Bytes(), nil
}

// newExecutor tries WebSockets and then SPDY, as kubectl does.
func newExecutor(config *rest.Config, request *rest.Request) (remotecommand.Executor, error) {
	webSocket, err := remotecommand.NewWebSocketExecutor(config, http.MethodGet, request.URL().String())
	if err != nil {
		return nil, err
	}
	spdy, err := remotecommand.NewSPDYExecutor(config, http.MethodPost, request.URL())
	if err != nil {
		return nil, err
	}
	return remotecommand.NewFallbackExecutor(webSocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
}

// stream returns an error with the standard error, without keys.
func stream(ctx context.Context, executor remotecommand.Executor, stdin io.Reader, stdout io.Writer) error {
	var stderr bytes.Buffer
	err := executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: &stderr})
	if ctx.Err() != nil {
		// The streams can still write to the buffer.
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("%w: %s", err, cephxKey.ReplaceAll(bytes.TrimSpace(stderr.Bytes()), []byte("KEY")))
	}
	return nil
}
