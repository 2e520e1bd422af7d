package mcs

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// clusterPropertyName is the property of the About API with the ID of this cluster.
const clusterPropertyName = "cluster.clusterset.k8s.io"

// Membership is resolver.Membership with the names that Submariner uses.
type Membership struct {
	// ClusterID is empty if it is unknown.
	ClusterID string
	// GlobalCIDRs are the ranges of this cluster's global IPs. It is empty if they are unknown.
	GlobalCIDRs []netip.Prefix
	// PeerCIDRs are the ranges of each other cluster, by its ID.
	PeerCIDRs  map[string][]netip.Prefix
	Submariner Submariner
	Origin     resolver.Origin
}

// Submariner contains the names that Submariner uses in this cluster. It is empty if Submariner is not installed.
type Submariner struct {
	// Namespace is the namespace of Submariner's own objects, and of a ServiceImport for each exported Service.
	Namespace string
	// ID is the cluster ID in Submariner, which can differ from the one in the clusterset.
	ID string
}

// Membership implements resolver.Provider.
func (p *Provider) Membership(ctx context.Context) (resolver.Membership, error) {
	m, err := p.ReadMembership(ctx)
	return resolver.Membership{
		ClusterID: m.ClusterID, GlobalCIDRs: m.GlobalCIDRs, PeerCIDRs: m.PeerCIDRs, Origin: m.Origin,
	}, err
}

// ReadMembership reads the ID of this cluster and the ranges of global IPs. Flags take precedence over objects, and
// Submariner over the ClusterProperty, because Submariner uses its ID in the names of objects and DNS records. Every
// error is a *reason.Reason.
func (p *Provider) ReadMembership(ctx context.Context) (Membership, error) {
	clusters, err := p.submarinerClusters(ctx)
	if err != nil {
		return Membership{}, reason.OfSource(err)
	}
	m := Membership{
		ClusterID:   p.options.ClusterID,
		GlobalCIDRs: resolver.Masked(p.options.GlobalCIDRs),
		Origin:      resolver.Origin{ClusterID: "--cluster-id", GlobalCIDRs: "--global-cidr"},
	}
	local := slices.DeleteFunc(slices.Clone(clusters), func(c submarinerCluster) bool { return c.isSynced })
	if len(clusters) > 0 {
		m.Submariner.Namespace = p.options.SubmarinerNamespace
	}
	// An old Cluster can remain if this cluster has joined again under another ID.
	if len(local) == 1 {
		m.Submariner.ID = local[0].id
	}
	if m.ClusterID == "" {
		m.ClusterID = m.Submariner.ID
		m.Origin.ClusterID = "Submariner's Cluster " + m.Submariner.ID
	}
	if m.ClusterID == "" {
		m.Origin.ClusterID = "ClusterProperty " + clusterPropertyName
		if m.ClusterID, err = p.clusterProperty(ctx); err != nil {
			return Membership{}, reason.OfSource(err)
		}
	}
	return m.withRanges(clusters)
}

// withRanges adds the ranges of the peers, and that of this cluster unless a flag has set it. A peer's malformed range
// is left out, so that a peer can't stop this cluster.
func (m Membership) withRanges(clusters []submarinerCluster) (Membership, error) {
	for _, cluster := range clusters {
		isOwn := !cluster.isSynced && cluster.id == cmp.Or(m.Submariner.ID, m.ClusterID)
		switch {
		case cluster.isSynced && len(cluster.ranges) > 0:
			if m.PeerCIDRs == nil {
				m.PeerCIDRs = map[string][]netip.Prefix{}
			}
			m.PeerCIDRs[cluster.id] = cluster.ranges
		case !isOwn || len(m.GlobalCIDRs) > 0:
		case len(cluster.malformed) > 0:
			// Without its range, this cluster would accept the addresses of other clusters.
			return Membership{}, reason.Errorf(reason.SourceUnreadable,
				"Cluster %s/%s has an invalid global CIDR %q: set --global-cidr",
				m.Submariner.Namespace, cluster.id, cluster.malformed[0])
		default:
			m.GlobalCIDRs = cluster.ranges
			m.Origin.GlobalCIDRs = "Submariner's Cluster " + cluster.id
		}
	}
	return m, nil
}

// clusterProperty returns the cluster ID from the About API, or "".
func (p *Provider) clusterProperty(ctx context.Context) (string, error) {
	object, err := p.cached.Get(ctx, clusterPropertyKind.GroupKind, types.NamespacedName{Name: clusterPropertyName})
	if err != nil {
		return "", err
	}
	if object == nil {
		return "", nil
	}
	return strings.TrimSpace(text(object, []string{"spec", "value"})), nil
}

// syncedFromLabel marks an object that Submariner has copied from its broker, and names the cluster that it came from
// (admiral 0.19 pkg/syncer).
const syncedFromLabel = "submariner-io/clusterID"

// submarinerCluster is one member of the clusterset. The Submariner object would have the same facts about this
// cluster, but it can also contain the key of the tunnel and the token of the broker, so it isn't read.
type submarinerCluster struct {
	id string
	// ranges is empty if Submariner runs without Globalnet. malformed has the ranges that can't be parsed.
	ranges    []netip.Prefix
	malformed []string
	isSynced  bool
}

// submarinerClusters returns the members of the clusterset.
func (p *Provider) submarinerClusters(ctx context.Context) ([]submarinerCluster, error) {
	found, err := p.cached.List(ctx, submarinerClusterKind.GroupKind, client.InNamespace(p.options.SubmarinerNamespace))
	var clusters []submarinerCluster
	for i := range found {
		cluster := submarinerCluster{id: text(&found[i], []string{"spec", "cluster_id"})}
		if cluster.id == "" {
			continue
		}
		cidrs, _, _ := unstructured.NestedStringSlice(found[i].Object, "spec", "global_cidr")
		cluster.ranges, cluster.malformed = resolver.ParseCIDRs(cidrs...)
		_, cluster.isSynced = found[i].GetLabels()[syncedFromLabel]
		clusters = append(clusters, cluster)
	}
	return clusters, err
}

// text returns the string at the path, or "" if there is none.
func text(object *unstructured.Unstructured, path []string) string {
	value, _, _ := unstructured.NestedString(object.Object, path...)
	return value
}

const submarinerGroup = "submariner.io"

// The kinds that Membership reads. Their changes concern every Service.
var (
	submarinerClusterKind = kube.Kind{
		GroupKind: schema.GroupKind{Group: submarinerGroup, Kind: "Cluster"},
		Plural:    "clusters",
		Versions:  []string{"v1"},
		Keep: kube.KeepFields([]string{"spec", "cluster_id"}, []string{"spec", "global_cidr"},
			[]string{"metadata", "labels", syncedFromLabel}),
	}
	clusterPropertyKind = kube.Kind{
		GroupKind: schema.GroupKind{Group: "about.k8s.io", Kind: "ClusterProperty"},
		Plural:    "clusterproperties",
		Versions:  []string{"v1beta1", "v1alpha1"},
		Keep:      kube.KeepFields([]string{"spec", "value"}),
	}
)
