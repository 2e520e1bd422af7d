package peering

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// stored is what the cluster that imports a token has.
type importerState struct {
	// secretNames is the list in the pool.
	secretNames []string
	// secrets has the listed Secrets and the one of the token by name, as far as they exist and the user may read them.
	secrets map[string]*corev1.Secret
	// peer is the peer in Ceph, or nil.
	peer *Token
	// lacksPeer is true if Ceph has answered that it has no such peer.
	lacksPeer bool
}

// plan has the writes that give a cluster the current token. It is empty if the cluster has it.
type plan struct {
	writeSecret bool
	// secretNames is the new list, or nil if the list stays.
	secretNames []string
	// setDeleteDelay is true if nobody has set the delete delay of the pool.
	setDeleteDelay bool
	// setIdleTimeout is true if nobody has set the idle timeout for the user of the token.
	setIdleTimeout bool
	restart        bool
	// restartFirst has the pods, of either cluster, that would stop mirroring after the import.
	restartFirst []stalePods
	// awaitImport is true if the cluster has the token, but Rook has not imported it.
	awaitImport bool
	// changes describes the writes for the user, except for the two settings, which don't restart a daemon.
	changes []string
}

// makePlan compares what a cluster has stored with the current token of its peer.
func makePlan(issued IssuedToken, s importerState) (plan, error) {
	var p plan
	secret := s.secrets[issued.Secret().Name]
	if !s.isUpToDate(issued) {
		if err := p.planOwnSecret(issued, s); err != nil {
			return plan{}, err
		}
	}
	if s.peer != nil {
		if outdated := s.peer.Outdated(issued.Token); outdated != "" {
			// Rook renews the peer of a pool with its next import.
			p.restart = true
			p.addChange("renew the peer in Ceph, which has %s", outdated)
		}
	}
	if p.restart {
		p.addChange("restart rbd-mirror")
	} else if secret != nil && secret.Annotations[v1alpha1.RestartPendingAnnotation] != "" {
		p.restart = true
		p.addChange("restart rbd-mirror, which an earlier run did not finish")
	}
	if s.lacksPeer && len(p.changes) == 0 {
		p.awaitImport = true
		p.addChange("wait until Rook imports the token, because Ceph has no such peer")
	}
	return p, nil
}

// copies returns the Secrets from which Rook imports a token of the same peer.
func (s importerState) secretsOfIssuer(current Token) (found []*corev1.Secret) {
	for _, name := range s.secretNames {
		found = append(found, s.secrets[name])
	}
	return slices.DeleteFunc(found, func(secret *corev1.Secret) bool {
		_, isOfIssuer := tokenOfSameCluster(current, secret)
		return !isOfIssuer
	})
}

// worksAsItIs returns whether the cluster has the current token and no outdated one, whoever has put it there. The
// lists often belong to Git or to Helm, so they only change if that is necessary.
func (s importerState) isUpToDate(issued IssuedToken) bool {
	name, secrets := issued.Secret().Name, s.secretsOfIssuer(issued.Token)
	isOwn := func(secret *corev1.Secret) bool { return secret.Name == name }
	switch {
	case s.peer != nil && s.peer.Outdated(issued.Token) != "":
		return false
	case slices.Contains(s.secretNames, name) && !slices.ContainsFunc(secrets, isOwn):
		return false
	case len(secrets) == 0:
		// An admin has imported the token with rbd, or the import in the other cluster has added this peer.
		return s.peer != nil && s.secrets[name] == nil
	}
	return !slices.ContainsFunc(secrets, func(secret *corev1.Secret) bool {
		token, _ := tokenOfSameCluster(issued.Token, secret)
		sendsKeyBack := issued.IsOneWay && string(secret.Data[directionKey]) != rbd.OnlyReceives
		return token.Outdated(issued.Token) != "" || sendsKeyBack
	})
}

// planOwnSecret makes the Secret of connect the only one with a token of the peer. Rook only notices a change in a
// Secret that has such a name.
func (p *plan) planOwnSecret(issued IssuedToken, s importerState) error {
	name := issued.Secret().Name
	secret := s.secrets[name]
	if secret == nil {
		p.writeSecret = true
		p.addChange("create Secret %s", name)
	} else if err := p.compareSecret(issued, secret); err != nil {
		return err
	}
	if secret != nil && issued.IsOneWay && string(secret.Data[directionKey]) != rbd.OnlyReceives {
		p.writeSecret = true
		p.addChange("set the direction of Secret %s to %s", name, rbd.OnlyReceives)
	}
	p.compareList(issued, s)
	return nil
}

func (p *plan) addChange(format string, args ...any) {
	p.changes = append(p.changes, fmt.Sprintf(format, args...))
}

// compareSecret plans the renewal of the Secret that has the name of the token.
func (p *plan) compareSecret(issued IssuedToken, secret *corev1.Secret) error {
	token, err := ParseToken(secret.Data[tokenKey])
	if err != nil {
		p.writeSecret = true
		p.addChange("renew Secret %s, because %v", secret.Name, err)
		return nil // Rook cannot have imported it, so the new token replaces nothing.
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

// compareList plans the new secretNames. Other peers stay. A token of the same peer under another name leaves the list,
// because Rook would import it again and again, also when it is outdated.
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

// copyOf returns the token of a Secret, which can be nil, and whether it leads to the same peer as the current one.
func tokenOfSameCluster(current Token, secret *corev1.Secret) (Token, bool) {
	if secret == nil {
		return Token{}, false
	}
	token, err := ParseToken(secret.Data[tokenKey])
	return token, err == nil && token.field(fsidField) == current.field(fsidField)
}
