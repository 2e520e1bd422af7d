package manager

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// addRangeFlags adds the flags of the range provider and of fallback Services.
func addRangeFlags(f *pflag.FlagSet, s *v1alpha1.ManagerSettings) {
	f.StringSliceVar(&s.RangeCIDRs, "range-cidr", nil,
		"range inside of which a namespace may have the range of the range provider, such as 10.200.0.0/16; by "+
			"default that provider is off")
	f.StringVar(&s.RangeMode, "range-mode", s.RangeMode,
		"who writes the status of the LoadBalancer Services: routed for the manager, or delegated for the load "+
			"balancer of the cluster")
	f.StringVar(&s.LoadBalancerClass, "load-balancer-class", "",
		"loadBalancerClass in the delegated mode; by default none, which selects the default load balancer")
	f.StringArrayVar(&s.LoadBalancerAnnotations, "load-balancer-annotation", nil,
		"KEY=VALUE of an annotation in the delegated mode, with {ip} for the address; if no value has {ip}, "+
			"spec.loadBalancerIP asks for it")
	f.StringVar(&s.LoadBalancerTrafficPolicy, "load-balancer-traffic-policy", s.LoadBalancerTrafficPolicy,
		"externalTrafficPolicy: Cluster, or in the delegated mode Local, which takes one node port for each daemon")
	f.StringSliceVar(&s.PodCIDRs, "pod-cidr", nil,
		"pod network of this cluster, if spec.podCIDRs of the nodes does not have it; the range provider "+
			"compares its ranges with it")
	f.StringSliceVar(&s.FallbackCIDRs, "fallback-cidr", nil,
		"range of Globalnet's global IPs in which the manager serves an address that a daemon has lost, such as "+
			"242.0.0.0/8, which the manifests set; without the flag it serves none")
}

// validateRanges returns an error for the first of these flags with an invalid value.
func validateRanges(s v1alpha1.ManagerSettings) error {
	for _, flag := range []struct {
		name   string
		values []string
	}{{"range-cidr", s.RangeCIDRs}, {"pod-cidr", s.PodCIDRs}, {"fallback-cidr", s.FallbackCIDRs}} {
		if _, malformed := resolver.ParseCIDRs(flag.values...); len(malformed) > 0 {
			return fmt.Errorf("--%s %q is not a range of addresses. Use CIDR notation, such as 10.200.0.0/16",
				flag.name, malformed[0])
		}
	}
	policy := corev1.ServiceExternalTrafficPolicy(s.LoadBalancerTrafficPolicy)
	isLocal := policy == corev1.ServiceExternalTrafficPolicyLocal
	if !isLocal && policy != corev1.ServiceExternalTrafficPolicyCluster {
		return fmt.Errorf("--load-balancer-traffic-policy is %q, but it must be Cluster or Local", policy)
	}
	switch s.RangeMode {
	case v1alpha1.ModeDelegated:
		return validateDelegated(s)
	case v1alpha1.ModeRouted:
	default:
		return fmt.Errorf("--range-mode is %q, but it must be routed or delegated", s.RangeMode)
	}
	if isLocal {
		return errors.New("--load-balancer-traffic-policy=Local drops packets that are routed to a node where the " +
			"daemon isn't running. Use Cluster, or set --range-mode=delegated")
	}
	if s.LoadBalancerClass != "" || len(s.LoadBalancerAnnotations) > 0 {
		return errors.New("--load-balancer-class and --load-balancer-annotation have no effect in routed mode. " +
			"Remove them, or set --range-mode=delegated")
	}
	return nil
}

func validateDelegated(s v1alpha1.ManagerSettings) error {
	class := s.LoadBalancerClass
	isMalformed := class != "" && len(content.IsLabelKey(class)) > 0
	if class == v1alpha1.RoutedClass || isMalformed {
		return fmt.Errorf("--load-balancer-class is %q, but it must be the class of your load balancer, such as "+
			"example.com/lb", class)
	}
	for _, entry := range s.LoadBalancerAnnotations {
		key, _, hasValue := strings.Cut(entry, "=")
		isOwn := strings.HasPrefix(key, v1alpha1.GroupVersion.Group+"/")
		if !hasValue || isOwn || len(content.IsLabelKey(strings.ToLower(key))) > 0 {
			return fmt.Errorf(
				"--load-balancer-annotation is %q, but it must be an annotation of your load balancer in the form "+
					"KEY=VALUE, such as metallb.io/loadBalancerIPs={ip}", entry)
		}
	}
	return nil
}
