package peering

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// poolSide is what one cluster has for the mirror of a pool.
type poolSide struct {
	poolSetup

	// token is this cluster's, and other is that of the other cluster.
	token, other IssuedToken
	// client is the CephClient for the pool's peer, or nil.
	client *unstructured.Unstructured
	// isClosed is true if the pool is marked as one whose way back is closed. markErr says why that is unknown.
	isClosed bool
	markErr  error
}

func readPoolSide(ctx context.Context, token, other IssuedToken) (poolSide, error) {
	setup, err := token.Issuer.readPoolSetup(ctx, token.Pool.Name)
	if err != nil {
		return poolSide{}, err
	}
	side := poolSide{poolSetup: setup, token: token, other: other}
	side.isClosed, side.markErr = token.Issuer.rbdPool(token.Pool.Name).IsWayBackClosed(ctx)
	side.client, err = token.Issuer.findPeerClient(ctx, token.Pool.Name)
	return side, err
}

func (s Site) markWayBack(ctx context.Context, pool string, isClosed bool) error {
	if err := s.rbdPool(pool).MarkWayBack(ctx, isClosed); err != nil {
		return fmt.Errorf("mark the way back of pool %s in %s: %w", pool, s.Name, err)
	}
	return nil
}

// findPeerClient returns the CephClient for the peer of a pool, or nil. It refuses one that connect hasn't created.
func (s Site) findPeerClient(ctx context.Context, pool string) (*unstructured.Unstructured, error) {
	client, err := s.findRookObject(ctx, rook.CephClientKind, rbd.PeerClient(pool))
	if err != nil {
		return nil, err
	}
	if client != nil && !v1alpha1.IsManaged(client.GetLabels()) {
		return nil, fmt.Errorf("CephClient %s in %s wasn't created by connect, which needs that name. If you don't "+
			"need it, delete it and run this command again", client.GetName(), s.Name)
	}
	return client, nil
}

func (s poolSide) imports() bool { return len(s.directions(s.other.Token)) > 0 }

func (s poolSide) hasClient() bool { return s.client != nil && s.client.GetDeletionTimestamp() == nil }

// withholdsKey returns whether the cluster receives the pool without giving the other cluster a key. This only depends
// on the cluster itself, so that an intruder in the other one can't make connect issue a key.
func (s poolSide) withholdsKey() bool {
	if s.isClosed {
		return true
	}
	// The mark is missing if the mirror was set up by hand, and can't be read without the toolbox.
	isOneWay := s.markErr != nil || s.mirror.IsOnly(rbd.OnlyReceives) || len(s.mirror.Peers) == 0
	return isOneWay && !s.hasClient() && s.directions(s.other.Token).Equal(sets.New(rbd.OnlyReceives))
}

func (s Site) forAdvice() advice.Site { return advice.Site{Context: s.Name, Namespace: s.Namespace} }

// chooseSender returns the name of the only site that sends the pool's data, or "" for a two-way mirror. An existing
// mirror keeps its direction unless the user opens the way back.
func chooseSender(ctx context.Context, sides [2]poolSide, choices Choices) (string, error) {
	if choices.OpensWayBack {
		return "", nil
	}
	pool, sender := sides[0].token.Pool, ""
	open := advice.OpenWayBack(sides[0].site.forAdvice(), sides[1].site.forAdvice(), pool.Name)
	for i, s := range sides {
		other := sides[1-i]
		switch {
		case s.isClosed && s.hasClient():
			return "", advice.Error{
				Err: fmt.Errorf("the way back of %s is marked as closed in %s, but %s still has a key. Finish "+
					"closing it", pool, s.site.Name, other.site.Name),
				Command: advice.CloseWayBack(s.site.forAdvice(), pool.Name),
			}
		case s.withholdsKey() && other.withholdsKey():
			return "", advice.Error{Command: open, Err: fmt.Errorf("%s isn't mirrored at all, because the way back is "+
				"closed in both clusters. To mirror it in both directions again, run this command", pool)}
		case s.withholdsKey():
			sender = other.site.Name
		case len(s.secretNames) > 0 && len(other.secretNames) == 0 && !s.hasClient():
			// A mirror that was set up by hand may be one-way simply because one cluster doesn't run rbd-mirror.
			if hasDaemon, err := other.site.rbdMirror().Exists(ctx); err == nil && !hasDaemon {
				sender = other.site.Name
			}
		}
	}
	if choices.From == "" || choices.From == sender {
		return sender, nil
	}
	if sender != "" {
		return "", advice.Error{Command: open, Err: fmt.Errorf("%s is already mirrored to %s. Omit --from for this "+
			"pool, or mirror it in both directions", pool, choices.From)}
	}
	receiver := sides[0]
	if receiver.site.Name == choices.From {
		receiver = sides[1]
	}
	if sides[0].imports() || sides[1].imports() || receiver.hasClient() {
		return "", advice.Error{
			Err: fmt.Errorf("%s is already mirrored to %s. To make the mirror one-way, close the way back",
				pool, choices.From),
			Command: advice.CloseWayBack(receiver.site.forAdvice(), pool.Name),
		}
	}
	return choices.From, nil
}

// Sender is the plan to stop the cluster that only sends a pool from logging in to its peer. It has work to do after
// the way back was closed, which only changes the other cluster.
type Sender struct {
	removal       *Removal
	stillReceives bool
}

func planSender(side poolSide) *Sender {
	// A name without a Secret is what an interrupted run leaves behind.
	r := &Removal{setup: side.poolSetup, pool: side.token.Pool, removedSecrets: slices.Clone(side.missing)}
	stored := importerState{secretNames: side.secretNames, secrets: side.secrets}
	for _, secret := range stored.secretsOfIssuer(side.other.Token) {
		r.removedSecrets = append(r.removedSecrets, secret.Name)
	}
	receives := func(peer rbd.MirrorPeer) bool { return peer.Direction != rbd.OnlySends }
	return &Sender{removal: r, stillReceives: slices.ContainsFunc(side.mirror.Peers, receives)}
}

func (s *Sender) String() string { return s.removal.String() }

// Changes returns a phrase for each change that Plan.Apply would make.
func (s *Sender) Changes() []string {
	changes := s.removal.secretChanges()
	if s.stillReceives {
		changes = append(changes, "set the direction of the peer in Ceph to "+rbd.OnlySends)
	}
	return changes
}

func (s *Sender) apply(ctx context.Context, wait Wait) error {
	if len(s.Changes()) == 0 {
		return nil
	}
	if err := s.removal.removeSecrets(ctx); err != nil {
		return err
	}
	if err := wait(ctx, s.removal.checkImportStopped); err != nil {
		return err
	}
	return s.removal.setup.site.setDirection(ctx, s.removal.pool.Name, rbd.OnlySends)
}
