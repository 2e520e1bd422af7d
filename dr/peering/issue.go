package peering

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// tokenKey is the key of the token in a Secret, and secretType is the type that Rook gives its own Secrets.
const (
	tokenKey   = "token"
	secretType = "kubernetes.io/rook"
)

// IssuedToken is a cluster's current peer token, together with the pool that it is going to be imported for. The
// cluster that the token grants access to is the issuer, and the cluster that receives it is the importer.
type IssuedToken struct {
	Pool   Resource
	Issuer Site
	// Token has the fsid and the mons of Rook's token, but never its key. A Link adds the key of the pool's user.
	Token Token
	// KeyGeneration is the generation of Rook's peer key, as the CephCluster reported it when the token was read. Rook
	// increases it with each key rotation, and the keys that connect issues follow.
	KeyGeneration int64
	// IsOneWay is true if the importer only receives data. In that case, the issuer doesn't get a key of it.
	IsOneWay bool
	// globalMons are the token's mons without the external ones, which don't have global IPs and may be unreachable for
	// a peer.
	globalMons []netip.AddrPort
}

// ReadIssuedToken reads the peer token that Rook has created for the CephCluster in the snapshot. It returns an
// obstacle.PendingError while the token is missing, doesn't list the current mons, or would contain a mon that hasn't
// moved to its global IP yet.
func ReadIssuedToken(ctx context.Context, issuer Site, s inventory.Snapshot, pool Resource) (IssuedToken, error) {
	if _, err := issuer.rookObject(ctx, string(pool.Kind), pool.Name); err != nil {
		return IssuedToken{}, err
	}
	if err := issuer.checkGlobalIPs(s); err != nil {
		return IssuedToken{}, err
	}
	cluster, err := issuer.rookObject(ctx, rook.CephClusterKind, s.Cluster.Name)
	if err != nil {
		return IssuedToken{}, err
	}
	endpoints := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: issuer.Namespace, Name: rook.MonEndpointsName}
	if err := issuer.Client.Get(ctx, key, endpoints); err != nil {
		return IssuedToken{}, fmt.Errorf("read the mon endpoints of %s: %w", issuer.Name, err)
	}
	key.Name = monlist.PeerTokenName(s.Cluster.Name)
	secret := &corev1.Secret{}
	err = issuer.Client.Get(ctx, key, secret)
	if apierrors.IsNotFound(err) {
		return IssuedToken{}, obstacle.Pending("Rook hasn't created Secret %s in %s yet. Rook creates it once the "+
			"CephCluster is Ready", key, issuer.Name)
	}
	if err != nil {
		return IssuedToken{}, fmt.Errorf("read the peer token of %s: %w", issuer.Name, err)
	}
	token, err := currentToken(secret, monlist.ReadStoredMons(endpoints))
	if err != nil {
		return IssuedToken{}, fmt.Errorf("Secret %s in %s: %w", key, issuer.Name, err)
	}
	token = token.with(clientIDField, rbd.PeerClient(pool.Name)).with(keyField, missingKey)
	return IssuedToken{
		Pool: pool, Issuer: issuer, Token: token, KeyGeneration: peertoken.KeyGeneration(cluster),
		globalMons: withoutExternalMons(token.mons(), endpoints),
	}, nil
}

// checkGlobalIPs returns a PendingError until every mon uses its global IP, unless the site has its own addresses.
func (s Site) checkGlobalIPs(snapshot inventory.Snapshot) error {
	if s.HasOwnAddresses {
		return nil
	}
	if mon, found := inventory.MonWithoutGlobalIP(snapshot.Daemons); found {
		return obstacle.Pending("the token of %s cannot be copied yet, because %s is not at its global IP. The status "+
			"command shows why",
			s.Name, mon.Daemon)
	}
	return nil
}

func withoutExternalMons(mons []netip.AddrPort, endpoints *corev1.ConfigMap) []netip.AddrPort {
	ofRook := slices.Collect(maps.Values(monlist.ListedDaemons(endpoints)))
	return slices.DeleteFunc(mons, func(mon netip.AddrPort) bool { return !slices.Contains(ofRook, mon.Addr()) })
}

// currentToken returns the token in Rook's Secret. It returns a PendingError if the token's mons differ from those in
// Rook's mon endpoints, which is the case until Rook has reconciled a change to the mons.
func currentToken(secret *corev1.Secret, mons monlist.StoredMons) (Token, error) {
	token, err := ParseToken(secret.Data[tokenKey])
	if err != nil {
		return Token{}, err
	}
	if len(mons) == 0 {
		return Token{}, obstacle.Pending("ConfigMap %s has no mons to compare it with", rook.MonEndpointsName)
	}
	if outdated := token.Outdated(token.WithMonHost(mons.MonHost())); outdated != "" {
		return Token{}, obstacle.Pending("the token has %s until Rook reconciles", outdated)
	}
	return token, nil
}

// Secret returns the Secret from which the importer's Rook reads the token. The caller has to set its namespace.
func (t IssuedToken) Secret() *corev1.Secret {
	return &corev1.Secret{
		APIVersion: "v1", Kind: "Secret",
		Name: t.Pool.secretName(t.Issuer.ID),
		Type: secretType,
		Data: map[string][]byte{
			tokenKey: t.Token.encode(), poolKey: []byte(t.Pool.Name), directionKey: []byte(rbd.OnlyReceives),
		},
	}
}

// Record notes in the issuer's cluster which mons and which key generation the peer has received, so that the manager
// can warn when the peer's token becomes outdated. The record doesn't contain the key.
func (t IssuedToken) Record(ctx context.Context, peerID string) error {
	if t.Issuer.HasOwnAddresses {
		// Only the manager reads the records, and it doesn't look after this cluster.
		return nil
	}
	record := peertoken.Record{Peer: peerID, Pool: t.Pool.Name, Mons: t.globalMons, KeyGeneration: t.KeyGeneration}
	if err := peertoken.Store(ctx, t.Issuer.Client, t.Issuer.Namespace, record); err != nil {
		return fmt.Errorf("record the token of %s in %s: %w", t.Pool, t.Issuer.Name, err)
	}
	return nil
}
