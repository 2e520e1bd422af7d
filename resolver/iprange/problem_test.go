package iprange

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func node(address string, podCIDRs ...string) *corev1.Node {
	return &corev1.Node{
		Name:   "n1",
		Spec:   corev1.NodeSpec{PodCIDRs: podCIDRs},
		Status: corev1.NodeStatus{Addresses: []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address}}},
	}
}

func in(namespace string, service *corev1.Service) *corev1.Service {
	service.Namespace = namespace
	return service
}

func TestProblemsOfARange(t *testing.T) {
	rival := namespace("other", map[string]string{v1alpha1.CIDRAnnotation: "10.200.0.0/23"})
	usual := node("192.168.0.5", "10.244.1.0/24", "fd00:244::/64")
	const refused = "range_invalid: annotation rook-clusterset.io/source-ranges of namespace rook-ceph "
	for name, c := range map[string]struct {
		objects      []client.Object
		sourceRanges string
		podCIDR      string
		// want is the address of the OSD, or the beginning of its problem.
		want string
	}{
		"none": {objects: []client.Object{usual}, want: "10.200.1.32"},
		"the Service network": {
			objects: []client.Object{&networkingv1.ServiceCIDR{
				Name: "kubernetes",
				Spec: networkingv1.ServiceCIDRSpec{CIDRs: []string{"10.192.0.0/12"}},
			}},
			want: "range_invalid: 10.200.1.0/24 overlaps with 10.192.0.0/12 (the Service network",
		},
		"the Service network of an old Kubernetes": {
			objects: []client.Object{&corev1.Service{
				Namespace: "default", Name: "kubernetes",
				Spec: corev1.ServiceSpec{ClusterIP: "10.200.1.1"},
			}},
			want: "range_invalid: 10.200.1.0/24 overlaps with 10.200.1.1 (the first address of the Service network)",
		},
		"the pods of a node": {
			objects: []client.Object{node("192.168.0.5", "10.200.1.128/25")},
			want:    "range_invalid: 10.200.1.0/24 overlaps with 10.200.1.128/25 (the pod network of node n1)",
		},
		"the pods by the flag": {
			podCIDR: "10.200.0.0/16", want: "range_invalid: 10.200.1.0/24 overlaps with 10.200.0.0/16",
		},
		"a node": {
			objects: []client.Object{node("10.200.1.200")},
			want:    "range_invalid: 10.200.1.0/24 overlaps with 10.200.1.200 (node n1)",
		},
		"another new namespace": {
			objects: []client.Object{rival},
			want:    "range_invalid: 10.200.1.0/24 overlaps with 10.200.0.0/23 (the range of namespace other)",
		},
		"a later namespace": {
			objects: []client.Object{rival, served("mon-a", "10.200.1.1", testRange)}, want: "10.200.1.32",
		},
		"the original of a namespace that was restored as a copy": {
			objects: []client.Object{
				deployment("osd-0", "10.200.1.32"), in("disabled", served("osd-0", "10.200.1.32", testRange)),
			},
			want: "range_invalid: 10.200.1.0/24 overlaps with 10.200.1.32 (Service rook-clusterset-osd-0 of namespace",
		},
		"a Service of another user that only has our labels": {
			objects: []client.Object{in("tenant", withoutStatus(served("osd-0", "10.200.1.32", testRange)))},
			want:    "10.200.1.32",
		},
		"source ranges with pods and nodes": {
			objects: []client.Object{usual}, sourceRanges: "192.168.0.0/24, 10.244.0.0/16,172.20.0.0/24",
			want: "10.200.1.32",
		},
		"source ranges without the pods": {
			objects: []client.Object{usual}, sourceRanges: "192.168.0.0/24",
			want: refused + "doesn't include 10.244.1.0/24 (the pod network of node n1)",
		},
		"source ranges without the nodes": {
			objects: []client.Object{usual}, sourceRanges: "10.244.0.0/16",
			want: refused + "doesn't include 192.168.0.5 (node n1)",
		},
		"source ranges while the pod network is unknown": {
			objects: []client.Object{node("192.168.0.5")}, sourceRanges: "192.168.0.0/24",
			want: refused + "must include the pod network, but no node reports that network: set --pod-cidr",
		},
		"malformed source ranges": {sourceRanges: "192.168.0.1", want: refused + `contains "192.168.0.1"`},
	} {
		t.Run(name, func(t *testing.T) {
			own := withRange(testRange)
			own.Annotations[v1alpha1.SourceRangesAnnotation] = c.sourceRanges
			cluster := newCluster(t, own)
			for _, object := range c.objects {
				stored, _ := object.DeepCopyObject().(client.Object)
				require.NoError(t, cluster.create(stored))
			}
			if c.podCIDR != "" {
				cluster.options.PodCIDRs = []netip.Prefix{netip.MustParsePrefix(c.podCIDR)}
			}
			require.Contains(t, cluster.allocate("osd-0"), c.want)
			if service := cluster.service("osd-0"); service != nil {
				require.Equal(t, splitRanges(c.sourceRanges), service.Spec.LoadBalancerSourceRanges)
			}
		})
	}
}

func TestChangeOfTheNodesIsNoticed(t *testing.T) {
	c := newCluster(t, withRange(testRange))
	require.Nil(t, c.problem())
	inside := node("10.200.1.200")
	require.NoError(t, c.create(inside))
	c.now = c.now.Add(networksAgeWithProblem)
	require.Nil(t, c.problem(), "the nodes must not be read for each daemon")
	c.now = c.now.Add(networksAge)
	require.NotNil(t, c.problem())

	require.NoError(t, c.api.Delete(t.Context(), inside))
	c.now = c.now.Add(networksAgeWithProblem)
	require.Nil(t, c.problem())
}
