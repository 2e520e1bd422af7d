package mcs

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// clusterPropertyName is the name of the ClusterProperty that holds this cluster's ID in the About API.
const clusterPropertyName = "cluster.clusterset.k8s.io"

// Membership extends resolver.Membership with the names that Submariner uses.
type Membership struct {
	// ClusterID is empty if it is unknown.
	ClusterID string
	// GlobalCIDRs are the ranges that this cluster's global IPs come from, or empty if they are unknown.
	GlobalCIDRs []netip.Prefix
	// PeerCIDRs maps the ID of each other cluster to its ranges.
	PeerCIDRs  map[string][]netip.Prefix
	Submariner Submariner
	Origin     resolver.Origin
}

// Submariner holds the names that Submariner uses in this cluster. It is empty if Submariner isn't installed.
type Submariner struct {
	// Namespace is where Submariner keeps its own objects, including a ServiceImport for each exported Service.
	Namespace string
	// ID is this cluster's ID in Submariner, which may differ from its ID in the clusterset.
	ID string
}

// Membership implements resolver.Provider. If the lookups don't need an ID, the cluster is named after its range.
func (p *Provider) Membership(ctx context.Context) (resolver.Membership, error) {
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return resolver.Membership{}, err
	}
	if m.ClusterID == "" && p.options.DNSWithoutClusterID && len(m.GlobalCIDRs) > 0 {
		m.ClusterID, m.Origin.ClusterID = resolver.NameOfRange(m.GlobalCIDRs[0].Addr()), "its range"
	}
	return resolver.Membership{
		ClusterID: m.ClusterID, GlobalCIDRs: m.GlobalCIDRs, PeerCIDRs: m.PeerCIDRs, Origin: m.Origin,
		HasGlobalnet: p.hasGlobalnet(ctx),
	}, nil
}

// hasGlobalnet returns whether Submariner gives this cluster a global range, or Globalnet has allocated an address.
// The CRD alone proves nothing, because Submariner installs it without Globalnet too, and can leave it behind.
func (p *Provider) hasGlobalnet(ctx context.Context) bool {
	if isConfigured, _ := p.isGlobalnetConfigured(ctx); isConfigured {
		return true
	}
	found, _ := p.cached.List(ctx, ingressIPKind.GroupKind, client.Limit(1))
	return len(found) > 0
}

// ReadMembership reads this cluster's ID and the ranges of global IPs. Flags take precedence over objects. Submariner's
// ID takes precedence over the ClusterProperty, because it is the one that appears in the names of Submariner's objects
// and DNS records. Every error is a *reason.Reason.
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
	// There may be several local Cluster objects if this cluster has rejoined under a new ID. We then can't tell which
	// one is current.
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

// withRanges fills in the ranges of the peers, and this cluster's own unless a flag has set them. It skips a peer's
// malformed range, so that a peer can't block this cluster.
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
			// Fail rather than go on without a range, which would let this cluster accept other clusters' addresses.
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

// clusterProperty returns the cluster ID from the About API, or "" if there is none.
func (p *Provider) clusterProperty(ctx context.Context) (string, error) {
	object, err := p.cached.Get(ctx, clusterPropertyKind.GroupKind, types.NamespacedName{Name: clusterPropertyName})
	if err != nil {
		return "", err
	}
	if object == nil {
		return "", nil
	}
	return strings.TrimSpace(stringAt(object, []string{"spec", "value"})), nil
}

// syncedFromLabel marks an object that Submariner has copied from its broker. Its value is the cluster that the object
// came from (admiral 0.19 pkg/syncer).
const syncedFromLabel = "submariner-io/clusterID"

// submarinerCluster is one member of the clusterset, read from a Cluster object. The Submariner object has the same
// information about this cluster, but we avoid reading it because it may also contain the tunnel's key and the broker's
// token.
type submarinerCluster struct {
	id string
	// ranges is empty if Submariner runs without Globalnet. malformed lists the ranges that couldn't be parsed.
	ranges    []netip.Prefix
	malformed []string
	isSynced  bool
}

// submarinerClusters returns the members of the clusterset.
func (p *Provider) submarinerClusters(ctx context.Context) ([]submarinerCluster, error) {
	found, err := p.cached.List(ctx, submarinerClusterKind.GroupKind, client.InNamespace(p.options.SubmarinerNamespace))
	var clusters []submarinerCluster
	for i := range found {
		cluster := submarinerCluster{id: stringAt(&found[i], []string{"spec", "cluster_id"})}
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

// stringAt returns the string at a path in the object, or "" if there is none.
func stringAt(object *unstructured.Unstructured, path []string) string {
	value, _, _ := unstructured.NestedString(object.Object, path...)
	return value
}

const submarinerGroup = "submariner.io"

// The kinds that ReadMembership reads. A change to one of these objects affects every Service.
var (
	submarinerClusterKind = kube.Kind{
		Group: submarinerGroup, Kind: "Cluster",
		Plural:   "clusters",
		Versions: []string{"v1"},
		Keep: kube.KeepFields([]string{"spec", "cluster_id"}, []string{"spec", "global_cidr"},
			[]string{"metadata", "labels", syncedFromLabel}),
	}
	clusterPropertyKind = kube.Kind{
		Group: "about.k8s.io", Kind: "ClusterProperty",
		Plural:   "clusterproperties",
		Versions: []string{"v1beta1", "v1alpha1"},
		Keep:     kube.KeepFields([]string{"spec", "value"}),
	}
)
