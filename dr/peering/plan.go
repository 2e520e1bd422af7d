package peering

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// importerState is what the importer already has of a token, in Kubernetes and in Ceph.
type importerState struct {
	// secretNames is the pool's spec.mirroring.peers.secretNames.
	secretNames []string
	// secrets has the listed Secrets and the Secret that connect would write, by name. It omits those that don't exist
	// or that the user may not read.
	secrets map[string]*corev1.Secret
	// peer is what Ceph has stored for the issuer. It is nil if that is missing or unknown.
	peer *rbd.MirrorPeer
	// lacksPeer is true if Ceph could be read and doesn't have the issuer as a peer.
	lacksPeer bool
}

// mayBeConnected returns whether the importer's rbd-mirror can have connections to the issuer.
func (s importerState) mayBeConnected() bool {
	if s.peer == nil {
		return !s.lacksPeer
	}
	return s.peer.Direction != rbd.OnlySends
}

// plan lists the changes that give the importer the current token. The zero value changes nothing.
type plan struct {
	writeSecret bool
	// secretNames is the new list, or nil if the list stays.
	secretNames []string
	// setDeleteDelay is true if nobody has set the delete delay of the pool.
	setDeleteDelay bool
	// restart is true if the importer's rbd-mirror has to restart after the import, to use the new token.
	restart bool
	// changes describes the writes for the user, except for the delete delay, which doesn't restart a daemon.
	changes []string
}

// makePlan compares what the importer has stored with the issuer's current token, and returns the necessary changes.
func makePlan(issued IssuedToken, s importerState) (plan, error) {
	var p plan
	secret := s.secrets[issued.Secret().Name]
	if !s.isUpToDate(issued) {
		if err := p.planOwnSecret(issued, s); err != nil {
			return plan{}, err
		}
	}
	if s.peer != nil {
		p.comparePeer(issued, *s.peer)
	}
	if p.restart {
		p.addChange("restart rbd-mirror")
	} else if secret != nil && secret.Annotations[v1alpha1.RestartPendingAnnotation] != "" {
		p.restart = true
		p.addChange("restart rbd-mirror, which an earlier run did not finish")
	}
	if s.lacksPeer && len(p.changes) == 0 {
		p.addChange("wait until Rook imports the token, because Ceph has no such peer")
	}
	return p, nil
}

// comparePeer plans the changes to the peer in Ceph. Rook's next import updates its key and its mons, and
// Link.alignPeer sets the rest.
func (p *plan) comparePeer(issued IssuedToken, peer rbd.MirrorPeer) {
	outdated := tokenOf(peer).Outdated(issued.Token)
	if outdated == "" && peer.User != issued.Token.user() {
		outdated = "the wrong user"
	}
	// rbd-mirror isn't connected to a peer that it only sends to, so it needs no restart.
	if outdated != "" && peer.Direction != rbd.OnlySends {
		p.restart = true
		p.addChange("renew the peer in Ceph, which has %s", outdated)
	}
	if peer.Direction != rbd.SendsAndReceives {
		p.addChange("set the direction of the peer in Ceph to %s", rbd.SendsAndReceives)
	}
}

// secretsOfIssuer returns the listed Secrets that contain a token of the same Ceph cluster as the current token.
func (s importerState) secretsOfIssuer(current Token) (found []*corev1.Secret) {
	for _, name := range s.secretNames {
		found = append(found, s.secrets[name])
	}
	return slices.DeleteFunc(found, func(secret *corev1.Secret) bool {
		_, isOfIssuer := tokenOfSameCluster(current, secret)
		return !isOfIssuer
	})
}

// hasSharedKey returns whether the importer has a token of Rook's own user for the issuer.
func (s importerState) hasSharedKey(current Token) bool {
	if s.peer != nil && s.peer.User == rbd.SharedPeerUser && s.peer.Direction != rbd.OnlySends {
		return true
	}
	return slices.ContainsFunc(s.secretsOfIssuer(current), func(secret *corev1.Secret) bool {
		token, _ := tokenOfSameCluster(current, secret)
		return token.user() == rbd.SharedPeerUser
	})
}

// isUpToDate returns whether the importer has the current token and no outdated one, no matter who put it there.
// secretNames often belongs to Git or Helm, so we only want to change it when we have to.
func (s importerState) isUpToDate(issued IssuedToken) bool {
	name := issued.Secret().Name
	secrets := s.secretsOfIssuer(issued.Token)
	isOwn := func(secret *corev1.Secret) bool { return secret.Name == name }
	switch {
	case s.peer != nil && tokenOf(*s.peer).Outdated(issued.Token) != "":
		return false
	case slices.Contains(s.secretNames, name) && !slices.ContainsFunc(secrets, isOwn):
		return false
	case len(secrets) == 0:
		// An admin has imported the token with rbd, or the import in the other cluster has added this peer.
		return s.peer != nil && s.secrets[name] == nil
	}
	return !slices.ContainsFunc(secrets, func(secret *corev1.Secret) bool {
		token, _ := tokenOfSameCluster(issued.Token, secret)
		return token.Outdated(issued.Token) != "" || sendsSharedKey(secret)
	})
}

// planOwnSecret plans the changes after which connect's own Secret is the only listed one with a token of the issuer.
// We don't renew an admin's Secret in place, because Rook only notices a change if the name contains secretPrefix.
func (p *plan) planOwnSecret(issued IssuedToken, s importerState) error {
	name := issued.Secret().Name
	secret := s.secrets[name]
	if secret == nil {
		p.writeSecret = true
		p.addChange("create Secret %s", name)
	} else if err := p.compareSecret(issued, secret); err != nil {
		return err
	}
	if secret != nil && sendsSharedKey(secret) {
		p.writeSecret = true
		p.addChange("set the direction of Secret %s to %s, so that Rook stops sending its own key", name,
			rbd.OnlyReceives)
	}
	p.compareList(issued, s)
	return nil
}

func (p *plan) addChange(format string, args ...any) {
	p.changes = append(p.changes, fmt.Sprintf(format, args...))
}

// compareSecret plans the renewal of connect's own Secret, if it is invalid or outdated. It refuses to overwrite the
// token of a different Ceph cluster.
func (p *plan) compareSecret(issued IssuedToken, secret *corev1.Secret) error {
	token, err := ParseToken(secret.Data[tokenKey])
	if err != nil {
		p.writeSecret = true
		p.addChange("renew Secret %s, because %v", secret.Name, err)
		return nil // Rook can't have imported an invalid token, so rbd-mirror doesn't need a restart.
	}
	if fsid := token.field(fsidField); fsid != issued.Token.field(fsidField) {
		return fmt.Errorf("Secret %s has the token of another Ceph cluster, with the fsid %s. If that cluster no "+
			"longer exists, remove it with the disconnect command. Otherwise, give %s another cluster ID",
			secret.Name, fsid, issued.Issuer.Name)
	}
	if outdated := token.Outdated(issued.Token); outdated != "" {
		p.writeSecret = true
		p.restart = true
		p.addChange("renew Secret %s, which has %s", secret.Name, outdated)
	}
	return nil
}

// compareList plans the new secretNames. The Secrets of other peers stay in the list. Other Secrets with a token of the
// issuer are removed from it, because Rook would keep importing them even after they have become outdated.
func (p *plan) compareList(issued IssuedToken, s importerState) {
	name := issued.Secret().Name
	var names []string
	for _, listed := range s.secretNames {
		token, isOfIssuer := tokenOfSameCluster(issued.Token, s.secrets[listed])
		if listed == name || !isOfIssuer {
			names = append(names, listed)
			continue
		}
		p.addChange("remove %s from secretNames, because it is another token of %s", listed, issued.Issuer.Name)
		p.restart = p.restart || token.Outdated(issued.Token) != ""
	}
	if !slices.Contains(names, name) {
		names = append(names, name)
		p.addChange("add %s to secretNames", name)
	}
	if !slices.Equal(names, s.secretNames) {
		p.secretNames = names
	}
}

// tokenOfSameCluster returns the token in a Secret, and whether it is for the same Ceph cluster as the current token.
// The Secret may be nil.
func tokenOfSameCluster(current Token, secret *corev1.Secret) (Token, bool) {
	if secret == nil {
		return Token{}, false
	}
	token, err := ParseToken(secret.Data[tokenKey])
	return token, err == nil && token.field(fsidField) == current.field(fsidField)
}
