package view

import (
	"context"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Daemon returns the Kubernetes objects that belong to a daemon: its Deployment, its Service, its export and, for a mon
// that is being moved, the MonMove.
func (v *View) Daemon(ctx context.Context, daemon rook.Daemon) (resolver.Objects, error) {
	provider, err := v.provider(ctx, daemon.Namespace)
	if err != nil {
		return resolver.Objects{}, err
	}
	return v.objects(ctx, provider, daemon)
}

func (v *View) objects(
	ctx context.Context, provider resolver.Selected, daemon rook.Daemon,
) (o resolver.Objects, err error) {
	if o.Deployment, err = v.Deployment(ctx, daemon.Namespace, daemon.Name()); err != nil {
		return resolver.Objects{}, err
	}
	if o.Export, err = v.export(ctx, provider, daemon); err != nil {
		return resolver.Objects{}, err
	}
	if o.Service, err = daemonService(ctx, v.from.Cached, daemon.Namespace, daemon.Name()); err != nil {
		return resolver.Objects{}, err
	}
	if daemon.Type == rook.Mon {
		move, err := v.Move(ctx, daemon.Namespace)
		o.Move = move.Of(daemon)
		return o, err
	}
	if o.Deployment == nil && daemon.Type == rook.OSD {
		o.Prepared, err = isPrepared(ctx, v.from.Prepared, daemon)
	}
	return o, err
}

// Deployment returns the Deployment of a daemon, or nil if it doesn't exist.
func (v *View) Deployment(ctx context.Context, namespace, name string) (*appsv1.Deployment, error) {
	return kube.Get(ctx, v.from.Cached, namespace, name, "Deployment", &appsv1.Deployment{})
}

// daemonService returns the Service of a daemon, or nil if the Service doesn't exist or is being deleted.
func daemonService(ctx context.Context, from client.Reader, namespace, name string) (*corev1.Service, error) {
	service, err := kube.Get(ctx, from, namespace, name, "Service", &corev1.Service{})
	if err != nil {
		return nil, err
	}
	if service == nil || !isDaemonService(service) {
		return nil, nil
	}
	return service, nil
}

// isDaemonService reports whether the Service is a daemon's ClusterIP Service and isn't being deleted.
func isDaemonService(service *corev1.Service) bool {
	kind, _, ok := rook.ParseName(service.Name)
	app := service.Labels[rook.AppLabel]
	if !ok || service.DeletionTimestamp != nil {
		return false
	}
	return app == rook.FloatingMonApp || app == inventory.ServiceApp(kind)
}

// Mons returns the state of every mon in the namespace that has a Service, an export or a Deployment, keyed by mon ID.
// For a mon without a Deployment, it also looks up the address that the mon would start with, and whether another
// daemon already uses that address.
func (v *View) Mons(ctx context.Context, namespace string) (map[string]inventory.Observed, error) {
	daemons, err := v.daemons(ctx, resolver.Selection{Namespace: namespace, OnlyMons: true})
	if err != nil {
		return nil, err
	}
	mons := make(map[string]inventory.Observed, len(daemons))
	for _, state := range daemons {
		if state, err = v.withCurrentAddress(ctx, state, resolver.Cached); err != nil {
			return nil, err
		}
		if state.InUseBy, err = v.InUseBy(ctx, state); err != nil {
			return nil, err
		}
		mons[state.Daemon.ID] = state
	}
	return mons, nil
}

// DeployedMons returns the state of the mons that have a Deployment, sorted by ID. Unlike Mons, it never asks the
// provider to resolve an address.
func (v *View) DeployedMons(ctx context.Context, namespace string) (mons []inventory.Observed, err error) {
	deployments, err := listDeployments(ctx, v.from.Cached, client.InNamespace(namespace), resolver.OnlyMons)
	for i := range deployments {
		if mon, code := rook.Identify(&deployments[i]); code == "" {
			objects, err := v.Daemon(ctx, mon)
			if err != nil {
				return nil, err
			}
			mons = append(mons, objects.Observed(mon))
		}
	}
	slices.SortFunc(mons, func(a, b inventory.Observed) int { return strings.Compare(a.Daemon.ID, b.Daemon.ID) })
	return mons, err
}

// daemons returns the state of the selected daemons in one namespace, keyed by the name of their objects.
func (v *View) daemons(ctx context.Context, selected resolver.Selection) (map[string]inventory.Observed, error) {
	provider, err := v.provider(ctx, selected.Namespace)
	if err != nil {
		return nil, err
	}
	exports, err := v.exports(ctx, provider, selected)
	if err != nil {
		return nil, err
	}
	opts := []client.ListOption{client.InNamespace(selected.Namespace)}
	if selected.OnlyMons {
		opts = append(opts, resolver.OnlyMons)
	}
	services, err := daemonServices(ctx, v.from.Cached, opts...)
	if err != nil {
		return nil, err
	}
	deployments, err := listDeployments(ctx, v.from.Cached, opts...)
	if err != nil {
		return nil, err
	}
	move, err := v.Move(ctx, selected.Namespace)
	if err != nil {
		return nil, err
	}
	return withMove(combine(selected.Namespace, exports, services, deployments), move), nil
}

// withMove attaches the move to the mon that is being moved. It does nothing if move is nil.
func withMove(daemons map[string]inventory.Observed, move *inventory.Move) map[string]inventory.Observed {
	if move == nil {
		return daemons
	}
	name := rook.Daemon{Type: rook.Mon, ID: move.Mon}.Name()
	if mon, exists := daemons[name]; exists {
		mon.Move = move
		daemons[name] = mon
	}
	return daemons
}

// combine groups exports, Services and Deployments by the daemon that they belong to. The result is keyed by the name
// that those objects share.
func combine(
	namespace string, exports map[string]inventory.Export, services []corev1.Service, deployments []appsv1.Deployment,
) map[string]inventory.Observed {
	names := sets.KeySet(exports)
	serviceOf := map[string]*corev1.Service{}
	deploymentOf := map[string]*appsv1.Deployment{}
	for i := range services {
		names.Insert(services[i].Name)
		serviceOf[services[i].Name] = &services[i]
	}
	for i := range deployments {
		if _, code := rook.Identify(&deployments[i]); code == "" || code == reason.FloatingMon {
			names.Insert(deployments[i].Name)
			deploymentOf[deployments[i].Name] = &deployments[i]
		}
	}
	daemons := make(map[string]inventory.Observed, len(names))
	for name := range names {
		if kind, id, ok := rook.ParseName(name); ok {
			objects := resolver.Objects{
				Service: serviceOf[name], Deployment: deploymentOf[name],
				Export: resolver.Export{Export: exports[name]},
			}
			daemons[name] = objects.Observed(rook.Daemon{Type: kind, ID: id, Namespace: namespace})
		}
	}
	return daemons
}

// Names returns the sorted names of all daemons in the namespace that have at least one object or a record.
func (v *View) Names(ctx context.Context, namespace string) ([]string, error) {
	daemons, err := v.daemons(ctx, resolver.Selection{Namespace: namespace})
	return slices.Sorted(maps.Keys(daemons)), err
}

func listDeployments(ctx context.Context, from client.Reader, opts ...client.ListOption) ([]appsv1.Deployment, error) {
	list := &appsv1.DeploymentList{}
	if err := from.List(ctx, list, append(opts, client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, kube.Failed(err, "list the Deployments of daemons")
	}
	return list.Items, nil
}

// daemonServices returns the daemons' ClusterIP Services, leaving out those that are being deleted.
func daemonServices(ctx context.Context, from client.Reader, opts ...client.ListOption) ([]corev1.Service, error) {
	all, err := listServices(ctx, from, opts...)
	return onlyDaemonServices(all), err
}

// listServices returns all Services that match the options. Unlike daemonServices, it includes LoadBalancer Services.
func listServices(ctx context.Context, from client.Reader, opts ...client.ListOption) ([]corev1.Service, error) {
	list := &corev1.ServiceList{}
	if err := from.List(ctx, list, append(opts, client.UnsafeDisableDeepCopy)...); err != nil {
		return nil, kube.Failed(err, "list the Services of daemons")
	}
	return list.Items, nil
}

func onlyDaemonServices(all []corev1.Service) []corev1.Service {
	return slices.DeleteFunc(all, func(s corev1.Service) bool { return !isDaemonService(&s) })
}

// LatestDaemon reads the state of a daemon from the API server instead of the cache. Use it for decisions that can't be
// corrected later.
func (v *View) LatestDaemon(ctx context.Context, daemon rook.Daemon) (inventory.Observed, error) {
	objects, err := v.latestObjects(ctx, daemon)
	if err != nil {
		return inventory.Observed{}, err
	}
	state, err := v.withCurrentAddress(ctx, objects.Observed(daemon), resolver.Live)
	if err != nil {
		return inventory.Observed{}, err
	}
	state.InUseBy, err = v.InUseBy(ctx, state)
	return state, err
}

// latestObjects reads the objects that a daemon's address depends on from the API server.
//
// It saves requests when the provider's exports select pods directly. In that case only mons have a Service in addition
// to their export, and the address of a new OSD doesn't depend on its Deployment, so a new OSD costs a single read.
func (v *View) latestObjects(ctx context.Context, daemon rook.Daemon) (resolver.Objects, error) {
	provider, err := v.provider(ctx, daemon.Namespace)
	if err != nil {
		return resolver.Objects{}, err
	}
	live := v.Uncached()
	if !provider.Properties().SelectsPods || daemon.Type == rook.Mon {
		return live.objects(ctx, provider, daemon)
	}
	var o resolver.Objects
	if o.Deployment, err = v.Deployment(ctx, daemon.Namespace, daemon.Name()); err != nil {
		return resolver.Objects{}, err
	}
	if isNewOSD := daemon.Type == rook.OSD && o.Deployment == nil; !isNewOSD {
		if o.Deployment, err = live.Deployment(ctx, daemon.Namespace, daemon.Name()); err != nil {
			return resolver.Objects{}, err
		}
	}
	o.Export, err = live.export(ctx, provider, daemon)
	return o, err
}

// OfDaemons is the label selector for the Deployments and Services that belong to Ceph daemons, including the Services
// that rook-clusterset creates for them.
var OfDaemons = func() labels.Selector {
	apps := []string{rook.FloatingMonApp, inventory.ExportApp, inventory.FallbackApp}
	for _, kind := range rook.Types() {
		apps = append(apps, kind.App(), inventory.ServiceApp(kind))
	}
	requirement, err := labels.NewRequirement(rook.AppLabel, selection.In, slices.Compact(apps))
	utilruntime.Must(err)
	return labels.NewSelector().Add(*requirement)
}()
