package migration

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
)

// executeMove does a step that writes the MonMove or Rook's list.
func (l *loop) executeMove(ctx context.Context, f Input, step Step) error {
	mon, _ := f.daemon(step.Daemon)
	if step.Action == EndMove {
		return l.endMove(ctx, f, step, mon)
	}
	// A new leader must not take Rook's memory for correct, so this comes first.
	if step.Action == StartMove {
		if err := l.noteChange(ctx, f, mon, step.Move.From, f.changesAllMons(mon)); err != nil {
			return err
		}
	}
	if step.Action != WriteList {
		if err := writeMove(ctx, l.writer, step); err != nil {
			return err
		}
	}
	return l.keeper.CorrectLatest(ctx, *f.Cluster)
}

// writeMove creates or reverses the MonMove. It fails if the object has changed since the decision.
func writeMove(ctx context.Context, writer client.Client, step Step) error {
	move := step.Move
	spec := map[string]any{
		"mon": move.Mon, "from": move.From.String(), "to": move.To.String(), "since": clock(move.Since),
	}
	object := kube.Named(v1alpha1.MonMoveKind, step.Daemon.Namespace, v1alpha1.MonMoveName)
	var err error
	if step.Action == StartMove {
		object.SetLabels(v1alpha1.ManagedLabels())
		object.Object["spec"] = spec
		err = writer.Create(ctx, object, client.FieldOwner(v1alpha1.Manager))
	} else {
		spec["returnCause"] = move.ReturnCause
		// Maps of strings always have a JSON form.
		patch, _ := json.Marshal(
			map[string]any{"metadata": map[string]any{"resourceVersion": move.Version}, "spec": spec})
		err = writer.Patch(ctx, object, client.RawPatch(types.MergePatchType, patch),
			client.FieldOwner(v1alpha1.Manager))
	}
	if err != nil {
		return fmt.Errorf("write the MonMove: %w",
			inventory.DeniedWrite(v1alpha1.MonMoveKind.Kind, v1alpha1.MonMoveName, err))
	}
	return nil
}

// endMove deletes the MonMove, after it has stored what a new leader needs without it.
func (l *loop) endMove(ctx context.Context, f Input, step Step, mon inventory.Daemon) error {
	if mon.Listed.IsValid() {
		// Rook can have read its list at any moment of the move.
		left := step.Move.From
		if mon.Address != step.Move.To {
			left = step.Move.To
		}
		if err := l.noteChange(ctx, f, mon, left, false); err != nil {
			return err
		}
		if err := l.view.Store.SetMigration(ctx, step.Daemon, step.Migration, inventory.Asked{}); err != nil {
			return err
		}
		if err := l.storeProgress(ctx, f.Namespace); err != nil {
			return err
		}
	}
	object := kube.Named(v1alpha1.MonMoveKind, f.Namespace, v1alpha1.MonMoveName)
	err := l.writer.Delete(ctx, object, client.Preconditions{UID: &step.Move.UID, ResourceVersion: &step.Move.Version})
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete the MonMove: %w",
			inventory.DeniedWrite(v1alpha1.MonMoveKind.Kind, v1alpha1.MonMoveName, err))
	}
	return l.keeper.CorrectLatest(ctx, *f.Cluster)
}

// noteChange records that Rook's memory has an address that a mon has left, so that Rook is made to read its list
// again. No write of Rook shows that. left is invalid if Rook replaces the mon. isOfAll is true if all mons get other
// addresses.
func (l *loop) noteChange(ctx context.Context, f Input, mon inventory.Daemon, left netip.Addr, isOfAll bool) error {
	after := f.RookMemory
	isNoted := slices.ContainsFunc(after.Mons, func(e monlist.Endpoint) bool { return e.ID == mon.Daemon.ID })
	if left.IsValid() && !isNoted {
		operator, err := l.view.OperatorNamespace(ctx, f.Namespace)
		if err != nil {
			return err
		}
		write := monlist.OperatorWrite{
			Operator: cmp.Or(after.Operator, operator),
			Wrong:    []monlist.Endpoint{{ID: mon.Daemon.ID, Addr: endpoint(mon, left)}},
		}
		if !after.Known() {
			write.Wrong = append(write.Wrong, f.movedBefore(mon)...)
		}
		after, _ = after.After(write, f.Now)
	}
	if isOfAll {
		after.MonHost = v1alpha1.MonHost{Changing: true}
	}
	return l.writeMemory(ctx, f, after)
}

// movedBefore returns the other mons that can have moved since Rook read its list, at the addresses that they would
// have left. Only the status tells which have, and it can be lost.
func (f Input) movedBefore(mon inventory.Daemon) []monlist.Endpoint {
	var moved []monlist.Endpoint
	others, _ := f.others(mon)
	for _, other := range others {
		left := other.Export.GlobalIP
		if !other.KeepsClusterIP() && len(other.ClusterIPs) > 0 {
			left = other.ClusterIPs[0]
		}
		if other.KeepsClusterIP() == f.rollsBack() && other.Address.IsValid() {
			at := endpoint(other, cmp.Or(left, other.Address))
			moved = append(moved, monlist.Endpoint{ID: other.Daemon.ID, Addr: at})
		}
	}
	return moved
}

func (l *loop) writeMemory(ctx context.Context, f Input, after monlist.RookMemory) error {
	if equality.Semantic.DeepEqual(after.Data(), f.RookMemory.Data()) {
		return nil
	}
	err := l.view.Store.WriteRookMemory(ctx, *f.Cluster,
		store.RookMemoryChange{Before: f.RookMemory, After: after, Manager: v1alpha1.Manager})
	return inventory.DeniedWrite(v1alpha1.AddressesKind.Kind, f.Cluster.Name, err)
}

// evict evicts the pod of a mgr, unless another pod has its name by now.
func evict(ctx context.Context, writer client.Client, namespace string, pod inventory.Pod) error {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: pod.Name}
	eviction := &policyv1.Eviction{
		ObjectMeta: meta, DeleteOptions: &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &pod.UID}},
	}
	err := writer.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: meta}, eviction)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("evict pod %s/%s: %w", namespace, pod.Name, inventory.DeniedWrite("Pod", pod.Name, err))
	}
	return nil
}
