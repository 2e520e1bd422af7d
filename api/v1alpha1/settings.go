package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The leader publishes its ManagerSettings as JSON, under SettingsKey in the SettingsName ConfigMap in its own
// namespace.
const (
	SettingsName = "rook-clusterset-settings"
	SettingsKey  = "settings.json"
)

// ManagerSettings are the manager's flags that affect what it does with daemons. The commands read them so that they
// reach the same decisions as the manager. docs/reference/commands.md explains each flag.
type ManagerSettings struct {
	// RookNamespaces are the namespaces that the installation lists. The list is empty if they are unknown.
	RookNamespaces []string `json:"rookNamespaces,omitempty"`

	ClusterID           string          `json:"clusterID,omitempty"`
	GlobalCIDRs         []string        `json:"globalCIDRs,omitempty"`
	DNSServer           string          `json:"dnsServer,omitempty"`
	DNSWithoutClusterID bool            `json:"dnsWithoutClusterID"`
	SubmarinerNamespace string          `json:"submarinerNamespace"`
	Hold                metav1.Duration `json:"hold"`
	MaxHeld             int             `json:"maxHeld"`
	OrphanGrace         metav1.Duration `json:"orphanGrace"`
	MigrateSettle       metav1.Duration `json:"migrateSettle"`
	MigrateSlack        metav1.Duration `json:"migrateSlack"`
	MigrateSpread       metav1.Duration `json:"migrateSpread"`
	ConnectToDaemons    bool            `json:"connectToDaemons"`

	RangeCIDRs                []string `json:"rangeCIDRs,omitempty"`
	RangeMode                 string   `json:"rangeMode"`
	LoadBalancerClass         string   `json:"loadBalancerClass,omitempty"`
	LoadBalancerAnnotations   []string `json:"loadBalancerAnnotations,omitempty"`
	LoadBalancerTrafficPolicy string   `json:"loadBalancerTrafficPolicy"`
	PodCIDRs                  []string `json:"podCIDRs,omitempty"`
	FallbackCIDRs             []string `json:"fallbackCIDRs,omitempty"`
}

// The providers of global IPs.
const (
	ProviderMCS   = "mcs"
	ProviderRange = "range"
)

// The values of RangeMode.
const (
	// ModeRouted means that the leader writes the status of the LoadBalancer Services.
	ModeRouted = "routed"
	// ModeDelegated means that the cluster's own load balancer writes their status.
	ModeDelegated = "delegated"
)

// RoutedClass is the loadBalancerClass of the Services whose status the leader writes.
const RoutedClass = "rook-clusterset.io/routed"

// AddressPlaceholder in a value of LoadBalancerAnnotations stands for the address of the Service.
const AddressPlaceholder = "{ip}"
