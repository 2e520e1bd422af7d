package status

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

var (
	csiOperator  = schema.GroupVersion{Group: "csi.ceph.io", Version: "v1"}
	networkFence = schema.GroupVersionKind{Group: "csiaddons.openshift.io", Version: "v1alpha1", Kind: "NetworkFence"}
)

// fencingRisks warns if something blocklists clients by their addresses, which global IPs change.
func fencingRisks(ctx context.Context, s *surroundings) []string {
	if !s.in.Cluster.WantsGlobalIPs() {
		return nil
	}
	ofOperator := client.InNamespace(s.operatorNamespace)
	drivers := s.list(ctx, csiOperator.WithKind("Driver"), ofOperator)
	configs := s.list(ctx, csiOperator.WithKind("OperatorConfig"), ofOperator)
	fences := s.list(ctx, networkFence)
	names := fencingDrivers(drivers, configs)
	for i := range fences {
		names = append(names, nameOf(networkFence.Kind, &fences[i]))
	}
	return warnAbout(names, "This cluster uses fencing (%s). With global IPs, Ceph often sees a client at another "+
		"address than its own, so a fence can block healthy clients or miss its target. Read "+
		advice.Docs+"use/external-clients.md#fencing before you migrate.")
}

// fencingDrivers names the Drivers that fence automatically. A Driver's own setting replaces the operator's default.
func fencingDrivers(drivers, configs []unstructured.Unstructured) (names []string) {
	for i := range drivers {
		isOn, isSet, _ := unstructured.NestedBool(drivers[i].Object, "spec", "enableFencing")
		if isOn {
			names = append(names, "enableFencing in "+nameOf("Driver", &drivers[i]))
		}
		for j := range configs {
			isDefault, _, _ := unstructured.NestedBool(configs[j].Object, "spec", "driverSpecDefaults", "enableFencing")
			if isDefault && !isSet {
				names = append(names, "enableFencing in "+nameOf("OperatorConfig", &configs[j]))
			}
		}
	}
	return names
}
