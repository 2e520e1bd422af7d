package peering

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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
		fsid:  annotations[v1alpha1.PeerFSIDAnnotation],
		pools: strings.FieldsFunc(annotations[v1alpha1.AgentPoolsAnnotation], func(r rune) bool { return r == ',' }),
	}
}

func (p agentPeer) isRecordedIn(object metav1.Object) bool {
	recorded := recordedPeer(object)
	return recorded.fsid == p.fsid && slices.Equal(recorded.pools, p.pools)
}

func (p agentPeer) annotations() map[string]string {
	return map[string]string{
		v1alpha1.PeerFSIDAnnotation: p.fsid, v1alpha1.AgentPoolsAnnotation: strings.Join(p.pools, ","),
	}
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
