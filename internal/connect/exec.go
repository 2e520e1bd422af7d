package connect

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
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
)

// commandTimeout limits a command. Without a mon or a mgr, Ceph waits for five minutes or longer.
const commandTimeout = time.Minute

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

// Exec runs a command in the first container of a pod, and returns its standard output. An error contains no key.
type Exec func(ctx context.Context, pod corev1.Pod, stdin []byte, command ...string) ([]byte, error)

// NewExec returns an Exec that works like kubectl exec.
func NewExec(config *rest.Config, core typedcorev1.CoreV1Interface) Exec {
	return func(ctx context.Context, pod corev1.Pod, stdin []byte, command ...string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, timeoutOf(ctx))
		defer cancel()
		request := core.RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).
			SubResource("exec").VersionedParams(&corev1.PodExecOptions{
			Container: pod.Spec.Containers[0].Name, Command: command,
			Stdin: stdin != nil, Stdout: true, Stderr: true,
		}, scheme.ParameterCodec)
		executor, err := newExecutor(config, request)
		if err != nil {
			return nil, fmt.Errorf("connect to pod %s: %w", pod.Name, err)
		}
		out, err := stream(ctx, executor, stdin)
		if err != nil {
			return nil, fmt.Errorf("run %s in pod %s: %w", strings.Join(command, " "), pod.Name, err)
		}
		return out, nil
	}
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

// stream returns the standard output. Its error has the standard error without keys.
func stream(ctx context.Context, executor remotecommand.Executor, stdin []byte) ([]byte, error) {
	var stdout, stderr bytes.Buffer
	streams := remotecommand.StreamOptions{Stdout: &stdout, Stderr: &stderr}
	if stdin != nil {
		streams.Stdin = bytes.NewReader(stdin)
	}
	err := executor.StreamWithContext(ctx, streams)
	if ctx.Err() != nil {
		// The streams can still write to the buffers.
		return nil, ctx.Err()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, cephxKey.ReplaceAll(bytes.TrimSpace(stderr.Bytes()), []byte("KEY")))
	}
	return stdout.Bytes(), nil
}
