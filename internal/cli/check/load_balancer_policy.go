package check

import (
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

const (
	loadBalancerPolicy = v1alpha1.Name + "-load-balancers"

	setRanges = "Set the ranges with the values loadBalancer and fallback of the chart, or with the kustomize " +
		"components load-balancer and fallback. A flag of the manager alone changes no right and no policy."
)

// flagsDeniedBy returns the flags of the manager whose Services the policy loadBalancerPolicy denies. The chart writes
// its values into variables of that policy.
func flagsDeniedBy(policy *admissionregistrationv1.ValidatingAdmissionPolicy, s v1alpha1.ManagerSettings) []string {
	variables := map[string]string{}
	for _, variable := range policy.Spec.Variables {
		variables[variable.Name] = variable.Expression
	}
	var flags []string
	for _, denied := range rangesOutside(variables["inFallbackRanges"], s.FallbackCIDRs) {
		flags = append(flags, "--fallback-cidr="+denied.String())
	}
	if len(s.LoadBalancerCIDRs) == 0 {
		return flags
	}
	for _, denied := range rangesOutside(variables["inLoadBalancerRanges"], s.LoadBalancerCIDRs) {
		flags = append(flags, "--load-balancer-cidr="+denied.String())
	}
	class := strings.Trim(variables["configuredClass"], `"`)
	isDelegated, allowsDelegated := s.LoadBalancerMode == v1alpha1.ModeDelegated, class != v1alpha1.RoutedClass
	if isDelegated != allowsDelegated {
		return append(flags, "--load-balancer-mode="+s.LoadBalancerMode)
	}
	if !isDelegated {
		return flags
	}
	if class != s.LoadBalancerClass {
		flags = append(flags, "--load-balancer-class="+s.LoadBalancerClass)
	}
	const local = string(corev1.ServiceExternalTrafficPolicyLocal)
	if s.LoadBalancerTrafficPolicy == local && strings.Trim(variables["configuredTrafficPolicy"], `"`) != local {
		flags = append(flags, "--load-balancer-traffic-policy="+local)
	}
	if !hasAnnotations(variables["configuredAnnotations"], s.LoadBalancerAnnotations) {
		flags = append(flags, "--load-balancer-annotation")
	}
	return flags
}

// rangesOutside returns the wanted ranges that no range of a CEL expression contains. The expression starts with its
// ranges in single quotes, or is false.
func rangesOutside(expression string, wanted []string) []netip.Prefix {
	list, _, _ := strings.Cut(strings.TrimPrefix(expression, "'"), "'")
	allowed, _ := resolver.ParseCIDRs(strings.Split(list, ",")...)
	ranges, _ := resolver.ParseCIDRs(wanted...)
	return slices.DeleteFunc(ranges, func(r netip.Prefix) bool {
		return slices.ContainsFunc(allowed, func(a netip.Prefix) bool {
			return a.Bits() <= r.Bits() && a.Contains(r.Addr())
		})
	})
}

// hasAnnotations returns whether a CEL expression dyn(JSON) has exactly the annotations, which are KEY=VALUE.
func hasAnnotations(expression string, annotations []string) bool {
	wanted := map[string]string{}
	for _, entry := range annotations {
		key, value, _ := strings.Cut(entry, "=")
		wanted[key] = value
	}
	var found map[string]string
	err := json.Unmarshal([]byte(strings.TrimSuffix(strings.TrimPrefix(expression, "dyn("), ")")), &found)
	return err == nil && maps.Equal(found, wanted)
}
