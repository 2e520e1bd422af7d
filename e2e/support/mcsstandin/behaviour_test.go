package mcsstandin

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
)

const first, second = "242.0.255.253", "242.0.255.252"

func (s *Standin) externalIPs(t *testing.T) []string {
	t.Helper()
	key := types.NamespacedName{Namespace: monA.Namespace, Name: InternalServiceName(monA.Name)}
	return get(t, s, key, &corev1.Service{}).Spec.ExternalIPs
}

// addresses returns the addresses in the GlobalIngressIP, the internal Service and the ServiceImport.
func (s *Standin) addresses(t *testing.T) []string {
	t.Helper()
	return append(append([]string{s.ingressIP(t)}, s.externalIPs(t)...), s.importIPs(t)...)
}

func TestRecreatedExportsSwapTheirAddresses(t *testing.T) {
	monB := types.NamespacedName{Namespace: monA.Namespace, Name: "rook-ceph-mon-b"}
	exportB, serviceB := export("b"), service("b")
	exportB.Name, serviceB.Name = monB.Name, monB.Name
	s := newTestStandin(t, Options{}, export("a"), service("a"), exportB, serviceB)
	reconcileBoth := func(keys ...types.NamespacedName) {
		for _, key := range keys {
			_, err := s.Reconcile(t.Context(), reconcile.Request{NamespacedName: key})
			require.NoError(t, err)
		}
	}
	reconcileBoth(monA, monB)
	require.NoError(t, s.client.Delete(t.Context(), exportB))
	require.NoError(t, s.client.Delete(t.Context(), export("a")))
	reconcileBoth(monA, monB)
	require.NoError(t, s.client.Create(t.Context(), export("a2")))
	exportB.UID, exportB.ResourceVersion = "b2", ""
	require.NoError(t, s.client.Create(t.Context(), exportB))
	reconcileBoth(monB, monA)
	require.Equal(t, []string{second, second, second}, s.addresses(t), "the former address of mon b")
	globalIP, ok := s.GlobalIP(monB.Namespace, monB.Name)
	require.True(t, ok)
	require.Equal(t, first, globalIP.String())
}

func TestLighthouseKeepsTheOldAddressUntilItRestarts(t *testing.T) {
	for remembers, want := range map[bool][]string{true: {second, second, first}, false: {second, second, second}} {
		t.Run(fmt.Sprint(remembers), func(t *testing.T) {
			s := newTestStandin(t, Options{StaleImports: remembers}, export("e1"), service("s1"))
			s.reconcileOnce(t)
			s.Reallocate(monA.Namespace, monA.Name)
			s.reconcileOnce(t)
			s.reconcileOnce(t)
			require.Equal(t, want, s.addresses(t))
			s.RestartLighthouse(0)
			s.reconcileOnce(t)
			require.Equal(t, []string{second, second, second}, s.addresses(t))
		})
	}
}

func TestRestartOfGlobalnet(t *testing.T) {
	for name, c := range map[string]struct {
		release Release
		lost    bool
		want    string
	}{
		"without other changes":                 {V019, false, first},
		"with a deleted internal Service":       {V019, true, second},
		"with a deleted internal Service, 0.24": {V024, true, first},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTestStandin(t, Options{Release: c.release}, export("e1"), service("s1"))
			s.reconcileOnce(t)
			s.RestartGlobalnet(time.Hour)
			require.Positive(t, s.reconcileOnce(t).RequeueAfter)
			ingress := get(t, s, monA, object(GlobalIngressIPKind, "", ""))
			require.Empty(t, s.ingressIP(t))
			require.Equal(t, "ReserveAllocatedIPsFailed", reasonOf(ingress, "Allocated"))
			_, ok := s.GlobalIP(monA.Namespace, monA.Name)
			require.False(t, ok)
			require.Equal(t, []string{first}, s.importIPs(t), "Lighthouse keeps the address")
			require.Equal(t, "True", string(s.conditionOf(t, "Valid").Status))
			if c.lost {
				internal := object(corev1.SchemeGroupVersion.WithKind("Service"), monA.Namespace,
					InternalServiceName(monA.Name))
				require.NoError(t, s.remove(t.Context(), internal))
			}
			s.globalnetBack = time.Now()
			s.reconcileOnce(t)
			require.Equal(t, c.want, s.ingressIP(t))
			require.Equal(t, []string{c.want}, s.externalIPs(t))
		})
	}
}

func TestGlobalnetOnlyRewritesItsServiceAfterAnUpdateOfTheExportedOne(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	internal := internalServiceOf(monA)
	require.NoError(t, s.remove(t.Context(), internal))
	s.reconcileOnce(t)
	require.True(t, apierrors.IsNotFound(s.client.Get(t.Context(), client.ObjectKeyFromObject(internal), internal)))

	exported := get(t, s, monA, &corev1.Service{})
	exported.Annotations = map[string]string{"changed": "true"}
	require.NoError(t, s.client.Update(t.Context(), exported))
	s.reconcileOnce(t)
	require.Equal(t, []string{first, first, first}, s.addresses(t))
}

func TestGlobalnetOnlyReplacesADeletedGlobalIngressIPWhenItRestarts(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	ingress := object(GlobalIngressIPKind, monA.Namespace, monA.Name)
	require.NoError(t, s.remove(t.Context(), ingress))
	s.reconcileOnce(t)
	s.reconcileOnce(t)
	for _, o := range []client.Object{ingress, internalServiceOf(monA)} {
		require.True(t, apierrors.IsNotFound(s.client.Get(t.Context(), client.ObjectKeyFromObject(o), o)), o.GetName())
	}
	require.Equal(t, []string{first}, s.importIPs(t), "Lighthouse keeps the address")

	s.RestartGlobalnet(0)
	s.reconcileOnce(t)
	require.Equal(t, []string{first, first, first}, s.addresses(t))
}

func TestRestartOfLighthouse(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	s.RestartLighthouse(time.Hour)
	require.Positive(t, s.reconcileOnce(t).RequeueAfter)
	valid := s.conditionOf(t, "Valid")
	require.Equal(t, "False", string(valid.Status))
	require.Equal(t, "ServiceGlobalIPUnavailable", valid.Reason)
	require.Equal(t, []string{first, first, first}, s.addresses(t), "the addresses do not change")
	s.lighthouseBack = time.Now()
	s.reconcileOnce(t)
	require.Equal(t, "True", string(s.conditionOf(t, "Valid").Status))
}

func TestExhaustedPool(t *testing.T) {
	s := newTestStandin(t, Options{GlobalCIDR: netip.MustParsePrefix("242.0.0.0/28")}, export("e1"), service("s1"))
	var taken netip.Addr
	for range 14 - egressAddresses - 1 {
		var err error
		taken, err = s.pool.Draw()
		require.NoError(t, err)
	}
	require.Positive(t, s.reconcileOnce(t).RequeueAfter)
	valid := s.conditionOf(t, "Valid")
	require.Equal(t, "IPPoolAllocationFailed", valid.Reason)
	require.Equal(t, "Unable to obtain global IP: Error allocating a global IP from the pool: "+
		"insufficient IPs available for allocation", valid.Message)
	ingress := get(t, s, monA, object(GlobalIngressIPKind, "", ""))
	require.Equal(t, "IPPoolAllocationFailed", reasonOf(ingress, "Allocated"))
	s.pool.Free(taken)
	s.reconcileOnce(t)
	require.Equal(t, taken.String(), s.ingressIP(t))
}

func TestServiceTypeIsChanged(t *testing.T) {
	s := newTestStandin(t, Options{}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	changed := get(t, s, monA, service(""))
	changed.Spec.Type = corev1.ServiceTypeNodePort
	require.NoError(t, s.client.Update(t.Context(), changed))
	s.reconcileOnce(t)
	require.Equal(t, "UnsupportedServiceType", s.conditionOf(t, "Valid").Reason)
	require.Equal(t, "NoServiceImport", s.conditionOf(t, "Ready").Reason)
	require.Equal(t, first, s.ingressIP(t))
	require.Equal(t, []string{first}, s.externalIPs(t))
	imported := &mcsv1alpha1.ServiceImport{}
	require.True(t, apierrors.IsNotFound(s.client.Get(t.Context(), importKey, imported)))
	list := &discoveryv1.EndpointSliceList{}
	require.NoError(t, s.client.List(t.Context(), list))
	require.Empty(t, list.Items)
	require.Equal(t, dns.RcodeNameError,
		s.query(t, "udp", "east.rook-ceph-mon-a.rook-ceph.svc.clusterset.local.", dns.TypeA).Rcode)

	changed.Spec.Type = corev1.ServiceTypeClusterIP
	require.NoError(t, s.client.Update(t.Context(), changed))
	s.reconcileOnce(t)
	require.Equal(t, []string{first, first, first}, s.addresses(t))
	require.Equal(t, "True", string(s.conditionOf(t, "Ready").Status))
}

func TestHeadlessService(t *testing.T) {
	headless := service("s1")
	headless.Spec.ClusterIP = corev1.ClusterIPNone
	s := newTestStandin(t, Options{}, export("e1"), headless)
	s.reconcileOnce(t)
	require.Equal(t, "True", string(s.conditionOf(t, "Valid").Status))
	require.True(t, apierrors.IsNotFound(s.client.Get(t.Context(), monA, object(GlobalIngressIPKind, "", ""))))
	imported := get(t, s, importKey, &mcsv1alpha1.ServiceImport{})
	require.Equal(t, mcsv1alpha1.Headless, imported.Spec.Type)
	require.Empty(t, imported.Spec.IPs)
}
