package mcsstandin

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Release is the release of Submariner that a stand-in behaves like.
type Release int

const (
	// V019 is 0.19, whose objects were recorded.
	V019 Release = iota
	// V024 is 0.24.2. Its behavior was read in its source, and not recorded.
	V024
)

// terms are the texts of a release that differ from those of another.
type terms struct {
	version string
	// noService, wrongType and pending are reasons of the conditions of a ServiceExport.
	noService, wrongType, pending string
}

func (r Release) terms() terms {
	if r == V019 {
		return terms{"0.19.0", "ServiceUnavailable", "UnsupportedServiceType", "AwaitingExport"}
	}
	return terms{"0.24.2", "NoService", "InvalidServiceType", "Pending"}
}

// MCSVersions returns the versions of the kinds of the MCS API with which the release works. Submariner 0.24 installs
// v1alpha1 only.
func (r Release) MCSVersions() MCSVersions {
	if r == V019 {
		return V1Beta1
	}
	return V1Alpha1
}

// namespaceLists are the namespaces that Lighthouse denies, and the exceptions. An entry that ends in "-" is a prefix.
type namespaceLists struct{ deny, allow []string }

func (l namespaceLists) denies(namespace string) bool {
	matches := func(entry string) bool {
		return entry == namespace || strings.HasSuffix(entry, "-") && strings.HasPrefix(namespace, entry)
	}
	return slices.ContainsFunc(l.deny, matches) && !slices.ContainsFunc(l.allow, matches)
}

// AgentConfigMap configures the lists in OperatorNamespace. Lighthouse reads it when its agent starts.
const AgentConfigMap = "submariner-lighthouse-agent"

// denies returns whether Lighthouse refuses the exports of a namespace.
func (s *Standin) denies(ctx context.Context, namespace string) (bool, error) {
	if s.options.Release == V019 {
		return false, nil
	}
	var lists *namespaceLists
	if s.locked(func() { lists = s.lists }); lists == nil {
		config := &corev1.ConfigMap{}
		err := s.client.Get(ctx, types.NamespacedName{Namespace: OperatorNamespace, Name: AgentConfigMap}, config)
		if client.IgnoreNotFound(err) != nil {
			return false, fmt.Errorf("read the namespaces that Lighthouse denies: %w", err)
		}
		entries := func(key, usual string) []string {
			if value, set := config.Data[key]; set {
				usual = value
			}
			return strings.Split(usual, ",")
		}
		lists = &namespaceLists{
			deny:  entries("import-namespace-deny-list", "kube-,openshift-,openshift"),
			allow: entries("import-namespace-allow-list", "openshift-storage"),
		}
		s.locked(func() { s.lists = lists })
	}
	return lists.denies(namespace), nil
}

func restricted(namespace string) metav1.Condition {
	return condition("Valid", metav1.ConditionFalse, "RestrictedNamespace",
		fmt.Sprintf("Service in namespace %q cannot be exported due to namespace restriction", namespace))
}

// ImportIPs returns the addresses in the ServiceImport of this cluster. Since 0.21, that of a dual-stack Service has
// its IPv6 ClusterIP too.
func (e exportedService) ImportIPs() []netip.Addr {
	ips := slices.Clone(e.Advertised)
	for i, text := range e.Spec.ClusterIPs {
		if ip, err := netip.ParseAddr(text); e.DualStack && err == nil && ip.Is6() {
			ips = slices.Insert(ips, min(i, len(ips)), ip)
		}
	}
	return ips
}
