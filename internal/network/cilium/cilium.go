// Package cilium reads the Cilium settings that affect global IPs, and warns about those that can break connections to
// a peer. It doesn't test any connection, which packages probe and reach do.
//
// The effects of the settings were measured with Cilium 1.19.4.
package cilium

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
)

const configName = "cilium-config"

// Docs is the section of the documentation about Cilium.
const Docs = advice.Docs + "set-up/range.md#cilium"

// Config has the settings in Cilium's ConfigMap.
type Config struct {
	ReplacesKubeProxy bool
	// Masquerades is true if IPv4 packets from pods leave the cluster with their node's address, unless their
	// destination is in NativeRoutingCIDR. NativeRoutingCIDR is the zero value if it isn't configured.
	Masquerades       bool
	NativeRoutingCIDR netip.Prefix
}

// Read returns Cilium's settings, or nil if Cilium isn't installed. Its ConfigMap can be in any namespace.
func Read(ctx context.Context, c client.Reader) (*Config, error) {
	found := &corev1.ConfigMapList{}
	if err := c.List(ctx, found, client.MatchingFields{"metadata.name": configName}); err != nil {
		return nil, fmt.Errorf("read ConfigMap %s: %w", configName, err)
	}
	if len(found.Items) == 0 {
		return nil, nil
	}
	// Any user can create a ConfigMap with this name, so the usual namespace takes precedence.
	isUsual := func(m corev1.ConfigMap) bool { return m.Namespace == "kube-system" }
	return new(Parse(found.Items[max(0, slices.IndexFunc(found.Items, isUsual))].Data)), nil
}

// Parse returns the settings in the data of Cilium's ConfigMap. A missing key has Cilium's default.
func Parse(data map[string]string) Config {
	native, _ := netip.ParsePrefix(data["ipv4-native-routing-cidr"])
	return Config{
		// Before 1.14, Cilium used the value "strict".
		ReplacesKubeProxy: slices.Contains([]string{"true", "strict"}, data["kube-proxy-replacement"]),
		Masquerades:       data["enable-ipv4-masquerade"] != "false",
		NativeRoutingCIDR: native,
	}
}

// ReturnPath warns if pods would connect to one of these ranges of global IPs from their pod IPs. The other cluster can
// only reply to a pod IP if the two pod networks differ and are routed. isAtRisk is false if there is nothing to warn
// about.
func (c Config) ReturnPath(ranges []netip.Prefix) (_ outcome.Outcome, isAtRisk bool) {
	const consequence = "so rbd-mirror connects with its pod IP, to which the other cluster may have no route"
	for _, r := range ranges {
		switch {
		case !r.Addr().Is4():
		case !c.Masquerades:
			return outcome.Warn("Unless something else masquerades the pods, or the other cluster routes their "+
				"network, set enableIPv4Masquerade=true in Cilium ("+Docs+").",
				"Cilium doesn't masquerade pods (enable-ipv4-masquerade is false), %s", consequence), true
		case c.NativeRoutingCIDR.Overlaps(r):
			return outcome.Warn("Choose global IPs outside that range, or narrow Cilium's ipv4NativeRoutingCIDR to "+
				"the pod network ("+Docs+").",
				"Cilium doesn't masquerade connections to %s (ipv4-native-routing-cidr), which overlaps with the "+
					"global IPs in %s, %s", c.NativeRoutingCIDR, r, consequence), true
		}
	}
	return outcome.Outcome{}, false
}
