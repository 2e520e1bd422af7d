package peering

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// keyObjects are the objects that connect creates in one cluster for the volume agents. A field is nil if its object
// doesn't exist.
type keyObjects struct {
	// reader is the CephClient whose key the other cluster's agent uses.
	reader *unstructured.Unstructured
	// secret has the key that this cluster's agent uses.
	secret *corev1.Secret
}

// agentPeer identifies the cluster with which keys were exchanged. It is stored in annotations of both keyObjects.
type agentPeer struct {
	fsid string
	// pools are the agent's pools that are mirrored with that cluster, in sorted order and without the data pools.
	pools []string
}

func recordedPeer(object metav1.Object) agentPeer {
	annotations := object.GetAnnotations()
	return agentPeer{
		fsid:  annotations[v1alpha1.AgentPeerAnnotation],
		pools: strings.FieldsFunc(annotations[v1alpha1.AgentPoolsAnnotation], func(r rune) bool { return r == ',' }),
	}
}

func (p agentPeer) isRecordedIn(object metav1.Object) bool {
	recorded := recordedPeer(object)
	return recorded.fsid == p.fsid && slices.Equal(recorded.pools, p.pools)
}

func (p agentPeer) recordIn(object metav1.Object) {
	annotations := map[string]string{}
	maps.Copy(annotations, object.GetAnnotations())
	annotations[v1alpha1.AgentPeerAnnotation] = p.fsid
	annotations[v1alpha1.AgentPoolsAnnotation] = strings.Join(p.pools, ",")
	object.SetAnnotations(annotations)
}

// splitByCreator returns the objects that connect has created, and the kinds and names of those that it hasn't.
func (k keyObjects) splitByCreator() (own keyObjects, foreign []string) {
	own = k
	if k.reader != nil && !v1alpha1.IsManaged(k.reader.GetLabels()) {
		own.reader = nil
		foreign = append(foreign, "CephClient "+v1alpha1.AgentReaderName)
	}
	if k.secret != nil && !v1alpha1.IsManaged(k.secret.Labels) {
		own.secret = nil
		foreign = append(foreign, "Secret "+v1alpha1.AgentPeerSecretName)
	}
	return own, foreign
}

// peer returns the peer that the objects record, and false if there are no objects. After an interruption the two
// objects can list different pools, so it returns the pools of both.
func (k keyObjects) peer() (peer agentPeer, exists bool) {
	var records []agentPeer
	if k.secret != nil {
		records = append(records, recordedPeer(k.secret))
	}
	if k.reader != nil {
		records = append(records, recordedPeer(k.reader))
	}
	for _, record := range records {
		peer.fsid = record.fsid
		peer.pools = append(peer.pools, record.pools...)
	}
	slices.Sort(peer.pools)
	peer.pools = slices.Compact(peer.pools)
	return peer, len(records) > 0
}

func (s Site) newRookObject(kind, name string) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetAPIVersion(rook.CephGroup + "/" + rook.CephAPIVersion)
	object.SetKind(kind)
	object.SetNamespace(s.Namespace)
	object.SetName(name)
	return object
}

// findRookObject is like rookObject, but returns nil if the object or its CRD doesn't exist.
func (s Site) findRookObject(ctx context.Context, kind, name string) (*unstructured.Unstructured, error) {
	object := s.newRookObject(kind, name)
	err := s.Client.Get(ctx, client.ObjectKeyFromObject(object), object)
	if apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read %s %s in %s: %w", kind, name, s.Name, err)
	}
	return object, nil
}

// findSecret returns a Secret, or nil if it doesn't exist.
func (s Site) findSecret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, secret)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read Secret %s in %s: %w", name, s.Name, err)
	}
	return secret, nil
}

// readKeyObjects reads the reader and the Secret. If reading the Secret fails, it returns the reader with the error.
func (s Site) readKeyObjects(ctx context.Context) (k keyObjects, err error) {
	if k.reader, err = s.findRookObject(ctx, rook.CephClientKind, v1alpha1.AgentReaderName); err != nil {
		return k, err
	}
	k.secret, err = s.findSecret(ctx, v1alpha1.AgentPeerSecretName)
	return k, err
}

// findPoolSetup is like readPoolSetup, but a pool that doesn't exist has an empty setup.
func (s Site) findPoolSetup(ctx context.Context, pool string) (poolSetup, error) {
	object, err := s.findRookObject(ctx, string(PoolKind), pool)
	if err != nil {
		return poolSetup{}, err
	}
	if object == nil {
		return poolSetup{site: s}, nil
	}
	return s.readPoolSetup(ctx, pool)
}

// readerCaps returns the caps of a key that can read the pools, but can't write anything.
func readerCaps(pools []string) map[string]string {
	var grants []string
	for _, pool := range slices.Sorted(slices.Values(pools)) {
		grants = append(grants, "profile rbd-read-only pool="+pool)
	}
	return map[string]string{"mon": "allow r", "osd": strings.Join(grants, ", ")}
}

// isReaderCurrent returns whether the reader belongs to the peer and can read exactly these pools.
func isReaderCurrent(reader *unstructured.Unstructured, peer agentPeer, readable []string) bool {
	caps, _, _ := unstructured.NestedStringMap(reader.Object, "spec", "caps")
	return peer.isRecordedIn(reader) && maps.Equal(caps, readerCaps(readable))
}

// updateReader changes the pools that the reader has access to. It leaves the other fields alone, because an admin uses
// them to rotate the key.
func (s Site) updateReader(
	ctx context.Context, reader *unstructured.Unstructured, peer agentPeer, readable []string,
) error {
	changed := reader.DeepCopy()
	peer.recordIn(changed)
	if err := unstructured.SetNestedStringMap(changed.Object, readerCaps(readable), "spec", "caps"); err != nil {
		return fmt.Errorf("set the caps of CephClient %s in %s: %w", reader.GetName(), s.Name, err)
	}
	if err := s.Client.Patch(ctx, changed, client.MergeFrom(reader), client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("update CephClient %s in %s: %w", reader.GetName(), s.Name, err)
	}
	return nil
}

// readyReader returns the reader, or a PendingError until Rook has applied its spec.
func (s Site) readyReader(ctx context.Context) (*unstructured.Unstructured, error) {
	reader, err := s.rookObject(ctx, rook.CephClientKind, v1alpha1.AgentReaderName)
	if err != nil {
		return nil, err
	}
	if !rook.IsClientReady(reader) {
		return nil, obstacle.Pending("Rook hasn't reconciled CephClient %s in %s yet%s", reader.GetName(), s.Name,
			s.lastWarning(ctx, Resource{Kind: rook.CephClientKind, Name: reader.GetName()}))
	}
	return reader, nil
}
