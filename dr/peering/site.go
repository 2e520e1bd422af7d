package peering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Kind is the kind of one of Rook's custom resources.
type Kind string

// These are the kinds whose images Ceph mirrors.
const (
	// PoolKind is the kind that lists the Secrets with the tokens of its peers.
	PoolKind Kind = "CephBlockPool"
	// radosNamespaceKind doesn't have tokens of its own. A RADOS namespace is mirrored with the token of its pool.
	radosNamespaceKind Kind = "CephBlockPoolRadosNamespace"
)

// These names are defined by Rook (v1.20, pkg/operator/ceph).
const (
	// secretPrefix starts the name of every Secret in which we store a token. Rook only notices a change to such a
	// Secret if the name contains this prefix.
	secretPrefix = "cluster-peer-token-"
	// poolKey is the key in that Secret whose value is the name of the pool.
	poolKey = "pool"
	// rbdMirrorKind is the kind from which Rook creates the rbd-mirror Deployment.
	rbdMirrorKind = "CephRBDMirror"
)

// Resource identifies one of Rook's custom resources in the namespace of a Site. It is usually a pool, which must have
// the same name in both clusters.
type Resource struct {
	Kind Kind
	Name string
}

func (r Resource) String() string { return string(r.Kind) + " " + r.Name }

// secretName returns the name of the Secret in which a peer stores the given cluster's token for this pool. We can't
// reuse the name of Rook's Secret, because the peer may keep its own token under that name.
func (r Resource) secretName(clusterID string) string {
	return strings.ReplaceAll(strings.ToLower(secretPrefix+clusterID+"-"+r.Name), "_", "-")
}

// Site is one of the two Ceph clusters: the namespace of its CephCluster, and the clients that reach it with the user's
// permissions.
type Site struct {
	// Name is what messages call the site. It is usually the name of a kubeconfig context.
	Name string
	// ID is the cluster's ID in the clusterset, which becomes part of the names of Secrets. FSID is the ID of the Ceph
	// cluster, and is empty until Rook has created that cluster.
	ID, FSID string
	// HasOwnAddresses is true if the daemons don't get their addresses from rook-clusterset, for example because they
	// use host networking. rook-clusterset doesn't have to be installed in such a cluster.
	HasOwnAddresses bool
	Namespace       string
	// CephVersion is the release as Rook reports it, such as 20.2.4-0. It is empty if it is unknown.
	CephVersion string
	Client      client.Client
	// Exec runs a command in any pod, Toolbox runs a Ceph command, and RBD runs the operations of package rbd.
	Exec    toolbox.Exec
	Toolbox Toolbox
	RBD     rbd.Caller
}

// ReadFSID returns the fsid in the status of a CephCluster. It is empty until Rook has created the Ceph cluster.
func (s Site) ReadFSID(ctx context.Context, name string) (string, error) {
	cluster, err := s.rookObject(ctx, rook.CephClusterKind, name)
	if err != nil {
		return "", err
	}
	fsid, _, _ := unstructured.NestedString(cluster.Object, "status", "ceph", "fsid")
	return fsid, nil
}

// rookObject reads one of Rook's custom resources from the site's namespace. A missing object is an error.
func (s Site) rookObject(ctx context.Context, kind, name string) (*unstructured.Unstructured, error) {
	if name == "" {
		return nil, fmt.Errorf("the name of a %s is empty: check the list for an extra comma", kind)
	}
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(schema.GroupVersionKind{Group: rook.CephGroup, Version: rook.CephAPIVersion, Kind: kind})
	err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, object)
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("%s %s does not exist in namespace %s of %s: check the name, or create it",
			kind, name, s.Namespace, s.Name)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s %s in %s: %w", kind, name, s.Name, err)
	}
	return object, nil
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

// secretNamesPath is the field of a pool that lists the Secrets of its peers.
var secretNamesPath = []string{"spec", "mirroring", "peers", "secretNames"}

// revertedListRemedy is the advice for when another tool reverts our change to secretNames. Helm, Flux and Argo CD
// leave the list alone if their manifest doesn't have it, whereas a list in Git would become outdated.
const revertedListRemedy = "Remove spec.mirroring.peers.secretNames from the source manifest, and then run the " +
	"command again. If the list has other peers, connect them again too"

func secretNamesOf(object *unstructured.Unstructured) []string {
	names, _, _ := unstructured.NestedStringSlice(object.Object, secretNamesPath...)
	return names
}

// writeSecretNames replaces the pool's secretNames with names. planned is the list that the plan was based on. The
// write fails if somebody has changed the list since, because the patch would overwrite that change. Other conflicts
// are retried, since Rook updates the pool's status every minute.
func (s Site) writeSecretNames(ctx context.Context, r Resource, planned, names []string) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		before, err := s.rookObject(ctx, string(r.Kind), r.Name)
		if err != nil {
			return err
		}
		if !slices.Equal(secretNamesOf(before), planned) {
			return errors.New("another client has changed the list: run the command again")
		}
		changed := before.DeepCopy()
		err = unstructured.SetNestedStringSlice(changed.Object, names, secretNamesPath...)
		if err != nil {
			return err
		}
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		return s.Client.Patch(ctx, changed, patch, client.FieldOwner(v1alpha1.Manager))
	})
}
