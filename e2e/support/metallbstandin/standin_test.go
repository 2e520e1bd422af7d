package metallbstandin

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// step changes the cluster. The controller runs after each step.
type step func(t *testing.T, s *Standin)

// addresses has the address of each Service by name, or "".
type addresses map[string]string

func service(name, request string, edits ...func(*corev1.Service)) *corev1.Service {
	s := &corev1.Service{Namespace: "default", Name: name}
	s.Spec.Type = corev1.ServiceTypeLoadBalancer
	if request != "" {
		s.Annotations = map[string]string{RequestAnnotation: request}
	}
	for _, edit := range edits {
		edit(s)
	}
	return s
}

func create(services ...*corev1.Service) step {
	return func(t *testing.T, s *Standin) {
		for _, service := range services {
			require.NoError(t, s.client.Create(t.Context(), service))
		}
	}
}

func remove(name string) step {
	return func(t *testing.T, s *Standin) { require.NoError(t, s.client.Delete(t.Context(), service(name, ""))) }
}

func setPool(cidr string, autoAssign bool) step {
	return func(_ *testing.T, s *Standin) { s.SetPool(Pool{netip.MustParsePrefix(cidr), autoAssign}) }
}

func deletePool(_ *testing.T, s *Standin) { s.SetPool(Pool{}) }

// restart runs a controller that has only the options of the previous one.
func restart(t *testing.T, s *Standin) {
	require.NoError(t, newStandin(s.client, Options{Pool: s.pool}).sync(t.Context()))
}

func expect(want addresses) step {
	return func(t *testing.T, s *Standin) {
		list, got := &corev1.ServiceList{}, addresses{}
		require.NoError(t, s.client.List(t.Context(), list))
		for _, service := range list.Items {
			got[service.Name] = ""
			for _, entry := range service.Status.LoadBalancer.Ingress {
				got[service.Name] += entry.IP + entry.Hostname
			}
		}
		require.Equal(t, want, got)
	}
}

func runCases(t *testing.T, cases map[string][]step) {
	t.Helper()
	for name, steps := range cases {
		t.Run(name, func(t *testing.T) {
			s := newStandin(fake.NewClientBuilder().Build(),
				Options{Pool: Pool{Range: netip.MustParsePrefix("242.0.0.0/29"), AutoAssign: true}})
			for _, step := range steps {
				step(t, s)
				require.NoError(t, s.sync(t.Context()))
			}
		})
	}
}

// Each case was measured with the controller of MetalLB 0.16.1.
func TestMeasuredBehavior(t *testing.T) {
	runCases(t, map[string][]step{
		"a Service without endpoints gets an address of a pool in 242.0.0.0/8": {
			create(service("a", "")), expect(addresses{"a": "242.0.0.0"}),
		},
		"addresses stay when the controller restarts": {
			create(service("b", "")), create(service("a", "")),
			restart, expect(addresses{"a": "242.0.0.1", "b": "242.0.0.0"}),
		},
		"another Service gets a freed address at once": {
			create(service("a", ""), service("b", "")), remove("a"),
			create(service("c", "")), expect(addresses{"b": "242.0.0.1", "c": "242.0.0.0"}),
		},
		"a request for an address in use waits until it is freed": {
			create(service("b", "")),
			create(service("a", "242.0.0.0")), expect(addresses{"a": "", "b": "242.0.0.0"}),
			remove("b"), expect(addresses{"a": "242.0.0.0"}),
		},
		"a Service without a request gets another address when the pool shrinks": {
			create(service("a", "")), setPool("242.0.0.4/30", true), expect(addresses{"a": "242.0.0.4"}),
		},
		"a Service with a request has no address until the pool grows again": {
			create(service("a", "242.0.0.2")), expect(addresses{"a": "242.0.0.2"}),
			setPool("242.0.0.4/30", true), expect(addresses{"a": ""}),
			setPool("242.0.0.0/29", true), expect(addresses{"a": "242.0.0.2"}),
		},
		"a request is no reservation when the pool is created again": {
			create(service("b", "242.0.0.0")),
			create(service("a", "")), expect(addresses{"a": "242.0.0.1", "b": "242.0.0.0"}),
			deletePool, expect(addresses{"a": "", "b": ""}),
			setPool("242.0.0.0/29", true), expect(addresses{"a": "242.0.0.0", "b": ""}),
		},
		"a request is no reservation when all Services are restored before the controller starts": {
			create(service("b", "242.0.0.0"), service("a", "")), expect(addresses{"a": "242.0.0.0", "b": ""}),
		},
	})
}

// These cases follow the source and the documentation of MetalLB 0.16.1.
func TestDocumentedBehavior(t *testing.T) {
	byField := func(s *corev1.Service) { s.Spec.LoadBalancerIP = "242.0.0.5" }
	runCases(t, map[string][]step{
		"spec.loadBalancerIP is a request": {
			create(service("a", "", byField)), expect(addresses{"a": "242.0.0.5"}),
		},
		"two kinds of request are an error": {
			create(service("a", "242.0.0.5", byField)), expect(addresses{"a": ""}),
		},
		"a pool without autoAssign serves only requests": {
			setPool("242.0.0.0/29", false),
			create(service("a", ""), service("b", "242.0.0.0")), expect(addresses{"a": "", "b": "242.0.0.0"}),
		},
		"a full pool has no address": {
			setPool("242.0.0.0/32", true),
			create(service("a", ""), service("b", "")), expect(addresses{"a": "242.0.0.0", "b": ""}),
		},
		"Services of another class or type are skipped": {
			create(
				service("a", "", func(s *corev1.Service) { s.Spec.LoadBalancerClass = new("example.com/other") }),
				service("b", "", func(s *corev1.Service) { s.Spec.Type = corev1.ServiceTypeClusterIP })),
			expect(addresses{"a": "", "b": ""}),
		},
	})
}

func TestOverride(t *testing.T) {
	override := func(entries ...corev1.LoadBalancerIngress) step {
		return func(_ *testing.T, s *Standin) { s.Override("default", "a", entries...) }
	}
	runCases(t, map[string][]step{
		"a Service reports a host name until the override ends": {
			override(corev1.LoadBalancerIngress{Hostname: "a.example.com"}),
			create(service("a", "242.0.0.3")), expect(addresses{"a": "a.example.com"}),
			override(), expect(addresses{"a": "242.0.0.3"}),
		},
	})
}
