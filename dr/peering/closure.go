package peering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Closure is the plan to close the way back: the protected cluster keeps receiving its pools, but their peer can no
// longer log in to it as a mirror daemon. It only reads and changes that cluster, because the other one may be in an
// intruder's hands.
type Closure struct {
	// Stranded are the volumes that are primary in the protected cluster, and so would no longer be mirrored. Each is
	// NAMESPACE/PVC, or POOL/IMAGE if its PVC is unknown.
	Stranded []string
	// StrandedErr says why Stranded may be incomplete. That doesn't stop the closure, because an intruder could
	// cause it.
	StrandedErr error
	// StillOpen are the other pools of the cluster for which a peer has a key.
	StillOpen []string

	site  Site
	pools []closedPool
	// revokesSharedKey is true if the peer has seen Rook's key for all pools.
	revokesSharedKey bool
}

type closedPool struct {
	// removal only has the records of the pool's tokens.
	removal *Removal
	// sharing are the listed Secrets whose import would send Rook's key for all pools.
	sharing []*corev1.Secret
	// hasKey is true if the peer's CephClient or its user exists, and isMarked if the pool is marked as closed.
	hasKey, isMarked bool
}

// PlanClosure plans how to close the way back for the pools, without writing anything.
func PlanClosure(ctx context.Context, site Site, pools []string) (Closure, error) {
	access, err := rbd.ReadPeerAccess(ctx, site.RBD)
	if err != nil {
		return Closure{}, fmt.Errorf("read the keys of the peers in %s: %w", site.Name, err)
	}
	isNamed := func(pool string) bool { return slices.Contains(pools, pool) }
	if others := slices.DeleteFunc(access.PoolsWithSharedKey(), isNamed); len(others) > 0 {
		return Closure{}, fmt.Errorf("the way back can't be closed while a peer has Rook's key for all pools of %s, "+
			"which these pools still use: %s. Add them to --pool, or give them keys of their own with connect",
			site.Name, reason.Foreign(strings.Join(others, ", ")))
	}
	c := Closure{site: site, revokesSharedKey: access.IsSharedKeyExposed()}
	c.StillOpen = slices.DeleteFunc(access.PoolsWithOwnKey(), isNamed)
	volumes := &corev1.PersistentVolumeList{}
	// If the user isn't allowed to list PVs, we can still find the PVC's name in the image's metadata.
	_ = site.Client.List(ctx, volumes)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(pools))) {
		pool, err := planClosedPool(ctx, site, name, access)
		if err != nil {
			return Closure{}, err
		}
		c.pools = append(c.pools, pool)
		c.revokesSharedKey = c.revokesSharedKey || len(pool.sharing) > 0
		images, err := site.mirroredImages(ctx, name)
		c.StrandedErr = errors.Join(c.StrandedErr, err)
		for _, image := range images {
			if image.IsPrimary {
				c.Stranded = append(c.Stranded, reason.Foreign(site.claimOf(ctx, volumes.Items, name, image)))
			}
		}
	}
	slices.Sort(c.Stranded)
	return c, nil
}

func planClosedPool(ctx context.Context, site Site, name string, access rbd.PeerAccess) (closedPool, error) {
	setup, err := site.readPoolSetup(ctx, name)
	if err != nil {
		return closedPool{}, err
	}
	r := &Removal{setup: setup, pool: Resource{Kind: PoolKind, Name: name}}
	if len(setup.secretNames) == 0 && setup.mirror.IsOnly(rbd.OnlySends) {
		return closedPool{}, fmt.Errorf("%s only sends data, so nothing would be mirrored without its peer's key. "+
			"Name the cluster that receives the data, or use the disconnect command", r)
	}
	peerClient, err := site.findPeerClient(ctx, name)
	if err != nil {
		return closedPool{}, err
	}
	pool := closedPool{removal: r, hasKey: peerClient != nil || access.HasOwnKey(name)}
	if pool.isMarked, err = site.rbdPool(name).IsWayBackClosed(ctx); err != nil {
		return closedPool{}, fmt.Errorf("%s: %w", r, err)
	}
	for _, listed := range setup.secretNames {
		secret := setup.secrets[listed]
		switch {
		case secret == nil && !slices.Contains(setup.missing, listed):
			return closedPool{}, fmt.Errorf("%s lists Secret %s, which you don't have permission to read", r, listed)
		case secret != nil && sendsSharedKey(secret):
			pool.sharing = append(pool.sharing, secret)
		}
	}
	return pool, r.findRecords(ctx, "")
}

// Changes returns a phrase for each change that Apply would make. It is empty if the way back is already closed.
func (c Closure) Changes() (changes []string) {
	for _, pool := range c.pools {
		name := pool.removal.pool.Name
		for _, secret := range pool.sharing {
			changes = append(changes, fmt.Sprintf("set the direction of Secret %s to %s, so that Rook stops sending "+
				"its own key. If Git manages that Secret, change it there too", secret.Name, rbd.OnlyReceives))
		}
		if pool.hasKey {
			changes = append(changes, "delete CephClient "+rbd.PeerClient(name)+", which revokes the peer's key")
		}
		if !pool.isMarked {
			changes = append(changes, "mark the way back of pool "+name+" as closed")
		}
	}
	if c.revokesSharedKey {
		changes = append(changes, "delete the key of "+rbd.SharedPeerUser+", which opens all pools and which the peer "+
			"has seen. Rook then creates another one")
	}
	return changes
}

// Apply revokes the keys, and returns the number of open sessions that it has ended. It looks for such sessions even if
// there are no Changes, so it is safe to plan and apply again after an error or an interruption.
//
// It doesn't write to the pools, so it also works if they are full.
func (c Closure) Apply(ctx context.Context, wait Wait) (sessions int, _ error) {
	if c.revokesSharedKey {
		// After an interruption, only this record may show that the key still has to go.
		if err := c.site.noteExposure(ctx); err != nil {
			return 0, err
		}
	}
	users := []string{rbd.SharedPeerUser}
	for _, pool := range c.pools {
		if err := c.revokeKeyOf(ctx, pool); err != nil {
			return 0, err
		}
		users = append(users, "client."+rbd.PeerClient(pool.removal.pool.Name))
	}
	if c.revokesSharedKey {
		if err := c.site.deleteUser(ctx, rbd.SharedPeerUser); err != nil {
			return 0, err
		}
	}
	for _, user := range users {
		ended, err := c.site.endSessions(ctx, user)
		if err != nil {
			return 0, err
		}
		sessions += ended
	}
	for _, pool := range c.pools {
		if err := pool.removal.removeRecords(ctx); err != nil {
			return 0, fmt.Errorf("%s: %w", pool.removal, err)
		}
		if err := c.site.awaitDeletion(ctx, rbd.PeerClient(pool.removal.pool.Name), wait); err != nil {
			return 0, err
		}
	}
	return sessions, nil
}

func (c Closure) revokeKeyOf(ctx context.Context, pool closedPool) error {
	// The mark comes first, because connect issues a missing key again unless the pool has it.
	if err := c.site.markWayBack(ctx, pool.removal.pool.Name, true); err != nil {
		return err
	}
	for _, secret := range pool.sharing {
		changed := secret.DeepCopy()
		changed.Data = withEntry(changed.Data, directionKey, []byte(rbd.OnlyReceives))
		err := c.site.Client.Patch(ctx, changed, client.MergeFrom(secret), client.FieldOwner(v1alpha1.Manager))
		if err != nil {
			return fmt.Errorf("write Secret %s in %s: %w", secret.Name, c.site.Name, err)
		}
	}
	return c.site.deleteKey(ctx, rbd.PeerClient(pool.removal.pool.Name))
}
