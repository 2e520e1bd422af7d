package mcsstandin

import (
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

var (
	monA      = types.NamespacedName{Namespace: "rook-ceph", Name: "rook-ceph-mon-a"}
	importKey = types.NamespacedName{Namespace: OperatorNamespace, Name: "rook-ceph-mon-a-rook-ceph-east"}
)

// newTestStandin returns a Standin with a fake client. The test calls Reconcile itself.
func newTestStandin(t *testing.T, o Options, objects ...client.Object) *Standin {
	t.Helper()
	s := newStandin(o)
	s.client = fake.NewClientBuilder().WithScheme(s.scheme).WithObjects(objects...).WithStatusSubresource(
		&mcsv1alpha1.ServiceExport{}, &mcsv1alpha1.ServiceImport{}, object(GlobalIngressIPKind, "", "")).Build()
	var err error
	s.dns, err = startDNS(t.Context(), s)
	require.NoError(t, err)
	return s
}

func (s *Standin) reconcileOnce(t *testing.T) reconcile.Result {
	t.Helper()
	result, err := s.Reconcile(t.Context(), reconcile.Request{NamespacedName: monA})
	require.NoError(t, err)
	return result
}

func get[T client.Object](t *testing.T, s *Standin, key types.NamespacedName, o T) T {
	t.Helper()
	require.NoError(t, s.client.Get(t.Context(), key, o))
	return o
}

func (s *Standin) conditionOf(t *testing.T, kind string) *metav1.Condition {
	t.Helper()
	return meta.FindStatusCondition(get(t, s, monA, &mcsv1alpha1.ServiceExport{}).Status.Conditions, kind)
}

func (s *Standin) ingressIP(t *testing.T) string {
	t.Helper()
	return text(get(t, s, monA, object(GlobalIngressIPKind, "", "")), "status", "allocatedIP")
}

func (s *Standin) importIPs(t *testing.T) []string {
	t.Helper()
	return get(t, s, importKey, &mcsv1alpha1.ServiceImport{}).Spec.IPs
}

func export(uid string) *mcsv1alpha1.ServiceExport {
	return &mcsv1alpha1.ServiceExport{
		Namespace: monA.Namespace, Name: monA.Name, UID: types.UID(uid),
	}
}

func service(uid string) *corev1.Service {
	return &corev1.Service{
		Namespace: monA.Namespace, Name: monA.Name, UID: types.UID(uid),
		Spec: corev1.ServiceSpec{
			Type: corev1.ServiceTypeClusterIP, ClusterIP: "10.96.0.17", Selector: map[string]string{"mon": "a"},
			Ports: []corev1.ServicePort{{Name: "tcp-msgr2", Port: 3300, Protocol: corev1.ProtocolTCP}},
		},
	}
}

func TestReasonsOfConditions(t *testing.T) {
	nodePort := service("s1")
	nodePort.Spec.Type = corev1.ServiceTypeNodePort
	for name, c := range map[string]struct {
		options Options
		fault   Fault
		service *corev1.Service
		// reasons are those of Valid in 0.19 and 0.24.
		reasons [2]string
	}{
		"no Service":       {reasons: [2]string{"ServiceUnavailable", "NoService"}},
		"NodePort Service": {service: nodePort, reasons: [2]string{"UnsupportedServiceType", "InvalidServiceType"}},
		"allocation delayed by an option": {
			service: service("s1"), options: Options{AllocationDelay: time.Hour},
			reasons: both("ServiceGlobalIPUnavailable"),
		},
		"allocation delayed by a fault": {
			service: service("s1"), fault: Fault{Delay: time.Hour}, reasons: both("ServiceGlobalIPUnavailable"),
		},
		"range exhausted": {
			service: service("s1"), fault: Fault{NoAllocation: true}, reasons: both("IPPoolAllocationFailed"),
		},
		"broker down": {
			service: service("s1"), fault: Fault{NeverValid: &AwaitingExport}, reasons: both("AwaitingExport"),
		},
		"exported": {service: service("s1"), reasons: both("Valid")},
	} {
		for i, release := range []Release{V019, V024} {
			t.Run(name+", "+release.terms().version, func(t *testing.T) {
				objects := []client.Object{export("e1")}
				if c.service != nil {
					objects = append(objects, c.service.DeepCopy())
				}
				c.options.Release = release
				s := newTestStandin(t, c.options, objects...)
				s.SetFault(monA.Namespace, monA.Name, c.fault)
				s.reconcileOnce(t)
				valid, ready := s.conditionOf(t, "Valid"), s.conditionOf(t, "Ready")
				require.Equal(t, c.reasons[i], valid.Reason)
				require.Equal(t, valid.Reason == "Valid", valid.Status == metav1.ConditionTrue)
				require.Equal(t, valid.Reason == "Valid", ready != nil && ready.Reason == "Exported")
			})
		}
	}
}

func both(reason string) [2]string { return [2]string{reason, reason} }

func TestAddressOfAPeer(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.SetFault(monA.Namespace, monA.Name, Fault{PeerAddress: true})
	s.reconcileOnce(t)
	s.reconcileOnce(t)
	require.Equal(t, []string{"242.1.255.253", "242.1.255.253", "242.1.255.253"}, s.addresses(t))
	s.SetFault(monA.Namespace, monA.Name, Fault{})
	s.reconcileOnce(t)
	require.Equal(t, []string{first, first, first}, s.addresses(t), "without the fault")
}

func TestFreshAddressAfterRecreation(t *testing.T) {
	for name, recreate := range map[string]func(t *testing.T, s *Standin){
		"Service, at once": func(t *testing.T, s *Standin) {
			require.NoError(t, s.client.Delete(t.Context(), service("s1")))
			require.NoError(t, s.client.Create(t.Context(), service("s2")))
		},
		"Service, after a reconcile": func(t *testing.T, s *Standin) {
			require.NoError(t, s.client.Delete(t.Context(), service("s1")))
			s.reconcileOnce(t)
			ingress := object(GlobalIngressIPKind, "", "")
			require.True(t, apierrors.IsNotFound(s.client.Get(t.Context(), monA, ingress)))
			require.NoError(t, s.client.Create(t.Context(), service("s2")))
		},
		"ServiceExport": func(t *testing.T, s *Standin) {
			require.NoError(t, s.client.Delete(t.Context(), export("e1")))
			s.reconcileOnce(t)
			_, ok := s.GlobalIP(monA.Namespace, monA.Name)
			require.False(t, ok)
			require.NoError(t, s.client.Create(t.Context(), export("e2")))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTestStandin(t, Options{FreshAddresses: true}, export("e1"), service("s1"))
			s.reconcileOnce(t)
			recreate(t, s)
			s.reconcileOnce(t)
			require.Equal(t, "242.0.255.252", s.ingressIP(t))
			require.Equal(t, []string{"242.0.255.252"}, s.importIPs(t))
		})
	}
}

func TestSecondReconcileChangesNothing(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	before := get(t, s, monA, export(""))
	s.reconcileOnce(t)
	after := get(t, s, monA, export(""))
	require.Equal(t, before.ResourceVersion, after.ResourceVersion)
	require.Equal(t, "242.0.255.253", s.ingressIP(t))
}

func TestRestartKeepsTheAddresses(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	restarted := newTestStandin(t, Options{})
	restarted.client = s.client
	require.NoError(t, restarted.adoptAllocations(t.Context()))
	restarted.reconcileOnce(t)
	require.Equal(t, "242.0.255.253", restarted.ingressIP(t))
	drawn, err := restarted.pool.Draw()
	require.NoError(t, err)
	require.Equal(t, "242.0.255.252", drawn.String())
}

func (s *Standin) query(t *testing.T, network, name string, kind uint16) *dns.Msg {
	t.Helper()
	client := &dns.Client{Net: network, Timeout: process.HangTimeout}
	reply, _, err := client.ExchangeContext(t.Context(), new(dns.Msg).SetQuestion(name, kind), s.DNSAddr())
	require.NoError(t, err)
	return reply
}

func addressesIn(m *dns.Msg) []string {
	var all []string
	for _, rr := range m.Answer {
		all = append(all, rr.(*dns.A).A.String())
	}
	return all
}

func TestDNS(t *testing.T) {
	const name = "rook-ceph-mon-a.rook-ceph.svc.clusterset.local."
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)

	require.Equal(t, []string{"242.0.255.253"}, addressesIn(s.query(t, "udp", "east."+name, dns.TypeA)),
		"also if no pod is ready")
	require.Equal(t, []string{"242.0.255.253"}, addressesIn(s.query(t, "tcp", "EAST."+name, dns.TypeA)))
	require.Equal(t, dns.RcodeNameError, s.query(t, "udp", "north."+name, dns.TypeA).Rcode, "unknown cluster")
	require.Equal(t, dns.RcodeNameError, s.query(t, "udp", "x."+name[5:], dns.TypeA).Rcode, "unknown Service")
	noData := s.query(t, "udp", name, dns.TypeA)
	require.Equal(t, dns.RcodeSuccess, noData.Rcode)
	require.Empty(t, noData.Answer, "no pod is ready and no peer exports it")
	aaaa := s.query(t, "udp", "east."+name, dns.TypeAAAA)
	require.Equal(t, dns.RcodeSuccess, aaaa.Rcode)
	require.Empty(t, aaaa.Answer)

	peer, err := s.ExportAtPeer(monA.Namespace, monA.Name, "west")
	require.NoError(t, err)
	require.Equal(t, []string{peer.String()}, addressesIn(s.query(t, "udp", name, dns.TypeA)),
		"address of the peer, because no pod is ready")
	require.Equal(t, []string{peer.String()}, addressesIn(s.query(t, "udp", "west."+name, dns.TypeA)))

	require.NoError(t, s.client.Create(t.Context(), &discoveryv1.EndpointSlice{
		Namespace: monA.Namespace, Name: "backend",
		Labels: map[string]string{discoveryv1.LabelServiceName: monA.Name},
		Endpoints: []discoveryv1.Endpoint{
			{Addresses: []string{"10.244.0.3"}, Conditions: discoveryv1.EndpointConditions{Ready: new(true)}},
		},
	}))
	s.reconcileOnce(t)
	require.Equal(t, []string{"242.0.255.253"}, addressesIn(s.query(t, "udp", name, dns.TypeA)),
		"own address, because a pod is ready")
}

func TestDNSFaults(t *testing.T) {
	const name = "east.rook-ceph-mon-a.rook-ceph.svc.clusterset.local."
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	s.SetDNSFault(DNSServerFailure)
	require.Equal(t, dns.RcodeServerFailure, s.query(t, "udp", name, dns.TypeA).Rcode)
	s.SetDNSFault(DNSTruncated)
	require.True(t, s.query(t, "udp", name, dns.TypeA).Truncated)
	require.Equal(t, []string{"242.0.255.253"}, addressesIn(s.query(t, "tcp", name, dns.TypeA)))
	s.SetDNSFault(DNSSlow)
	started := time.Now()
	require.Equal(t, []string{"242.0.255.253"}, addressesIn(s.query(t, "udp", name, dns.TypeA)))
	require.GreaterOrEqual(t, time.Since(started), slowDelay)
	s.SetDNSFault(DNSLying)
	require.Equal(t, []string{"242.0.255.253"},
		addressesIn(s.query(t, "udp", "east.rook-ceph-mon-b.rook-ceph.svc.clusterset.local.", dns.TypeA)))
	s.SetDNSFault(DNSSilent)
	client := &dns.Client{Timeout: 50 * time.Millisecond}
	_, _, err := client.ExchangeContext(t.Context(), new(dns.Msg).SetQuestion(name, dns.TypeA), s.DNSAddr())
	require.Error(t, err)
}

func TestJoin(t *testing.T) {
	const name = "rook-ceph-mon-a.rook-ceph.svc.clusterset.local."
	east := newTestStandin(t, Options{}, export("e1"), service("s1"))
	west := newTestStandin(t, Options{ClusterID: "west"})
	require.Equal(t, dns.RcodeNameError, west.query(t, "udp", "east."+name, dns.TypeA).Rcode, "before Join")
	Join(east, west)
	require.Equal(t, dns.RcodeNameError, west.query(t, "udp", "east."+name, dns.TypeA).Rcode, "before the export")

	east.reconcileOnce(t)
	require.Equal(t, []string{"242.0.255.253"}, addressesIn(west.query(t, "udp", "east."+name, dns.TypeA)))
	require.Equal(t, []string{"242.0.255.253"}, addressesIn(west.query(t, "udp", name, dns.TypeA)),
		"without a cluster ID")
	require.Equal(t, dns.RcodeNameError, west.query(t, "udp", "west."+name, dns.TypeA).Rcode)
}
