package manifests_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

const servicesPolicy = "rook-clusterset-services"

// Parts of the messages of that policy.
const (
	allowed     = ""
	externalIPs = "may not give a Service external IPs"
	outside     = "may only serve addresses in the ranges"
)

func clusterIPService(external ...string) *corev1.Service {
	return &corev1.Service{
		Namespace: "rook-ceph", Name: "rook-clusterset-osd-0",
		Spec: corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 6800}}, ExternalIPs: external},
	}
}

// balancer returns a LoadBalancer Service with the address in its annotation, and with spec.loadBalancerIP.
func balancer(address, loadBalancerIP string) *corev1.Service {
	s := clusterIPService()
	s.Spec.Type, s.Spec.AllocateLoadBalancerNodePorts = corev1.ServiceTypeLoadBalancer, new(false)
	s.Spec.LoadBalancerIP, s.Spec.LoadBalancerClass = loadBalancerIP, new(v1alpha1.RoutedClass)
	if address != "" {
		s.Annotations = map[string]string{v1alpha1.AddressAnnotation: address}
	}
	return s
}

// write is a write of a user, as a dry run. An admin stores the Service before, if the write needs it.
type write func(t *testing.T, user, admin client.Client) error

func create(s *corev1.Service) write {
	return func(t *testing.T, user, _ client.Client) error {
		return user.Create(t.Context(), s.DeepCopy(), client.DryRunAll)
	}
}

func store(t *testing.T, admin client.Client, s *corev1.Service) *corev1.Service {
	t.Helper()
	stored := s.DeepCopy()
	require.NoError(t, admin.Create(t.Context(), stored))
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), stored)) })
	return stored
}

func patch(before, after *corev1.Service) write {
	return func(t *testing.T, user, admin client.Client) error {
		store(t, admin, before)
		return user.Patch(t.Context(), after.DeepCopy(), client.MergeFrom(before), client.DryRunAll)
	}
}

// serve writes the addresses to the status of a Service that asks for an address.
func serve(asked string, addresses ...string) write {
	return func(t *testing.T, user, admin client.Client) error {
		stored := store(t, admin, balancer(asked, ""))
		served := stored.DeepCopy()
		status := &served.Status.LoadBalancer
		for _, address := range addresses {
			status.Ingress = append(status.Ingress, corev1.LoadBalancerIngress{IP: address})
		}
		return user.Status().Patch(t.Context(), served, client.MergeFrom(stored), client.DryRunAll)
	}
}

// enforce replaces the policy with that of the settings, and waits until the API server uses it.
func enforce(ctx context.Context, t *testing.T, manager, admin client.Client, settings install.Settings) {
	t.Helper()
	manifest, err := settings.Manifest()
	require.NoError(t, err)
	// The mark tells this version of the policy from the one before.
	mark := time.Now().Format(time.RFC3339Nano)
	for _, object := range manifests.Decoded(t, manifest) {
		wanted, isPolicy := object.(*admissionregistrationv1.ValidatingAdmissionPolicy)
		if isPolicy && wanted.Name == servicesPolicy {
			policy := &admissionregistrationv1.ValidatingAdmissionPolicy{}
			require.NoError(t, admin.Get(ctx, client.ObjectKeyFromObject(wanted), policy))
			policy.Spec = wanted.Spec
			policy.Spec.Validations[0].Message += mark
			require.NoError(t, admin.Update(ctx, policy))
		}
	}
	require.Eventually(t, func() bool {
		err := manager.Create(ctx, clusterIPService("192.0.2.1"), client.DryRunAll)
		return err != nil && strings.Contains(err.Error(), mark)
	}, process.HangTimeout, 50*time.Millisecond, "the policy is enforced")
}

// allowStatus lets the manager write the status of Services in any installation, so that only the policy limits it.
func allowStatus(t *testing.T, admin client.Client) {
	t.Helper()
	meta := metav1.ObjectMeta{Namespace: "rook-ceph", Name: "status"}
	for _, object := range []client.Object{
		&rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{
			{APIGroups: []string{""}, Resources: []string{"services/status"}, Verbs: []string{"patch"}},
		}},
		&rbacv1.RoleBinding{
			ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: meta.Name},
			Subjects: []rbacv1.Subject{
				{Kind: rbacv1.ServiceAccountKind, Namespace: v1alpha1.Name, Name: v1alpha1.Name},
			},
		},
	} {
		require.NoError(t, admin.Create(t.Context(), object))
		t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), object)) })
	}
}

func TestPolicyLimitsTheAddressesOfOurServices(t *testing.T) {
	config, admin := manifests.APIServer(t)
	manager := manifests.ManagerClient(t, config)
	allowStatus(t, admin)
	t.Cleanup(func() { enforce(context.WithoutCancel(t.Context()), t, manager, admin, install.Settings{}) })
	const routed, routedIPv6, global, foreign = "10.200.1.1", "fd00:200::1", "242.0.0.1", "192.0.2.1"
	ranges := install.Range{CIDRs: []string{"10.200.0.0/16", "fd00:200::/48"}}
	fallback := install.Fallback{CIDRs: []string{"242.0.0.0/16"}}
	labelled := clusterIPService(foreign)
	labelled.Labels = v1alpha1.ManagedLabels()
	for name, s := range map[string]struct {
		settings install.Settings
		// These are the denials of an address in the range provider's ranges, and in the fallback ranges.
		ofRouted, ofGlobal string
	}{
		"defaults":    {install.Settings{}, outside, allowed},
		"no fallback": {install.Settings{Fallback: install.Fallback{Enabled: new(false)}}, outside, outside},
		"range":       {install.Settings{Range: ranges}, allowed, outside},
		"fallback":    {install.Settings{Fallback: fallback}, outside, allowed},
		"both":        {install.Settings{Range: ranges, Fallback: fallback}, allowed, allowed},
	} {
		t.Run(name, func(t *testing.T) {
			enforce(t.Context(), t, manager, admin, s.settings)
			for name, c := range map[string]struct {
				write  write
				denial string
			}{
				"a ClusterIP Service":      {create(clusterIPService()), allowed},
				"an external IP":           {create(clusterIPService(foreign)), externalIPs},
				"an external IP in range":  {create(clusterIPService(routed)), externalIPs},
				"an added external IP":     {patch(clusterIPService(), clusterIPService(foreign)), externalIPs},
				"a changed external IP":    {patch(clusterIPService(foreign), clusterIPService(global)), externalIPs},
				"a kept external IP":       {patch(clusterIPService(foreign), labelled), allowed},
				"a removed external IP":    {patch(clusterIPService(foreign), clusterIPService()), allowed},
				"a routed address":         {create(balancer(routed, "")), s.ofRouted},
				"a routed IPv6 address":    {create(balancer(routedIPv6, "")), s.ofRouted},
				"a fallback address":       {create(balancer(global, "")), s.ofGlobal},
				"a foreign address":        {create(balancer(foreign, "")), outside},
				"no address":               {create(balancer("", "")), outside},
				"a name as the address":    {create(balancer("example.com", "")), outside},
				"a routed loadBalancerIP":  {create(balancer(routed, routed)), s.ofRouted},
				"a foreign loadBalancerIP": {create(balancer(routed, foreign)), outside},
				"a changed address":        {patch(balancer(routed, ""), balancer(foreign, "")), outside},
				"a change of the type":     {patch(clusterIPService(), balancer(foreign, "")), outside},
				"a routed status":          {serve(routed, routed), s.ofRouted},
				"a fallback status":        {serve(global, global), s.ofGlobal},
				"a foreign status":         {serve(routed, foreign), outside},
				"a second served address":  {serve(global, global, foreign), outside},
				"a foreign one's status":   {serve(foreign, routed), outside},
			} {
				t.Run(name, func(t *testing.T) { manifests.RequireDenial(t, c.write(t, manager, admin), c.denial) })
				t.Run(name+" of another user", func(t *testing.T) { require.NoError(t, c.write(t, admin, admin)) })
			}
		})
	}
}

func TestOnlyTheDelegatedModeAsksTheLoadBalancerOfTheCluster(t *testing.T) {
	config, admin := manifests.APIServer(t)
	manager := manifests.ManagerClient(t, config)
	t.Cleanup(func() { enforce(context.WithoutCancel(t.Context()), t, manager, admin, install.Settings{}) })
	withoutClass := balancer("10.200.1.1", "")
	withoutClass.Spec.LoadBalancerClass = nil
	for mode, denial := range map[string]string{"routed": "only ask the load balancer", "delegated": allowed} {
		t.Run(mode, func(t *testing.T) {
			enforce(t.Context(), t, manager, admin, install.Settings{
				Range: install.Range{CIDRs: []string{"10.200.0.0/16"}, Mode: mode},
			})
			manifests.RequireDenial(t, create(withoutClass)(t, manager, admin), denial)
		})
	}
}
