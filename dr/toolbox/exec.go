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

// commandTimeout is the default time limit for a command. Without a limit, Ceph waits for five minutes or longer when
// it can't reach a mon or a mgr.
const commandTimeout = time.Minute

// maxQuotedCommand limits how much of a command is quoted in an error, because the command can contain a whole script.
const maxQuotedCommand = 120

type timeoutKey struct{}

// WithRequestTimeout returns a context in which each command and each request to the script may take this long, instead
// of a minute. Unlike context.WithTimeout, it doesn't set a deadline for the context itself.
func WithRequestTimeout(ctx context.Context, timeout time.Duration) context.Context {
	return context.WithValue(ctx, timeoutKey{}, timeout)
}

// timeoutOf returns the time limit that WithRequestTimeout has set, or the default.
func timeoutOf(ctx context.Context) time.Duration {
	timeout, _ := ctx.Value(timeoutKey{}).(time.Duration)
	return cmp.Or(timeout, commandTimeout)
}

// cephxKey matches a CephX key, which is the base64 encoding of at least 28 bytes that begin with a small number.
var cephxKey = regexp.MustCompile(`A[A-Za-z0-9+/]{37,}=*`)

// Stream runs a command in the first container of a pod and waits for it to exit, like kubectl exec. stdin can be nil.
// If the command fails, the error includes its standard error, with any CephX keys redacted.
type Stream func(ctx context.Context, pod corev1.Pod, stdin io.Reader, stdout io.Writer, command ...string) error

// NewStream returns a Stream that runs commands through the API server of a cluster.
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

// Exec runs a command in the first container of a pod, and returns its standard output. CephX keys are redacted from
// the standard error that an error quotes.
type Exec func(ctx context.Context, pod corev1.Pod, stdin []byte, command ...string) ([]byte, error)

// Exec runs a command through the Stream and collects its output, so the method can be used as a value of the type
// Exec. It is meant for short commands, and gives up after a minute unless the context sets a different request
// timeout.
func (s Stream) Exec(ctx context.Context, pod corev1.Pod, stdin []byte, command ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(ctx))
	defer cancel()
	var input io.Reader
	if stdin != nil {
		input = bytes.NewReader(stdin)
	}
	var stdout bytes.Buffer
	if err := s(ctx, pod, input, &stdout, command...); err != nil {
		shown := reason.Shorten(strings.Join(command, " "), maxQuotedCommand)
		return nil, fmt.Errorf("run %s in pod %s: %w", shown, pod.Name, err)
	}
	return stdout.Bytes(), nil
}

// newExecutor returns an executor that tries WebSockets first and falls back to SPDY, as kubectl does.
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

// stream runs the command. If it fails, the error includes its standard error, with any CephX keys redacted.
func stream(ctx context.Context, executor remotecommand.Executor, stdin io.Reader, stdout io.Writer) error {
	var stderr bytes.Buffer
	err := executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: stdin, Stdout: stdout, Stderr: &stderr})
	if ctx.Err() != nil {
		// Don't read stderr here, because the executor's goroutines may still be writing to it.
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("%w: %s", err, cephxKey.ReplaceAll(bytes.TrimSpace(stderr.Bytes()), []byte("KEY")))
	}
	return nil
}
