package peering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// planPeerKey plans the CephClient with which the other cluster's rbd-mirror reads the pool in this one. dataPools are
// those that the user has named.
func (s poolSide) planPeerKey(ctx context.Context, dataPools []string) (*grant, error) {
	pool := s.token.Pool.Name
	known, err := s.knownDataPools(ctx)
	if err != nil {
		return nil, err
	}
	readable := slices.Compact(slices.Sorted(slices.Values(slices.Concat([]string{pool}, known, dataPools))))
	key := newGrant(s.token, s.other, rbd.PeerClient(pool), s.client)
	key.caps = rbd.PeerCaps(pool, readable)
	key.purpose = fmt.Sprintf("rbd-mirror in %s read %s", s.other.Issuer.Name, strings.Join(readable, ", "))
	return key, nil
}

// knownDataPools returns the data pools that the cluster's StorageClasses and its volume agent name for the pool, and
// those that the peer can already read. It doesn't take them from the images, because a peer can change their headers.
func (s poolSide) knownDataPools(ctx context.Context) (pools []string, _ error) {
	pool := s.token.Pool.Name
	if s.client != nil {
		pools = rook.ClientPools(s.client, "osd")
	}
	agent, err := s.site.findRookObject(ctx, rook.CephClientKind, v1alpha1.AgentName)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	// In a CephClient that connect maintains, the data pools can be those of other pools.
	isListOfUser := agent != nil && !v1alpha1.IsManaged(agent.GetLabels())
	if isListOfUser && slices.Contains(rook.ClientPools(agent, "mgr"), pool) {
		pools = append(pools, dataPoolsOfAgent(agent)...)
	}
	ofClasses, err := s.site.dataPoolsOfClasses(ctx, pool)
	if err != nil {
		return nil, err
	}
	return append(pools, ofClasses...), nil
}

// dataPoolsOfClasses returns the data pools that the site's StorageClasses name for a pool. It returns none if the user
// isn't allowed to list them.
func (s Site) dataPoolsOfClasses(ctx context.Context, pool string) (pools []string, _ error) {
	classes := &storagev1.StorageClassList{}
	if err := s.Client.List(ctx, classes); err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("list the StorageClasses in %s: %w", s.Name, err)
	}
	for _, class := range classes.Items {
		if class.Parameters["clusterID"] == s.Namespace {
			pools = append(pools, pvc.DataPoolsOf(class, pool)...)
		}
	}
	return pools, nil
}

// checkKeyIsEnough returns an error if the link's key wouldn't let the importer copy all mirrored images of the pool.
func (l *Link) checkKeyIsEnough(ctx context.Context) error {
	pool, issuer := l.issued.Pool, l.issued.Issuer
	needs, err := issuer.rbdPool(pool.Name).MirrorNeeds(ctx)
	if err != nil {
		return fmt.Errorf("read the mirrored images of %s in %s: %w", pool, issuer.Name, err)
	}
	if len(needs.Journaled) > 0 {
		return unsuitableKeyError{fmt.Errorf("%s in %s has images that are mirrored with a journal, such as %s. Their "+
			"peer has to write to the pool, which the keys of connect don't allow. Mirror them with snapshots, or "+
			"exchange the tokens with Rook's own procedure (%s)", pool, issuer.Name, reason.Foreign(needs.Journaled[0]),
			advice.Docs+"set-up/connect.md#without-access-to-both-clusters")}
	}
	access := rbd.PeerAccess{OSDCaps: map[string]string{l.issued.Token.user(): l.key.caps["osd"]}}
	for _, dataPool := range needs.DataPools {
		if access.HidesDataPool(pool.Name, dataPool) {
			return unsuitableKeyError{fmt.Errorf("%s in %s has mirrored images whose data is in pool %s, which none "+
				"of its StorageClasses names. If you have created those images, and %s may read all of that pool, "+
				"add --data-pool %[3]s. The flag applies to both clusters",
				pool, issuer.Name, reason.Foreign(dataPool), l.importer.Name)}
		}
	}
	return nil
}

// unsuitableKeyError means that mirroring would stop with the key that connect issues.
type unsuitableKeyError struct{ error }

func isUnsuitableKey(err error) bool {
	_, found := errors.AsType[unsuitableKeyError](err)
	return found
}

// noteExposures records in each of the two clusters if the other one has its key for all pools. Once the pools have
// keys of their own, nothing else shows that this key still has to be rotated.
func (l *Link) noteExposures(ctx context.Context) error {
	if l.convertsSharedKey {
		if err := l.issued.Issuer.noteExposure(ctx); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(l.stored.secretsOfIssuer(l.issued.Token), sendsSharedKey) {
		return l.importer.noteExposure(ctx)
	}
	return nil
}

func (s Site) noteExposure(ctx context.Context) error {
	if err := rbd.NoteSharedKeySeen(ctx, s.RBD); err != nil {
		return fmt.Errorf("record that a peer has seen Rook's key in %s: %w", s.Name, err)
	}
	return nil
}

// SharedKeyWarnings returns a warning for each link that uses Rook's key for all pools.
func (p Plan) SharedKeyWarnings() (warnings []advice.Warning) {
	for _, l := range p.Links {
		if l.convertsSharedKey {
			warnings = append(warnings, advice.SharedKeyInUse(l.importer.Name, l.issued.Pool.Name))
		}
	}
	return warnings
}

// RotationWarnings returns a warning if a peer has seen the site's present key for all pools. It returns none if Ceph
// can't be read, because a dry run works without the toolbox.
func (s Site) RotationWarnings(ctx context.Context) []advice.Warning {
	access, err := rbd.ReadPeerAccess(ctx, s.RBD)
	if err != nil || !access.WasSharedKeySeen {
		return nil
	}
	return []advice.Warning{advice.SharedKeySeen(s.Name, access.PoolsWithSharedKey())}
}
