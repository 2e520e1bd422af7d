// Package mcsstandin simulates Submariner 0.19 or 0.24 in tests and in the demo: the Globalnet controllers, the
// Lighthouse agent and Lighthouse's CoreDNS plugin.
//
// It allocates a global IP for each exported Service, and publishes it in a GlobalIngressIP, ServiceImports, an
// EndpointSlice and DNS. It sets the conditions of the ServiceExport like Submariner. It routes no packets. Tests can
// delay allocations, cause faults and restart components.
//
// Its objects are compared with recordings of the real Submariner in testdata/objects. It shares no code with the
// product.
package mcsstandin

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
)

// Peer is another member of the clusterset.
type Peer struct {
	ClusterID  string
	GlobalCIDR netip.Prefix
}

// Options are the options of a Standin. Defaults are those of Submariner unless stated otherwise.
type Options struct {
	// Config is the configuration for the API server.
	Config *rest.Config
	// Release is V019 by default.
	Release Release
	// ClusterID is "east" by default.
	ClusterID string
	// GlobalCIDR is 242.0.0.0/16 by default.
	GlobalCIDR netip.Prefix
	// Peers is one cluster "west" with 242.1.0.0/16 by default.
	Peers []Peer
	// NoGlobalnet exports Services with their ClusterIPs.
	NoGlobalnet bool
	// AllocationDelay is the time until a global IP is allocated.
	AllocationDelay time.Duration
	// EmptyReasons leaves the reason of conditions with status True empty, like Lighthouse 0.19. The API server accepts
	// that only with the CRDs of V1Alpha1Only.
	EmptyReasons bool
	// FreshAddresses never reuses an address, so that tests see each change. Globalnet reuses released addresses at
	// once.
	FreshAddresses bool
	// StaleImports keeps old addresses in ServiceImports until RestartLighthouse, like lighthouse#1740.
	StaleImports bool
	// Broker adds the objects of the broker to this cluster.
	Broker bool
	// DNSAddress is the address of the DNS server, by default a free port on loopback. Inside runs the function that
	// listens, for example in another network namespace.
	DNSAddress string
	Inside     func(listen func() error) error
}

// Standin is a running simulation.
type Standin struct {
	options Options
	client  client.Client
	scheme  *runtime.Scheme
	pool    *pool
	peers   []*pool
	egress  []netip.Addr
	gateway netip.Addr
	dns     *dnsServer
	queue   chan event.GenericEvent
	done    chan struct{}

	mu      sync.Mutex
	faults  map[types.NamespacedName]Fault
	records map[types.NamespacedName]*record
	remote  map[types.NamespacedName][]remoteExport
	members []*Standin
	// line has the exports that Globalnet has yet to look at, in its order.
	line []types.NamespacedName
	// lists is nil until Lighthouse reads it after a start of its agent.
	lists *namespaceLists
	// The times at which stopped components are up again.
	globalnetBack, lighthouseBack time.Time
}

// remoteExport is an export of the same Service in a peer.
type remoteExport struct {
	clusterID string
	address   netip.Addr
	created   time.Time
}

func newStandin(o Options) *Standin {
	o.ClusterID = cmp.Or(o.ClusterID, "east")
	o.GlobalCIDR = cmp.Or(o.GlobalCIDR, netip.MustParsePrefix("242.0.0.0/16"))
	if o.Peers == nil {
		o.Peers = []Peer{{ClusterID: "west", GlobalCIDR: netip.MustParsePrefix("242.1.0.0/16")}}
	}
	s := &Standin{
		options: o,
		scheme:  newScheme(),
		queue:   make(chan event.GenericEvent, 1024),
		done:    make(chan struct{}),
		faults:  map[types.NamespacedName]Fault{},
		records: map[types.NamespacedName]*record{},
		remote:  map[types.NamespacedName][]remoteExport{},
	}
	s.pool, s.egress, s.gateway = newRange(o.GlobalCIDR, o.FreshAddresses)
	for _, peer := range o.Peers {
		pool, _, _ := newRange(peer.GlobalCIDR, o.FreshAddresses)
		s.peers = append(s.peers, pool)
	}
	return s
}

// newRange returns the pool of a cluster. Egress and gateway already have addresses.
func newRange(prefix netip.Prefix, fresh bool) (pool *pool, egress []netip.Addr, gateway netip.Addr) {
	pool = newPool(prefix, fresh)
	// If the range is too small, the pool is exhausted.
	for a := pool.first; len(egress) < egressAddresses; a = a.Next() {
		egress, pool.used[a] = append(egress, a), true
	}
	gateway, _ = pool.Draw()
	return pool, egress, gateway
}

// Start runs the simulation until ctx ends. The CRDs must be installed before. It returns when the caches are synced
// and DNS answers.
func Start(ctx context.Context, o Options) (*Standin, error) {
	s := newStandin(o)
	cfg := rest.CopyConfig(o.Config)
	cfg.QPS = -1
	// The rook-clusterset-deletion policy recognizes Globalnet by its ServiceAccount.
	cfg.Impersonate = rest.ImpersonationConfig{
		UserName: "system:serviceaccount:" + OperatorNamespace + ":submariner-globalnet",
		Groups:   []string{"system:masters"},
	}
	// Read from the API server, not from a cache, so that no address is allocated twice.
	live, err := client.New(cfg, client.Options{Scheme: s.scheme})
	if err != nil {
		return nil, fmt.Errorf("create the client of the simulated Submariner: %w", err)
	}
	s.client = live

	if err := s.announce(ctx); err != nil {
		return nil, err
	}
	if err := s.adoptAllocations(ctx); err != nil {
		return nil, err
	}
	if err := s.startInOrder(ctx); err != nil {
		return nil, err
	}
	mgr, err := s.newManager(cfg)
	if err != nil {
		return nil, err
	}
	// Create the informers before the manager starts, so that WaitForCacheSync includes them.
	for _, o := range []client.Object{&mcsv1alpha1.ServiceExport{}, &corev1.Service{}, &discoveryv1.EndpointSlice{}} {
		if _, err := mgr.GetCache().GetInformer(ctx, o); err != nil {
			return nil, fmt.Errorf("watch %T: %w", o, err)
		}
	}
	if s.dns, err = startDNS(ctx, s); err != nil {
		return nil, err
	}
	failed := make(chan error, 1)
	go func() {
		defer close(s.done)
		failed <- mgr.Start(ctx)
	}()
	select {
	case <-mgr.Elected():
	case err := <-failed:
		return nil, fmt.Errorf("start the manager of the simulated Submariner: %w", err)
	}
	if !mgr.GetCache().WaitForCacheSync(ctx) {
		return nil, fmt.Errorf("sync the caches of the simulated Submariner: %w", context.Cause(ctx))
	}
	return s, nil
}

// Wait waits until everything has stopped.
func (s *Standin) Wait() {
	<-s.done
	s.dns.running.Wait()
}

// DNSAddr returns the address of the DNS server.
func (s *Standin) DNSAddr() string { return s.dns.addr }

// GlobalIP returns the address in the GlobalIngressIP of the Service.
func (s *Standin) GlobalIP(namespace, name string) (netip.Addr, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.records[types.NamespacedName{Namespace: namespace, Name: name}]
	if r == nil || !r.stored.IsValid() {
		return netip.Addr{}, false
	}
	return r.stored, true
}

// ExportAtPeer exports a Service of this name in a peer, and returns its address.
func (s *Standin) ExportAtPeer(namespace, name, clusterID string) (netip.Addr, error) {
	for i, peer := range s.options.Peers {
		if peer.ClusterID != clusterID {
			continue
		}
		address, err := s.peers[i].Draw()
		if err != nil {
			return netip.Addr{}, fmt.Errorf("export %s/%s at %s: %w", namespace, name, clusterID, err)
		}
		key := types.NamespacedName{Namespace: namespace, Name: name}
		s.locked(func() { s.remote[key] = append(s.remote[key], remoteExport{clusterID, address, time.Now()}) })
		s.enqueue(key)
		return address, nil
	}
	return netip.Addr{}, fmt.Errorf("export %s/%s: no peer %q", namespace, name, clusterID)
}

func (s *Standin) enqueue(key types.NamespacedName) {
	s.queue <- event.GenericEvent{
		Object: &metav1.PartialObjectMetadata{Namespace: key.Namespace, Name: key.Name},
	}
}

// locked runs a function with the lock.
func (s *Standin) locked(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

func newScheme() *runtime.Scheme {
	scheme := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(scheme))
	utilruntime.Must(mcsv1alpha1.Install(scheme))
	return scheme
}

func (s *Standin) newManager(cfg *rest.Config) (ctrl.Manager, error) {
	mgr, err := ctrl.NewManager(cfg, ctrl.Options{
		Scheme:                 s.scheme,
		Logger:                 logr.Discard(),
		Metrics:                metricsserver.Options{BindAddress: "0"},
		HealthProbeBindAddress: "0",
		Controller:             config.Controller{SkipNameValidation: new(true)},
	})
	if err != nil {
		return nil, fmt.Errorf("create the manager of the simulated Submariner: %w", err)
	}
	watches := ctrl.NewControllerManagedBy(mgr)
	// Some tests don't install Globalnet's CRDs.
	if _, err := mgr.GetRESTMapper().RESTMapping(GlobalIngressIPKind.GroupKind()); err == nil {
		watches.WatchesMetadata(object(GlobalIngressIPKind, "", ""), &handler.EnqueueRequestForObject{},
			builder.WithPredicates(deleted))
	}
	err = watches.
		Named("globalnet").
		For(&mcsv1alpha1.ServiceExport{}, builder.WithPredicates(s.lineUp(), changed)).
		Watches(&corev1.Service{}, handler.EnqueueRequestsFromMapFunc(s.mapToExport(mgr.GetClient(), exportOfService))).
		Watches(&discoveryv1.EndpointSlice{},
			handler.EnqueueRequestsFromMapFunc(s.mapToExport(mgr.GetClient(), exportOfSlice))).
		WatchesRawSource(source.Channel(s.queue, &handler.EnqueueRequestForObject{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: maxReconciles}).
		Complete(s)
	if err != nil {
		return nil, fmt.Errorf("create the controller of the simulated Submariner: %w", err)
	}
	return mgr, nil
}

// maxReconciles is high, so that the speed depends on the API server.
const maxReconciles = 16

// changed ignores updates of the status.
var changed = predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})

// deleted only lets deletions pass.
var deleted = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(event.UpdateEvent) bool { return false },
}

// mapToExport returns the export of an object if it exists, or if it has a record: a broken watch can miss a deletion.
func (s *Standin) mapToExport(cached client.Reader, name func(o client.Object) string) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []reconcile.Request {
		key := types.NamespacedName{Namespace: o.GetNamespace(), Name: name(o)}
		var known bool
		s.locked(func() { known = s.records[key] != nil })
		if key.Name == "" || !known && apierrors.IsNotFound(cached.Get(ctx, key, &mcsv1alpha1.ServiceExport{})) {
			return nil
		}
		return []reconcile.Request{{NamespacedName: key}}
	}
}

func exportOfService(o client.Object) string {
	return cmp.Or(o.GetLabels()[ExportedServiceLabel], o.GetName())
}

func exportOfSlice(o client.Object) string { return o.GetLabels()[discoveryv1.LabelServiceName] }
