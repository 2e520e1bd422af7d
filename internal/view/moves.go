package view

import (
	"context"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Move returns the move of a mon that is under way in the namespace, or nil.
func (v *View) Move(ctx context.Context, namespace string) (*inventory.Move, error) {
	moves, err := v.Moves(ctx, namespace)
	return moves[inventory.OwnMove], err
}

// Moves returns the MonMove of a namespace by its author. It has at most one entry.
func (v *View) Moves(ctx context.Context, namespace string) (map[inventory.MoveAuthor]*inventory.Move, error) {
	key := types.NamespacedName{Namespace: namespace, Name: v1alpha1.MonMoveName}
	found, err := v.kinds.Get(ctx, v1alpha1.MonMoveKind.GroupKind(), key)
	move := inventory.ReadMove(found)
	if move == nil {
		return nil, ignoreForbidden(err)
	}
	deployment, err := v.Deployment(ctx, namespace, rook.Daemon{Type: rook.Mon, ID: move.Mon}.Name())
	if err != nil {
		return nil, err
	}
	return map[inventory.MoveAuthor]*inventory.Move{move.Author(deployment): move}, nil
}

// MissingForMoves returns the object of the installation without which no mon can move, or "". It reads the API server.
// An object that the user of a command may not read counts as installed.
func (v *View) MissingForMoves(ctx context.Context) (string, error) {
	if _, isInstalled := v.kinds.Installed.InstalledAs(v1alpha1.MonMoveKind.GroupKind()); !isInstalled {
		return "the CRD " + v1alpha1.MonMoveResource + "." + v1alpha1.MonMoveKind.Group, nil
	}
	for _, kind := range []string{"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"} {
		object := kube.Object(admissionregistrationv1.SchemeGroupVersion.WithKind(kind))
		switch err := v.from.Live.Get(ctx, types.NamespacedName{Name: v1alpha1.MoveMonName}, object); {
		case kube.Absent(err):
			return kind + " " + v1alpha1.MoveMonName + ", which needs Kubernetes 1.36", nil
		case err != nil && !apierrors.IsForbidden(err):
			return "", fmt.Errorf("read %s %s: %w", kind, v1alpha1.MoveMonName, err)
		}
	}
	return "", nil
}

// Pods returns the pods of Rook's daemons with one of these values of rook.AppLabel, sorted by name. It reads the API
// server, because only a few steps of a migration need them.
func (v *View) Pods(ctx context.Context, namespace string, apps ...string) ([]inventory.Pod, error) {
	requirement, err := labels.NewRequirement(rook.AppLabel, selection.In, apps)
	if err != nil {
		return nil, fmt.Errorf("select the pods of %v: %w", apps, err)
	}
	var pods []inventory.Pod
	read := func(object runtime.Object) runtime.Object {
		found, _ := object.(*corev1.Pod)
		if pod, isOfRook := inventory.ReadPod(found); isOfRook {
			pods = append(pods, pod)
		}
		return nil
	}
	err = kube.Paged{Reader: v.from.Live, Size: kube.PageSize, Keep: read}.List(ctx, &corev1.PodList{},
		client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: labels.NewSelector().Add(*requirement)})
	if err != nil {
		return nil, fmt.Errorf("list the pods of %s in namespace %s: %w", strings.Join(apps, ", "), namespace, err)
	}
	slices.SortFunc(pods, func(a, b inventory.Pod) int { return strings.Compare(a.Name, b.Name) })
	return pods, nil
}
