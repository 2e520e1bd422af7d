package webhook

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	clocktesting "k8s.io/utils/clock/testing"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache/informertest"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	crwebhook "sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// kindsLater lets a test add a kind later.
type kindsLater struct {
	mu         sync.Mutex
	subscriber func(schema.GroupVersionKind)
}

func (k *kindsLater) Subscribe(f func(schema.GroupVersionKind)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.subscriber = f
}

// serverUnderTest is a manager that runs nothing but admission.
type serverUnderTest struct {
	*fakeCluster
	kinds     *kindsLater
	informers *informertest.FakeInformers
	url       string
	client    *http.Client
	stop      context.CancelFunc
	stopped   chan error
}

// newServer returns a server that does not listen: its client calls the handlers.
func newServer(t *testing.T, port int, opts Options) (*serverUnderTest, ctrl.Manager) {
	t.Helper()
	s := &serverUnderTest{
		fakeCluster: newFakeCluster(), kinds: &kindsLater{}, informers: &informertest.FakeInformers{},
		stopped: make(chan error, 1),
	}
	certificate := httptest.NewTLSServer(http.NotFoundHandler())
	certificate.Close()

	mgr, err := ctrl.NewManager(&rest.Config{Host: "http://127.0.0.1:1"}, ctrl.Options{
		Logger:  logr.Discard(),
		Metrics: metricsserver.Options{BindAddress: "0"},
		// The manager uses the clock of the test.
		GracefulShutdownTimeout: new(time.Duration(-1)),
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) {
			return meta.NewDefaultRESTMapper(nil), nil
		},
		NewCache: func(*rest.Config, cache.Options) (cache.Cache, error) { return s.informers, nil },
		WebhookServer: crwebhook.NewServer(crwebhook.Options{
			Host: "127.0.0.1", Port: port,
			TLSOpts: []func(*tls.Config){func(c *tls.Config) {
				c.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
					return &certificate.TLS.Certificates[0], nil
				}
			}},
		}),
	})
	require.NoError(t, err)
	require.NoError(t, Setup(mgr, s.fakeCluster, s.fakeCluster, s.fakeCluster, s.kinds.Subscribe, opts))
	s.client = &http.Client{Transport: caller{mgr.GetWebhookServer().WebhookMux()}}
	return s, mgr
}

// caller calls a handler without a network.
type caller struct{ http.Handler }

func (c caller) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	c.ServeHTTP(recorder, r)
	return recorder.Result(), nil
}

// startServer returns a server that listens.
func startServer(t *testing.T, opts Options) *serverUnderTest {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address, _ := listener.Addr().(*net.TCPAddr)
	require.NoError(t, listener.Close())
	s, mgr := newServer(t, address.Port, opts)
	// Each call has its own connection, so that a closed connection cannot fail the next call.
	s.client = &http.Client{Transport: &http.Transport{
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
		DisableKeepAlives: true,
	}}
	ctx, cancel := context.WithCancel(t.Context())
	s.stop = cancel
	go func() { s.stopped <- mgr.Start(ctx) }()
	s.url = "https://" + address.String()
	require.Eventually(t, func() bool {
		return mgr.GetWebhookServer().StartedChecker()(nil) == nil
	}, time.Minute, 10*time.Millisecond)
	return s
}

// call sends a request over HTTPS, as the API server does.
func (s *serverUnderTest) call(
	ctx context.Context, t *testing.T, path string, request *admissionv1.AdmissionRequest,
) (*admissionv1.AdmissionResponse, error) {
	t.Helper()
	body, err := json.Marshal(admissionv1.AdmissionReview{Request: request})
	require.NoError(t, err)
	call, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url+path+"?timeout=30s", bytes.NewReader(body))
	require.NoError(t, err)
	call.Header.Set("Content-Type", "application/json")
	answer, err := s.client.Do(call)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	review := &admissionv1.AdmissionReview{}
	require.NoError(t, json.NewDecoder(answer.Body).Decode(review))
	return review.Response, nil
}

func (s *serverUnderTest) hold(
	ctx context.Context, t *testing.T, deployment *appsv1.Deployment,
) <-chan *admissionv1.AdmissionResponse {
	t.Helper()
	answer := make(chan *admissionv1.AdmissionResponse, 1)
	request := creation(t, deployment)
	go func() {
		response, err := s.call(ctx, t, DeploymentPath, &request.AdmissionRequest)
		if err == nil {
			answer <- response
		}
		close(answer)
	}()
	require.Eventually(t, func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.ensured) > 0
	}, time.Minute, time.Millisecond)
	return answer
}

func TestStoppingManagerAnswersHeldAndNewRequests(t *testing.T) {
	const delay = time.Second
	virtual := clocktesting.NewFakeClock(time.Now())
	s := startServer(t, Options{Hold: longHold, MaxHeld: 10, ShutdownDelay: delay, Clock: virtual})
	held := s.hold(t.Context(), t, osd("3"))

	s.stop()
	response := <-held
	require.NotNil(t, response)
	require.False(t, response.Allowed)
	require.Equal(t, string(reason.ShuttingDown), response.AuditAnnotations["reason"])
	require.Equal(t, int32(http.StatusServiceUnavailable), response.Result.Code)

	// The API server can still send requests. They are answered from the caches.
	s.change(func(w *fakeCluster) { w.exports["rook-ceph-osd-4"] = ready("242.1.255.9") })
	late := creation(t, osd("4"))
	response, err := s.call(t.Context(), t, DeploymentPath, &late.AdmissionRequest)
	require.NoError(t, err)
	require.Equal(t, string(reason.Rewritten), response.AuditAnnotations["reason"])

	require.Eventually(t, virtual.HasWaiters, time.Minute, time.Millisecond)
	virtual.Step(delay)
	require.NoError(t, <-s.stopped)
	_, err = s.call(t.Context(), t, DeploymentPath, &late.AdmissionRequest)
	require.Error(t, err)
}

func TestStoppingServerFinishesACreation(t *testing.T) {
	s := startServer(t, Options{})
	s.change(func(w *fakeCluster) {
		w.exports["rook-ceph-osd-4"] = ready("242.1.255.9")
		w.beforeLatest = func() {
			s.stop()
			assert.Eventually(t, func() bool {
				response, err := s.client.Get(s.url)
				return err != nil || response.Body.Close() != nil
			}, time.Minute, time.Millisecond, "the server accepts no more connections")
		}
	})
	request := creation(t, osd("4"))
	response, err := s.call(t.Context(), t, DeploymentPath, &request.AdmissionRequest)
	require.NoError(t, err)
	require.Equal(t, string(reason.Rewritten), response.AuditAnnotations["reason"])
	require.NoError(t, <-s.stopped)
}

func TestObjectOfALateInformerEndsHolds(t *testing.T) {
	const submariner = "submariner-operator"
	own := func(o metav1.Object) types.NamespacedName {
		return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
	}
	labelled := func(o metav1.Object) types.NamespacedName {
		return types.NamespacedName{Namespace: o.GetLabels()["namespace"]}
	}
	reads := []kube.Kind{
		{Group: "submariner.io", Kind: "GlobalIngressIP", About: own},
		{Group: "multicluster.x-k8s.io", Kind: "ServiceImport", About: labelled},
		{Group: "submariner.io", Kind: "Cluster"},
	}
	for name, c := range map[string]struct {
		gvk       schema.GroupVersionKind
		namespace string
		labels    map[string]string
		not       bool
	}{
		"ServiceExport of the daemon": {
			gvk: schema.GroupVersionKind{
				Group: "multicluster.x-k8s.io", Version: "v1beta1", Kind: "ServiceExport",
			},
			namespace: rookNamespace,
		},
		"ServiceExport in another namespace does not": {
			gvk: schema.GroupVersionKind{
				Group: "multicluster.x-k8s.io", Version: "v1beta1", Kind: "ServiceExport",
			},
			namespace: submariner, not: true,
		},
		"GlobalIngressIP that arrives after the ServiceExport": {
			gvk:       schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "GlobalIngressIP"},
			namespace: rookNamespace,
		},
		"ServiceImport in another namespace with the labels of the Service": {
			gvk: schema.GroupVersionKind{
				Group: "multicluster.x-k8s.io", Version: "v1beta1", Kind: "ServiceImport",
			},
			namespace: submariner, labels: map[string]string{"namespace": rookNamespace},
		},
		"ServiceImport without labels": {
			gvk: schema.GroupVersionKind{
				Group: "multicluster.x-k8s.io", Version: "v1beta1", Kind: "ServiceImport",
			},
			namespace: submariner,
		},
		"Cluster of Submariner": {
			gvk: schema.GroupVersionKind{Group: "submariner.io", Version: "v1", Kind: "Cluster"}, namespace: submariner,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { endsAHold(t, reads, c.gvk, c.namespace, c.labels, c.not) })
		})
	}
}

// endsAHold asserts that a new object of the kind ends a hold, or that it does not if not is set.
func endsAHold(
	t *testing.T, reads []kube.Kind, gvk schema.GroupVersionKind, namespace string, labels map[string]string, not bool,
) {
	t.Helper()
	s, _ := newServer(t, 0, Options{Hold: time.Second, MaxHeld: 10, Sources: reads})
	held := s.hold(t.Context(), t, osd("3"))
	began := time.Now()

	s.kinds.subscriber(gvk)
	watched := []schema.GroupVersionKind{
		appsv1.SchemeGroupVersion.WithKind("Deployment"), corev1.SchemeGroupVersion.WithKind("Service"), gvk,
	}
	require.ElementsMatch(t, watched, slices.Collect(maps.Keys(s.informers.InformersByGVK)), "no other kind is watched")
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(gvk)
	object.SetNamespace(namespace)
	object.SetLabels(labels)
	informer, err := s.informers.FakeInformerFor(t.Context(), object)
	require.NoError(t, err)

	s.change(func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") })
	informer.Add(object)
	require.Equal(t, string(reason.Rewritten), (<-held).AuditAnnotations["reason"])
	require.Equal(t, not, time.Since(began) > 0, "only an unrelated object lets the request wait until its deadline")
}

func TestCancelledRequestFreesItsSlot(t *testing.T) {
	s := startServer(t, Options{Hold: longHold, MaxHeld: 1})
	defer func() {
		s.stop()
		require.NoError(t, <-s.stopped)
	}()
	ctx, cancel := context.WithCancel(t.Context())
	cancelled := s.hold(ctx, t, osd("3"))
	cancel()
	require.Nil(t, <-cancelled)
	require.Eventually(t, func() bool { return testutil.ToFloat64(registeredMetrics().held) == 0 }, time.Minute,
		time.Millisecond)

	s.change(func(w *fakeCluster) { w.ensured = nil })
	held := s.hold(t.Context(), t, osd("3"))
	s.change(func(w *fakeCluster) { w.exports["rook-ceph-osd-3"] = ready("242.1.255.9") })
	deployments, err := s.informers.FakeInformerFor(t.Context(), &appsv1.Deployment{})
	require.NoError(t, err)
	deployments.Update(osd("3"), osd("3"))
	require.Equal(t, string(reason.Rewritten), (<-held).AuditAnnotations["reason"])
}

func TestHoldsEndOnEveryReplicaAndBeforeTheLeaderStops(t *testing.T) {
	require.False(t, drain{}.NeedLeaderElection())
}

func TestSetupReportsAFailedInformer(t *testing.T) {
	mgr, err := ctrl.NewManager(&rest.Config{Host: "http://127.0.0.1:1"}, ctrl.Options{
		Logger:  logr.Discard(),
		Metrics: metricsserver.Options{BindAddress: "0"},
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) {
			return meta.NewDefaultRESTMapper(nil), nil
		},
		NewCache: func(*rest.Config, cache.Options) (cache.Cache, error) {
			return &informertest.FakeInformers{Error: errCacheNotReady}, nil
		},
	})
	require.NoError(t, err)
	err = Setup(mgr, newFakeCluster(), newFakeCluster(), newFakeCluster(), (&kindsLater{}).Subscribe, Options{})
	require.ErrorIs(t, err, errCacheNotReady)
	require.ErrorContains(t, err, "listen to changes of Deployment")
}
