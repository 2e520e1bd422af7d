package iprange

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// daemon is what the objects in a namespace tell us about one daemon's address.
type daemon struct {
	rook.Daemon
	// service is the daemon's LoadBalancer Service, or nil.
	service    *corev1.Service
	isDeployed bool
	// isGone is true for a mon that Rook has removed.
	isGone bool
	// advertised is the address in the daemon's Deployment or, failing that, in Rook's mon endpoints. It is the zero
	// value if the daemon uses its pod IP, its ClusterIP or its node's address.
	advertised netip.Addr
	// hasOtherExport is true if the default provider has an export for the daemon. It is only set while the provider is
	// being chosen.
	hasOtherExport bool
}

// requested returns the address that the daemon's Service requests, or the zero value if there is none. If the Service
// already serves the address that the daemon advertises, that address wins over the Service's annotation, so that
// editing the annotation can't take it away.
func (d daemon) requested() netip.Addr {
	if d.service == nil {
		return netip.Addr{}
	}
	if inventory.Serves(d.service, d.advertised) {
		return d.advertised
	}
	return inventory.RequestedAddress(d.service)
}

// recorded returns the range that is recorded in an annotation on the daemon's Service, or the zero value if there is
// none.
func (d daemon) recorded() netip.Prefix {
	if d.service == nil {
		return netip.Prefix{}
	}
	prefix, _ := netip.ParsePrefix(d.service.Annotations[v1alpha1.CIDRAnnotation])
	return prefix.Masked()
}

// isServed returns whether the status of the daemon's Service has the requested address.
func (d daemon) isServed() bool {
	return d.service != nil && inventory.BalancerProblem(d.service) == nil
}

// objects holds the relevant objects of one namespace. endpoints may be nil.
type objects struct {
	balancers, monServices []corev1.Service
	deployments            []appsv1.Deployment
	endpoints              *corev1.ConfigMap
}

// daemons returns every daemon that appears in the objects, sorted by name.
func (o objects) daemons(namespace string) []daemon {
	found := map[string]*daemon{}
	entry := func(kind rook.Type, id string) *daemon {
		d := rook.Daemon{Type: kind, ID: id, Namespace: namespace}
		if found[d.Name()] == nil {
			found[d.Name()] = &daemon{Daemon: d, isGone: kind == rook.Mon}
		}
		return found[d.Name()]
	}
	for i := range o.balancers {
		service := &o.balancers[i]
		if d, isExport := inventory.DaemonOfBalancer(service, inventory.ExportApp); isExport {
			entry(d.Type, d.ID).service = service
		}
	}
	for id, address := range monlist.ListedDaemons(o.endpoints) {
		mon := entry(rook.Mon, id)
		mon.advertised = address
		mon.isGone = false
	}
	for i := range o.deployments {
		deployment := &o.deployments[i]
		identified, code := rook.Identify(deployment)
		if code != "" {
			continue
		}
		d := entry(identified.Type, identified.ID)
		d.isDeployed = true
		d.isGone = false
		if address, hasAddress := rook.Address(deployment); hasAddress {
			d.advertised = address
		}
		if deployment.Spec.Template.Spec.HostNetwork {
			d.advertised = netip.Addr{}
		}
	}
	for i := range o.monServices {
		kind, id, isDaemon := rook.ParseName(o.monServices[i].Name)
		if !isDaemon || kind != rook.Mon {
			continue
		}
		mon := entry(kind, id)
		if slices.Contains(rook.ClusterIPs(&o.monServices[i]), mon.advertised) {
			mon.advertised = netip.Addr{}
		}
		// A mon that only has a Service is new if it has never had a Deployment, because Rook creates the Service
		// first. Otherwise it is a removed mon whose Service Rook failed to delete.
		if !monlist.HasHadDeployment(o.endpoints, mon.ID) {
			mon.isGone = false
		}
	}
	daemons := make([]daemon, 0, len(found))
	for _, name := range slices.Sorted(maps.Keys(found)) {
		daemons = append(daemons, *found[name])
	}
	return daemons
}

// reader reads the objects of one namespace.
type reader struct {
	client.Reader
	namespace  string
	hasIndexes bool
}

func (s *Selector) reader(namespace string, from resolver.Freshness) reader {
	if from == resolver.Cached {
		return reader{Reader: s.clients.Cached, namespace: namespace, hasIndexes: s.clients.HasIndexes}
	}
	return reader{Reader: kube.Paged{Reader: s.clients.Live, Size: kube.PageSize, Keep: trim}, namespace: namespace}
}

func trim(object runtime.Object) runtime.Object {
	switch o := object.(type) {
	case *corev1.Service:
		return inventory.TrimService(o)
	case *appsv1.Deployment:
		return inventory.TrimDeployment(o)
	}
	return object
}

// options returns the list options that select objects by their labels. kind is the type of daemon that they belong to,
// or empty for all types.
func (r reader) options(kind rook.Type, labels client.MatchingLabels) []client.ListOption {
	opts := []client.ListOption{client.InNamespace(r.namespace), labels, client.UnsafeDisableDeepCopy}
	if kind == rook.Mon && r.hasIndexes {
		opts = append(opts, resolver.OnlyMons)
	}
	return opts
}

// balancers returns the LoadBalancer Services of one type of daemon, or of all daemons if kind is empty.
func (r reader) balancers(ctx context.Context, kind rook.Type) ([]corev1.Service, error) {
	labels := client.MatchingLabels{rook.AppLabel: inventory.ExportApp}
	if kind != "" {
		labels[rook.DaemonTypeLabel] = string(kind)
	}
	list := &corev1.ServiceList{}
	if err := r.List(ctx, list, r.options(kind, labels)...); err != nil {
		return nil, kube.Failed(err, "list the LoadBalancer Services of daemons")
	}
	return list.Items, nil
}

// balancer returns the Service that has the name of the daemon's LoadBalancer Service, whoever created it. It returns
// nil if there is none.
func (r reader) balancer(ctx context.Context, d rook.Daemon) (*corev1.Service, error) {
	return kube.Get(ctx, r, r.namespace, inventory.BalancerName(d), "Service", &corev1.Service{})
}

// daemons returns all daemons of the given types.
func (r reader) daemons(ctx context.Context, kinds ...rook.Type) ([]daemon, error) {
	var o objects
	for _, kind := range kinds {
		balancers, err := r.balancers(ctx, kind)
		if err != nil {
			return nil, err
		}
		o.balancers = append(o.balancers, balancers...)
		ofRook := r.options(kind, client.MatchingLabels{rook.AppLabel: kind.App()})
		deployments := &appsv1.DeploymentList{}
		if err := r.List(ctx, deployments, ofRook...); err != nil {
			return nil, kube.Failed(err, "list the Deployments of daemons")
		}
		o.deployments = append(o.deployments, deployments.Items...)
		if kind != rook.Mon {
			continue
		}
		monServices := &corev1.ServiceList{}
		if err := r.List(ctx, monServices, ofRook...); err != nil {
			return nil, kube.Failed(err, "list the Services of mons")
		}
		o.monServices = monServices.Items
		o.endpoints, err = kube.Get(ctx, r, r.namespace, rook.MonEndpointsName, "ConfigMap", &corev1.ConfigMap{})
		if err != nil {
			return nil, err
		}
	}
	return o.daemons(r.namespace), nil
}

// sharingBlock returns the daemon itself, and the other daemons that take their addresses from the same block.
func (r reader) sharingBlock(ctx context.Context, d rook.Daemon) (self daemon, others []daemon, err error) {
	switch d.Type {
	case rook.Mon:
		others, err = r.daemons(ctx, rook.Mon)
	case rook.MDS, rook.Mgr:
		others, err = r.daemons(ctx, rook.MDS, rook.Mgr)
	case rook.OSD:
		others, err = r.osd(ctx, d)
	}
	self = daemon{Type: d.Type, ID: d.ID, Namespace: d.Namespace}
	if i := slices.IndexFunc(others, func(other daemon) bool { return other.Daemon == self.Daemon }); i >= 0 {
		self = others[i]
		others = slices.Delete(others, i, i+1)
	}
	return self, others, err
}

// osd returns a list with just the given OSD, or an empty list if the OSD has no objects.
func (r reader) osd(ctx context.Context, d rook.Daemon) ([]daemon, error) {
	var o objects
	service, err := r.balancer(ctx, d)
	if err != nil {
		return nil, err
	}
	if service != nil {
		o.balancers = []corev1.Service{*service}
	}
	deployment, err := kube.Get(ctx, r, r.namespace, d.Name(), "Deployment", &appsv1.Deployment{})
	if err != nil {
		return nil, err
	}
	if deployment != nil {
		o.deployments = []appsv1.Deployment{*deployment}
	}
	return o.daemons(r.namespace), nil
}
