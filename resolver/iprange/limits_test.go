package iprange

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// withMonA returns a cluster in which mon a runs at the first address of testRange, and Rook creates mon b.
func withMonA(t *testing.T, annotations map[string]string, sourceRanges []string, more ...client.Object) *cluster {
	t.Helper()
	service := served("mon-a", "10.200.1.1", testRange)
	service.Spec.LoadBalancerSourceRanges = sourceRanges
	all := map[string]string{v1alpha1.CIDRAnnotation: testRange}
	for key, value := range annotations {
		all[settings.Prefix+key] = value
	}
	return newCluster(t, append(more, namespace(testNamespace, all), service, deployment("mon-a", "10.200.1.1"),
		monService("b", "10.96.0.2"), nodeAt("n0", "192.168.0.1"))...)
}

func nodeAt(name, address string) *corev1.Node {
	return &corev1.Node{
		Name: name, Spec: corev1.NodeSpec{PodCIDRs: []string{"10.244.0.0/24"}},
		Status: corev1.NodeStatus{Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address}}},
	}
}

// ofOtherUser returns a Service with our name and labels in a namespace that is not enabled, which the load balancer of
// the cluster serves.
func ofOtherUser(address string) *corev1.Service {
	service := served("mon-a", address, "10.200.0.0/16")
	service.Namespace = "other"
	service.Spec.LoadBalancerClass = nil
	return service
}

func TestNewMonGetsAnAddressWhileOneWorks(t *testing.T) {
	type entries = map[string]string
	inCluster := []string{"10.244.0.0/16", "192.168.0.0/24"}
	for name, c := range map[string]struct {
		annotations      entries
		before           []string
		objects          []client.Object
		want, problem    string
		wantSourceRanges []string
	}{
		"a node reports the address of mon a": {
			objects: []client.Object{nodeAt("n1", "10.200.1.1")}, want: "10.200.1.2", problem: "--node-ip",
		},
		"a node has the next address": {
			objects: []client.Object{nodeAt("n1", "10.200.1.2")}, want: "10.200.1.3", problem: "node n1",
		},
		"another Service has the next address": {
			objects: []client.Object{ofOtherUser("10.200.1.2")}, want: "10.200.1.3",
		},
		"another Service has got the requested address": {
			objects: []client.Object{
				ofOtherUser("10.200.1.2"), withoutStatus(served("mon-b", "10.200.1.2", testRange)),
			},
			want: "10.200.1.3",
		},
		"another Service only asks for it": {
			objects: []client.Object{withoutStatus(ofOtherUser("10.200.1.2"))}, want: "10.200.1.2",
		},
		"the range is malformed": {annotations: entries{"cidr": "10.200.1"}, want: "10.200.1.2", problem: "10.200.1"},
		"the key of the source ranges is misspelled": {
			annotations: entries{"source-range": "x"}, before: inCluster, want: "10.200.1.2",
			wantSourceRanges: inCluster,
		},
		"the source ranges are malformed": {
			annotations: entries{"source-ranges": "x"}, before: inCluster, want: "10.200.1.2", problem: `"x"`,
			wantSourceRanges: inCluster,
		},
		"a source range has host bits": {
			annotations: entries{"source-ranges": "10.244.0.0/16,192.168.0.1/24"}, want: "10.200.1.2",
			problem: "network address", wantSourceRanges: inCluster,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := withMonA(t, c.annotations, c.before, c.objects...)
			require.Equal(t, c.want, cluster.allocate("mon-b"))
			require.Equal(t, c.wantSourceRanges, cluster.service("mon-b").Spec.LoadBalancerSourceRanges)
			require.Equal(t, "10.200.1.1", cluster.allocate("mon-a"))
			require.Equal(t, c.before, cluster.service("mon-a").Spec.LoadBalancerSourceRanges)
			if c.problem == "" {
				require.Nil(t, cluster.problem())
			} else {
				require.ErrorContains(t, cluster.problem(), c.problem)
			}
		})
	}
}

// onlyInNamespace fails each list of the whole cluster.
type onlyInNamespace struct {
	client.Reader
	tried []string
}

func (r *onlyInNamespace) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	if (&client.ListOptions{}).ApplyOptions(opts).Namespace != "" {
		return r.Reader.List(ctx, list, opts...)
	}
	r.tried = append(r.tried, fmt.Sprintf("%T", list))
	return errors.New("too many objects")
}

func TestNewMonNeedsNoListOfTheWholeCluster(t *testing.T) {
	c := withMonA(t, nil, nil, ofOtherUser("10.200.1.2"))
	live := &onlyInNamespace{Reader: c.api}
	c.clients.Live = live
	require.Equal(t, "10.200.1.3", c.allocate("mon-b"))
	require.NotContains(t, live.tried, "*v1.ServiceList")
	_, err := c.provider().Problem(t.Context())
	require.ErrorContains(t, err, "too many objects", "the failed check is reported")
}

func TestServiceIsOnlyServedInTheRangeOfItsNamespace(t *testing.T) {
	for _, annotation := range []string{"", "10.200.2.0/24", "malformed"} {
		t.Run("annotation "+annotation, func(t *testing.T) {
			c := newCluster(t, withRange(annotation), deployment("mon-a", "10.200.1.1"),
				withoutStatus(served("mon-a", "10.200.1.1", testRange)))
			c.allocate("mon-a")
			require.Empty(t, c.service("mon-a").Status.LoadBalancer.Ingress)
		})
	}
}

func TestChangedServiceIsRepairedAndKeepsItsAddress(t *testing.T) {
	narrow := func(s *corev1.Service) { s.Spec.LoadBalancerSourceRanges = []string{"192.0.2.0/24"} }
	for name, change := range map[string]func(*corev1.Service){
		"selector":      func(s *corev1.Service) { s.Spec.Selector = map[string]string{"app": "web"} },
		"address":       func(s *corev1.Service) { s.Annotations[v1alpha1.AddressAnnotation] = "10.200.1.9" },
		"source ranges": narrow,
		"source ranges, without the hash": func(s *corev1.Service) {
			narrow(s)
			delete(s.Annotations, v1alpha1.MetadataHashAnnotation)
		},
		"ports": func(s *corev1.Service) {
			s.Spec.Ports = append(s.Spec.Ports, corev1.ServicePort{Name: "osd-port-443", Port: 443})
		},
	} {
		field, _, _ := strings.Cut(name, ",")
		for _, annotation := range []string{testRange, ""} {
			t.Run(name+", annotation "+annotation, func(t *testing.T) {
				want := served("mon-a", "10.200.1.1", testRange)
				want.UID = "first"
				changed := want.DeepCopy()
				change(changed)
				c := newCluster(t, withRange(annotation), deployment("mon-a", "10.200.1.1"), changed)
				require.Equal(t, "10.200.1.1", c.allocate("mon-a"))
				require.Equal(t, want.Spec, c.service("mon-a").Spec)
				require.Equal(t, want.UID, c.service("mon-a").UID)
				require.Contains(t, c.events, "another client changed the "+field)
			})
		}
	}
}

func TestChangedRequestOfADelegatedServiceIsRepairedWhileTheRangeHasAProblem(t *testing.T) {
	changed := served("mon-b", "10.200.1.2", testRange)
	changed.Spec.LoadBalancerClass = nil
	changed.Annotations["lb/ip"] = "10.200.1.9"
	changed.Status.LoadBalancer.Ingress[0].IP = "10.200.1.9"
	c := withMonA(t, nil, nil, changed, deployment("mon-b", "10.200.1.2"), nodeAt("n1", "10.200.1.200"))
	c.options.Delegated = &Delegated{Annotations: map[string]string{"lb/ip": "{ip}"}}
	require.ErrorContains(t, c.problem(), "node n1")
	c.allocate("mon-b")
	require.Equal(t, "10.200.1.2", c.service("mon-b").Annotations["lb/ip"])
}

func TestServiceWithoutAStatusIsNoExportOfAnotherNamespace(t *testing.T) {
	for want, service := range []*corev1.Service{withoutStatus(ofOtherUser("10.200.1.1")), ofOtherUser("10.200.1.1")} {
		exports, err := newCluster(t, service).List(t.Context(), resolver.Selection{}, resolver.Cached)
		require.NoError(t, err)
		require.Len(t, exports, want)
	}
}

func TestRefusedRangeIsNotRecordedByANewService(t *testing.T) {
	neighbour := namespace("other", map[string]string{v1alpha1.CIDRAnnotation: "10.200.0.0/24"})
	c := withMonA(t, map[string]string{"cidr": "10.200.0.0/23"}, nil, neighbour)
	require.ErrorContains(t, c.problem(), "the range of namespace other")

	require.Equal(t, "10.200.1.2", c.allocate("mon-b"), "Rook can still replace a mon")
	require.Equal(t, testRange, c.service("mon-b").Annotations[v1alpha1.CIDRAnnotation])
	require.ErrorContains(t, c.problem(), "the range of namespace other")
	require.Contains(t, c.allocate("osd-225"), "range_invalid", "its address would be 10.200.0.1")
}

func TestSourceRangesMustLetRunningPodsIn(t *testing.T) {
	const ranges = "192.168.0.0/24,10.244.0.0/16"
	for name, c := range map[string]struct {
		status    corev1.PodStatus
		isRefused bool
	}{
		"a mon in the pod network of its node": {status: corev1.PodStatus{PodIP: "10.244.0.7"}},
		"a mon outside of it":                  {status: corev1.PodStatus{PodIP: "192.168.190.65"}, isRefused: true},
		"its second address is outside": {
			status:    corev1.PodStatus{PodIP: "fd00::7", PodIPs: []corev1.PodIP{{IP: "fd00::7"}, {IP: "172.16.0.7"}}},
			isRefused: true,
		},
		"a pod that has ended": {status: corev1.PodStatus{PodIP: "192.168.190.65", Phase: corev1.PodSucceeded}},
	} {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{Namespace: testNamespace, Name: "mon", Status: c.status}
			cluster := withMonA(t, nil, nil, pod)
			require.Nil(t, cluster.problem())
			patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.SourceRangesAnnotation, ranges)
			require.NoError(t,
				cluster.api.Patch(t.Context(), withRange(""), client.RawPatch(types.MergePatchType, patch)))

			if c.isRefused {
				require.ErrorContains(t, cluster.problem(), "(pod mon)")
				cluster.allocate("mon-a")
				require.Empty(t, cluster.service("mon-a").Spec.LoadBalancerSourceRanges)
			} else {
				require.Nil(t, cluster.problem())
			}
		})
	}
}

func TestRepairDoesNotWriteRefusedSourceRanges(t *testing.T) {
	service := served("mon-a", "10.200.1.1", testRange)
	delete(service.Annotations, v1alpha1.MetadataHashAnnotation)
	annotations := map[string]string{
		v1alpha1.CIDRAnnotation: testRange, v1alpha1.SourceRangesAnnotation: "192.0.2.0/24",
	}
	c := newCluster(t, namespace(testNamespace, annotations), service, nodeAt("n0", "192.168.0.1"))
	c.allocate("mon-a")
	require.Empty(t, c.service("mon-a").Spec.LoadBalancerSourceRanges)
}
