package observe

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// GroupAnnotations returns what the cluster of a side knows about the annotations of the side's namespace. That of the
// other cluster comes from the records that the volume agent has kept, so it is also known in a disaster. An annotation
// that the user may not read counts as missing.
func GroupAnnotations(ctx context.Context, s *volume.Side) (group.Annotations, error) {
	name := s.Owner.Key.Namespace
	namespace, _ := s.Cluster.Namespace(ctx, name)
	found := group.Annotations{namespace.Annotations[v1alpha1.ConsistencyGroupAnnotation]}
	for _, member := range group.Members(s.Cluster, name) {
		if member.RookNamespace != s.RookNamespace {
			// The volumes of a set are in one Ceph cluster, so another one that is down doesn't matter.
			continue
		}
		stored, err := Omap(ctx, member, records.PeerImages.Object)
		if err != nil {
			return found, err
		}
		if record := records.PeerImages.Lookup(stored, member.ImageName); record.GlobalID != "" {
			return append(found, record.Group.Annotation), nil
		}
	}
	return found, nil
}

// GroupAnnotation returns the value of ConsistencyGroupAnnotation in the site, as far as that is known.
func (s *Site) GroupAnnotation() string {
	if s.Namespace != nil && s.Namespace.Name != "" {
		return s.Namespace.Annotations[v1alpha1.ConsistencyGroupAnnotation]
	}
	return s.Agent.Record.Group.Annotation
}

// GroupAnnotations returns the annotations of the volume's namespace in both sites.
func (o *Observation) GroupAnnotations() group.Annotations {
	return group.Annotations{o.Sites[0].GroupAnnotation(), o.Sites[1].GroupAnnotation()}
}

// readSharing looks for other volumes that belong together with a primary one, unless an admin has decided about that.
func readSharing(ctx context.Context, o *Observation) {
	if slices.ContainsFunc(o.GroupAnnotations(), func(value string) bool { return value != "" }) {
		return
	}
	for i := range o.Sites {
		s := &o.Sites[i]
		if !s.HasAPI() || !s.Image.IsPrimary() || !s.HasClaim() {
			continue
		}
		if members := group.Members(s.Cluster, o.Key.Namespace); len(members) > 1 {
			// A user who may not list pods just doesn't get the warning.
			pods, _ := s.Cluster.Pods(ctx, o.Key.Namespace)
			s.Sharing = group.DescribeSharing(s.Side, members, pods)
		}
	}
}
