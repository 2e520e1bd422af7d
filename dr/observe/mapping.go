package observe

import (
	"context"
	"errors"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/mapping"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// InheritedMapOptions returns the options that the images of the pair's pools have unless they have their own.
func InheritedMapOptions(ctx context.Context, p volume.Pair) (mapping.Inherited, error) {
	own, ownErr := inheritedMapOptions(ctx, p.From)
	peer, peerErr := inheritedMapOptions(ctx, p.To)
	return mapping.Inherited{Own: own, Peer: peer}, errors.Join(ownErr, peerErr)
}

func inheritedMapOptions(ctx context.Context, s *volume.Side) (string, error) {
	options, err := Once(s, "map options of "+s.PoolName, func() (string, error) {
		options, err := s.Pool().InheritedMapOptions(ctx)
		if err != nil || mapping.ModeOf(options) != "" {
			return options, err
		}
		// Rook deletes the option for a moment in each reconcile of a cluster that only requires msgr2.
		mons, err := rbd.Mons(ctx, s.Pool().Call)
		if !slices.ContainsFunc(mons, func(address string) bool { return strings.HasPrefix(address, "v1:") }) {
			options += "," + mapping.DefaultMode
		}
		return options, err
	})
	return options, s.Cluster.Unreadable("read the map options of pool "+s.PoolName, err)
}

// Mappings returns the present mappings of a side's image, given the VolumeAttachments of its cluster.
func Mappings(ctx context.Context, s *volume.Side, all []storagev1.VolumeAttachment) (records.Mappings, error) {
	var found records.Mappings
	clients, err := Clients(ctx, s)
	for _, c := range volume.Filter(clients, func(c rbd.Client) bool { return !c.IsMirror }) {
		found.Clients = append(found.Clients, c.Name)
	}
	for _, a := range s.AttachmentsIn(all) {
		found.Attachments = append(found.Attachments, a.UID)
	}
	return found, err
}

// CountUsers returns the number of nodes that use a volume, or that of its Ceph clients if there are more of those.
func CountUsers(ctx context.Context, s *volume.Side) (int, error) {
	users, err := ReadUsers(ctx, s.Cluster, s.Claim.Namespace)
	if err != nil {
		return 0, err
	}
	mappings, err := Mappings(ctx, s, nil)
	return max(len(s.NodesIn(users.Pods, users.Attachments)), len(mappings.Clients)), err
}

// HiddenMode returns the ms_mode that the own map options of the pair's primary image hide, or "".
func HiddenMode(ctx context.Context, p volume.Pair) (string, error) {
	s := p.From
	if _, isKernel := mapping.Options(s.PV, ""); !isKernel || s.Image.MapOptions == "" {
		return "", nil
	}
	inherited, err := InheritedMapOptions(ctx, p)
	if err != nil {
		return "", err
	}
	return inherited.HiddenBy(s.Image.MapOptions), nil
}

// CheckRemapped refuses a volume while one of the old mappings exists, and says how to end them.
func CheckRemapped(ctx context.Context, s *volume.Side, remap *records.Remap) error {
	switch {
	case !remap.AwaitsRestart():
		return nil
	case !remap.IsListed:
		return obstacle.NeedsProtect("the change of its map options in %s hasn't finished", s.Cluster.Name)
	}
	attachments, err := s.EarlierAttachments(ctx)
	if err != nil {
		return err
	}
	present, err := Mappings(ctx, s, attachments)
	if err != nil || !remap.Overlaps(present) {
		return err
	}
	pods, err := s.Cluster.Pods(ctx, s.Claim.Namespace)
	if err != nil {
		return err
	}
	return obstacle.Refuse("it was mapped before it got the settings that mirroring needs, so Ceph can still damage "+
		"its copy without an error. %s", s.DescribeRemap(ctx, pods))
}

// readRemap sets Remap and RemapErr from the omap of the site's verifications.
func readRemap(ctx context.Context, s *Site, stored records.Omap) {
	s.Remap = records.Remaps.Lookup(stored, s.ImageName).For(s.Image)
	if s.HasAPI() && s.PV != nil {
		s.RemapErr = CheckRemapped(ctx, s.Side, s.Remap)
	}
}
