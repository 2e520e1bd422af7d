package main

import (
	"context"
	"net/netip"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs/fallback"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// fallbackRanges is --fallback-cidr of the manager.
var fallbackRanges = []netip.Prefix{netip.MustParsePrefix(globalCIDR)}

// fallbackRequest stands for the only request of the fallback controller in the queue of the leader.
var fallbackRequest = types.NamespacedName{Name: "fallback Services"}

func newFallbackReconciler(r *replica) *fallback.Reconciler {
	w := r.world
	return &fallback.Reconciler{
		Kinds: r.kinds,
		View:  r.view, Store: r.store,
		Services: lagging{
			store: w.store, rules: map[schema.GroupKind]*rule{serviceKind: w.rules.fallback}, seen: r.seen,
		},
		Writer: services.Writer{Client: productWriter{world: w}, Live: live{store: w.store, down: &w.apiServerDown}},
		Events: eventRecorder{world: w},
		Ranges: fallbackRanges,
		// The network serves what the objects say.
		Unreachable: func(string) []rook.Daemon { return nil },
		Now:         func() time.Time { return w.now },
	}
}

// fallbackFaults are added in the runs with fallback Services.
var fallbackFaults = []faultAction{
	{"Globalnet removed", 5, (*world).removeGlobalnet},
	{"fallback Service deleted", 4, (*world).deleteLoadBalancer},
	{"fallback status emptied", 4, (*world).emptyIngress},
	{"address forged", 2, (*world).forgeAddress},
}

// removeGlobalnet stops Globalnet for a while, and deletes its internal Services. In half of the cases it deletes all
// exports too, so that Globalnet allocates the addresses in another order when it returns.
func (w *world) removeGlobalnet(ctx context.Context) bool {
	w.mcs.restarting = 5 + w.rng.IntN(20)
	for _, service := range w.services() {
		if service.Labels[mcsstandin.ExportedServiceLabel] != "" {
			w.deleteByHand(ctx, service)
		}
	}
	if w.rng.IntN(2) == 0 {
		for _, export := range w.store.all(mcsprovider.ServiceExport, "") {
			w.deleteByHand(ctx, export)
		}
	}
	return true
}

// forgeAddress lets an OSD advertise a global IP that Globalnet never allocates, while no webhook checks the write.
func (w *world) forgeAddress(ctx context.Context) bool {
	stored, found := w.randomObject(deploymentKind, osdPrefix).(*appsv1.Deployment)
	if !found {
		return false
	}
	address := netip.AddrFrom4([4]byte{242, 1, 0, byte(1 + w.faults["address forged"]%8)})
	if len(w.othersAt(client.ObjectKeyFromObject(stored), address)) > 0 {
		return false
	}
	forged := stored.DeepCopy()
	for _, container := range forged.Spec.Template.Spec.Containers {
		if i := slices.Index(container.Args, "--public-addr="+addressOf(stored).String()); i >= 0 {
			container.Args[i] = "--public-addr=" + address.String()
		}
	}
	w.logf("a user writes %s into %s", address, describe(stored))
	w.api.replace(asActor(ctx, actorAdmin), deploymentKind, client.ObjectKeyFromObject(stored), stored, forged)
	return true
}
