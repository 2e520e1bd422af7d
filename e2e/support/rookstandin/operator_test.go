package rookstandin

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	clienttesting "k8s.io/client-go/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// admission simulates a webhook, which can change or reject an object.
type admission func(c client.WithWatch, o client.Object) error

const clusterUID = "8d4a6ee2-3a6b-4a2c-9d0e-000000000001"

// fakeCluster is a fake API server for one operator.
type fakeCluster struct {
	client   client.WithWatch
	admit    atomic.Pointer[admission]
	services atomic.Int32
}

func (s *fakeCluster) setAdmission(a admission) { s.admit.Store(&a) }

func newFakeCluster(t testing.TB, a admission) *fakeCluster {
	t.Helper()
	s := &fakeCluster{}
	s.setAdmission(a)
	scheme := runtime.NewScheme()
	require.NoError(t, clientgoscheme.AddToScheme(scheme))
	// This tracker ignores field managers, which makes it much faster.
	tracker := clienttesting.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())
	s.client = fake.NewClientBuilder().WithScheme(scheme).WithObjectTracker(tracker).
		WithStatusSubresource(NewCephCluster("", ""), &appsv1.Deployment{}, &corev1.Pod{}).
		WithInterceptorFuncs(interceptor.Funcs{
			Create: func(
				ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption,
			) error {
				if err := s.call(c, o); err != nil {
					return err
				}
				if service, ok := o.(*corev1.Service); ok {
					s.allocate(ctx, c, service)
				}
				return c.Create(ctx, o, options...)
			},
			Update: func(
				ctx context.Context, c client.WithWatch, o client.Object, options ...client.UpdateOption,
			) error {
				if err := s.call(c, o); err != nil {
					return err
				}
				if slice, ok := o.(*discoveryv1.EndpointSlice); ok {
					// Unlike the fake client, the API server accepts an update without a version.
					stored := &discoveryv1.EndpointSlice{}
					if err := c.Get(ctx, client.ObjectKeyFromObject(o), stored); err != nil {
						return err
					}
					slice.ResourceVersion = stored.ResourceVersion
				}
				if service, ok := o.(*corev1.Service); ok {
					// The API server restores the ClusterIPs.
					service.Spec.ClusterIPs = []string{service.Spec.ClusterIP}
				}
				return c.Update(ctx, o, options...)
			},
		}).Build()
	return s
}

func (s *fakeCluster) call(c client.WithWatch, o client.Object) error {
	a := *s.admit.Load()
	if a == nil {
		return nil
	}
	err := a(c, o)
	if _, isStatus := err.(apierrors.APIStatus); err == nil || isStatus {
		return err
	}
	return apierrors.NewForbidden(schema.GroupResource{Resource: "objects"}, o.GetName(), err)
}

// allocate sets the ClusterIP of a Service. The nth Service gets 10.96.0.n.
func (s *fakeCluster) allocate(ctx context.Context, c client.Client, service *corev1.Service) {
	if c.Get(ctx, client.ObjectKeyFromObject(service), &corev1.Service{}) == nil || service.Spec.ClusterIP != "" {
		return
	}
	service.Spec.ClusterIP = fmt.Sprintf("10.96.0.%d", s.services.Add(1))
	service.Spec.ClusterIPs = []string{service.Spec.ClusterIP}
}

func stored[T client.Object](t *testing.T, s *fakeCluster, name string, o T) T {
	t.Helper()
	require.NoError(t, s.client.Get(t.Context(), client.ObjectKey{Namespace: "rook-ceph", Name: name}, o))
	return o
}

func (s *fakeCluster) deployment(t *testing.T, name string) *appsv1.Deployment {
	return stored(t, s, name, &appsv1.Deployment{})
}

func (s *fakeCluster) endpoints(t *testing.T) *corev1.ConfigMap {
	return stored(t, s, EndpointsConfigMap, &corev1.ConfigMap{})
}

func (s *fakeCluster) cluster(t *testing.T) *unstructured.Unstructured {
	t.Helper()
	return stored(t, s, "my-cluster", NewCephCluster("", ""))
}

func (s *fakeCluster) createCluster(t testing.TB, spec ...func(map[string]any)) {
	t.Helper()
	cluster := NewCephCluster("rook-ceph", "my-cluster", spec...)
	cluster.SetUID(clusterUID)
	cluster.SetGeneration(1)
	require.NoError(t, s.client.Create(t.Context(), cluster))
}

func testTiming() Timing {
	return Timing{
		QuorumTries: 2000, QuorumInterval: 5 * time.Millisecond, CommandTimeout: 2 * time.Millisecond,
		CanaryInterval: time.Millisecond, OKToStopTries: 2, OKToStopInterval: time.Millisecond,
		UpdateInterval: time.Millisecond, UpdateTimeout: process.HangTimeout, BackoffMax: 20 * time.Millisecond,
		HealthInterval: 5 * time.Millisecond, MonOutTimeout: 20 * time.Millisecond,
		LookupTries: 3, LookupInterval: time.Millisecond, PrepareJob: time.Millisecond,
	}
}

// withShortWait shortens the wait for a mon that never starts.
func withShortWait(o *Options) { o.Timing.QuorumTries = 20 }

func (s *fakeCluster) start(t *testing.T, edit func(*Options), spec ...func(map[string]any)) *Operator {
	t.Helper()
	options := Options{Client: s.client, AssumePods: s.client, Timing: testTiming()}
	if edit != nil {
		edit(&options)
	}
	s.createCluster(t, spec...)
	operator, err := Start(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(func() {
		operator.Wait()
		if t.Failed() {
			entries := operator.Journal().Entries()
			for _, e := range entries[max(0, len(entries)-40):] {
				t.Log(e)
			}
		}
	})
	return operator
}

func eventually(t *testing.T, what string, condition func() bool) {
	t.Helper()
	require.Eventually(t, condition, process.HangTimeout, 2*time.Millisecond, what)
}

// globalOf returns the global IP for a ClusterIP.
func globalOf(clusterIP string) string { return strings.Replace(clusterIP, "10.96.", "242.0.", 1) }

func rejectFirstMon(_ client.WithWatch, o client.Object) error {
	if d, ok := o.(*appsv1.Deployment); ok && d.Name == "rook-ceph-mon-a" {
		return errors.New("its export is not Valid")
	}
	return nil
}

func TestRejectedMonDeployment(t *testing.T) {
	s := newFakeCluster(t, rejectFirstMon)
	operator := s.start(t, withShortWait)
	eventually(t, "a reconcile fails", func() bool { return operator.Journal().Count(ReconcileFailed) > 0 })
	var events []Event
	for _, e := range operator.Journal().Entries() {
		if e.Event == Refused || e.Event == Continued || e.Event == Waiting || e.Event == QuorumGivenUp ||
			e.Event == ReconcileFailed {
			events = append(events, e.Event)
		}
	}
	require.Equal(t, []Event{Refused, Continued, Waiting, QuorumGivenUp, ReconcileFailed}, events[:5])
	require.Contains(t, operator.Journal().Of(Refused)[0].Message, "its export is not Valid")
	require.Equal(t, "-1", s.endpoints(t).Data["maxMonId"])

	s.setAdmission(nil)
	eventually(t, "a reconcile succeeds", func() bool { return operator.Reconciled() > 0 })
	require.Equal(t, "2", s.endpoints(t).Data["maxMonId"])
}

func TestReconcileStartsDuringAHealthCheck(t *testing.T) {
	s := newFakeCluster(t, nil)
	operator := s.start(t, nil)
	eventually(t, "a reconcile succeeds", func() bool { return operator.Reconciled() > 0 })
	operator.orchestration.Lock()
	cm := s.endpoints(t)
	cm.Data[shapes.EndpointsKey] = "a=10.96.0.1:6789,b=242.0.0.2:6789"
	require.NoError(t, s.client.Update(t.Context(), cm))
	operator.Reconcile()
	stored := netip.MustParseAddrPort("242.0.0.2:6789")
	eventually(t, "ceph.conf has the stored address", func() bool {
		return slices.Contains(operator.memory.access().Dial, stored)
	})
	require.Equal(t, "Progressing", textAt(s.cluster(t).Object, "status", "phase"))
	require.Equal(t, "10.96.0.2:6789", operator.Memory()["b"].String(),
		"the memory does not change during a health check")
	operator.orchestration.Unlock()
	eventually(t, "the memory has the stored address", func() bool { return operator.Memory()["b"] == stored })
}

func TestPeerTokenIsSorted(t *testing.T) {
	s := newFakeCluster(t, nil)
	operator := s.start(t, nil, func(spec map[string]any) { spec["mon"] = map[string]any{"count": int64(11)} })
	eventually(t, "a reconcile succeeds", func() bool { return operator.Reconciled() > 0 })
	secret := stored(t, s, "cluster-peer-token-my-cluster", &corev1.Secret{})
	require.Contains(t, decoded(t, string(secret.Data["token"])),
		`"mon_host":"10.96.0.10:6789,10.96.0.11:6789,10.96.0.1:6789,10.96.0.2:6789,`)
}

func TestExtraMon(t *testing.T) {
	for name, c := range map[string]struct {
		nodes   []string
		removed string
	}{
		"two mons on a node": {[]string{"n1", "n2", "n2", "n3"}, "c"},
		"one mon per node":   {[]string{"n1", "n2", "n3", "n4"}, "d"},
	} {
		t.Run(name, func(t *testing.T) {
			o := &Operator{memory: newMemory()}
			for i, node := range c.nodes {
				o.memory.set(shapes.MonName(i), shapes.Mon{})
				o.memory.mapping[shapes.MonName(i)] = &nodeInfo{Name: node}
			}
			require.Equal(t, c.removed, o.extraMon())
		})
	}
}

func TestRejectedFailoverIsReverted(t *testing.T) {
	for name, c := range map[string]struct {
		release Release
		refused client.Object
	}{
		"Deployment":                {Release{Minor: 20, Patch: 6}, &appsv1.Deployment{}},
		"Deployment, older release": {Release{Minor: 20, Patch: 4}, &appsv1.Deployment{}},
		"Service":                   {Release{Minor: 19, Patch: 10}, &corev1.Service{}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeCluster(t, nil)
			operator := s.start(t, func(o *Options) {
				o.Release = c.release
				o.Timing.MonOutTimeout = time.Hour
				withShortWait(o)
			})
			eventually(t, "a reconcile succeeds", func() bool { return operator.Reconciled() > 0 })
			s.setAdmission(func(_ client.WithWatch, o client.Object) error {
				if o.GetName() == "rook-ceph-mon-d" && reflect.TypeOf(o) == reflect.TypeOf(c.refused) {
					return errors.New("not now")
				}
				return nil
			})
			require.Error(t, operator.FailOver(t.Context(), "b"))
			require.Equal(t, 1, operator.Journal().Count(FailoverReverted))
			require.Equal(t, int32(1), *s.deployment(t, "rook-ceph-mon-b").Spec.Replicas)
			require.NotContains(t, operator.Memory(), "d")
			require.NotContains(t, s.endpoints(t).Data["data"], "d=")
			require.Equal(t, "2", s.endpoints(t).Data["maxMonId"])
		})
	}
}

func TestSpecChangeRestartsTheReconcile(t *testing.T) {
	s := newFakeCluster(t, rejectFirstMon)
	operator := s.start(t, func(o *Options) { o.Timing.QuorumTries = 1_000_000 })
	eventually(t, "the operator waits for quorum", func() bool { return operator.Journal().Count(Waiting) > 0 })
	s.setAdmission(nil)
	cluster := s.cluster(t)
	cluster.SetGeneration(2)
	require.NoError(t, s.client.Update(t.Context(), cluster))
	eventually(t, "another reconcile starts", func() bool { return operator.Journal().Count(ReconcileStarted) > 1 })
	require.Zero(t, operator.Journal().Count(ReconcileFailed))
}
