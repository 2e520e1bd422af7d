package scenarios_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestProbeOfTwoClusters runs `probe east west` for two namespaces of one API server.
func TestProbeOfTwoClusters(t *testing.T) {
	east := routed.newNamespaceWithRange(t, "10.200.41.0/24", true)
	west := newClusterWithRange(t, routed, "10.200.42.0/24", true)
	for _, c := range []*cluster{east, west} {
		c.createCephCluster(func(spec map[string]any) { spec["mon"] = map[string]any{"count": int64(1)} })
		c.startOperator(withOSDs("0"))
	}
	for _, c := range []*cluster{east, west} {
		c.waitForRook()
		c.waitUntil("the OSD is at its global IP", func() bool { return c.osdsAtGlobalIPs(1) })
	}
	p := newProber(t, east, west)

	east.step("the pods run the program for each route, and are deleted", func(t *testing.T) {
		out := p.run(t, 1, "east", "west", "-o", "json")
		var findings struct {
			Items []struct{ From, To, Daemon, Verdict string }
		}
		require.NoError(t, json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&findings), out)
		verdicts := map[string]string{}
		for _, f := range findings.Items {
			verdicts[f.From+" to "+f.To] = f.Verdict
		}
		require.Equal(t, map[string]string{
			"east to west": "refused", "west to east": "refused", "east to east": "refused", "west to west": "refused",
		}, verdicts)
		east.waitUntil("the pods are deleted", func() bool {
			pods := &corev1.PodList{}
			require.NoError(t, p.k8s.List(t.Context(), pods,
				client.MatchingLabels{"app.kubernetes.io/name": "rook-clusterset-probe"}))
			return len(pods.Items) == 0
		})
	})
	east.step("two contexts for the same cluster are refused", func(t *testing.T) {
		require.Contains(t, p.run(t, 2, "east", "west", "-n", east.Namespace), "lead to the same CephCluster")
	})
	east.step("Pod Security only rejects the pods on the host network", func(t *testing.T) {
		west.patch(&corev1.Namespace{}, west.Namespace, map[string]any{"metadata": map[string]any{
			"labels": map[string]any{"pod-security.kubernetes.io/enforce": "restricted"},
		}})
		out := p.run(t, 1, "east", "west")
		require.Equal(t, 1, strings.Count(out, "violates PodSecurity"), out)
		require.Contains(t, out, "host namespaces (hostNetwork=true)")
	})
	east.step("the Event says why the image can't be pulled", func(t *testing.T) {
		p.lacksImage.Store(true)
		require.Contains(t, p.run(t, 2, "east", "west"), "The Event Failed says: Failed to pull image: not found")
	})
}

// prober runs the command through a proxy for the API server, which acts as the kubelet of the probe's pods.
type prober struct {
	k8s                 client.Client
	program, kubeconfig string
	lacksImage          atomic.Bool
}

func newProber(t *testing.T, east, west *cluster) *prober {
	t.Helper()
	plane := east.World.Plane
	program, err := plane.Program(t.Context())
	require.NoError(t, err)
	p := &prober{k8s: plane.Client, program: program, kubeconfig: filepath.Join(t.TempDir(), "kubeconfig")}
	admin, err := clientcmd.BuildConfigFromFlags("", plane.Kubeconfig)
	require.NoError(t, err)
	host, err := url.Parse(admin.Host)
	require.NoError(t, err)
	proxy := httputil.NewSingleHostReverseProxy(host)
	proxy.Transport, err = rest.TransportFor(admin)
	require.NoError(t, err)

	mux := http.NewServeMux()
	mux.Handle("/", proxy)
	handlers := map[string]func(context.Context, *corev1.Pod) ([]byte, error){"": p.status, "/log": p.log}
	for path, serve := range handlers {
		mux.HandleFunc("GET /api/v1/namespaces/{ns}/pods/{name}"+path, func(w http.ResponseWriter, r *http.Request) {
			var body []byte
			pod := &corev1.Pod{}
			key := client.ObjectKey{Namespace: r.PathValue("ns"), Name: r.PathValue("name")}
			err := p.k8s.Get(r.Context(), key, pod)
			if err == nil {
				body, err = serve(r.Context(), pod)
			}
			if err != nil {
				t.Errorf("serve %s: %v", r.URL, err)
			}
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write(body)
		})
	}
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	config := clientcmdapi.NewConfig()
	config.Clusters["proxy"] = &clientcmdapi.Cluster{Server: server.URL}
	config.Contexts["east"] = &clientcmdapi.Context{Cluster: "proxy", Namespace: east.Namespace}
	config.Contexts["west"] = &clientcmdapi.Context{Cluster: "proxy", Namespace: west.Namespace}
	require.NoError(t, clientcmd.WriteToFile(*config, p.kubeconfig))
	return p
}

// run asserts the exit code of the command, and returns its output as one line.
func (p *prober) run(t *testing.T, code int, args ...string) string {
	t.Helper()
	args = append([]string{"probe", "--kubeconfig", p.kubeconfig}, args...)
	cmd := exec.CommandContext(t.Context(), p.program, args...)
	out, _ := cmd.CombinedOutput()
	t.Log(string(out))
	require.Equal(t, code, cmd.ProcessState.ExitCode())
	return strings.Join(strings.Fields(string(out)), " ")
}

// status returns a pod whose container has ended, or one that waits for its image.
func (p *prober) status(ctx context.Context, pod *corev1.Pod) ([]byte, error) {
	if len(pod.Spec.Volumes) > 0 {
		return nil, errors.New("the pod has a token for the API server")
	}
	phase, state := corev1.PodFailed, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}
	if p.lacksImage.Load() {
		phase = corev1.PodPending
		state = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}
		err := p.k8s.Create(ctx, &corev1.Event{
			Namespace: pod.Namespace, GenerateName: pod.Name,
			InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name},
			Type:           corev1.EventTypeWarning, Reason: "Failed", Message: "Failed to pull image: not found",
		})
		if err != nil {
			return nil, err
		}
	}
	pod.APIVersion, pod.Kind = "v1", "Pod"
	pod.Status = corev1.PodStatus{Phase: phase, ContainerStatuses: []corev1.ContainerStatus{{State: state}}}
	return json.Marshal(pod)
}

// log runs the program of a pod. It replaces the global IPs with a closed port on loopback, because they could belong
// to somebody else in the network of this machine.
func (p *prober) log(ctx context.Context, pod *corev1.Pod) ([]byte, error) {
	args := pod.Spec.Containers[0].Args
	for i, arg := range args {
		if daemon, _, isAddress := strings.Cut(arg, "="); isAddress && !strings.HasPrefix(arg, "--") {
			args[i] = daemon + "=127.0.0.1:1"
		}
	}
	// The exit code is that of a failed connection.
	out, _ := exec.CommandContext(ctx, p.program, args...).CombinedOutput()
	return out, nil
}
