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
}

func readPoolSide(ctx context.Context, token, other IssuedToken) (poolSide, error) {
	setup, err := token.Issuer.readPoolSetup(ctx, token.Pool.Name)
	if err != nil {
		return poolSide{}, err
	}
	client, err := token.Issuer.findPeerClient(ctx, token.Pool.Name)
	return poolSide{poolSetup: setup, token: token, other: other, client: client}, err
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
	return !s.hasClient() && s.directions(s.other.Token).Equal(sets.New(rbd.OnlyReceives))
}

// stillSends returns whether Ceph expects the peer to fetch images from this cluster.
func (s poolSide) stillSends() bool {
	return slices.ContainsFunc(s.peers, func(peer rbd.MirrorPeer) bool { return peer.Direction != rbd.OnlyReceives })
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
		case s.withholdsKey() && (s.stillSends() || other.withholdsKey()):
			return "", advice.Error{Command: open, Err: fmt.Errorf("%s has no key for %s, because CephClient %s is "+
				"missing in %s. If that is intended, finish the work of --close-way-back by running it again. "+
				"Otherwise, issue a new key", other.site.Name, pool, rbd.PeerClient(pool.Name), s.site.Name)}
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
	r := &Removal{setup: side.poolSetup, pool: side.token.Pool}
	stored := importerState{secretNames: side.secretNames, secrets: side.secrets}
	for _, secret := range stored.secretsOfIssuer(side.other.Token) {
		r.removedSecrets = append(r.removedSecrets, secret.Name)
	}
	receives := func(peer rbd.MirrorPeer) bool { return peer.Direction != rbd.OnlySends }
	return &Sender{removal: r, stillReceives: slices.ContainsFunc(side.peers, receives)}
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
