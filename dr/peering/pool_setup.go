package peering

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"net/netip"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// directionKey is the key for the mirror's direction in the Secret of a token. Unless its value is rbd.OnlyReceives,
// importing the token also stores the importer's own key in the issuer's Ceph cluster.
const directionKey = "direction"

// sendsSharedKey returns whether importing the token in a Secret gives its issuer the importer's key for all pools.
func sendsSharedKey(secret *corev1.Secret) bool {
	return string(secret.Data[directionKey]) != rbd.OnlyReceives
}

// poolSetup is what one cluster has stored about the peers of a pool, in Kubernetes and in Ceph.
type poolSetup struct {
	site Site
	// secretNames is the pool's list of Secrets. secrets has those that exist and that the user may read.
	secretNames []string
	secrets     map[string]*corev1.Secret
	// missing has the names of the listed Secrets that don't exist.
	missing []string
	// mirror comes from Ceph. If Ceph couldn't be read, cephErr says why, and mirror comes from the pool's status.
	mirror  rbd.MirrorPool
	cephErr error
}

func (s Site) readPoolSetup(ctx context.Context, pool string) (poolSetup, error) {
	object, err := s.rookObject(ctx, string(PoolKind), pool)
	if err != nil {
		return poolSetup{}, err
	}
	setup := poolSetup{site: s, secretNames: secretNamesOf(object), secrets: map[string]*corev1.Secret{}}
	for _, name := range setup.secretNames {
		secret := &corev1.Secret{}
		switch err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, secret); {
		case err == nil:
			setup.secrets[name] = secret
		case apierrors.IsNotFound(err):
			setup.missing = append(setup.missing, name)
		case !apierrors.IsForbidden(err):
			return poolSetup{}, fmt.Errorf("read Secret %s in %s: %w", name, s.Name, err)
		}
	}
	if err := s.checkNoDaemonPeers(ctx); err != nil {
		return poolSetup{}, err
	}
	if setup.mirror, setup.cephErr = s.Toolbox.poolInfo(ctx, pool); setup.cephErr != nil {
		setup.mirror = reportedMirror(object)
	}
	return setup, nil
}

// reportedMirror returns what the status of a CephBlockPool has. Rook copies it from Ceph, without keys and mons.
func reportedMirror(pool *unstructured.Unstructured) rbd.MirrorPool {
	fields, _, _ := unstructured.NestedMap(pool.Object, "status", "mirroringInfo")
	var info rbd.MirrorPool
	// The CRD's schema ensures that the fields have the right types.
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &info)
	return info
}

var fsidPattern = regexp.MustCompile(`^[0-9a-f-]{36}$`)

// isPeer returns whether a peer in Ceph is the issuer of the token. No single field is reliable, because an admin can
// rename a site, and the key and the mons may have changed since the import.
func isPeer(peer rbd.MirrorPeer, token Token) bool {
	if peer.Site == token.field(fsidField) || string(peer.Key) == token.field(keyField) {
		return true
	}
	if fsidPattern.MatchString(peer.Site) {
		// The name is another cluster's fsid. A shared mon proves nothing then, because a new cluster can reuse the
		// addresses of a lost one.
		return false
	}
	return slices.ContainsFunc(peertoken.MonsOf(peer.MonHost),
		func(mon netip.AddrPort) bool { return slices.Contains(token.mons(), mon) })
}

// directions returns the directions with which the cluster has imported tokens of the given token's issuer. The set is
// empty if it hasn't imported any, and contains "" for a Secret that doesn't specify a direction.
func (s poolSetup) directions(token Token) sets.Set[string] {
	found := sets.New[string]()
	for _, secret := range (importerState{secretNames: s.secretNames, secrets: s.secrets}).secretsOfIssuer(token) {
		found.Insert(string(secret.Data[directionKey]))
	}
	if len(found) > 0 {
		return found
	}
	for _, peer := range s.mirror.Peers {
		if isPeer(peer, token) && peer.Direction != rbd.OnlySends {
			found.Insert(peer.Direction)
		}
	}
	return found
}

// checkImport returns an error if Rook or Ceph wouldn't import the token, because the pool lists a missing Secret or
// already has a different peer. ofIssuer is the issuer's pool.
func (s poolSetup) checkImport(issued IssuedToken, ofIssuer rbd.MirrorPool) error {
	const onePeer = "Ceph imports only one peer for a pool: use another pool, or remove that peer with the " +
		"disconnect command"
	hasToken := false
	for _, name := range s.secretNames {
		_, isOfIssuer := tokenOfSameCluster(issued.Token, s.secrets[name])
		hasToken = hasToken || isOfIssuer
		switch {
		case isOfIssuer, name == issued.Secret().Name:
		case slices.Contains(s.missing, name):
			return fmt.Errorf("%s in %s lists Secret %s, which does not exist, and this stops Rook from importing "+
				"other tokens. Remove it from spec.mirroring.peers.secretNames", issued.Pool, s.site.Name, name)
		default:
			return fmt.Errorf("%s in %s lists Secret %s, which is not known to be a token of %s. %s",
				issued.Pool, s.site.Name, name, issued.Issuer.Name, onePeer)
		}
	}
	isIssuer := func(peer rbd.MirrorPeer) bool { return isPeer(peer, issued.Token) }
	// A peer that this cluster only sends to has neither a key nor mons, and its name needn't be an fsid.
	listsIssuer := slices.ContainsFunc(s.mirror.Peers, isIssuer) || s.mirror.Lists(ofIssuer)
	if len(s.mirror.Peers) > 0 && !hasToken && !listsIssuer {
		return fmt.Errorf("%s in %s has the peer %q. %s", issued.Pool, s.site.Name, s.mirror.Peers[0].Site,
			onePeer)
	}
	return nil
}

// isAES256K returns whether a CephX key is of the type aes256k. A key starts with its type in two bytes, and aes256k is
// type 2.
func isAES256K(key string) bool {
	decoded, _ := base64.StdEncoding.DecodeString(key)
	return bytes.HasPrefix(decoded, []byte{2, 0})
}

// readsAES256K returns whether a Ceph release supports aes256k keys. An unknown release is assumed to be new enough.
func readsAES256K(release string) bool {
	var v rbd.Version
	return v.UnmarshalText([]byte("ceph version "+release)) != nil || v.ReadsAES256K()
}
