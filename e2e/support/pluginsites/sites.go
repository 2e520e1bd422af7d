//go:build linux

// Package pluginsites starts two sites in which the built plugin can run the volume commands. It needs root.
package pluginsites

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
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

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// Sites is a world for a built plugin. Each site has the newest Ceph, and a real API server without controllers or a
// kubelet.
type Sites struct {
	*drtest.World

	// Toolboxes run the plugin's programs. A memory limit on them doesn't apply to the programs of the test.
	Toolboxes  []*plainceph.Site
	Kubeconfig string
	// Running counts the programs in the toolboxes.
	Running sync.WaitGroup
	// AllowsFailures is true if a program in a toolbox may fail without failing the test.
	AllowsFailures atomic.Bool
}

// Start starts Ceph with the given function of package plainceph, and then the API servers.
func Start(t testing.TB, start drtest.Starter) *Sites {
	t.Helper()
	world, pair := drtest.StartPair(t, start, assets.NewestCeph)
	// The test gets copies of the sites, so that a memory limit on a toolbox doesn't apply to it.
	world.East.Ceph, world.West.Ceph = drtest.NewRealCeph(new(*pair.East)), drtest.NewRealCeph(new(*pair.West))
	w := &Sites{
		World:      world,
		Toolboxes:  []*plainceph.Site{pair.East, pair.West},
		Kubeconfig: filepath.Join(t.TempDir(), "kubeconfig"),
	}
	config := clientcmdapi.NewConfig()
	for i, s := range []*drtest.Site{w.East, w.West} {
		config.Clusters[s.Name] = &clientcmdapi.Cluster{Server: w.serve(s.StartAPIServer(), w.Toolboxes[i], s.Ceph)}
		config.Contexts[s.Name] = &clientcmdapi.Context{Cluster: s.Name, Namespace: "shop"}
		addToolboxPod(s)
		addMonPod(s, w.Toolboxes[i])
		go s.RunProbes(t.Context())
		markRunning(s, "mirror")
		addReadyNode(s)
	}
	require.NoError(t, clientcmd.WriteToFile(*config, w.Kubeconfig))
	return w
}

// RefuseConnectionsToEast writes a kubeconfig in which nothing listens at the address of east.
func (w *Sites) RefuseConnectionsToEast(path string) {
	w.T.Helper()
	config, err := clientcmd.LoadFromFile(w.Kubeconfig)
	require.NoError(w.T, err)
	config.Clusters[w.East.Name].Server = "http://127.0.0.1:1"
	require.NoError(w.T, clientcmd.WriteToFile(*config, path))
}

func addToolboxPod(s *drtest.Site) {
	s.T.Helper()
	pod := &corev1.Pod{
		Namespace: "rook-" + s.Name, Name: "toolbox", Labels: map[string]string{"app": toolbox.App},
		Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "toolbox", Image: "ceph"}}},
	}
	s.Add(pod)
	markRunning(s, pod.Name)
}

// addMonPod gives the test of a rehearsal the address of the real mon, to which its control connects.
func addMonPod(s *drtest.Site, in *plainceph.Site) {
	s.T.Helper()
	address, _, err := net.SplitHostPort(strings.TrimPrefix(in.MonHost(), "v2:"))
	require.NoError(s.T, err)
	s.AddWithStatus(s.MonPod("a", address))
}

// markRunning gives a pod in Rook's namespace the status that a kubelet would report.
func markRunning(s *drtest.Site, name string) {
	s.T.Helper()
	pod := drtest.Get(s, &corev1.Pod{Namespace: "rook-" + s.Name, Name: name})
	pod.Status.Phase = corev1.PodRunning
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name: name, Ready: true,
		State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}},
	}}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pod))
}

func addReadyNode(s *drtest.Site) {
	s.T.Helper()
	s.Add(&corev1.Node{
		Name: "n1",
		Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}},
		},
	})
}

// serve returns the URL of a proxy for an API server. There is no kubelet, so the proxy answers exec requests itself.
func (w *Sites) serve(apiServer *rest.Config, in *plainceph.Site, daemons drtest.Ceph) string {
	w.T.Helper()
	target, err := url.Parse(apiServer.Host)
	require.NoError(w.T, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(apiServer)
	require.NoError(w.T, err)
	routes := http.NewServeMux()
	routes.Handle("/", proxy)
	const execPath = "/api/v1/namespaces/{namespace}/pods/toolbox/exec"
	routes.HandleFunc(execPath, func(to http.ResponseWriter, r *http.Request) {
		w.Running.Add(1)
		defer w.Running.Done()
		// The plugin would start a script again that was killed for its use of memory, so the test has to notice it.
		if err := serveExec(to, r, in); err != nil && !w.AllowsFailures.Load() {
			w.T.Errorf("run a program in the toolbox: %v", err)
		}
	})
	// Deleting the pod of rbd-mirror restarts the daemon. The pod stays, as if its Deployment had replaced it.
	routes.HandleFunc("DELETE /api/v1/namespaces/{namespace}/pods/mirror",
		func(to http.ResponseWriter, r *http.Request) {
			// The pod has a grace period of a second.
			time.AfterFunc(time.Second, func() { _ = daemons.RestartMirror(w.T.Context()) })
			to.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(to, `{"apiVersion": "v1", "kind": "Status", "status": "Success"}`)
		})
	server := httptest.NewServer(routes)
	w.T.Cleanup(server.Close)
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
