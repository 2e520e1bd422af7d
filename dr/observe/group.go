package observe

import (
	"cmp"
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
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

// countMembers sets Members. A standby cluster that knows the volume decides, because it is the one that needs the set.
func countMembers(o *Observation) {
	for i := range o.Sites {
		s := &o.Sites[i]
		if s.HasAPI() && (o.Members == 0 || s.HasCopy() && s.HasPV()) {
			o.Members = len(group.Members(s.Cluster, o.Key.Namespace))
		}
	}
}

// CheckCanBeInSet refuses a primary volume that can't be in a set until somebody acts. Its image has been read.
func CheckCanBeInSet(ctx context.Context, s *volume.Side) error {
	stored, err := Omap(ctx, s, records.Remaps.Object)
	switch {
	case err != nil:
		return err
	case !s.Image.HasLock():
		return obstacle.NeedsProtect("the image of PVC %s lacks the feature %s", s.Claim.Name, rbd.LockFeature)
	case records.Remaps.Lookup(stored, s.ImageName).For(s.Image).AwaitsRestart():
		// An old mapping can ignore the lock with which a set makes writes wait.
		return obstacle.Refuse("PVC %s was mapped before it got the settings that mirroring needs. Restart its "+
			"application as its status says", s.Claim.Name)
	}
	return nil
}

// CheckCanTakeSet refuses the volumes that CheckCanBeInSet has accepted if no set of them can be taken until somebody
// acts. They are in one Ceph cluster.
func CheckCanTakeSet(ctx context.Context, members []*volume.Side, annotations group.Annotations) error {
	if err := annotations.CheckSize(len(members)); err != nil {
		return err
	}
	first := members[0]
	canTake, err := Once(first, "sets", func() (bool, error) { return rbd.CanTakeSets(ctx, first.Pool().Call) })
	if err == nil && !canTake {
		return obstacle.Refuse("the Ceph library there can't make writes wait. Upgrade Ceph and the image of the "+
			"volume agent to 19.2.4, 20.2.1 or later. %s", group.OptOut)
	}
	return first.Cluster.Unreadable("ask Ceph", err)
}

// LastSet returns the record of a primary image's last set, which can be zero. It only reads each pool once.
func LastSet(ctx context.Context, s *volume.Side) (records.LastSet, error) {
	stored, err := Omap(ctx, s, records.LastSets.Object)
	return records.LastSets.Lookup(stored, s.ImageName), err
}

// SeenSets returns the sets that the volume agent has found in the side's copy. It only reads each pool once.
func SeenSets(ctx context.Context, s *volume.Side) (records.SeenSets, error) {
	stored, err := Omap(ctx, s, records.Images.Object)
	return records.Images.Lookup(stored, s.ImageName).Group.Seen, err
}

// Parts returns the parts of sets that the side's copy holds. original can be zero.
func Parts(ctx context.Context, s *volume.Side, original rbd.Image) ([]group.Part, error) {
	if s.Image.SetLabel == "" {
		return nil, nil
	}
	replay, replayErr := Replay(ctx, s, s.Image, original, nil)
	seen, err := SeenSets(ctx, s)
	if err := cmp.Or(replayErr, err); err != nil {
		return nil, err
	}
	evidence := group.Evidence{Torn: replay.Torn, Seen: seen, Original: original}
	return group.PartsOf(s.Image, s.Owner.Key.Namespace, evidence), nil
}
