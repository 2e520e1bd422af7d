package move

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The actions of a move, in addition to those of package method.
const (
	// StartMove creates the MonMove, ReverseMove turns it into a return, and EndMove deletes it. Each of them then also
	// updates Rook's mon endpoints, as WriteMonList does.
	StartMove   method.Action = "start the move of"
	ReverseMove method.Action = "reverse the move of"
	EndMove     method.Action = "end the move of"
	// DropMove deletes a MonMove without confirming the mon's address. ConfirmMove confirms the address of a mon whose
	// MonMove was lost.
	DropMove    method.Action = "drop the move of"
	ConfirmMove method.Action = "confirm the move of"
	// WriteMonList writes the address of the moving mon into Rook's mon endpoints.
	WriteMonList method.Action = "write the mon endpoints for"
)

// FromStep returns the move that a step of this method carries, in the state that it has after the step.
func FromStep(step method.Step) inventory.Move {
	move, _ := step.Data.(inventory.Move)
	return move
}

// executeMove performs one of the actions that this package defines.
func executeMove(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	mon, _ := in.Find(step.Daemon)
	switch step.Action {
	case EndMove:
		return endMove(ctx, w, in, step, mon)
	case DropMove:
		return dropMove(ctx, w, step, mon)
	case ConfirmMove:
		return confirm(ctx, w, in, step, mon)
	default:
	}
	move := FromStep(step)
	// This has to be stored first, so that a new leader never assumes that Rook's memory is correct.
	if step.Action == StartMove {
		changesAll := !move.IsReturn() && changesAllMons(in, mon)
		if err := recordStaleAddress(ctx, w, in, mon, move.From, changesAll); err != nil {
			return err
		}
	}
	if step.Action != WriteMonList {
		if err := writeMove(ctx, w.Client, step); err != nil {
			return err
		}
		publishNotReadyAddress(ctx, w, in, mon, move.To)
	}
	return w.Keeper.CorrectLatest(ctx, *in.Cluster)
}

// writeMove creates or reverses the MonMove, and fails if the object has changed since the input was read. A new
// MonMove gets its own UID in a second write, which distinguishes it from a copy that was restored from a backup.
func writeMove(ctx context.Context, writer client.Client, step method.Step) error {
	if step.Action == ReverseMove {
		move := FromStep(step)
		return patchMove(ctx, writer, step, move.Version, specOf(move))
	}
	created, err := createMove(ctx, writer, step)
	if err != nil {
		return err
	}
	return patchMove(ctx, writer, step, created.GetResourceVersion(), map[string]any{"objectUID": created.GetUID()})
}

func specOf(move inventory.Move) map[string]any {
	spec := map[string]any{
		"mon": move.Mon, "from": move.From.String(), "to": move.To.String(), "since": method.FormatTime(move.Since),
		"deploymentUID": string(move.DeploymentUID),
	}
	if move.IsReturn() {
		spec["returnCause"] = move.ReturnCause
	}
	return spec
}

func createMove(ctx context.Context, writer client.Client, step method.Step) (client.Object, error) {
	object := kube.Named(v1alpha1.MonMoveKind, step.Daemon.Namespace, v1alpha1.MonMoveName)
	object.SetLabels(v1alpha1.ManagedLabels())
	object.Object["spec"] = specOf(FromStep(step))
	return object, wrapMoveError("create", writer.Create(ctx, object, client.FieldOwner(v1alpha1.Manager)))
}

func patchMove(ctx context.Context, writer client.Client, step method.Step, version string, spec map[string]any) error {
	object := kube.Named(v1alpha1.MonMoveKind, step.Daemon.Namespace, v1alpha1.MonMoveName)
	// Marshaling can't fail for maps of strings.
	patch, _ := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": version}, "spec": spec})
	return wrapMoveError("write",
		writer.Patch(ctx, object, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(v1alpha1.Manager)))
}

// dropMove deletes the MonMove, after recording the step's failure if it has one. Unlike endMove, it keeps the
// annotation and the record which show that the move is unconfirmed.
func dropMove(ctx context.Context, w method.Writer, step method.Step, mon inventory.Daemon) error {
	if step.Migration.Failed > 0 {
		if err := w.Store.SetMigration(ctx, step.Daemon, step.Migration, mon.Export.Asked); err != nil {
			return err
		}
	}
	return deleteMove(ctx, w.Client, step)
}

func deleteMove(ctx context.Context, writer client.Client, step method.Step) error {
	object := kube.Named(v1alpha1.MonMoveKind, step.Daemon.Namespace, v1alpha1.MonMoveName)
	move := FromStep(step)
	err := writer.Delete(ctx, object, client.Preconditions{UID: &move.UID, ResourceVersion: &move.Version})
	return wrapMoveError("delete", client.IgnoreNotFound(err))
}

// wrapMoveError adds context to the error of a write to the MonMove, and turns a denial into an inventory.Denial.
func wrapMoveError(verb string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s the MonMove: %w",
		verb, inventory.DeniedWrite(v1alpha1.MonMoveKind.Kind, v1alpha1.MonMoveName, err))
}

// confirm removes the two signs of an unconfirmed move: the Deployment's asked annotation and its counterpart in the
// mon's record. This doesn't restart the mon.
func confirm(ctx context.Context, w method.Writer, in method.Input, step method.Step, mon inventory.Daemon) error {
	if !mon.Rollout.Asked.IsZero() {
		object := &appsv1.Deployment{Namespace: in.Namespace, Name: mon.Daemon.Name()}
		err := kube.PatchMetadata(ctx, w.Client, object, v1alpha1.Manager, map[string]any{
			"resourceVersion": mon.Rollout.Version, "annotations": map[string]any{v1alpha1.AskedAnnotation: nil},
		})
		if err != nil {
			return fmt.Errorf("remove the annotation of Deployment %s: %w",
				mon.Daemon.Key(), inventory.DeniedWrite("Deployment", mon.Daemon.Name(), err))
		}
	}
	if err := w.Store.SetMigration(ctx, step.Daemon, step.Migration, inventory.AddressChange{}); err != nil {
		return err
	}
	if err := w.StoreProgress(ctx, in.Namespace); err != nil {
		// This isn't fatal, because a new leader can still find the init container's result in the mon's pod.
		w.Log.Error(err, "Failed to store the end of a move", "namespace", in.Namespace)
	}
	return nil
}

// endMove stores everything that a new leader needs once the MonMove is gone, and then deletes the MonMove.
func endMove(ctx context.Context, w method.Writer, in method.Input, step method.Step, mon inventory.Daemon) error {
	if mon.Listed.IsValid() {
		// Rook may have read its list at any point during the move, so it can remember either address.
		move := FromStep(step)
		left := move.From
		if mon.Address != move.To {
			left = move.To
		}
		if err := recordStaleAddress(ctx, w, in, mon, left, false); err != nil {
			return err
		}
		if err := confirm(ctx, w, in, step, mon); err != nil {
			return err
		}
	}
	if err := deleteMove(ctx, w.Client, step); err != nil {
		return err
	}
	if err := w.Keeper.CorrectLatest(ctx, *in.Cluster); err != nil {
		return err
	}
	// Rook is paused and won't update the CSI driver, which would know only one working mon during the next move. A
	// failure isn't fatal, because the driver still has that one mon.
	if err := w.Keeper.CorrectConnection(ctx, in.Namespace); err != nil {
		w.Log.Error(err, "Failed to give the CSI driver the new address of a mon", "namespace", in.Namespace)
	}
	return nil
}

// recordStaleAddress records that Rook still remembers left, the address that the mon is leaving, so that the leader
// later makes Rook reload its list. The webhook can't notice this, because a move doesn't involve any write by Rook.
// changesAll is true if all mons get new addresses.
func recordStaleAddress(
	ctx context.Context, w method.Writer, in method.Input, mon inventory.Daemon, left netip.Addr, changesAll bool,
) error {
	after := in.RookMemory
	isNoted := slices.ContainsFunc(after.Mons, func(e monlist.Endpoint) bool { return e.ID == mon.Daemon.ID })
	if !isNoted {
		operator, err := w.View.OperatorNamespace(ctx, in.Namespace)
		if err != nil {
			return err
		}
		if after.Operator != "" {
			operator = after.Operator
		}
		write := monlist.OperatorWrite{
			Operator: operator,
			Wrong:    []monlist.Endpoint{{ID: mon.Daemon.ID, Addr: method.Endpoint(mon, left)}},
		}
		if !after.Known() {
			write.Wrong = append(write.Wrong, movedBefore(in, mon)...)
		}
		after, _ = after.After(write, in.Now)
	}
	if changesAll {
		after.MonHost = v1alpha1.MonHost{Changing: true}
	}
	return w.WriteMemory(ctx, in, after)
}

// movedBefore returns the other mons that may have moved since Rook last read its list, each with the address that it
// would have left. It is a conservative guess for when the status, which is the only record of that, has been lost.
func movedBefore(in method.Input, mon inventory.Daemon) []monlist.Endpoint {
	var moved []monlist.Endpoint
	others, _ := otherMons(in, mon)
	for _, other := range others {
		left := other.Export.GlobalIP
		if !other.KeepsClusterIP() && len(other.ClusterIPs) > 0 {
			left = other.ClusterIPs[0]
		}
		if !left.IsValid() {
			left = other.Address
		}
		hasTargetKind := other.KeepsClusterIP() == in.LeavesGlobalIP(other)
		if hasTargetKind && other.Address.IsValid() {
			at := method.Endpoint(other, left)
			moved = append(moved, monlist.Endpoint{ID: other.Daemon.ID, Addr: at})
		}
	}
	return moved
}

// changesAllMons reports whether moving this mon is part of a migration of all mons. Repairing only some of them is
// like an ordinary failover, after which the mgrs still know a working mon.
func changesAllMons(in method.Input, mon inventory.Daemon) bool {
	hasDrifted := mon.HasDrifted() && !in.LeavesGlobalIP(mon)
	return !hasDrifted || !slices.ContainsFunc(in.Mons(), inventory.Daemon.AtGlobalIP)
}

// publishNotReadyAddress makes a mon that moves to its ClusterIP an endpoint of Rook's Service before its startup probe
// has passed. This only shortens the time without a full quorum, by 20 s with Rook 1.20.6, so a failure doesn't stop
// the move. Rook reverts the change after the pause. Outside a pause the Service is left alone, because the change
// would trigger a reconcile.
func publishNotReadyAddress(
	ctx context.Context, w method.Writer, in method.Input, mon inventory.Daemon, to netip.Addr,
) {
	if !in.Cluster.Paused() || !slices.Contains(mon.ClusterIPs, to) {
		return
	}
	service := &corev1.Service{Namespace: in.Namespace, Name: mon.Daemon.Name()}
	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"publishNotReadyAddresses":true}}`))
	if err := w.Client.Patch(ctx, service, patch, client.FieldOwner(v1alpha1.Manager)); err != nil {
		w.Log.Error(err, "Failed to set publishNotReadyAddresses", "namespace", in.Namespace, "service", service.Name)
	}
}

// TryWrites tries to create a MonMove, to update Rook's mon endpoints, and to annotate the mon's Deployment.
func (Method) TryWrites(ctx context.Context, api client.Client, in method.Input, mon inventory.Daemon) []error {
	move := inventory.Move{
		Mon: mon.Daemon.ID, From: mon.Address, To: in.TargetOf(mon).IP, Since: in.Timestamp(),
		DeploymentUID: mon.Rollout.UID,
	}
	_, moveErr := createMove(ctx, api, method.Step{Daemon: mon.Daemon, Data: move})
	endpoints := &corev1.ConfigMap{Namespace: in.Namespace, Name: rook.MonEndpointsName}
	listErr := retry.RetryOnConflict(retry.DefaultRetry, func() error {
		if err := api.Get(ctx, client.ObjectKeyFromObject(endpoints), endpoints); err != nil {
			return err
		}
		return api.Update(ctx, endpoints, client.FieldOwner(v1alpha1.Manager))
	})
	return []error{
		client.IgnoreAlreadyExists(moveErr), inventory.DeniedWrite("ConfigMap", endpoints.Name, listErr),
		method.TryAnnotation(ctx, api, in, mon),
	}
}
