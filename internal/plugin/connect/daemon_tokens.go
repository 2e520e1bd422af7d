package connect

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// daemonToken is the Secret of a pool that a CephRBDMirror lists. That list has been deprecated since Rook 1.7, but
// Rook 1.20 still imports its tokens in each reconcile.
type daemonToken struct {
	daemon string
	secret *corev1.Secret
}

var daemonSecretNamesPath = []string{"spec", "peers", "secretNames"}

func (t daemonToken) removal() string {
	return fmt.Sprintf("remove %s from spec.peers.secretNames of CephRBDMirror %s", t.secret.Name, t.daemon)
}

// daemonTokens returns the tokens for a pool, as far as the user may read them.
func (s Site) daemonTokens(ctx context.Context, pool string) (tokens []daemonToken, err error) {
	daemons := &unstructured.UnstructuredList{}
	daemons.SetAPIVersion(rook.CephGroup + "/" + rook.CephAPIVersion)
	daemons.SetKind(kinds[Pool].daemonKind + "List")
	if err := s.Client.List(ctx, daemons, client.InNamespace(s.Namespace)); err != nil && !kube.Absent(err) {
		return nil, fmt.Errorf("list the CephRBDMirrors in %s: %w", s.Name, err)
	}
	for _, daemon := range daemons.Items {
		names, _, _ := unstructured.NestedStringSlice(daemon.Object, daemonSecretNamesPath...)
		for _, name := range names {
			secret := &corev1.Secret{}
			err := s.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, secret)
			if client.IgnoreNotFound(err) != nil && !apierrors.IsForbidden(err) {
				return nil, fmt.Errorf("read Secret %s in %s: %w", name, s.Name, err)
			}
			if string(secret.Data[kinds[Pool].secretKey]) == pool {
				tokens = append(tokens, daemonToken{daemon.GetName(), secret})
			}
		}
	}
	return tokens, nil
}

// unlistDaemonTokens takes the tokens out of their lists, and leaves their Secrets.
func (s Site) unlistDaemonTokens(ctx context.Context, tokens []daemonToken) error {
	for _, t := range tokens {
		err := retry.RetryOnConflict(retry.DefaultRetry, func() error {
			before, err := s.rookObject(ctx, kinds[Pool].daemonKind, t.daemon)
			if err != nil {
				return err
			}
			changed := before.DeepCopy()
			names, _, _ := unstructured.NestedStringSlice(changed.Object, daemonSecretNamesPath...)
			names = slices.DeleteFunc(names, func(name string) bool { return name == t.secret.Name })
			if err := unstructured.SetNestedStringSlice(changed.Object, names, daemonSecretNamesPath...); err != nil {
				return err
			}
			patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
			return s.Client.Patch(ctx, changed, patch, client.FieldOwner(v1alpha1.Manager))
		})
		if err != nil {
			return fmt.Errorf("%s: %w", t.removal(), err)
		}
	}
	return nil
}

// checkDaemonTokensUnlisted returns an error if the owner of a CephRBDMirror has undone unlistDaemonTokens.
func (s Site) checkDaemonTokensUnlisted(ctx context.Context, pool string, unlisted []daemonToken) error {
	if len(unlisted) == 0 {
		return nil
	}
	tokens, err := s.daemonTokens(ctx, pool)
	for _, t := range tokens {
		if slices.ContainsFunc(unlisted, func(u daemonToken) bool { return u.removal() == t.removal() }) {
			return fmt.Errorf("another client, such as a GitOps tool, has restored a list in %s. In the source "+
				"manifest, %s, and then run the command again", s.Name, t.removal())
		}
	}
	return err
}
