package migration

import (
	"context"
	"net/netip"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/keeper"
)

// Demand returns the objects that the rest of the migration adds to the namespace. It leaves room for one new mon even
// if the mons only move, because Rook couldn't replace a failed mon otherwise.
func Demand(in method.Input) inventory.Demand {
	if in.Cluster == nil {
		return nil
	}
	newMons := 1
	// A provider that chooses the addresses gives that of a replaced mon to the next one. Any other keeps the export
	// for the grace period.
	if in.MethodFor(rook.Mon).Summary(in, 1).Replaces && !in.Cluster.Provider.ChoosesAddresses {
		newMons = max(1, len(inventory.Filter(in.Mons(), in.NeedsMigration)))
	}
	return in.Demand(newMons)
}

// TryWrites sends each kind of write that the rest of the migration needs as a dry run, and returns the errors. It
// tries the first daemon of each type. The caller must have added the pods to the input with ReadNodes.
func TryWrites(ctx context.Context, api client.Client, in method.Input) (errs []error) {
	api = client.NewDryRunClient(api)
	change, _ := changeUnderWay(in)
	tried := map[rook.Type]inventory.Daemon{}
	for _, d := range in.Remaining() {
		if _, isTried := tried[d.Daemon.Type]; isTried || !d.Deployed || d.Daemon == change.Daemon.Daemon {
			continue
		}
		// A dry run needn't fail because the Deployment has changed since it was read.
		d.Rollout.Version = ""
		if !d.Export.GlobalIP.IsValid() {
			// The address isn't known yet, and the writes need one.
			d.Export.GlobalIP = netip.IPv4Unspecified()
		}
		tried[d.Daemon.Type] = d
		errs = append(errs, in.MethodFor(d.Daemon.Type).TryWrites(ctx, api, in, d)...)
	}
	if len(tried) > 0 {
		errs = append(errs, create(ctx, api, "ConfigMap", keeper.NewReloadSignal(*in.Cluster)))
	}
	if mon, hasMons := tried[rook.Mon]; hasMons {
		errs = append(errs, tryAroundMons(ctx, api, in, mon)...)
	}
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

// tryAroundMons tries the writes that every method for the mons depends on.
func tryAroundMons(ctx context.Context, api client.Client, in method.Input, mon inventory.Daemon) (errs []error) {
	if !in.Failover.Skipped && !in.Cluster.Paused() {
		errs = append(errs, labelCluster(ctx, api, *in.Cluster, inventory.PauseValue(in.Now)))
	}
	errs = append(errs, create(ctx, api, budgetKind, newBudget(*in.Cluster, mon.Daemon.ID)))
	if i := slices.IndexFunc(in.Pods, isMgr); i >= 0 {
		errs = append(errs, method.TryEviction(ctx, api, in.Namespace, in.Pods[i]))
	}
	return errs
}

func create(ctx context.Context, api client.Client, kind string, object client.Object) error {
	err := api.Create(ctx, object, client.FieldOwner(v1alpha1.Manager))
	return inventory.DeniedWrite(kind, object.GetName(), client.IgnoreAlreadyExists(err))
}
