package connect

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// toolboxLabel is on the pod of the toolbox, by Rook's manifest and by its chart.
	toolboxLabel = rook.AppLabel + "=rook-ceph-tools"
	// commandTimeout limits a command. Without a mon or a mgr, Ceph waits for five minutes or longer.
	commandTimeout = time.Minute
)

// cephxKey matches a key of Ceph: base64 of at least 28 bytes that begin with a small number.
var cephxKey = regexp.MustCompile(`A[A-Za-z0-9+/]{37,}=*`)

// NewToolbox returns a Toolbox that runs its commands in Rook's toolbox in the namespace.
func NewToolbox(config *rest.Config, core typedcorev1.CoreV1Interface, namespace string) Toolbox {
	return func(ctx context.Context, stdin []byte, command ...string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, commandTimeout)
		defer cancel()
		pods, err := core.Pods(namespace).List(ctx, metav1.ListOptions{LabelSelector: toolboxLabel})
		if err != nil {
			return nil, fmt.Errorf("find Rook's toolbox: %w", err)
		}
		i := slices.IndexFunc(pods.Items, isReady)
		if i < 0 {
			return nil, fmt.Errorf("namespace %s has no ready pod with the label %s: start Rook's toolbox "+
				"(deploy/examples/toolbox.yaml)", namespace, toolboxLabel)
		}
		pod := pods.Items[i]
		request := core.RESTClient().Post().Namespace(namespace).Resource("pods").Name(pod.Name).SubResource("exec").
			VersionedParams(&corev1.PodExecOptions{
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

func isReady(pod corev1.Pod) bool {
	return pod.DeletionTimestamp == nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
	})
}
