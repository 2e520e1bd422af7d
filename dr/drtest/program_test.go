//go:build linux

package drtest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/remotecommand"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/streaming/pkg/httpstream/wsstream"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// programWorld is a world for a built plugin. Each site has Ceph 20 with BlueStore, and a real API server without
// controllers or a kubelet.
type programWorld struct {
	*world

	// toolboxes run the plugin's programs. A memory limit on them doesn't apply to the programs of the test.
	toolboxes  []*plainceph.Site
	kubeconfig string
	// running counts the programs in the toolboxes.
	running sync.WaitGroup
	// allowsFailures is true if a program in a toolbox may fail without failing the test.
	allowsFailures atomic.Bool
}

func newProgramWorld(t *testing.T, start func(context.Context, string) (*plainceph.Pair, error)) *programWorld {
	t.Helper()
	pair, err := start(t.Context(), "20")
	require.NoError(t, err)
	t.Cleanup(pair.Stop)
	east, west := *pair.East, *pair.West
	w := &programWorld{
		world: newWorld(t, realCeph{&east, rbd.NewSession(east.Stream)}, realCeph{&west, rbd.NewSession(west.Stream)},
			pair),
		toolboxes:  []*plainceph.Site{pair.East, pair.West},
		kubeconfig: filepath.Join(t.TempDir(), "kubeconfig"),
	}
	config := clientcmdapi.NewConfig()
	for i, s := range []*site{w.east, w.west} {
		config.Clusters[s.name] = &clientcmdapi.Cluster{Server: w.serve(s.startAPIServer(), w.toolboxes[i], s.ceph)}
		config.Contexts[s.name] = &clientcmdapi.Context{Cluster: s.name, Namespace: "shop"}
		s.addToolboxPod()
		s.markRunning("mirror")
		s.addReadyNode()
	}
	require.NoError(t, clientcmd.WriteToFile(*config, w.kubeconfig))
	return w
}

// loseEast cuts the link, and lets east's API server refuse the plugin's connections.
func (w *programWorld) loseEast() {
	w.t.Helper()
	require.NoError(w.t, w.link.Cut(w.t.Context()))
	w.refuseConnectionsToEast(w.kubeconfig)
}

// refuseConnectionsToEast writes a kubeconfig in which nothing listens at the address of east.
func (w *programWorld) refuseConnectionsToEast(path string) {
	w.t.Helper()
	config, err := clientcmd.LoadFromFile(w.kubeconfig)
	require.NoError(w.t, err)
	config.Clusters[w.east.name].Server = "http://127.0.0.1:1"
	require.NoError(w.t, clientcmd.WriteToFile(*config, path))
}

func (s *site) addToolboxPod() {
	s.t.Helper()
	pod := &corev1.Pod{
		Namespace: "rook-" + s.name, Name: "toolbox", Labels: map[string]string{"app": toolbox.App},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "toolbox", Image: "ceph"}}},
	}
	s.add(pod)
	s.markRunning(pod.Name)
}

// markRunning gives a pod in Rook's namespace the status that a kubelet would report.
func (s *site) markRunning(name string) {
	s.t.Helper()
	pod := get(s, &corev1.Pod{Namespace: "rook-" + s.name, Name: name})
	pod.Status.Phase = corev1.PodRunning
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: name, Ready: true,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
	}}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	require.NoError(s.t, s.admin.Status().Update(s.t.Context(), pod))
}

func (s *site) addReadyNode() {
	s.t.Helper()
	s.add(&corev1.Node{
		Name: "n1",
		Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}},
		},
	})
}

// markBound does what the PV controller would do for a PVC and the PV of the volume with the same name. It takes a
// name as claimNamed does.
func (s *site) markBound(name string) {
	s.t.Helper()
	claim := get(s, claimNamed(name))
	name = claim.Name
	s.editVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.UID = claim.UID })
	s.bind(name)
	claim.Status.Phase = corev1.ClaimBound
	require.NoError(s.t, s.admin.Status().Update(s.t.Context(), claim))
}

// serve returns the URL of a proxy for an API server. There is no kubelet, so the proxy answers exec requests itself.
func (w *programWorld) serve(apiServer *rest.Config, in *plainceph.Site, daemons ceph) string {
	w.t.Helper()
	target, err := url.Parse(apiServer.Host)
	require.NoError(w.t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(apiServer)
	require.NoError(w.t, err)
	routes := http.NewServeMux()
	routes.Handle("/", proxy)
	const execPath = "/api/v1/namespaces/{namespace}/pods/toolbox/exec"
	routes.HandleFunc(execPath, func(to http.ResponseWriter, r *http.Request) {
		w.running.Add(1)
		defer w.running.Done()
		// The plugin would start a script again that was killed for its use of memory, so the test has to notice it.
		if err := serveExec(to, r, in); err != nil && !w.allowsFailures.Load() {
			w.t.Errorf("run a program in the toolbox: %v", err)
		}
	})
	// Deleting the pod of rbd-mirror restarts the daemon. The pod stays, as if its Deployment had replaced it.
	routes.HandleFunc("DELETE /api/v1/namespaces/{namespace}/pods/mirror",
		func(to http.ResponseWriter, r *http.Request) {
			// The pod has a grace period of a second.
			time.AfterFunc(time.Second, func() { _ = daemons.RestartMirror(w.t.Context()) })
			to.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(to, `{"apiVersion": "v1", "kind": "Status", "status": "Success"}`)
		})
	server := httptest.NewServer(routes)
	w.t.Cleanup(server.Close)
	return server.URL
}

// serveExec runs the program of an exec request, and returns when the program has ended.
func serveExec(to http.ResponseWriter, r *http.Request, in *plainceph.Site) error {
	connection := wsstream.NewConn(map[string]wsstream.ChannelProtocolConfig{
		remotecommand.StreamProtocolV5Name: {Binary: true, Channels: []wsstream.ChannelType{
			remotecommand.StreamStdIn:  wsstream.ReadChannel,
			remotecommand.StreamStdOut: wsstream.WriteChannel,
			remotecommand.StreamStdErr: wsstream.WriteChannel,
			remotecommand.StreamErr:    wsstream.WriteChannel,
		}},
	})
	_, streams, err := connection.Open(to, r)
	if err != nil {
		return fmt.Errorf("accept the WebSocket: %w", err)
	}
	defer func() { _ = connection.Close() }()
	err = in.Stream(context.WithoutCancel(r.Context()), streams[remotecommand.StreamStdIn],
		streams[remotecommand.StreamStdOut], r.URL.Query()["command"]...)
	status := metav1.Status{Status: metav1.StatusSuccess}
	if err != nil {
		status = metav1.Status{Status: metav1.StatusFailure, Message: err.Error()}
	}
	// The plugin has usually exited by now.
	_ = json.NewEncoder(streams[remotecommand.StreamErr]).Encode(status)
	return err
}

// outputLine is a line that the plugin has printed, and when it did.
type outputLine struct {
	text string
	at   time.Time
}

type transcript []outputLine

// end returns the time of the last line.
func (lines transcript) end() time.Time { return lines[len(lines)-1].at }

// since returns the lines, each with the seconds that had passed since the given time.
func (lines transcript) since(zero time.Time) string {
	var text strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&text, "%+9.2f s  %s\n", line.at.Sub(zero).Seconds(), line.text)
	}
	return text.String()
}

// runProgram runs a volume command that has to succeed, and waits until its programs in the toolboxes have ended too.
// It calls onLine for each line of the output. That function must not block, and can be nil.
func (w *programWorld) runProgram(program string, onLine func(string), args ...string) transcript {
	w.t.Helper()
	began := time.Now()
	cmd := exec.CommandContext(w.t.Context(), program, slices.Concat([]string{"volume"}, args)...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+w.kubeconfig)
	output, err := cmd.StdoutPipe()
	require.NoError(w.t, err)
	cmd.Stderr = cmd.Stdout
	require.NoError(w.t, cmd.Start())
	lines, err := readLines(output, onLine)
	require.NoError(w.t, errors.Join(err, cmd.Wait()), "%s:\n%s", cmd, lines.since(began))
	w.running.Wait()
	return lines
}

// readLines joins the lines that the plugin has wrapped, which it indents.
func readLines(output io.Reader, onLine func(string)) (transcript, error) {
	var lines transcript
	scanner := bufio.NewScanner(output)
	for scanner.Scan() {
		if more, isIndented := strings.CutPrefix(scanner.Text(), "  "); isIndented && len(lines) > 0 {
			lines[len(lines)-1].text += " " + more
			continue
		}
		lines = append(lines, outputLine{scanner.Text(), time.Now()})
		if onLine != nil {
			onLine(scanner.Text())
		}
	}
	return lines, scanner.Err()
}
