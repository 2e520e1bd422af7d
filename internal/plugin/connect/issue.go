package connect

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/peertoken"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// tokenKey has the token in a Secret, and secretType is the type of Rook's Secrets.
const (
	tokenKey   = "token"
	secretType = "kubernetes.io/rook"
)

// Issued is the current token of a cluster for one pool or file system.
type Issued struct {
	Mirror Mirror
	Issuer Site
	Token  Token
	// KeyGeneration is that of the CephCluster when the token was read.
	KeyGeneration int64
	// IsOneWay is true if the importer of a pool only receives. The issuer then gets no key of the importer.
	IsOneWay bool
	// globalMons are the mons of the token that have global IPs. A peer may not reach the external ones.
	globalMons []netip.AddrPort
}

// Issue returns the current token of the CephCluster in the snapshot. The error is a NotReadyError while the token
// cannot be copied.
func Issue(ctx context.Context, issuer Site, s inventory.Snapshot, m Mirror) (Issued, error) {
	if _, err := issuer.rookObject(ctx, string(m.Kind), m.Name); err != nil {
		return Issued{}, err
	}
	if err := issuer.checkGlobalIPs(s, m.Kind); err != nil {
		return Issued{}, err
	}
	cluster, err := issuer.rookObject(ctx, rook.CephClusterKind, s.Cluster.Name)
	if err != nil {
		return Issued{}, err
	}
	endpoints := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: issuer.Namespace, Name: rook.MonEndpointsName}
	if err := issuer.Client.Get(ctx, key, endpoints); err != nil {
		return Issued{}, fmt.Errorf("read the mon endpoints of %s: %w", issuer.Name, err)
	}
	key.Name = monlist.PeerTokenName(s.Cluster.Name)
	if m.Kind == Filesystem {
		key.Name = kinds[Filesystem].secretPrefix + m.Name
	}
	secret := &corev1.Secret{}
	err = issuer.Client.Get(ctx, key, secret)
	if apierrors.IsNotFound(err) {
		return Issued{}, notReady("Rook hasn't created Secret %s in %s yet. Rook creates it once the CephCluster is "+
			"Ready or, for a CephFilesystem, once mirroring is enabled", key, issuer.Name)
	}
	if err != nil {
		return Issued{}, fmt.Errorf("read the peer token of %s: %w", issuer.Name, err)
	}
	token, err := currentToken(m.Kind, secret, monlist.ReadStoredMons(endpoints))
	if err != nil {
		return Issued{}, fmt.Errorf("Secret %s in %s: %w", key, issuer.Name, err)
	}
	return Issued{
		Mirror: m, Issuer: issuer, Token: token, KeyGeneration: peertoken.KeyGeneration(cluster),
		globalMons: withoutExternalMons(token.mons(), endpoints),
	}, nil
}

// checkGlobalIPs returns an error unless the daemons have the global IPs that rook-clusterset is to give them.
func (s Site) checkGlobalIPs(snapshot inventory.Snapshot, kind Kind) error {
	if s.HasOwnAddresses {
		return nil
	}
	if kind == Filesystem && !slices.Contains(snapshot.Cluster.Settings.Types, rook.MDS) {
		return fmt.Errorf("the MDS daemons of %s have no global IPs, because namespace %s lacks the label "+
			"%s=true. Read "+advice.Docs+"use/cephfs.md before you set it", s.Name, s.Namespace, v1alpha1.CephFSLabel)
	}
	if mon, found := inventory.MonWithoutGlobalIP(snapshot.Daemons); found {
		return notReady("the token of %s cannot be copied yet, because %s is not at its global IP. The status "+
			"command shows why",
			s.Name, mon.Daemon)
	}
	return nil
}

func withoutExternalMons(mons []netip.AddrPort, endpoints *corev1.ConfigMap) []netip.AddrPort {
	ofRook := slices.Collect(maps.Values(monlist.ListedDaemons(endpoints)))
	return slices.DeleteFunc(mons, func(mon netip.AddrPort) bool { return !slices.Contains(ofRook, mon.Addr()) })
}

// currentToken returns the token of Rook's Secret, with the mons of Rook's mon endpoints.
func currentToken(kind Kind, secret *corev1.Secret, mons monlist.StoredMons) (Token, error) {
	token, err := ParseToken(secret.Data[tokenKey])
	if err != nil {
		return Token{}, err
	}
	if len(mons) == 0 {
		return Token{}, notReady("ConfigMap %s has no mons to compare it with", rook.MonEndpointsName)
	}
	current := token.WithMonHost(mons.MonHost())
	if kind == Filesystem {
		// The mgr writes the mon_host of its own start into this token, however often Rook creates it.
		return current, nil
	}
	if outdated := token.Outdated(current); outdated != "" {
		return Token{}, notReady("the token has %s until Rook reconciles", outdated)
	}
	return token, nil
}

// Secret returns the Secret for the peer, without a namespace.
func (i Issued) Secret() *corev1.Secret {
	secret := &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{Name: i.Mirror.secretName(i.Issuer.ID)},
		Type:       secretType,
		Data: map[string][]byte{
			tokenKey: i.Token.encode(), kinds[i.Mirror.Kind].secretKey: []byte(i.Mirror.Name),
		},
	}
	if i.IsOneWay {
		secret.Data[directionKey] = []byte(receiveOnly)
	}
	return secret
}

func (i Issued) recordFor(peerID string) peertoken.Record {
	record := peertoken.Record{Peer: peerID, Kind: peertoken.Filesystem, Name: i.Mirror.Name, Mons: i.globalMons}
	if i.Mirror.Kind == Pool {
		record.Kind = peertoken.Pool
		record.KeyGeneration = i.KeyGeneration
	}
	return record
}

// Record stores in the cluster of the issuer that the peer has this token, so that the leader can report its age.
func (i Issued) Record(ctx context.Context, peerID string) error {
	if i.Issuer.HasOwnAddresses {
		// No leader would read it.
		return nil
	}
	if err := peertoken.Store(ctx, i.Issuer.Client, i.Issuer.Namespace, i.recordFor(peerID)); err != nil {
		return fmt.Errorf("record the token of %s in %s: %w", i.Mirror, i.Issuer.Name, err)
	}
	return nil
}

// IsIgnoredBy returns whether the peer would ignore a Secret with this token. Ceph imports the token of a file system
// only once, and a record shows that the peer has got one before.
func (i Issued) IsIgnoredBy(ctx context.Context, peerID string) (bool, error) {
	if i.Mirror.Kind != Filesystem {
		return false, nil
	}
	records := &corev1.ConfigMap{}
	key := client.ObjectKey{Namespace: i.Issuer.Namespace, Name: v1alpha1.PeerTokensName}
	if err := i.Issuer.Client.Get(ctx, key, records); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read ConfigMap %s in %s: %w", key, i.Issuer.Name, err)
	}
	_, isRecorded := records.Data[i.recordFor(peerID).Key()]
	return isRecorded, nil
}
