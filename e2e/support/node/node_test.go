package node_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

const (
	// proofVariable enables the tests that need root and take minutes.
	proofVariable = "ROOK_CLUSTERSET_PROOF"
	// crashVariable lets the test program start a node in the given directory, and wait until it is killed.
	crashVariable = "NODE_TEST_CRASH"
	// nodeName is the same in all tests, because a name must be free after Stop.
	nodeName = "clusterset-test"
)

// server is a pod that sends the name of its node to clients, with a Service that has an external IP.
const server = `
apiVersion: v1
kind: Pod
metadata: {name: server, namespace: default, labels: {app: server}}
spec:
  terminationGracePeriodSeconds: 0
  containers:
  - name: server
    image: localhost/ceph:e2e
    command: [python3, -u, -c]
    args:
    - |
      import os, socketserver
      class Handler(socketserver.StreamRequestHandler):
          def handle(self): self.wfile.write(os.environ["NODE"].encode())
      socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
    env: [{name: NODE, value: %q}]
    readinessProbe: {tcpSocket: {port: 7000}, periodSeconds: 1}
    securityContext: {privileged: true}
---
apiVersion: v1
kind: Service
metadata: {name: server, namespace: default}
spec:
  selector: {app: server}
  ports: [{port: 7000}]
  externalIPs: [242.0.0.10]
`

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	if dir := os.Getenv(crashVariable); dir != "" {
		crash(dir)
	}
	os.Exit(m.Run())
}

// crash starts a node with a pod and a worker, prints the result, and waits.
func crash(dir string) {
	ctx := context.Background()
	programs, err := assets.Nodes(ctx)
	var n *node.Node
	if err == nil {
		n, err = start(ctx, programs, dir)
	}
	if err == nil {
		_, err = n.AddWorker(ctx)
	}
	fmt.Println(err)
	if err != nil {
		os.Exit(1)
	}
	select {}
}

func start(ctx context.Context, programs, dir string) (*node.Node, error) {
	ceph, err := assets.Ceph(ctx)
	if err != nil {
		return nil, err
	}
	images := []string{filepath.Join(ceph, "ceph.tar")}
	n, err := node.Start(ctx, node.Options{Name: nodeName, Dir: dir, Programs: programs, Images: images})
	if err != nil {
		return nil, err
	}
	if out, err := n.Kubectl(ctx, fmt.Appendf(nil, server, nodeName), "apply", "-f", "-"); err != nil {
		return n, fmt.Errorf("%w: %s", err, out)
	}
	_, err = n.Kubectl(ctx, nil, "wait", "--for=condition=Ready", "--timeout="+process.HangTimeout.String(),
		"pod/server")
	return n, err
}

// programs skips the test unless it is enabled, and returns the directory of the programs.
func programs(t *testing.T) string {
	t.Helper()
	if os.Getenv(proofVariable) == "" {
		t.Skipf("starts real nodes as root: set %s=1 to run it", proofVariable)
	}
	require.Empty(t, node.Missing())
	dir, err := assets.Nodes(t.Context())
	require.NoError(t, err)
	return dir
}

// dirOf returns a short path, unlike t.TempDir.
func dirOf(name string) string { return filepath.Join(os.TempDir(), name) }

// checkServer connects to the server of the node in all ways, from the node and from the pod.
func checkServer(t *testing.T, n *node.Node) {
	t.Helper()
	var pod corev1.Pod
	require.NoError(t, n.Client.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "server"}, &pod))
	var service corev1.Service
	require.NoError(t, n.Client.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "server"}, &service))
	for what, ip := range map[string]string{
		"pod": pod.Status.PodIP, "Service": service.Spec.ClusterIP, "external": "242.0.0.10",
	} {
		address := net.JoinHostPort(ip, "7000")
		require.Eventually(t, func() bool { return fromNode(t, n, address) == n.Name }, process.HangTimeout,
			100*time.Millisecond, "%s IP, from the node", what)
		// The only pod is the only endpoint, so it connects to itself.
		out, err := n.Exec(t.Context(), "default", "server", "", nil, "bash", "-c", "cat < /dev/tcp/"+ip+"/7000")
		require.NoError(t, err, "%s IP, from the pod", what)
		require.Equal(t, n.Name, out)
	}
	out, err := n.Exec(t.Context(), "default", "server", "server", strings.NewReader("sent"), "cat")
	require.NoError(t, err)
	require.Equal(t, "sent", out)
	_, err = n.Exec(t.Context(), "default", "server", "server", nil, "sh", "-c", "echo why >&2; exit 3")
	require.ErrorContains(t, err, "exit code 3: why")

	raw, err := n.Command(t.Context(), "ip", "-brief", "address").Output()
	require.NoError(t, err)
	require.Contains(t, string(raw), n.NodeIP.String())
	out, err = n.Exec(t.Context(), "default", "server", "", nil, "cat", "/etc/resolv.conf")
	require.NoError(t, err)
	require.Contains(t, out, "nameserver "+n.NodeIP.String())
}

func fromNode(t *testing.T, n *node.Node, address string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	conn, err := n.DialContext(ctx, "tcp", address)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = conn.Close() }()
	text, err := io.ReadAll(conn)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

func TestInvalidOptionsAreRejected(t *testing.T) {
	for _, o := range []node.Options{
		{Dir: "/tmp/n"},
		{Name: "../n", Dir: "/tmp/n"},
		{Name: "n"},
		{Name: "n", Dir: "n"},
		{Name: "n", Dir: "/"},
		{Name: "n", Dir: "/tmp/../etc"},
		{Name: "n", Dir: "/" + strings.Repeat("n", 40)},
	} {
		n, err := node.Start(t.Context(), o)
		require.Error(t, err, "%+v", o)
		require.Nil(t, n)
		require.Error(t, node.CleanUp(o.Dir, o.Name), "CleanUp rejects the same options")
	}
}

func TestMachineMeetsRequirements(t *testing.T) {
	if os.Getenv(proofVariable) == "" {
		t.Skip("set " + proofVariable + "=1 to run it")
	}
	require.Empty(t, node.Missing())
}

func TestCleanUpAfterACrash(t *testing.T) {
	_ = programs(t)
	dir := dirOf(nodeName)
	run := exec.Command(os.Args[0])
	run.Env = append(os.Environ(), crashVariable+"="+dir)
	run.Stderr = os.Stderr
	out, err := run.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, run.Start())
	t.Cleanup(func() {
		_ = run.Process.Kill()
		_ = run.Wait()
		require.NoError(t, node.CleanUp(dir, nodeName))
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	require.Equal(t, "<nil>\n", line)
	require.ErrorContains(t, node.CleanUp(dir, nodeName), "another run", "the run is still active")

	require.NoError(t, run.Process.Kill())
	_ = run.Wait()
	left := strings.Join(node.Leftovers(dir, nodeName), "\n")
	for _, kind := range []string{
		"process", "/usr/local/bin/pause", "python3 -u", "containerd-shim", "mount", "network namespace", "cgroup",
		"directory", "network namespace " + nodeName + "-worker1",
	} {
		require.Contains(t, left, kind)
	}
	require.NoError(t, node.CleanUp(dirOf("clusterset-elsewhere"), nodeName), "the run has stored its directory")
	require.Empty(t, node.Leftovers(dir, nodeName))
	require.NoError(t, node.CleanUp(dir, nodeName), "clean up twice")
}
