package rookstandin

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// createUsers gives each new CephClient a Ceph user, and a Secret with its key. Unlike Rook, it never updates or
// deletes a user.
func (o *Operator) createUsers(ctx context.Context) error {
	list := shapes.ListOf(shapes.CephClientKind)
	if err := o.write.client.List(ctx, list, client.InNamespace(o.options.Namespace)); err != nil {
		return fmt.Errorf("failed to list the clients: %w", err)
	}
	for i := range list.Items {
		u := &list.Items[i]
		if u.Object["status"] != nil {
			continue
		}
		var args []string
		caps, _, _ := unstructured.NestedStringMap(u.Object, "spec", "caps")
		for daemon, grants := range caps {
			args = append(args, daemon, grants)
		}
		key, err := o.commands.CreateKey(ctx, o.memory.access(), "client."+u.GetName(), args...)
		if err != nil {
			return fmt.Errorf("failed to create client %s: %w", u.GetName(), err)
		}
		secret := &corev1.Secret{StringData: map[string]string{"userID": u.GetName(), "userKey": key}}
		secret.Namespace, secret.Name = u.GetNamespace(), "rook-ceph-client-"+u.GetName()
		secret.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(u, shapes.CephClientKind)}
		if err := o.write.client.Create(ctx, secret); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("failed to create the secret of client %s: %w", u.GetName(), err)
		}
		ready := map[string]any{"phase": "Ready", "observedGeneration": u.GetGeneration()}
		if err := o.patchStatus(ctx, u, ready); err != nil {
			return err
		}
	}
	return nil
}
