package gather

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/base64"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

const globalIP = plugintest.GlobalIP

// clientsWithoutData answers each request for a log or a list with an empty object.
func clientsWithoutData(t *testing.T) typedcorev1.CoreV1Interface {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, "{}")
	}))
	t.Cleanup(server.Close)
	clients, err := typedcorev1.NewForConfig(&rest.Config{Host: server.URL, QPS: -1})
	require.NoError(t, err)
	return clients
}

// gatherFrom runs gather, and returns the name of its file.
func gatherFrom(t *testing.T, api client.Client, namespace string) (string, error) {
	t.Helper()
	c := cluster.NewConnection(t.Context(), api, "")
	c.Namespace, c.Core, c.Kubernetes = namespace, clientsWithoutData(t), &version.Info{}
	file := filepath.Join(t.TempDir(), "report.zip")
	return file, gatherInto(t.Context(), c, "v1", file)
}

func TestGatherHasTheObjectsOfTheClusterAndNoOthers(t *testing.T) {
	named := func(namespace, name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: namespace, Name: name}
	}
	api := plugintest.InstalledIn(v1alpha1.Name, plugintest.Mon{Advertised: globalIP, Listed: globalIP}.Stored(t,
		&corev1.Service{ObjectMeta: named("rook-ceph", "rook-ceph-mon-a")},
		&appsv1.Deployment{ObjectMeta: named("rook-ceph", "private-app")},
		&corev1.Namespace{ObjectMeta: named("", "private")},
		&corev1.Event{ObjectMeta: named("private", "event")},
		&corev1.Service{ObjectMeta: named("private", "rook-ceph-mon-a")}))
	for _, namespace := range []string{"rook-ceph", ""} {
		file, err := gatherFrom(t, api, namespace)
		require.NoError(t, err)
		archive, err := zip.OpenReader(file)
		require.NoError(t, err)
		files := map[string]string{}
		for _, file := range archive.File {
			reader, err := file.Open()
			require.NoError(t, err)
			text, err := io.ReadAll(reader)
			require.NoError(t, err)
			require.NotContains(t, string(text), "private", file.Name)
			files[strings.TrimPrefix(file.Name, "rook-clusterset/")] = string(text)
		}
		require.NoError(t, archive.Close())
		for name, want := range map[string]string{
			"CephCluster.json": "my-cluster", "Deployment.json": "--public-addr=" + globalIP,
			"Service.json": "rook-ceph-mon-a", "ConfigMap.json": "a=" + globalIP,
			"MutatingWebhookConfiguration.json": "clientConfig", "check.json": `"kind": "CheckList"`,
		} {
			require.Contains(t, files[name], want, name)
		}
	}
}

func TestGatherHasTheAgentButNotItsKey(t *testing.T) {
	labels := map[string]string{"is": "agent"}
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "rook-ceph", Name: name, Labels: labels}
	}
	user := kube.Object(schema.GroupVersionKind{Group: "ceph.rook.io", Version: "v1", Kind: "CephClient"})
	user.SetNamespace("rook-ceph")
	user.SetName(v1alpha1.AgentName)
	api := plugintest.Mon{}.Stored(t, user,
		&appsv1.Deployment{
			ObjectMeta: named(v1alpha1.AgentName),
			Spec:       appsv1.DeploymentSpec{Selector: &metav1.LabelSelector{MatchLabels: labels}},
		},
		&corev1.Pod{ObjectMeta: named("pod"), Status: corev1.PodStatus{
			ContainerStatuses: []corev1.ContainerStatus{{Name: "agent", RestartCount: 1}},
		}})
	file, err := gatherFrom(t, interceptor.NewClient(api, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object,
			_ ...client.GetOption,
		) error {
			require.NotEqual(t, v1alpha1.AgentPeerSecretName, key.Name)
			return c.Get(ctx, key, o)
		},
	}), "rook-ceph")
	require.NoError(t, err)
	archive, err := zip.OpenReader(file)
	require.NoError(t, err)
	var names []string
	for _, file := range archive.File {
		if name, isOfAgent := strings.CutPrefix(file.Name, "rook-clusterset/agent/"); isOfAgent {
			names = append(names, name)
		}
	}
	require.NoError(t, archive.Close())
	require.ElementsMatch(t, []string{
		"Event.json", "rook-ceph/Deployment.json", "rook-ceph/Pod.json", "rook-ceph/pod-agent.log",
		"rook-ceph/pod-agent-previous.log", "rook-ceph/CephClient-rook-clusterset-agent.json",
	}, names)
}

func TestGatherFailsAndLeavesNoFile(t *testing.T) {
	api := plugintest.Mon{}.Stored(t)
	file, err := gatherFrom(t, api, "typo")
	require.EqualError(t, err, `namespace "typo" not found`)
	require.NoFileExists(t, file)

	forbidden := apierrors.NewForbidden(schema.GroupResource{Resource: "things"}, "", nil)
	file, err = gatherFrom(t, interceptor.NewClient(api, interceptor.Funcs{
		List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error {
			return forbidden
		},
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return forbidden
		},
	}), "rook-ceph")
	require.ErrorContains(t, err, "nothing could be read")
	require.NoFileExists(t, file)
}

func TestGatherOmitsLogLinesOfOtherNamespaces(t *testing.T) {
	for line, isKept := range map[string]bool{
		`{"msg":"Starting workers"}`:                                    true,
		`{"msg":"Exported","namespace":"rook-ceph"}`:                    true,
		`{"msg":"Exported","namespace":"blue","of":"rook-ceph-mon-a"}`:  false,
		`{"error":"export the daemons of CephCluster blue/storage"}`:    false,
		`{"error":"the range of rook-ceph overlaps with that of blue"}`: true,
	} {
		kept := withoutOtherNamespaces([]byte("first\n"+line), "rook-ceph", []string{"blue", "rook-ceph"})
		if !isKept {
			line = ""
		}
		require.Equal(t, "first\n"+line, string(kept))
	}
}

func TestGatherWritesNoSecrets(t *testing.T) {
	secret := plugintest.PeerToken(globalIP)
	mon := plugintest.Mon{Export: plugintest.Exported(nil), Valid: "True", Advertised: globalIP, Listed: globalIP}
	c := cluster.NewConnection(t.Context(), mon.Stored(t, secret), "")
	c.Namespace, c.Core, c.Kubernetes = "rook-ceph", clientsWithoutData(t), &version.Info{}
	var written bytes.Buffer
	require.NoError(t, writeArchive(t.Context(), c, "v1", &written))
	archive, err := zip.NewReader(bytes.NewReader(written.Bytes()), int64(written.Len()))
	require.NoError(t, err)
	files := map[string]string{}
	for _, file := range archive.File {
		reader, err := file.Open()
		require.NoError(t, err)
		text, err := io.ReadAll(reader)
		require.NoError(t, err)
		files[file.Name] = string(text)
		require.NotContains(t, string(text), string(secret.Data["token"]))
		require.NotContains(t, string(text), base64.StdEncoding.EncodeToString(secret.Data["token"]),
			"a Secret in JSON")
	}
	plugintest.CompareGolden(t, "gather", []byte(strings.Join(slices.Sorted(maps.Keys(files)), "\n")+"\n"))
	require.Contains(t, files["rook-clusterset/status.json"], globalIP)

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorContains(t, writeArchive(interrupted, c, "v1", io.Discard), "gather was interrupted")
}
