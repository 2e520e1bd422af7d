package check

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	authorizationv1 "k8s.io/api/authorization/v1"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/install"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

// installation returns a client of a cluster with the policies and roles of the settings.
func installation(t *testing.T, settings install.Settings) client.Client {
	t.Helper()
	manifest, err := settings.Manifest()
	require.NoError(t, err)
	objects, err := objectsOf(manifest)
	require.NoError(t, err)
	builder := fake.NewClientBuilder().WithScheme(clientgoscheme.Scheme)
	for _, object := range objects {
		if object.GroupVersionKind().Group == "admissionregistration.k8s.io" {
			builder.WithObjects(object)
		}
	}
	roles, err := managerRoles(manifest)
	require.NoError(t, err)
	granted := slices.Concat(rightsOf(roles[0]), rightsOf(roles[1]))
	return builder.WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			review := o.(*authorizationv1.SubjectAccessReview)
			review.Status.Allowed = slices.Contains(granted, *review.Spec.ResourceAttributes)
			return nil
		},
	}).Build()
}

func TestInstallationAllowsTheFlagsOfTheManager(t *testing.T) {
	type settings = v1alpha1.ManagerSettings
	ranges, global := []string{"10.200.0.0/16", "fd00:200::/48"}, []string{"242.0.0.0/16"}
	byDefault := installation(t, install.Settings{})
	routed := installation(t, install.Settings{LoadBalancer: install.LoadBalancer{CIDRs: ranges}})
	fallback := installation(t, install.Settings{Fallback: install.Fallback{CIDRs: global}})
	delegated := installation(t, install.Settings{LoadBalancer: install.LoadBalancer{
		CIDRs: ranges, Mode: "delegated", Class: "example.com/a", Annotations: map[string]string{"ips": `["{ip}"]`},
	}})
	routing := func(cidrs ...string) settings { return settings{LoadBalancerCIDRs: cidrs, LoadBalancerMode: "routed"} }
	delegating := func(class, annotation, trafficPolicy string) settings {
		return settings{
			LoadBalancerCIDRs: ranges, LoadBalancerMode: "delegated", LoadBalancerClass: class,
			LoadBalancerAnnotations: []string{annotation}, LoadBalancerTrafficPolicy: trafficPolicy,
		}
	}
	sameRequest := delegating("example.com/a", `ips=["{ip}"]`, "Cluster")
	for name, c := range map[string]struct {
		installed client.Client
		flags     settings
		// rights are the missing ones, and denied are the flags that the policy denies.
		rights, denied string
	}{
		"the default":     {byDefault, routing(), "", ""},
		"routed":          {routed, routing(ranges...), "", ""},
		"a smaller range": {routed, routing("10.200.1.0/24"), "", ""},
		"delegated":       {delegated, sameRequest, "", ""},
		"fallback":        {fallback, settings{FallbackCIDRs: global}, "", ""},
		"a range only as a flag": {
			byDefault, routing("10.200.0.0/16"), "patch services/status",
			"--load-balancer-cidr=10.200.0.0/16",
		},
		"fallback only as a flag": {
			byDefault, settings{FallbackCIDRs: global}, "patch services/status", "--fallback-cidr=242.0.0.0/16",
		},
		"a wider range":            {routed, routing("10.200.0.0/15"), "", "--load-balancer-cidr=10.200.0.0/15"},
		"delegated only as a flag": {routed, sameRequest, "", "--load-balancer-mode=delegated"},
		"routed only as a flag": {
			delegated, routing(ranges...), "patch services/status", "--load-balancer-mode=routed",
		},
		"another request": {
			delegated, delegating("example.com/b", "ips={ip}", "Local"), "",
			"--load-balancer-class=example.com/b, --load-balancer-traffic-policy=Local, --load-balancer-annotation",
		},
	} {
		t.Run(name, func(t *testing.T) {
			env := &Env{Client: c.installed, ManagerNamespace: v1alpha1.Name, Settings: c.flags}
			requireOutcome := func(run func(context.Context, *Env) (outcome.Outcome, error), want string) {
				finding, err := run(t.Context(), env)
				require.NoError(t, err)
				if want == "" {
					require.Equal(t, outcome.OK, finding.Verdict, finding.Found)
					return
				}
				require.Equal(t, outcome.Failure, finding.Verdict)
				require.True(t, strings.HasSuffix(finding.Found, ": "+want), finding.Found)
				require.Contains(t, finding.Do, "kustomize components")
			}
			requireOutcome(checkRights, c.rights)
			requireOutcome(checkPolicies, c.denied)
		})
	}
}
