package mcs

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// SourceClusterImport names the source that reads the ServiceImports that Submariner syncs to its broker.
const SourceClusterImport = "SubmarinerServiceImport"

// The labels that identify the Service on a ServiceImport in Submariner's namespace (lighthouse 0.19
// pkg/agent/controller).
const (
	importServiceLabel   = "multicluster.kubernetes.io/service-name"
	importNamespaceLabel = "lighthouse.submariner.io/sourceNamespace"
	importClusterLabel   = "multicluster.kubernetes.io/source-cluster"
)

// clusterImport reads the address from the ServiceImport that Submariner keeps in its own namespace for each Service
// that this cluster exports.
func (p *Provider) clusterImport(
	ctx context.Context, from kube.Reader, r resolver.Request, m Membership,
) (netip.Addr, error) {
	id := cmp.Or(m.Submariner.ID, m.ClusterID)
	if id == "" {
		return netip.Addr{}, reason.Errorf(reason.NoAnswer,
			"Submariner's ServiceImport can't be looked up without the cluster ID")
	}
	key := types.NamespacedName{
		Namespace: p.options.SubmarinerNamespace,
		Name:      fmt.Sprintf("%s-%s-%s", r.Name, r.Namespace, id),
	}
	object, owner, err := read(ctx, from, importKind, key)
	if err != nil {
		return netip.Addr{}, err
	}
	// Check the labels, because the name is ambiguous. Service a-b in namespace c and Service a in namespace b-c both
	// map to a-b-c.
	for _, label := range []struct{ key, want string }{
		{importServiceLabel, r.Name},
		{importNamespaceLabel, r.Namespace},
		{importClusterLabel, id},
	} {
		if got, ok := object.GetLabels()[label.key]; ok && got != label.want {
			return netip.Addr{}, reason.Errorf(reason.NoAnswer,
				"%s belongs to another Service: %s is %s", owner, label.key, got)
		}
	}
	return oneAddress(importIPs(object), m.GlobalCIDRs, owner)
}

func importIPs(object *unstructured.Unstructured) []string {
	ips, _, _ := unstructured.NestedStringSlice(object.Object, "spec", "ips")
	return ips
}
