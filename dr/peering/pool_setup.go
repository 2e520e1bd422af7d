package peering

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// directionKey is the key for the mirror's direction in the Secret of a token. Unless its value is rbd.OnlyReceives,
// importing the token also stores the importer's own key in the issuer's Ceph cluster.
const directionKey = "direction"

// poolSetup is what a cluster has set up for the mirror of a pool.
type poolSetup struct {
	site Site
	// listed has secretNames, and secrets those of them that exist and that the user may read.
	secretNames []string
	secrets     map[string]*corev1.Secret
	// missing has the listed Secrets that do not exist.
	missing []string
	// peers are those in Ceph, or with cephErr those that Rook has reported.
	peers   []rbd.MirrorPeer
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
	if setup.peers, setup.cephErr = s.Toolbox.poolPeers(ctx, pool); setup.cephErr != nil {
		setup.peers = reportedPeers(object)
	}
	return setup, nil
}

// reportedPeers returns the peers in the status of a CephBlockPool. Rook copies them from Ceph, without keys and mons.
func reportedPeers(pool *unstructured.Unstructured) []rbd.MirrorPeer {
	fields, _, _ := unstructured.NestedMap(pool.Object, "status", "mirroringInfo")
	var info rbd.MirrorPool
	// The CRD's schema ensures that the fields have the right types.
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &info)
	return info.Peers
}

var fsidPattern = regexp.MustCompile(`^[0-9a-f-]{36}$`)

// isPeer returns whether a peer in Ceph is the issuer of the token. An admin can name a site, and its key and its mons
// can have changed since.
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

// directions returns how the cluster has imported the token, in its Secrets and in Ceph.
func (s poolSetup) directions(token Token) sets.Set[string] {
	found := sets.New[string]()
	for _, secret := range (importerState{secretNames: s.secretNames, secrets: s.secrets}).secretsOfIssuer(token) {
		found.Insert(string(secret.Data[directionKey]))
	}
	if len(found) > 0 {
		// Rook gives Ceph the direction of the Secret in each reconcile.
		return found
	}
	for _, peer := range s.peers {
		if isPeer(peer, token) && peer.Direction != rbd.OnlySends {
			found.Insert(peer.Direction)
		}
	}
	return found
}

// checkImport returns why Rook or Ceph would not import the token.
func (s poolSetup) checkImport(issued IssuedToken) error {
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
	if len(s.peers) > 0 && !hasToken && !slices.ContainsFunc(s.peers, isIssuer) {
		return fmt.Errorf("%s in %s has the peer %q. %s", issued.Pool, s.site.Name, s.peers[0].Site,
			onePeer)
	}
	return nil
}

// poolLinks returns the links of a pool, given the tokens of both clusters. from is the name of the only cluster that
// sends, or empty. A mirror that exists keeps its direction, and a new one has both without from. It writes nothing.
func poolLinks(ctx context.Context, tokens [2]IssuedToken, from string) ([]*Link, error) {
	var setups [2]poolSetup
	var directions [2]sets.Set[string]
	for i, own := range tokens {
		var err error
		if setups[i], err = own.Issuer.readPoolSetup(ctx, own.Pool.Name); err != nil {
			return nil, err
		}
		directions[i] = setups[i].directions(tokens[1-i].Token)
	}
	existing := ""
	for i := range tokens {
		if directions[i].Has(rbd.OnlyReceives) && len(directions[1-i]) == 0 {
			existing = tokens[1-i].Issuer.Name
		}
	}
	if from != "" && from != existing && len(directions[0])+len(directions[1]) > 0 {
		return nil,
			fmt.Errorf("%s is already mirrored to %s: omit --from for this pool, or disconnect it first",
				tokens[0].Pool, from)
	}
	from = cmp.Or(from, existing)
	var links []*Link
	for i, importer := range setups {
		// A sender gets one more peer too. That only matters if it imports a token itself.
		isSender, listsTokens := importer.site.Name == from, len(importer.secretNames) > 0
		if isSender && !listsTokens {
			continue
		}
		if from == "" && !listsTokens && len(setups[1-i].secretNames) > 0 {
			// A mirror that was set up by hand can be one-way only because this cluster has no daemon.
			if hasDaemon, err := importer.site.rbdMirror().Exists(ctx); err == nil && !hasDaemon {
				continue
			}
		}
		issued := tokens[1-i]
		issued.IsOneWay = from != ""
		if err := importer.checkImport(issued); err != nil {
			return nil, err
		}
		if isSender {
			continue
		}
		link, err := NewLink(ctx, issued, importer.site)
		if err != nil {
			return nil, err
		}
		links = append(links, link)
	}
	return links, nil
}

// checkKeyType returns an error if the Ceph of the importer cannot read the key of the token.
func checkKeyType(issued IssuedToken, importer Site) error {
	if !isAES256K(issued.Token.field(keyField)) || readsAES256K(importer.CephVersion) {
		return nil
	}
	return fmt.Errorf("the token of %[1]s has a key of the type aes256k, which Ceph %[2]s in %[3]s cannot read. "+
		"Upgrade it to 19.2.6, 20.2.4 or later. Or set spec.security.cephx.rbdMirrorPeer.keyType to aes in the "+
		"CephCluster of %[1]s, and rotate that key ("+advice.Docs+"set-up/connect.md#what-connect-refuses)",
		issued.Issuer.Name, importer.CephVersion, importer.Name)
}

// isAES256K returns whether a CephX key has the type aes256k. A key begins with its type, and that one is 2.
func isAES256K(key string) bool {
	decoded, _ := base64.StdEncoding.DecodeString(key)
	return bytes.HasPrefix(decoded, []byte{2, 0})
}

// readsAES256K has the releases that Rook 1.20.6 knows (pkg/daemon/ceph/client/auth.go). An unknown one counts as new.
func readsAES256K(release string) bool {
	first := "20.2.4"
	if strings.HasPrefix(release, "19.") {
		first = "19.2.6"
	}
	return !rook.OlderThan(release, version.MustParseGeneric(first))
}
