package peering

import (
	"context"
	"fmt"
	"maps"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// grant is a key that one cluster gives to the other, for its rbd-mirror or for its volume agent. The key belongs to a
// CephClient in the issuer's cluster, so Rook generates it and keeps its caps.
type grant struct {
	issuer, holder Site
	// name is that of the CephClient.
	name string
	caps map[string]string
	// purpose completes the phrase "which lets".
	purpose     string
	annotations map[string]string
	// existing is the CephClient, or nil.
	existing *unstructured.Unstructured
}

// newGrant returns a grant from the issuer of the first token to that of the second. The caller has to set its caps and
// its purpose.
func newGrant(of, to IssuedToken, name string, existing *unstructured.Unstructured) *grant {
	return &grant{issuer: of.Issuer, holder: to.Issuer, name: name, existing: existing, annotations: map[string]string{
		v1alpha1.PeerFSIDAnnotation:      to.Token.field(fsidField),
		v1alpha1.KeyGenerationAnnotation: strconv.FormatInt(of.KeyGeneration, 10),
	}}
}

// whyReplaced returns why the existing CephClient can't keep its key, or "" if it can or doesn't exist.
func (g *grant) whyReplaced() string {
	if g.existing == nil {
		return ""
	}
	recorded := g.existing.GetAnnotations()
	generation, hasGeneration := recorded[v1alpha1.KeyGenerationAnnotation]
	switch {
	case g.existing.GetDeletionTimestamp() != nil:
		return "it is being deleted"
	case recorded[v1alpha1.PeerFSIDAnnotation] != g.annotations[v1alpha1.PeerFSIDAnnotation]:
		return "a former peer has its key"
	case hasGeneration && generation != g.annotations[v1alpha1.KeyGenerationAnnotation]:
		return "the CephCluster has rotated its peer key"
	}
	return ""
}

// getsNewKey returns whether the key that the holder needs doesn't exist yet.
func (g *grant) getsNewKey() bool { return g.existing == nil || g.whyReplaced() != "" }

// change describes what write is going to do, or returns "" if the CephClient is current.
func (g *grant) change() string {
	object := fmt.Sprintf("CephClient %s in %s", g.name, g.issuer.Name)
	switch {
	case g.existing == nil:
		return fmt.Sprintf("create %s, which lets %s", object, g.purpose)
	case g.getsNewKey():
		return fmt.Sprintf("replace %s and its key, because %s", object, g.whyReplaced())
	case !isClientCurrent(g.existing, g.caps, g.annotations):
		return fmt.Sprintf("update %s, which then lets %s", object, g.purpose)
	}
	return ""
}

func isClientCurrent(object *unstructured.Unstructured, caps, annotations map[string]string) bool {
	for key, value := range annotations {
		if object.GetAnnotations()[key] != value {
			return false
		}
	}
	stored, _, _ := unstructured.NestedStringMap(object.Object, "spec", "caps")
	return maps.Equal(stored, caps)
}

// write creates, replaces or updates the CephClient. The sessions of a replaced key stay open, so that rbd-mirror can
// finish its transfers before it restarts with the new one.
func (g *grant) write(ctx context.Context, wait Wait) error {
	if !g.getsNewKey() {
		return g.issuer.updateClient(ctx, g.existing, g.caps, g.annotations)
	}
	if g.existing != nil {
		if err := g.issuer.deleteKey(ctx, g.name); err != nil {
			return err
		}
		if err := g.issuer.awaitDeletion(ctx, g.name, wait); err != nil {
			return err
		}
	}
	object := g.issuer.newRookObject(rook.CephClientKind, g.name)
	object.SetLabels(v1alpha1.ManagedLabels())
	object.SetAnnotations(g.annotations)
	caps := map[string]any{}
	for daemon, grants := range g.caps {
		caps[daemon] = grants
	}
	spec := map[string]any{"caps": caps}
	if readsAES256K(g.issuer.CephVersion) && !readsAES256K(g.holder.CephVersion) {
		// Otherwise this Ceph could choose a type that the peer can't read.
		spec["security"] = map[string]any{"cephx": map[string]any{"keyType": "aes"}}
	}
	object.Object["spec"] = spec
	if err := g.issuer.Client.Create(ctx, object, client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("create CephClient %s in %s: %w", g.name, g.issuer.Name, err)
	}
	return nil
}

// key returns the key of the CephClient, or a PendingError until Rook has stored it.
func (g *grant) key(ctx context.Context) (string, error) {
	object, err := g.issuer.readyClient(ctx, g.name)
	if err != nil {
		return "", err
	}
	name := rook.ClientSecretName(g.name)
	secret, err := g.issuer.findSecret(ctx, name)
	if err != nil {
		return "", err
	}
	// The Secret of a deleted CephClient remains until the garbage collector has removed it.
	if secret == nil || !metav1.IsControlledBy(secret, object) || len(secret.Data[v1alpha1.AgentKeyKey]) == 0 {
		return "", obstacle.Pending("Rook hasn't stored the key of CephClient %s in Secret %s in %s yet",
			g.name, name, g.issuer.Name)
	}
	key := string(secret.Data[v1alpha1.AgentKeyKey])
	if isAES256K(key) && !readsAES256K(g.holder.CephVersion) {
		return "", fmt.Errorf("CephClient %s in %s has a key of the type aes256k, which Ceph %s in %s can't read. "+
			"Upgrade that cluster to 19.2.6, 20.2.4 or later, or rotate the key ("+
			advice.Docs+"set-up/connect.md#rotate-the-keys)", g.name, g.issuer.Name, g.holder.CephVersion,
			g.holder.Name)
	}
	return key, nil
}

func (g *grant) awaitKey(ctx context.Context, wait Wait) (key string, err error) {
	err = wait(ctx, func(ctx context.Context) (err error) {
		key, err = g.key(ctx)
		return err
	})
	return key, err
}

// updateClient sets the caps and the annotations of a CephClient, unless it already has them.
func (s Site) updateClient(
	ctx context.Context, object *unstructured.Unstructured, caps, annotations map[string]string,
) error {
	if isClientCurrent(object, caps, annotations) {
		return nil
	}
	changed := object.DeepCopy()
	annotate(changed, annotations)
	if err := unstructured.SetNestedStringMap(changed.Object, caps, "spec", "caps"); err != nil {
		return fmt.Errorf("set the caps of CephClient %s in %s: %w", object.GetName(), s.Name, err)
	}
	if err := s.Client.Patch(ctx, changed, client.MergeFrom(object), client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("update CephClient %s in %s: %w", object.GetName(), s.Name, err)
	}
	return nil
}

func annotate(object metav1.Object, added map[string]string) {
	annotations := map[string]string{}
	maps.Copy(annotations, object.GetAnnotations())
	maps.Copy(annotations, added)
	object.SetAnnotations(annotations)
}

// readyClient returns a CephClient, or a PendingError until Rook has applied its spec.
func (s Site) readyClient(ctx context.Context, name string) (*unstructured.Unstructured, error) {
	object, err := s.rookObject(ctx, rook.CephClientKind, name)
	if err != nil {
		return nil, err
	}
	if !rook.IsClientReady(object) {
		return nil, obstacle.Pending("Rook hasn't reconciled CephClient %s in %s yet%s", name, s.Name,
			s.lastWarning(ctx, Resource{Kind: rook.CephClientKind, Name: name}))
	}
	return object, nil
}

// deleteKey deletes one of connect's CephClients and its user in Ceph. It doesn't leave the user to Rook, which may be
// down or may have lost its finalizer. It succeeds if both are already gone.
func (s Site) deleteKey(ctx context.Context, name string) error {
	if err := s.Client.Delete(ctx, s.newRookObject(rook.CephClientKind, name)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete CephClient %s in %s: %w", name, s.Name, err)
	}
	return s.deleteUser(ctx, "client."+name)
}

func (s Site) deleteUser(ctx context.Context, user string) error {
	if _, err := s.Toolbox(ctx, nil, "ceph", "auth", "rm", user); err != nil {
		return fmt.Errorf("delete the key of %s in %s: %w", user, s.Name, err)
	}
	return nil
}

func (s Site) awaitDeletion(ctx context.Context, name string, wait Wait) error {
	return wait(ctx, func(ctx context.Context) error {
		object, err := s.findRookObject(ctx, rook.CephClientKind, name)
		if err != nil {
			return err
		}
		if object != nil {
			return obstacle.Pending("the key is revoked, but Rook hasn't deleted CephClient %s in %s yet%s", name,
				s.Name, s.lastWarning(ctx, Resource{Kind: rook.CephClientKind, Name: name}))
		}
		return nil
	})
}

func (s Site) endSessions(ctx context.Context, user string) (int, error) {
	ended, err := rbd.EndSessions(ctx, s.RBD, user)
	if err != nil {
		return 0, fmt.Errorf("end the sessions of %s in %s: %w", user, s.Name, err)
	}
	return ended, nil
}

// revoke deletes one of connect's CephClients, and shuts out the clients that are still logged in with its key.
func (s Site) revoke(ctx context.Context, name string, wait Wait) error {
	if err := s.deleteKey(ctx, name); err != nil {
		return err
	}
	if _, err := s.endSessions(ctx, "client."+name); err != nil {
		return err
	}
	return s.awaitDeletion(ctx, name, wait)
}
