package peering

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Revocation is the plan to take the disconnected pools away from the key that the peer's volume agent has for one
// cluster. If no pool remains, it deletes that key, as well as the Secret with the local agent's key for the peer. It
// also takes the pools away from the local agent, unless the user has listed them.
type Revocation struct {
	site Site
	// user is the plan for the CephClient of the local agent, or nil if that stays as it is.
	user *agentUser
	// keepsReadOnlyKeys is true if nothing but that CephClient changes.
	keepsReadOnlyKeys bool
	// own has only the objects that connect has created.
	own keyObjects
	// hasForeignReader is true if the Ceph user belongs to a CephClient that connect hasn't created.
	hasForeignReader bool
	// remaining has the pools that stay connected, and revokedPools those that the peer can no longer read.
	remaining    agentPeer
	revokedPools []string
}

func (r *Revocation) String() string { return "Volume agent in " + r.site.Name }

// planRevocations returns a revocation for each cluster whose keys the removals affect. It doesn't write anything.
func planRevocations(ctx context.Context, removals []*Removal) ([]*Revocation, error) {
	var revocations []*Revocation
	var pools []string
	for _, removal := range removals {
		pools = append(pools, removal.pool.Name)
	}
	for _, removal := range removals {
		// Each cluster has one removal for each pool.
		if removal.pool.Name != pools[0] {
			continue
		}
		r, err := planRevocation(ctx, removal.setup.site, removal.isPeer, pools)
		if err != nil {
			return nil, err
		}
		user, err := planWithdrawal(ctx, removal.setup.site, removals)
		if err != nil {
			return nil, err
		}
		if r == nil && user != nil {
			r = &Revocation{site: removal.setup.site, keepsReadOnlyKeys: true}
		}
		if r != nil {
			r.user = user
			revocations = append(revocations, r)
		}
	}
	return revocations, nil
}

// planRevocation plans the revocation in one cluster. It returns nil if there is nothing to revoke, or if the user
// isn't allowed to read CephClients.
func planRevocation(
	ctx context.Context, site Site, isDisconnected func(fsid string) bool, pools []string,
) (*Revocation, error) {
	found, err := site.readKeyObjects(ctx)
	if apierrors.IsForbidden(err) && found.reader == nil {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	own, _ := found.splitByCreator()
	peer, exists := own.peer()
	if !exists || !isDisconnected(peer.fsid) {
		return nil, nil
	}
	r := &Revocation{
		site: site, own: own, hasForeignReader: found.reader != own.reader, remaining: agentPeer{fsid: peer.fsid},
	}
	for _, pool := range peer.pools {
		// A pool that was deleted, or disconnected by other means, must not keep the key alive.
		setup, err := site.findPoolSetup(ctx, pool)
		if err != nil {
			return nil, err
		}
		if setup.mayHavePeer() && !slices.Contains(pools, pool) {
			r.remaining.pools = append(r.remaining.pools, pool)
		} else {
			r.revokedPools = append(r.revokedPools, pool)
		}
	}
	if len(r.revokedPools) == 0 && len(r.remaining.pools) > 0 {
		return nil, nil
	}
	return r, nil
}

// mayHavePeer returns false if the pool is known not to have a peer.
func (s poolSetup) mayHavePeer() bool {
	return len(s.mirror.Peers)+len(s.secretNames) > 0 || s.cephErr != nil
}

// Changes returns a phrase for each change that the revocation would make.
func (r *Revocation) Changes() []string {
	changes := r.readOnlyKeyChanges()
	if r.user != nil {
		changes = append(changes, r.user.change())
	}
	return changes
}

func (r *Revocation) readOnlyKeyChanges() (changes []string) {
	if len(r.remaining.pools) > 0 {
		return []string{"revoke the peer's read access to " + strings.Join(r.revokedPools, ", ")}
	}
	if r.own.reader != nil {
		changes = append(changes, "delete CephClient "+v1alpha1.AgentReaderName+", which revokes the peer's key")
	}
	if r.own.secret != nil {
		changes = append(changes, "delete Secret "+v1alpha1.AgentPeerSecretName)
	}
	return changes
}

// apply makes the changes. The local agent's CephClient comes last, because it records which data pools the reader
// loses.
func (r *Revocation) apply(ctx context.Context, wait Wait) error {
	if !r.keepsReadOnlyKeys {
		if err := r.revokeReadOnlyKeys(ctx, wait); err != nil {
			return err
		}
	}
	if r.user == nil {
		return nil
	}
	return r.user.write(ctx, wait)
}

// revokeReadOnlyKeys changes the Secret last, so that the run after an interruption still finds what is left to do.
func (r *Revocation) revokeReadOnlyKeys(ctx context.Context, wait Wait) error {
	if len(r.remaining.pools) > 0 {
		return r.restrictToRemainingPools(ctx, wait)
	}
	if !r.hasForeignReader {
		if err := r.site.revoke(ctx, v1alpha1.AgentReaderName, wait); err != nil {
			return err
		}
	}
	if r.own.secret == nil {
		return nil
	}
	if err := r.site.Client.Delete(ctx, r.own.secret); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Secret %s in %s: %w", r.own.secret.Name, r.site.Name, err)
	}
	return nil
}

// restrictToRemainingPools removes the revoked pools from the reader's caps, and updates the recorded list of pools.
func (r *Revocation) restrictToRemainingPools(ctx context.Context, wait Wait) error {
	if reader := r.own.reader; reader != nil {
		readable := without(rook.ClientPools(reader, "osd"), r.revokedPools)
		if r.user != nil {
			readable = without(readable, r.user.lostPools())
		}
		if err := r.site.updateClient(ctx, reader, rbd.ReaderCaps(readable), r.remaining.annotations()); err != nil {
			return err
		}
		err := wait(ctx, func(ctx context.Context) error {
			_, err := r.site.readyClient(ctx, reader.GetName())
			return err
		})
		if err != nil {
			return err
		}
	}
	if r.own.secret == nil {
		return nil
	}
	changed := r.own.secret.DeepCopy()
	annotate(changed, r.remaining.annotations())
	err := r.site.Client.Patch(ctx, changed, client.MergeFrom(r.own.secret), client.FieldOwner(v1alpha1.Manager))
	if err != nil {
		return fmt.Errorf("update Secret %s in %s: %w", changed.Name, r.site.Name, err)
	}
	return nil
}
