package peering

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Kind is the kind of Rook's object that is mirrored.
type Kind string

// The kinds whose images Ceph mirrors.
const (
	PoolKind Kind = "CephBlockPool"
	// radosNamespace is mirrored with the token of its pool.
	radosNamespaceKind Kind = "CephBlockPoolRadosNamespace"
)

// Rook's names for mirroring (rook v1.20 pkg/operator/ceph).
const (
	// secretPrefix begins the name of a Secret with a token. Rook only notices changes of the Secret if its name
	// contains that prefix.
	secretPrefix = "cluster-peer-token-"
	// poolKey has the name of the pool in that Secret.
	poolKey = "pool"
	// daemonKind is the kind that creates rbd-mirror.
	rbdMirrorKind = "CephRBDMirror"
)

// Mirror is a pool or a RADOS namespace, which has the same name in both clusters.
type Resource struct {
	Kind Kind
	Name string
}

func (r Resource) String() string { return string(r.Kind) + " " + r.Name }

// secretName returns the name that the token of a cluster has in its peer. It differs from the name of Rook's Secret,
// because the peer can have its own token under that name.
func (r Resource) secretName(clusterID string) string {
	return strings.ReplaceAll(strings.ToLower(secretPrefix+clusterID+"-"+r.Name), "_", "-")
}

// Site is the namespace of a CephCluster in one of the two clusters.
type Site struct {
	// Name is the name in messages, such as the context of the kubeconfig.
	Name string
	// ID is the ID of the cluster in the clusterset, and FSID that of its Ceph cluster, which can be empty.
	ID, FSID string
	// HasOwnAddresses is true if the daemons don't get their addresses from rook-clusterset, which then doesn't have to
	// be installed.
	HasOwnAddresses bool
	Namespace       string
	// CephVersion is as Rook writes it, or empty.
	CephVersion string
	Client      client.Client
	Exec        toolbox.Exec
	Toolbox     Toolbox
	RBD         rbd.Caller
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

// rookObject returns an object of Rook in the namespace.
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

// secretNamesPath is the field of a pool that lists the Secrets of its peers.
var secretNamesPath = []string{"spec", "mirroring", "peers", "secretNames"}

// leaveSecretNames is the remedy if a tool reverts our write. Helm, Flux and Argo CD keep a list that their manifest
// doesn't have, whereas a committed list goes out of date.
const revertedListRemedy = "Remove spec.mirroring.peers.secretNames from the source manifest, and then run the " +
	"command again. If the list has other peers, connect them again too"

func secretNamesOf(object *unstructured.Unstructured) []string {
	names, _, _ := unstructured.NestedStringSlice(object.Object, secretNamesPath...)
	return names
}

// writeSecretNames fails if the list has changed since the plan, because the patch replaces the whole list. A change of
// the status, which Rook writes every minute, is no obstacle.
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
