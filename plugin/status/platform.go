package status

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

var (
	// msgr2Kernel is the first Linux whose Ceph client speaks msgr2.
	msgr2Kernel = version.MustParseGeneric("5.11")
	// msgr2OnlyRook is the first Rook that turns msgr1 off for all daemons once no mon has it.
	msgr2OnlyRook = version.MustParseGeneric("1.21.2")
)

// platformRisks warns of what follows from the releases of Linux, Rook and Submariner.
func platformRisks(_ context.Context, s *surroundings) []string {
	c := s.in.Cluster
	var oldNodes []string
	for _, node := range s.in.Nodes {
		if c.RequiresMsgr2 && rook.OlderThan(node.Kernel, msgr2Kernel) {
			oldNodes = append(oldNodes, node.Name)
		}
	}
	warnings := warnAbout(oldNodes, "The CephCluster requires msgr2, but these nodes run a kernel older than 5.11: "+
		"%s. Unless their vendor has added msgr2, they can't mount volumes with it.")

	hasMsgr1 := func(mon inventory.Daemon) bool { return mon.Port != 0 && mon.Port != rook.MonPortV2 }
	losesMsgr1 := c.RequiresMsgr2 && slices.ContainsFunc(s.remaining(rook.Mon), hasMsgr1) &&
		migration.MakePlan(s.in).Method.Replaces
	if losesMsgr1 && !rook.OlderThan(c.RookVersion, msgr2OnlyRook) {
		warnings = append(warnings, "Once the last mon with the msgr1 port is replaced, Rook restarts every OSD, mgr "+
			"and MDS to turn msgr1 off for them too. These restarts come on top of the plan ("+
			advice.Docs+"set-up/migration.md#clients-that-still-use-msgr1).")
	}

	// Once the namespace is enabled, its ServiceExports show whether it is restricted.
	isReserved := c.Namespace == "openshift" || strings.HasPrefix(c.Namespace, "openshift-") ||
		strings.HasPrefix(c.Namespace, "kube-")
	if isReserved && !s.isEnabled && c.Provider.Name != v1alpha1.ProviderRange {
		warnings = append(warnings, "Submariner may refuse to export Services from namespace "+c.Namespace+
			", because of its name ("+advice.Docs+"reference/messages.md#namespace_restricted).")
	}
	return warnings
}

// rangeRisks names the pods and Services that have an address in the namespace's range. They reveal the networks that
// the range provider can't see, because neither the nodes nor a ServiceCIDR list them.
func rangeRisks(ctx context.Context, s *surroundings) []string {
	own, _ := netip.ParsePrefix(s.in.Cluster.Settings.CIDR)
	if !own.IsValid() || !s.in.Cluster.WantsGlobalIPs() {
		return nil
	}
	pods, services := &corev1.PodList{}, &corev1.ServiceList{}
	s.read(ctx, "pods", pods)
	s.read(ctx, "Services", services)
	var names []string
	for i := range pods.Items {
		isInRange := func(ip corev1.PodIP) bool { return own.Contains(rook.AddressOrNone(ip.IP)) }
		if slices.ContainsFunc(pods.Items[i].Status.PodIPs, isInRange) {
			names = append(names, nameOf("Pod", &pods.Items[i]))
		}
	}
	for i := range services.Items {
		if slices.ContainsFunc(rook.ClusterIPs(&services.Items[i]), own.Contains) {
			names = append(names, nameOf("Service", &services.Items[i]))
		}
	}
	return warnAbout(names, "The range "+own.Masked().String()+" overlaps with this cluster's pod or Service network, "+
		"because it contains the address of %s. Choose another range ("+
		advice.Docs+"set-up/range.md#choose-a-range).")
}
