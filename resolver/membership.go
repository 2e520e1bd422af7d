package resolver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// clusterPropertyName is the property of the About API with the ID of this cluster.
const clusterPropertyName = "cluster.clusterset.k8s.io"

// Membership is the identity of this cluster in the clusterset, and the ranges of global IPs.
type Membership struct {
	// ClusterID is empty if it is unknown.
	ClusterID string
	// GlobalCIDRs are the ranges of this cluster's global IPs. It is empty if they are unknown.
	GlobalCIDRs []netip.Prefix
	// PeerCIDRs are the ranges of each other cluster, by its ID.
	PeerCIDRs  map[string][]netip.Prefix
	Submariner Submariner
	Origin     Origin
}

// Origin names the flag or the object that a value comes from.
type Origin struct{ ClusterID, GlobalCIDRs string }

// Submariner contains the names that Submariner uses in this cluster. It is empty if Submariner is not installed.
type Submariner struct {
	// Namespace is the namespace of Submariner's own objects, and of a ServiceImport for each exported Service.
	Namespace string
	// ID is the cluster ID in Submariner, which can differ from the one in the clusterset.
	ID string
}

// Membership reads the ID of this cluster and the ranges of global IPs. Flags take precedence over objects, and Submariner over the
// ClusterProperty, because Submariner uses its ID in the names of objects and DNS records. Every error is a *reason.Error.
func (r *Resolver) Membership(ctx context.Context) (Membership, error) {
	own, err := r.submariner(ctx)
	if err != nil {
		return Membership{}, reason.OfSource(err)
	}
	clusters, err := r.submarinerClusters(ctx)
	if err != nil {
		return Membership{}, reason.OfSource(err)
	}
	m := Membership{
		ClusterID:   r.options.ClusterID,
		GlobalCIDRs: masked(r.options.GlobalCIDRs),
		Submariner:  own.Submariner,
		Origin:      Origin{ClusterID: "--cluster-id", GlobalCIDRs: "--global-cidr"},
	}
	if m.ClusterID == "" {
		m.ClusterID, m.Origin.ClusterID = own.ID, own.String()
	}
	if m.ClusterID == "" {
		m.Origin.ClusterID = "ClusterProperty " + clusterPropertyName
		if m.ClusterID, err = r.clusterProperty(ctx); err != nil {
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

// withClusters adds the ranges in Submariner's list of clusters. The list contains this cluster too, which must not count as a peer,
// because then all its addresses would be refused. If its ID is unknown and not listed, it is the cluster with the same range, or else
// one with an overlapping range. If nothing is known of this cluster, there are no peers.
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
			m.GlobalCIDRs, m.Origin.GlobalCIDRs = ranges, "Submariner's Cluster "+id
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
func (r *Resolver) clusterProperty(ctx context.Context) (string, error) {
	object, err := r.cached.Get(ctx, clusterPropertyKind.GroupKind, types.NamespacedName{Name: clusterPropertyName})
	if err != nil || object == nil {
		return "", err
	}
	return strings.TrimSpace(text(object, []string{"spec", "value"})), nil
}

type submarinerSelf struct {
	Submariner
	name       string
	globalCIDR string
}

func (s submarinerSelf) String() string { return "Submariner " + s.Namespace + "/" + s.name }

// submariner reads the Submariner object, whose namespace can be any. The status has the current values, and the spec the wanted ones.
func (r *Resolver) submariner(ctx context.Context) (submarinerSelf, error) {
	found, err := r.cached.List(ctx, submarinerKind.GroupKind)
	if err != nil || len(found) == 0 {
		return submarinerSelf{}, err
	}
	object := slices.MinFunc(found, func(a, b unstructured.Unstructured) int {
		return cmp.Or(strings.Compare(a.GetName(), b.GetName()), strings.Compare(a.GetNamespace(), b.GetNamespace()))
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

// ranges returns no range if Submariner runs without Globalnet. A malformed range is an error, because without it addresses of other
// clusters would be accepted.
func (s submarinerSelf) ranges() ([]netip.Prefix, error) {
	ranges, malformed := parseCIDRs(strings.Split(s.globalCIDR, ",")...)
	if len(malformed) > 0 {
		return nil, reason.Errorf(reason.SourceUnreadable,
			"%s has the global CIDR %q: set --global-cidr", s, s.globalCIDR)
	}
	return ranges, nil
}

// submarinerClusters returns the ranges of every cluster in the clusterset by ID. It omits malformed ranges, so that a peer cannot stop
// this cluster. If the broker is in this cluster, each cluster is listed twice.
func (r *Resolver) submarinerClusters(ctx context.Context) (map[string][]netip.Prefix, error) {
	found, err := r.cached.List(ctx, submarinerClusterKind.GroupKind)
	clusters := make(map[string][]netip.Prefix, len(found))
	for i := range found {
		id := text(&found[i], []string{"spec", "cluster_id"})
		if id == "" {
			continue
		}
		cidrs, _, _ := unstructured.NestedStringSlice(found[i].Object, "spec", "global_cidr")
		ranges, _ := parseCIDRs(cidrs...)
		for _, r := range ranges {
			if !slices.Contains(clusters[id], r) {
				clusters[id] = append(clusters[id], r)
			}
		}
	}
	return clusters, err
}

// parseCIDRs returns the valid ranges and the malformed texts. It ignores empty texts.
func parseCIDRs(texts ...string) (ranges []netip.Prefix, malformed []string) {
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if prefix, err := netip.ParsePrefix(text); err == nil {
			ranges = append(ranges, prefix)
		} else if text != "" {
			malformed = append(malformed, text)
		}
	}
	return masked(ranges), malformed
}

// masked normalizes the ranges, and converts IPv4-mapped IPv6 ranges to IPv4.
func masked(ranges []netip.Prefix) []netip.Prefix {
	var plain []netip.Prefix
	for _, r := range ranges {
		if r.Addr().Is4In6() && r.Bits() >= 96 {
			r = netip.PrefixFrom(r.Addr().Unmap(), r.Bits()-96)
		}
		plain = append(plain, r.Masked())
	}
	return plain
}

func overlap(a, b []netip.Prefix) bool {
	return slices.ContainsFunc(a, func(p netip.Prefix) bool { return slices.ContainsFunc(b, p.Overlaps) })
}

// Overlaps describes the ranges of peers that overlap with this cluster's. The route to an address in both is undefined.
func (m Membership) Overlaps() []string {
	var overlaps []string
	for _, peer := range slices.Sorted(maps.Keys(m.PeerCIDRs)) {
		for _, theirs := range m.PeerCIDRs[peer] {
			for _, own := range m.GlobalCIDRs {
				if theirs.Overlaps(own) {
					overlaps = append(overlaps, fmt.Sprintf("%s announces %s, this cluster has %s", peer, theirs, own))
				}
			}
		}
	}
	return overlaps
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

const (
	submarinerGroup = "submariner.io"
	// usualNamespace is the namespace of Submariner if there is no Submariner object.
	usualNamespace = "submariner-operator"
)

// The kinds that Membership reads. Their changes concern every Service.
var (
	submarinerKind = kube.Kind{
		GroupKind: schema.GroupKind{Group: submarinerGroup, Kind: "Submariner"},
		Plural:    "submariners",
		Versions:  []string{"v1alpha1"},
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
