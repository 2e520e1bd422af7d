package peering

import (
	"context"
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Link is one direction of a pool's mirror: the issuer's token, the importer whose rbd-mirror uses that token, and the
// changes that the importer needs. A two-way mirror has two links for each pool.
type Link struct {
	// Warnings describe what couldn't be read while planning, and which risks remain after Apply.
	Warnings []advice.Warning

	issued   IssuedToken
	importer Site
	// key is the issuer's CephClient for the pool.
	key *grant
	// localMons are the current mons of the importer.
	localMons []netip.AddrPort
	// convertsSharedKey is true if the importer has Rook's key for all pools of the issuer.
	convertsSharedKey bool
	// changesMark is true if the importer's pool doesn't show yet whether the way back is closed.
	changesMark bool
	stored      importerState
	plan        plan
	// options has the settings of the key's user, including those of encryption.
	options    userOptions
	encryption encryptionPlan
}

func (l *Link) String() string { return fmt.Sprintf("%s in %s", l.issued.Pool, l.importer.Name) }

// Source returns the name of the site that sends the data of a one-way mirror, or "" for a two-way mirror.
func (l *Link) Source() string {
	if !l.issued.IsOneWay {
		return ""
	}
	return l.issued.Issuer.Name
}

// Changes returns a phrase for each change that Apply would make, such as "restart rbd-mirror".
func (l *Link) Changes() []string {
	var settings []string
	if l.plan.setDeleteDelay {
		settings = append(settings, deleteDelayChange)
	}
	settings = append(settings, l.options.changes()...)
	switch {
	case l.changesMark && l.issued.IsOneWay:
		settings = append(settings, "mark the way back as closed")
	case l.changesMark:
		settings = append(settings, "open the way back")
	}
	if change := l.key.change(); change != "" {
		settings = append(settings, change)
	}
	settings = append(settings, l.plan.changes...)
	if l.encryption.needsRestart && !l.plan.restart {
		settings = append(settings, "restart rbd-mirror, because its open connections aren't encrypted")
	}
	return settings
}

// HasCurrentToken returns whether the importer already uses the current token. Apply may still have to set Ceph's
// options, and to restart rbd-mirror for the encryption.
func (l *Link) HasCurrentToken() bool {
	return len(l.plan.changes) == 0 && l.key.change() == "" && !l.changesMark
}

func (l *Link) warn(subject, format string, args ...any) {
	l.Warnings = append(l.Warnings, advice.Warning{Subject: subject, Text: fmt.Sprintf(format, args...)})
}

// newLink compares what the importer has stored with the issued token and plans the changes, without writing anything.
// It returns an obstacle.PendingError while Rook is starting rbd-mirror, and a NoDaemonError if Rook never will.
func newLink(ctx context.Context, issued, ofImporter IssuedToken, key *grant) (*Link, error) {
	importer, pool := ofImporter.Issuer, issued.Pool
	if !key.getsNewKey() {
		value, err := key.key(ctx)
		if err != nil {
			return nil, err
		}
		issued.Token = issued.Token.with(keyField, value)
	}
	l := &Link{issued: issued, importer: importer, key: key, localMons: ofImporter.Token.mons()}
	object, err := importer.mirroredPool(ctx, pool)
	if err != nil {
		return nil, err
	}
	if _, err := issued.Issuer.mirroredPool(ctx, pool); err != nil {
		return nil, err
	}
	if err := importer.checkDaemon(ctx); err != nil {
		return nil, err
	}
	if err := l.readStored(ctx, secretNamesOf(object)); err != nil {
		return nil, fmt.Errorf("%s: %w", l, err)
	}
	if l.plan, err = makePlan(issued, l.stored); err != nil {
		return nil, fmt.Errorf("%s: %w", l, err)
	}
	l.convertsSharedKey = l.stored.hasSharedKey(issued.Token)
	return l, nil
}

// checkDaemon returns an error unless rbd-mirror has a pod. The error is a PendingError if Rook may still start one.
func (s Site) checkDaemon(ctx context.Context) error {
	pods, err := s.rbdMirror().Pods(ctx)
	if err != nil {
		return err
	}
	if len(pods) > 0 {
		return nil
	}
	isMissing, err := s.lacksDaemon(ctx)
	if err != nil {
		return err
	}
	if isMissing {
		return NoDaemonError{Site: s}
	}
	return obstacle.Pending("Rook hasn't started rbd-mirror in %s yet. Check that a %s exists there, and look at "+
		"its status", s.Name, rbdMirrorKind)
}

// mirroredPool reads a pool, and returns an error unless mirroring is enabled in its spec.
func (s Site) mirroredPool(ctx context.Context, pool Resource) (*unstructured.Unstructured, error) {
	object, err := s.mirrorablePool(ctx, pool)
	if err != nil {
		return nil, err
	}
	if !enablesMirroring(object) {
		return nil, fmt.Errorf("mirroring isn't enabled for %s in %s. Run this command again to see how to enable it",
			pool, s.Name)
	}
	return object, nil
}

func enablesMirroring(object *unstructured.Unstructured) bool {
	enabled, _, _ := unstructured.NestedBool(object.Object, "spec", "mirroring", "enabled")
	return enabled
}

// mirrorablePool reads a pool, and returns an error if it is a kind of pool that Ceph can't mirror.
func (s Site) mirrorablePool(ctx context.Context, pool Resource) (*unstructured.Unstructured, error) {
	object, err := s.rookObject(ctx, string(pool.Kind), pool.Name)
	if err != nil {
		return nil, err
	}
	if chunks, _, _ := unstructured.NestedInt64(object.Object, "spec", "erasureCoded", "dataChunks"); chunks > 0 {
		return nil,
			fmt.Errorf("%s in %s is erasure-coded, so Ceph cannot mirror it. If its spec.mirroring.enabled is "+
				"true, set it to false. Connect the replicated pool that holds the image metadata instead, which the "+
				"pool parameter of the StorageClass names", pool, s.Name)
	}
	return object, nil
}

// readStored reads the importer's Secrets and its peer in Ceph. If Ceph can't be read, the plan relies on the Secrets.
func (l *Link) readStored(ctx context.Context, secretNames []string) (err error) {
	l.stored = importerState{secretNames: secretNames, secrets: map[string]*corev1.Secret{}}
	own := l.issued.Secret().Name
	for _, name := range append([]string{own}, l.stored.secretNames...) {
		secret := &corev1.Secret{}
		err := l.importer.Client.Get(ctx, client.ObjectKey{Namespace: l.importer.Namespace, Name: name}, secret)
		switch {
		case err == nil:
			l.stored.secrets[name] = secret
		case apierrors.IsNotFound(err):
		case apierrors.IsForbidden(err) && name != own:
			// The user doesn't need permission to read the tokens of other peers.
		default:
			return fmt.Errorf("read Secret %s: %w", name, err)
		}
	}
	l.stored.peer, err = l.peerInCeph(ctx)
	l.stored.lacksPeer = err == nil && l.stored.peer == nil
	if err != nil && len(l.stored.secretsOfIssuer(l.issued.Token)) == 0 {
		// planCopies reports the missing toolbox.
		return nil
	}
	if err != nil {
		// A warning is enough. Rook imports the Secret in every reconcile, so Ceph rarely has a different token.
		l.warn(l.String(), "only the Secret is compared, and not the peer in Ceph: %v", err)
	}
	return nil
}

func (l *Link) peerInCeph(ctx context.Context) (*rbd.MirrorPeer, error) {
	return l.importer.Toolbox.poolPeer(ctx, l.issued.Pool.Name, l.issued.Token)
}

// write updates the Secret and the pool's secretNames. The Secret comes first, because its annotation tells the next
// run that rbd-mirror still has to restart if this run is interrupted.
func (l *Link) write(ctx context.Context) error {
	if l.plan.writeSecret || l.plan.restart {
		if err := l.writeSecret(ctx); err != nil {
			return fmt.Errorf("write Secret %s: %w", l.issued.Secret().Name, err)
		}
	}
	if l.plan.secretNames != nil {
		if err := l.importer.writeSecretNames(ctx, l.issued.Pool, l.stored.secretNames,
			l.plan.secretNames); err != nil {
			return fmt.Errorf("write secretNames: %w", err)
		}
	}
	return nil
}

func (l *Link) writeSecret(ctx context.Context) error {
	secret := l.issued.Secret()
	secret.Namespace = l.importer.Namespace
	before := l.stored.secrets[secret.Name]
	if before != nil {
		token := secret.Data[tokenKey]
		secret = before.DeepCopy()
		secret.Data = withEntry(withEntry(secret.Data, tokenKey, token), directionKey, []byte(rbd.OnlyReceives))
	}
	if l.plan.restart {
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, v1alpha1.RestartPendingAnnotation, "true")
	}
	if before == nil {
		return l.importer.Client.Create(ctx, secret, client.FieldOwner(v1alpha1.Manager))
	}
	return l.importer.Client.Patch(ctx, secret, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
}

func withEntry(data map[string][]byte, key string, value []byte) map[string][]byte {
	if data == nil {
		data = map[string][]byte{}
	}
	data[key] = value
	return data
}

// checkImported returns a PendingError until Rook has imported the current token into Ceph.
func (l *Link) checkImported(ctx context.Context) error {
	peer, err := l.peerInCeph(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", l, err)
	}
	if peer == nil || tokenOf(*peer).Outdated(l.issued.Token) != "" {
		return obstacle.Pending("%s: Rook has not imported the token%s", l, l.importer.lastWarning(ctx, l.issued.Pool))
	}
	return nil
}

// alignPeer gives the imported peer its user and its direction. An import only sets them for a new peer, always as
// one-way, and the issuer's rbd-mirror may have added the peer before. The direction is two-way even if the way back
// is closed, so that it can be opened after a failover.
func (l *Link) alignPeer(ctx context.Context) error {
	peer, err := l.peerInCeph(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", l, err)
	}
	if peer == nil {
		return fmt.Errorf("%s: another client has removed the peer in Ceph: run the command again", l)
	}
	pool := l.issued.Pool.Name
	if user := l.issued.Token.user(); peer.User != user {
		if err := l.importer.setPeer(ctx, pool, *peer, "client", user); err != nil {
			return err
		}
	}
	if peer.Direction == rbd.SendsAndReceives {
		return nil
	}
	return l.importer.setPeer(ctx, pool, *peer, "direction", rbd.SendsAndReceives)
}

func (l *Link) needsRestart() bool { return l.plan.restart || l.encryption.needsRestart }

// markRestarted removes the marks that say that rbd-mirror still has to restart.
func (l *Link) markRestarted(ctx context.Context) error {
	if err := l.markEncrypted(ctx); err != nil {
		return err
	}
	if !l.plan.restart {
		return nil
	}
	secret := l.issued.Secret()
	secret.Namespace = l.importer.Namespace
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:null}}}`, v1alpha1.RestartPendingAnnotation)
	if err := l.importer.Client.Patch(ctx, secret, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return fmt.Errorf("%s: write Secret %s: %w", l, secret.Name, err)
	}
	return nil
}
