package view

import (
	"context"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Move returns the mon move that rook-clusterset is carrying out in the namespace, or nil if there isn't one.
func (v *View) Move(ctx context.Context, namespace string) (*inventory.Move, error) {
	moves, err := v.Moves(ctx, namespace)
	return moves[inventory.OwnMove], err
}

// Moves returns the namespace's MonMove, keyed by who created it. A namespace has at most one MonMove, so the map has
// at most one entry.
func (v *View) Moves(ctx context.Context, namespace string) (map[inventory.MoveAuthor]*inventory.Move, error) {
	key := types.NamespacedName{Namespace: namespace, Name: v1alpha1.MonMoveName}
	found, err := v.kinds.Get(ctx, v1alpha1.MonMoveKind.GroupKind(), key)
	move := inventory.ReadMove(found)
	if move == nil {
		return nil, kube.IgnoreForbidden(err)
	}
	deployment, err := v.Deployment(ctx, namespace, rook.Daemon{Type: rook.Mon, ID: move.Mon}.Name())
	if err != nil {
		return nil, err
	}
	return map[inventory.MoveAuthor]*inventory.Move{move.Author(deployment): move}, nil
}

// MoveSupport asks the API server whether everything that a mon move needs is installed, and returns what is missing.
// If the user of a command isn't allowed to read an object, the object is assumed to be installed.
func (v *View) MoveSupport(ctx context.Context) (inventory.MoveSupport, error) {
	var support inventory.MoveSupport
	for _, kind := range []string{"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"} {
		object := kube.Object(admissionregistrationv1.SchemeGroupVersion.WithKind(kind))
		switch err := v.from.Live.Get(ctx, types.NamespacedName{Name: v1alpha1.MoveMonName}, object); {
		case meta.IsNoMatchError(err):
			return inventory.MoveSupport{IsTooOld: true, Missing: "Kubernetes 1.36 or later"}, nil
		case apierrors.IsNotFound(err):
			support.Missing = kind + " " + v1alpha1.MoveMonName + " (" +
				advice.Docs + "operate/troubleshooting.md#keep-addresses)"
			return support, nil
		case err != nil && !apierrors.IsForbidden(err):
			return support, kube.Failed(err, "read %s %s", kind, v1alpha1.MoveMonName)
		}
	}
	if _, isInstalled := v.kinds.Installed.InstalledAs(v1alpha1.MonMoveKind.GroupKind()); !isInstalled {
		support.Missing = "the CRD " + v1alpha1.MonMoveResource + "." + v1alpha1.MonMoveKind.Group
	}
	return support, nil
}
