package mcs

import (
	"cmp"
	"context"
	"maps"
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
	own, err := p.submariner(ctx)
	if err != nil {
		return Membership{}, reason.OfSource(err)
	}
	clusters, err := p.submarinerClusters(ctx)
	if err != nil {
		return Membership{}, reason.OfSource(err)
	}
	m := Membership{
		ClusterID:   p.options.ClusterID,
		GlobalCIDRs: resolver.Masked(p.options.GlobalCIDRs),
		Submariner:  own.Submariner,
		Origin:      resolver.Origin{ClusterID: "--cluster-id", GlobalCIDRs: "--global-cidr"},
	}
	if m.ClusterID == "" {
		m.ClusterID = own.ID
		m.Origin.ClusterID = own.String()
	}
	if m.ClusterID == "" {
		m.Origin.ClusterID = "ClusterProperty " + clusterPropertyName
		if m.ClusterID, err = p.clusterProperty(ctx); err != nil {
			return Membership{}, reason.OfSource(err)
		}
	}
	if len(m.GlobalCIDRs) == 0 {
		m.Origin.GlobalCIDRs = own.String()
		if m.GlobalCIDRs, err = own.ranges(); err != nil {
			return Membership{}, reason.OfSource(err)
		}
	}
	return m.withClusters(clusters), nil
}

// withClusters adds the ranges in Submariner's list of clusters. The list contains this cluster too, which must not
// count as a peer, because then all its addresses would be refused. If its ID is unknown and not listed, it is the
// cluster with the same range, or else one with an overlapping range. If nothing is known of this cluster, there are no
// peers.
func (m Membership) withClusters(all map[string][]netip.Prefix) Membership {
	id := cmp.Or(m.Submariner.ID, m.ClusterID)
	self := map[string]bool{}
	if _, listed := all[id]; listed {
		self[id] = true
	} else if m.Submariner.ID == "" {
		same := func(ranges []netip.Prefix) bool { return slices.Equal(ranges, m.GlobalCIDRs) }
		if !slices.ContainsFunc(slices.Collect(maps.Values(all)), same) {
			same = func(ranges []netip.Prefix) bool { return overlap(ranges, m.GlobalCIDRs) }
		}
		for other, ranges := range all {
			self[other] = same(ranges)
		}
	}
	known := id != "" || len(m.GlobalCIDRs) > 0
	for id, ranges := range all {
		switch {
		case self[id] && len(m.GlobalCIDRs) == 0:
			m.GlobalCIDRs = ranges
			m.Origin.GlobalCIDRs = "Submariner's Cluster " + id
		case !self[id] && known && len(ranges) > 0:
			if m.PeerCIDRs == nil {
				m.PeerCIDRs = map[string][]netip.Prefix{}
			}
			m.PeerCIDRs[id] = ranges
		}
	}
	return m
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

type submarinerSelf struct {
	Submariner
	name       string
	globalCIDR string
}

func (s submarinerSelf) String() string { return "Submariner " + s.Namespace + "/" + s.name }

// submariner reads the Submariner object. The status has the current values, and the spec the wanted ones.
func (p *Provider) submariner(ctx context.Context) (submarinerSelf, error) {
	found, err := p.cached.List(ctx, submarinerKind.GroupKind, client.InNamespace(p.options.SubmarinerNamespace))
	if err != nil {
		return submarinerSelf{}, err
	}
	if len(found) == 0 {
		return submarinerSelf{}, nil
	}
	object := slices.MinFunc(found, func(a, b unstructured.Unstructured) int {
		return strings.Compare(a.GetName(), b.GetName())
	})
	return submarinerSelf{
		Submariner: Submariner{
			Namespace: object.GetNamespace(),
			ID:        text(&object, []string{"status", "clusterID"}, []string{"spec", "clusterID"}),
		},
		name:       object.GetName(),
		globalCIDR: text(&object, []string{"status", "globalCIDR"}, []string{"spec", "globalCIDR"}),
	}, nil
}

// ranges returns no range if Submariner runs without Globalnet. A malformed range is an error, because without it
// addresses of other clusters would be accepted.
func (s submarinerSelf) ranges() ([]netip.Prefix, error) {
	ranges, malformed := resolver.ParseCIDRs(strings.Split(s.globalCIDR, ",")...)
	if len(malformed) > 0 {
		return nil, reason.Errorf(reason.SourceUnreadable,
			"%s has the global CIDR %q: set --global-cidr", s, s.globalCIDR)
	}
	return ranges, nil
}

// submarinerClusters returns the ranges of every cluster in the clusterset by ID. It omits malformed ranges, so that a
// peer cannot stop this cluster.
func (p *Provider) submarinerClusters(ctx context.Context) (map[string][]netip.Prefix, error) {
	found, err := p.cached.List(ctx, submarinerClusterKind.GroupKind, client.InNamespace(p.options.SubmarinerNamespace))
	clusters := make(map[string][]netip.Prefix, len(found))
	for i := range found {
		id := text(&found[i], []string{"spec", "cluster_id"})
		if id == "" {
			continue
		}
		cidrs, _, _ := unstructured.NestedStringSlice(found[i].Object, "spec", "global_cidr")
		ranges, _ := resolver.ParseCIDRs(cidrs...)
		for _, r := range ranges {
			if !slices.Contains(clusters[id], r) {
				clusters[id] = append(clusters[id], r)
			}
		}
	}
	return clusters, err
}

func overlap(a, b []netip.Prefix) bool {
	return slices.ContainsFunc(a, func(p netip.Prefix) bool { return slices.ContainsFunc(b, p.Overlaps) })
}

// text returns the string at the first of the paths that has one.
func text(object *unstructured.Unstructured, paths ...[]string) string {
	for _, path := range paths {
		if value, _, err := unstructured.NestedString(object.Object, path...); err == nil && value != "" {
			return value
		}
	}
	return ""
}

const submarinerGroup = "submariner.io"

// The kinds that Membership reads. Their changes concern every Service.
var (
	submarinerKind = kube.Kind{
		GroupKind:  schema.GroupKind{Group: submarinerGroup, Kind: "Submariner"},
		Plural:     "submariners",
		HasSecrets: true,
		Versions:   []string{"v1alpha1"},
		Keep: kube.KeepFields(
			[]string{"spec", "clusterID"}, []string{"spec", "globalCIDR"},
			[]string{"status", "clusterID"}, []string{"status", "globalCIDR"}),
	}
	submarinerClusterKind = kube.Kind{
		GroupKind: schema.GroupKind{Group: submarinerGroup, Kind: "Cluster"},
		Plural:    "clusters",
		Versions:  []string{"v1"},
		Keep:      kube.KeepFields([]string{"spec", "cluster_id"}, []string{"spec", "global_cidr"}),
	}
	clusterPropertyKind = kube.Kind{
		GroupKind: schema.GroupKind{Group: "about.k8s.io", Kind: "ClusterProperty"},
		Plural:    "clusterproperties",
		Versions:  []string{"v1beta1", "v1alpha1"},
		Keep:      kube.KeepFields([]string{"spec", "value"}),
	}
)
