package manifests_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/process"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

const (
	loadBalancerPolicy = "rook-clusterset-load-balancers"
	addressKey         = "rook-clusterset.io/address"
	cidrKey            = "rook-clusterset.io/cidr"
	requestKey         = "metallb.io/loadBalancerIPs"
	routedClass        = "rook-clusterset.io/routed"
	// allowed is the expected denial of a write that the policy allows.
	allowed = ""
)

var (
	loadBalancerRanges = []string{"10.200.0.0/16", "fd00:200::/48"}
	fallbackRanges     = install.Fallback{CIDRs: []string{"242.0.0.0/16"}}
)

// change changes a Service of a test case.
type change func(*corev1.Service)

// write is a write of the manager, as a dry run. An admin creates the Service before, if the write needs it.
type write func(t *testing.T, manager, admin client.Client) error

// writeCase has a part of the message with which the policy denies the write, or allowed.
type writeCase struct {
	write  write
	denial string
}

// daemonService returns the routed Service of a daemon such as osd-0, in the namespace ranged.
func daemonService(daemon string, changes []change) *corev1.Service {
	kind, id, _ := strings.Cut(daemon, "-")
	s := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "ranged", Name: "rook-clusterset-" + daemon, Labels: v1alpha1.ManagedLabels(),
			Annotations: map[string]string{addressKey: "10.200.1.32", cidrKey: "10.200.1.0/24"},
		},
		Spec: corev1.ServiceSpec{
			Type: corev1.ServiceTypeLoadBalancer, LoadBalancerClass: new(routedClass),
			AllocateLoadBalancerNodePorts: new(false),
			Selector:                      map[string]string{"app": "rook-ceph-" + kind, kind: id},
		},
	}
	s.Labels["app"] = "rook-clusterset-export"
	ports(6800, 6801)(s)
	switch kind {
	case "mon":
		ports(3300, 6789)(s)
		maps.Copy(s.Spec.Selector,
			map[string]string{"ceph_daemon_id": id, "mon_cluster": "ranged", "rook_cluster": "ranged"})
		s.Spec.PublishNotReadyAddresses = true
	case "osd":
		s.Spec.Selector = map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": id}
		s.Spec.PublishNotReadyAddresses = true
	}
	all(changes...)(s)
	return s
}

func all(changes ...change) change {
	return func(s *corev1.Service) {
		for _, c := range changes {
			c(s)
		}
	}
}

func in(namespace string) change { return func(s *corev1.Service) { s.Namespace = namespace } }

func at(address string) change { return annotated(addressKey, address) }

func annotated(key, value string) change {
	return func(s *corev1.Service) { s.Annotations[key] = value }
}

func notAnnotated(key string) change { return func(s *corev1.Service) { delete(s.Annotations, key) } }

func labelled(key, value string) change { return func(s *corev1.Service) { s.Labels[key] = value } }

func class(name string) change { return func(s *corev1.Service) { s.Spec.LoadBalancerClass = &name } }

func sources(ranges ...string) change {
	return func(s *corev1.Service) { s.Spec.LoadBalancerSourceRanges = ranges }
}

func requesting(address string) change {
	return func(s *corev1.Service) { s.Spec.LoadBalancerIP = address }
}

func ports(numbers ...int32) change {
	return func(s *corev1.Service) {
		s.Spec.Ports = nil
		for _, n := range numbers {
			s.Spec.Ports = append(s.Spec.Ports, corev1.ServicePort{Name: fmt.Sprint("port-", n), Port: n})
		}
	}
}

func allocating(nodePorts bool) change {
	return func(s *corev1.Service) { s.Spec.AllocateLoadBalancerNodePorts = &nodePorts }
}

func ingress(entries ...corev1.LoadBalancerIngress) change {
	return func(s *corev1.Service) { s.Status.LoadBalancer.Ingress = entries }
}

func vip(address string) corev1.LoadBalancerIngress {
	return corev1.LoadBalancerIngress{IP: address, IPMode: new(corev1.LoadBalancerIPModeVIP)}
}

func served(s *corev1.Service) { ingress(vip(s.Annotations[addressKey]))(s) }

func asFallback(s *corev1.Service) {
	all(labelled("app", "rook-clusterset-fallback"), at("242.0.0.9"), notAnnotated(cidrKey))(s)
}

func defaultClass(s *corev1.Service) { s.Spec.LoadBalancerClass = nil }

func local(s *corev1.Service) {
	s.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyLocal
}

func ipv6(s *corev1.Service) { s.Spec.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol} }

func finalized(s *corev1.Service) { s.Finalizers = []string{"example.com/cleanup"} }

func unchanged(*corev1.Service) {}

var (
	unmanaged = labelled(v1alpha1.ManagedLabel, "false")
	relabel   = labelled("team", "storage")
)

func create(daemon string, changes ...change) write {
	return func(t *testing.T, manager, _ client.Client) error {
		t.Helper()
		return manager.Create(t.Context(), daemonService(daemon, changes), client.DryRunAll)
	}
}

// existing creates a Service until the end of the test.
func existing(t *testing.T, admin client.Client, daemon string, before change) *corev1.Service {
	t.Helper()
	s := daemonService(daemon, []change{before})
	require.NoError(t, admin.Create(t.Context(), s))
	stored := s.DeepCopy()
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		released := stored.DeepCopy()
		released.Finalizers = nil
		require.NoError(t, admin.Patch(ctx, released, client.MergeFrom(stored)))
		require.NoError(t, admin.Delete(ctx, released))
	})
	return s
}

func update(before change, changes ...change) write {
	return func(t *testing.T, manager, admin client.Client) error {
		t.Helper()
		s := existing(t, admin, "osd-0", before)
		patch := client.MergeFrom(s.DeepCopy())
		all(changes...)(s)
		return manager.Patch(t.Context(), s, patch, client.DryRunAll)
	}
}

func setStatus(daemon string, before change, changes ...change) write {
	return func(t *testing.T, manager, admin client.Client) error {
		t.Helper()
		s := existing(t, admin, daemon, before)
		patch := client.MergeFrom(s.DeepCopy())
		all(changes...)(s)
		return manager.Status().Patch(t.Context(), s, patch, client.DryRunAll)
	}
}

func remove(before change) write {
	return func(t *testing.T, manager, admin client.Client) error {
		t.Helper()
		return manager.Delete(t.Context(), existing(t, admin, "osd-0", before), client.DryRunAll)
	}
}

func createNamespaces(t *testing.T, admin client.Client) {
	t.Helper()
	enabled := map[string]string{v1alpha1.EnabledLabel: "true"}
	ranged := map[string]string{cidrKey: "10.200.1.0/24"}
	for _, meta := range []metav1.ObjectMeta{
		{Name: "ranged", Annotations: ranged, Labels: map[string]string{
			v1alpha1.EnabledLabel: "true", v1alpha1.CephFSLabel: "true", v1alpha1.MgrLabel: "true",
		}},
		{Name: "only-rbd", Labels: enabled, Annotations: ranged},
		{Name: "ranged-but-disabled", Annotations: ranged},
		{Name: "no-range", Labels: enabled},
		{Name: "other-range", Labels: enabled, Annotations: map[string]string{cidrKey: "10.200.2.0/24"}},
		{Name: "foreign-range", Labels: enabled, Annotations: map[string]string{cidrKey: "10.201.1.0/24"}},
		// The policy for Namespaces does not find this mistake.
		{Name: "malformed-range", Labels: enabled, Annotations: map[string]string{cidrKey: "fd00:200:1/64"}},
		{Name: "ipv6", Labels: enabled, Annotations: map[string]string{cidrKey: "fd00:200:0:1::/120"}},
		{Name: "restricted", Labels: enabled, Annotations: map[string]string{
			cidrKey: "10.200.1.0/24", "rook-clusterset.io/source-ranges": "10.1.0.0/16, 192.0.2.0/24,FD00:1::/64",
		}},
		{Name: "pooled", Labels: enabled, Annotations: map[string]string{
			cidrKey: "10.200.1.0/24",
			v1alpha1.ServiceAnnotationsAnnotation: `{"example.com/json": "{\"inner\": \"a\"}",
				"example.com/pool": "ceph", "` + requestKey + `": "10.200.1.33"}`,
		}},
	} {
		require.NoError(t, client.IgnoreAlreadyExists(admin.Create(t.Context(), &corev1.Namespace{ObjectMeta: meta})))
	}
}

// enforce replaces the policy by that of the settings. It adds a rule that denies one name with a message of its own,
// to see when the API server enforces the new policy.
func enforce(t *testing.T, manager, admin client.Client, settings install.Settings) {
	t.Helper()
	ctx := t.Context()
	manifest, err := settings.Manifest()
	require.NoError(t, err)
	policy := &admissionregistrationv1.ValidatingAdmissionPolicy{}
	require.NoError(t, admin.Get(ctx, client.ObjectKey{Name: loadBalancerPolicy}, policy))
	for _, object := range manifests.Decoded(t, manifest) {
		if p, ok := object.(*admissionregistrationv1.ValidatingAdmissionPolicy); ok && p.Name == policy.Name {
			policy.Spec = p.Spec
		}
	}
	marker := admissionregistrationv1.Validation{
		Expression: "request.name != 'rook-clusterset-mon-marker'",
		Message:    "after version " + policy.ResourceVersion + ".",
	}
	policy.Spec.Validations = slices.Insert(policy.Spec.Validations, 0, marker)
	err = admin.Update(ctx, policy)
	if hasRanges := len(settings.Flags()) > 0; hasRanges && predatesCIDRFunctions(t) {
		require.ErrorContains(t, err, "undeclared reference to 'cidr'")
		t.Skip("ranges need Kubernetes 1.31")
	}
	require.NoError(t, err)
	require.Eventually(t, func() bool {
		err := manager.Create(ctx, daemonService("mon-marker", nil), client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), marker.Message)
	}, process.HangTimeout, 50*time.Millisecond, "the policy is enforced")
}

func predatesCIDRFunctions(t *testing.T) bool {
	t.Helper()
	config, _ := manifests.APIServer(t)
	server, err := discovery.NewDiscoveryClientForConfigOrDie(config).ServerVersion()
	require.NoError(t, err)
	return server.Minor == "30"
}

func runWrites(t *testing.T, settings install.Settings, cases map[string]writeCase) {
	t.Helper()
	manager, admin := manifests.WithPolicies(t)
	createNamespaces(t, admin)
	enforce(t, manager, admin, settings)
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			err := c.write(t, manager, admin)
			if c.denial == allowed {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, "ValidatingAdmissionPolicy '"+loadBalancerPolicy+"'")
			require.ErrorContains(t, err, c.denial)
		})
	}
}

func TestLoadBalancerPolicyByDefault(t *testing.T) {
	runWrites(t, install.Settings{}, map[string]writeCase{
		"create a Service":                         {create("osd-0"), "loadBalancer.cidrs"},
		"create a fallback Service":                {create("osd-0", asFallback), "fallback.cidrs"},
		"change a Service":                         {update(unchanged, relabel), "loadBalancer.cidrs"},
		"write the status":                         {setStatus("osd-0", unchanged, served), "loadBalancer.cidrs"},
		"write the status of a fallback Service":   {setStatus("osd-0", asFallback, served), "fallback.cidrs"},
		"delete a Service":                         {remove(unchanged), allowed},
		"delete a fallback Service":                {remove(asFallback), allowed},
		"delete a Service in a disabled namespace": {remove(in("ranged-but-disabled")), allowed},
		"delete a Service that is not managed":     {remove(unmanaged), "with the labels"},
		"delete a Service of another app":          {remove(labelled("app", "other")), "with the labels"},
	})
}

func TestLoadBalancerPolicyForRoutedServices(t *testing.T) {
	const (
		ofNamespace = "annotation rook-clusterset.io/cidr"
		disabled    = "in enabled namespaces"
		immutable   = "may not change the address, the label app or the class"
		selector    = "must select exactly this daemon"
		cephPorts   = "may only have TCP ports"
		otherField  = "other fields that a daemon does not need"
		sourceRule  = "annotation rook-clusterset.io/source-ranges"
		owners      = "finalizers and owners"
	)
	restricted := all(in("restricted"), sources("192.0.2.0/24", "fd00:1::/64", "10.1.0.0/16"))
	runWrites(t, install.Settings{LoadBalancer: install.LoadBalancer{CIDRs: loadBalancerRanges}}, map[string]writeCase{
		"a mon":                    {create("mon-a"), allowed},
		"an OSD":                   {create("osd-0"), allowed},
		"an MDS":                   {create("mds-my-fs-a"), allowed},
		"a mgr":                    {create("mgr-a"), allowed},
		"an OSD with other ports":  {create("osd-0", ports(6800, 6801, 7000, 7001)), allowed},
		"an IPv6 address":          {create("osd-0", in("ipv6"), at("fd00:200:0:1::20"), ipv6), allowed},
		"the source ranges":        {create("osd-0", restricted), allowed},
		"new metadata":             {update(unchanged, relabel, annotated(cidrKey, "10.200.0.0/23")), allowed},
		"new source ranges":        {update(in("restricted"), restricted), allowed},
		"a finalizer that stays":   {update(finalized, relabel), allowed},
		"a port of another client": {update(ports(80), relabel), allowed},
		"no more node ports":       {update(allocating(true), allocating(false)), allowed},
		"deletion without a range": {remove(in("no-range")), allowed},

		"a gateway":        {create("rgw-a"), "Services of mons, OSDs, MDS daemons and mgrs"},
		"no label managed": {create("osd-0", unmanaged), "with the labels"},
		"another app":      {create("osd-0", labelled("app", "other")), "with the labels"},
		"the Service of another owner": {
			update(unmanaged, labelled(v1alpha1.ManagedLabel, "true")), "with the labels",
		},
		"a disabled namespace":           {create("osd-0", in("ranged-but-disabled")), disabled},
		"an MDS without its label":       {create("mds-my-fs-a", in("only-rbd")), disabled},
		"a mgr without its label":        {create("mgr-a", in("only-rbd")), disabled},
		"a namespace without a range":    {create("osd-0", in("no-range")), ofNamespace},
		"a malformed range":              {create("osd-0", in("malformed-range")), allowed},
		"the range of another namespace": {create("osd-0", at("10.200.2.32")), ofNamespace},
		"IPv6 outside of the range":      {create("osd-0", in("ipv6"), at("fd00:200:0:2::20"), ipv6), ofNamespace},
		"a change after the range":       {update(in("other-range"), relabel), ofNamespace},
		"a range that is not allowed": {
			create("osd-0", in("foreign-range"), at("10.201.1.32")), "loadBalancer.cidrs",
		},
		"no address":            {create("osd-0", notAnnotated(addressKey)), "loadBalancer.cidrs"},
		"a name as the address": {create("osd-0", at("example.com")), "inLoadBalancerRanges"},
		"a fallback Service":    {create("osd-0", asFallback, at("10.200.1.32")), "fallback.cidrs"},
		"a new address":         {update(unchanged, at("10.200.1.33")), immutable},
		"a new app":             {update(unchanged, labelled("app", "rook-clusterset-fallback")), immutable},
		"a new type, which drops the class": {update(unchanged, func(s *corev1.Service) {
			s.Spec.Type = corev1.ServiceTypeClusterIP
		}), immutable},
		"another class":     {create("osd-0", class("example.com/other")), "and the class"},
		"the default class": {create("osd-0", defaultClass), "and the class"},
		"another OSD": {
			create("osd-0", func(s *corev1.Service) { s.Spec.Selector["ceph-osd-id"] = "1" }), selector,
		},
		"all mons": {
			create("mon-a", func(s *corev1.Service) { delete(s.Spec.Selector, "mon") }), selector,
		},
		"no selector":           {create("mgr-a", func(s *corev1.Service) { s.Spec.Selector = nil }), selector},
		"a mon with port 6800":  {create("mon-a", ports(3300, 6800)), cephPorts},
		"the dashboard":         {create("mgr-a", ports(6800, 8443)), cephPorts},
		"an OSD with port 1023": {create("osd-0", ports(1023)), cephPorts},
		"UDP": {
			create("osd-0", func(s *corev1.Service) { s.Spec.Ports[0].Protocol = corev1.ProtocolUDP }), cephPorts,
		},
		"another target port": {
			create("osd-0", func(s *corev1.Service) { s.Spec.Ports[0].TargetPort = intstr.FromInt32(6802) }), cephPorts,
		},
		"a later port":         {update(unchanged, ports(6800, 6801, 80)), cephPorts},
		"allocated node ports": {create("osd-0", allocating(true)), "node ports"},
		"a named node port": {
			create("osd-0", func(s *corev1.Service) { s.Spec.Ports[0].NodePort = 30001 }), "node ports",
		},
		"the policy Local": {create("osd-0", local), "externalTrafficPolicy Local"},
		"no source ranges": {create("osd-0", in("restricted")), sourceRule},
		"one more source range": {
			update(restricted, sources("192.0.2.0/24", "fd00:1::/64", "10.1.0.0/16", "10.2.0.0/16")), sourceRule,
		},
		"one source range less":          {update(restricted, sources("192.0.2.0/24", "fd00:1::/64")), sourceRule},
		"source ranges that are not set": {update(unchanged, sources("192.0.2.0/24")), sourceRule},
		// The annotation can be misspelled. A new mon then gets the ranges of the other mons.
		"a new Service with the last good source ranges": {create("osd-0", sources("192.0.2.0/24")), allowed},
		"an external IP": {
			create("osd-0", func(s *corev1.Service) { s.Spec.ExternalIPs = []string{"10.200.1.32"} }), otherField,
		},
		"a loadBalancerIP": {create("osd-0", requesting("10.200.1.32")), otherField},
		"session affinity": {
			create("osd-0", func(s *corev1.Service) { s.Spec.SessionAffinity = corev1.ServiceAffinityClientIP }),
			otherField,
		},
		"internalTrafficPolicy Local": {create("osd-0", func(s *corev1.Service) {
			s.Spec.InternalTrafficPolicy = new(corev1.ServiceInternalTrafficPolicyLocal)
		}), otherField},
		"both IP families": {create("osd-0", func(s *corev1.Service) {
			s.Spec.IPFamilyPolicy = new(corev1.IPFamilyPolicyRequireDualStack)
		}), otherField},

		"another IP family":   {create("osd-0", ipv6), "IP family of its address"},
		"a finalizer":         {create("osd-0", finalized), owners},
		"a removed finalizer": {update(finalized, func(s *corev1.Service) { s.Finalizers = nil }), owners},
		"an owner": {create("osd-0", func(s *corev1.Service) {
			s.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "a", UID: "1"}}
		}), owners},
	})
}

func TestLoadBalancerPolicyForTheStatus(t *testing.T) {
	const (
		onlyAddress = "only its address with ipMode VIP"
		metadata    = "labels, annotations or conditions"
	)
	osd := func(before change, changes ...change) write { return setStatus("osd-0", before, changes...) }
	proxy := corev1.LoadBalancerIngress{IP: "10.200.1.32", IPMode: new(corev1.LoadBalancerIPModeProxy)}
	withName := vip("10.200.1.32")
	withName.Hostname = "example.com"
	settings := install.Settings{
		LoadBalancer: install.LoadBalancer{CIDRs: loadBalancerRanges}, Fallback: fallbackRanges,
	}
	runWrites(t, settings, map[string]writeCase{
		"the address":                    {osd(unchanged, served), allowed},
		"an IPv6 address":                {osd(all(in("ipv6"), at("fd00:200:0:1::20"), ipv6), served), allowed},
		"the address of a fallback":      {osd(asFallback, served), allowed},
		"after the range was removed":    {osd(in("no-range"), served), "of the namespace"},
		"after the range was changed":    {osd(in("other-range"), served), "of the namespace"},
		"after the range was malformed":  {osd(in("malformed-range"), served), allowed},
		"after the source ranges change": {osd(in("restricted"), served), "source ranges"},
		"another selector": {
			osd(func(s *corev1.Service) { s.Spec.Selector = map[string]string{"app": "web"} }, served),
			"exactly this daemon",
		},
		"another port":              {osd(func(s *corev1.Service) { s.Spec.Ports[0].Port = 443 }, served), "TCP ports"},
		"after CephFS was disabled": {setStatus("mds-my-fs-a", in("only-rbd"), served), allowed},

		"another Service": {
			osd(func(s *corev1.Service) { s.Name = "rook-ceph-osd-0" }, served), "the status of no other Service",
		},
		"a Service that is not managed":   {osd(unmanaged, served), "with the labels"},
		"a disabled namespace":            {osd(in("ranged-but-disabled"), served), "in enabled namespaces"},
		"an address that is not allowed":  {osd(at("10.201.1.32"), served), "loadBalancer.cidrs"},
		"an export in the fallback range": {osd(at("242.0.0.9"), served), "loadBalancer.cidrs"},
		"a fallback outside of its range": {osd(all(asFallback, at("10.200.1.32")), served), "fallback.cidrs"},
		"a delegated Service":             {osd(defaultClass, served), onlyAddress},
		"another address":                 {osd(unchanged, ingress(vip("10.200.1.33"))), onlyAddress},
		"a second address": {
			osd(unchanged, ingress(vip("10.200.1.32"), vip("10.200.1.33"))), onlyAddress,
		},
		"ipMode Proxy":             {osd(unchanged, ingress(proxy)), onlyAddress},
		"a host name":              {osd(unchanged, ingress(withName)), onlyAddress},
		"no address":               {osd(unchanged, ingress()), onlyAddress},
		"a new address annotation": {osd(unchanged, at("10.200.1.33"), served), "may not change the address"},
		"a label":                  {osd(unchanged, served, relabel), metadata},
		"an annotation":            {osd(unchanged, served, annotated("a", "b")), metadata},
		"a finalizer":              {osd(unchanged, served, finalized), "finalizers and owners"},
		"a condition": {osd(unchanged, served, func(s *corev1.Service) {
			s.Status.Conditions = []metav1.Condition{
				{Type: "Ready", Status: metav1.ConditionTrue, Reason: "Test", LastTransitionTime: metav1.Now()},
			}
		}), metadata},
	})
}

func TestLoadBalancerPolicyForFallbackServices(t *testing.T) {
	const cause = "rook-clusterset.io/cause"
	runWrites(t, install.Settings{Fallback: fallbackRanges}, map[string]writeCase{
		"a mon":                          {create("mon-a", asFallback), allowed},
		"a namespace without a range":    {create("osd-0", asFallback, in("no-range")), allowed},
		"a namespace with source ranges": {create("osd-0", asFallback, in("restricted")), allowed},
		"a removed cause": {
			update(all(asFallback, annotated(cause, "address_not_served")), notAnnotated(cause)), allowed,
		},
		"the status": {setStatus("osd-0", asFallback, served), allowed},

		"an export":            {create("osd-0"), "loadBalancer.cidrs"},
		"another range":        {create("osd-0", asFallback, at("242.1.0.9")), "fallback.cidrs"},
		"a disabled namespace": {create("osd-0", asFallback, in("ranged-but-disabled")), "in enabled namespaces"},
		"a new address":        {update(asFallback, at("242.0.0.10")), "may not change the address"},
		"the default class":    {create("osd-0", asFallback, defaultClass), "and the class"},
		"source ranges":        {create("osd-0", asFallback, sources("192.0.2.0/24")), "a fallback Service has none"},
		"the policy Local":     {create("osd-0", asFallback, local), "externalTrafficPolicy Local"},
	})
}

func TestLoadBalancerPolicyWithAnAnnotationAsTheRequest(t *testing.T) {
	const (
		noRequest  = "must request its address"
		keeps      = "may not change or remove the request"
		additional = "rook-clusterset.io/service-annotations"
		internal   = "example.com/internal"
	)
	delegated := all(class("example.com/balancer"), annotated(requestKey, "10.200.1.32"), annotated(internal, "true"))
	earlier := all(defaultClass, annotated("example.com/ip", "10.200.1.32"))
	settings := install.Settings{Fallback: fallbackRanges, LoadBalancer: install.LoadBalancer{
		CIDRs: loadBalancerRanges, Mode: "delegated", Class: "example.com/balancer", ExternalTrafficPolicy: "Local",
		Annotations: map[string]string{requestKey: "{ip}", internal: "true"},
	}}
	osd := func(changes ...change) write { return create("osd-0", delegated, all(changes...)) }
	runWrites(t, settings, map[string]writeCase{
		"the request":                    {osd(), allowed},
		"the policy Local":               {osd(local), allowed},
		"an annotation of the namespace": {osd(in("pooled"), annotated("example.com/pool", "ceph")), allowed},
		"an annotation of the load balancer": {
			update(all(delegated, annotated("example.com/by", "a")), relabel), allowed,
		},
		"a Service of earlier settings": {update(earlier, relabel), allowed},
		"a repaired request": {
			update(all(delegated, annotated(requestKey, "10.200.1.33")), delegated), allowed,
		},
		"the request of new settings": {
			update(all(class("example.com/balancer"), requesting("10.200.1.32")), delegated, requesting("")), allowed,
		},
		"a Service of the routed mode": {update(unchanged, relabel), allowed},
		"a fallback Service":           {create("osd-0", asFallback), allowed},

		"a new routed Service":          {create("osd-0"), "and the class"},
		"the default class":             {osd(defaultClass), "and the class"},
		"a delegated fallback Service":  {osd(asFallback, annotated(requestKey, "242.0.0.9")), "and the class"},
		"a fallback Service with Local": {create("osd-0", asFallback, local), "externalTrafficPolicy Local"},
		"no request":                    {osd(notAnnotated(requestKey)), noRequest},
		"a request for another address": {osd(annotated(requestKey, "10.200.1.33")), noRequest},
		"a public load balancer":        {osd(annotated(internal, "false")), noRequest},
		"another loadBalancerIP":        {osd(requesting("10.200.1.33")), "another loadBalancerIP"},
		"a changed request":             {update(delegated, annotated(requestKey, "10.200.1.33")), keeps},
		"a removed request":             {update(delegated, notAnnotated(requestKey)), keeps},
		"a removed annotation":          {update(delegated, notAnnotated(internal)), keeps},
		"a removed earlier request":     {update(earlier, notAnnotated("example.com/ip")), keeps},
		"the request of another class": {
			update(earlier, notAnnotated("example.com/ip"), delegated, defaultClass), keeps,
		},
		"another annotation":       {osd(annotated("example.com/pool", "ceph")), additional},
		"a later annotation":       {update(delegated, annotated("example.com/pool", "ceph")), additional},
		"a value of the namespace": {osd(in("pooled"), annotated("ceph", "a")), additional},
		"a key inside of a value":  {osd(in("pooled"), annotated("inner", "a")), additional},
		"a request of the namespace": {
			update(all(earlier, in("pooled")), annotated(requestKey, "10.200.1.33")), additional,
		},
		"the status": {setStatus("osd-0", delegated, served), "status of a routed Service"},
	})
}

func TestLoadBalancerPolicyWithLoadBalancerIPAsTheRequest(t *testing.T) {
	delegated := all(defaultClass, requesting("10.200.1.32"))
	settings := install.Settings{LoadBalancer: install.LoadBalancer{CIDRs: loadBalancerRanges, Mode: "delegated"}}
	runWrites(t, settings, map[string]writeCase{
		"the request":                {create("osd-0", delegated), allowed},
		"Local of earlier settings":  {update(all(delegated, local), relabel), allowed},
		"Local without that setting": {create("osd-0", delegated, local), "externalTrafficPolicy Local"},
		"no request":                 {create("osd-0", defaultClass), "must request its address"},
		"a changed request":          {update(delegated, requesting("10.200.1.33")), "another loadBalancerIP"},
		"a removed request":          {update(delegated, requesting("")), "may not change or remove the request"},
		"a class":                    {create("osd-0", delegated, class("example.com/other")), "and the class"},
		"the type ClusterIP": {create("osd-0", delegated, func(s *corev1.Service) {
			s.Spec.Type, s.Spec.AllocateLoadBalancerNodePorts = corev1.ServiceTypeClusterIP, nil
		}), "must have the type LoadBalancer"},
	})
}

func TestEventsMayBeAboutLoadBalancerServices(t *testing.T) {
	manager, _ := manifests.WithPolicies(t)
	about := func(name string) error {
		e := manifests.Event("rook-ceph", reason.Exported)
		e.Regarding.Kind, e.Regarding.Name = "Service", name
		return manager.Create(t.Context(), e, client.DryRunAll)
	}
	require.NoError(t, about("rook-clusterset-osd-0"))
	require.ErrorContains(t, about("rook-ceph-mon-a"), "may only write its own events")
}
