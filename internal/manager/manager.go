// Package manager is the entry point of the rook-clusterset pods: it defines their flags, and wires together the
// caches, the providers, the controllers and the webhook. What those components do belongs in their own packages, so
// this one doesn't make any decisions about daemons.
package manager

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/exporter"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

// statusInterval is the minimum time between two writes of one CephClusterAddresses by the leader.
const statusInterval = time.Second

// Run runs one replica until the context ends. restConfig supplies the connection to the API server, and the log is
// written to errOut.
func Run(
	ctx context.Context, restConfig func() (*rest.Config, error), version string, o Options, errOut io.Writer,
) error {
	if err := o.validate(); err != nil {
		return err
	}
	logger, err := newLogger(errOut, o.logFormat, o.logLevel)
	if err != nil {
		return err
	}
	ctrl.SetLogger(logger)
	klog.SetLogger(logger)
	config, err := restConfig()
	if err != nil {
		return err
	}
	mgr, err := o.newManager(ctx, config, version)
	if err != nil {
		return err
	}
	logger.Info("starting", "version", version, "hold", o.settings.Hold.Duration, "maxHeld", o.settings.MaxHeld,
		"orphanGrace", o.settings.OrphanGrace.Duration)
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("run the manager: %w", err)
	}
	return nil
}

// replica has the parts that admission and the leader share.
type replica struct {
	mgr       ctrl.Manager
	caches    otherCaches
	installed *kube.Watch
	live      client.Reader
	view      *view.View
	store     *store.Store
	resolver  *resolver.Resolver
}

func (o *Options) newManager(ctx context.Context, config *rest.Config, version string) (ctrl.Manager, error) {
	// The API server is in the same cluster, so compression would only cost CPU time.
	config.DisableCompression = true
	r, err := o.newReplica(ctx, config)
	if err != nil {
		return nil, err
	}
	if err := o.addLeader(ctx, r); err != nil {
		return nil, fmt.Errorf("set up the controllers of the leader: %w", err)
	}
	if err := o.addWebhook(ctx, r, version); err != nil {
		return nil, fmt.Errorf("set up the webhook: %w", err)
	}
	if err := o.addHeartbeat(r.mgr); err != nil {
		return nil, fmt.Errorf("set up the heartbeat: %w", err)
	}
	return r.mgr, addProbes(ctx, r.mgr, r.installed, o)
}

func (o *Options) newReplica(ctx context.Context, config *rest.Config) (replica, error) {
	requireClientCA, err := clientCAOption(o.clientCA)
	if err != nil {
		return replica{}, err
	}
	// The caches need to know the providers' kinds, but the providers need the caches. A resolver without clients
	// breaks that cycle.
	wanted := caches.Kinds(NewResolver(o.Providers, o.settings, resolver.Clients{}).Kinds())
	mgr, err := ctrl.NewManager(config, ctrl.Options{
		Scheme:                 kube.Scheme(),
		Cache:                  caches.Options(wanted, o.settings.RookNamespaces, certs.WebhookConfigurationName),
		Metrics:                metricsserver.Options{BindAddress: o.metricsAddress},
		HealthProbeBindAddress: o.probeAddress,
		PprofBindAddress:       o.pprofAddress,
		WebhookServer: webhook.NewServer(webhook.ServerOptions{
			Port:    o.webhookPort,
			CertDir: o.certDir,
			TLSOpts: []func(*tls.Config){o.requireTLSVersion, requireClientCA},
			MaxHeld: o.settings.MaxHeld,
		}),
	})
	if err != nil {
		return replica{}, fmt.Errorf("set up the manager: %w", err)
	}
	r := replica{mgr: mgr, live: kube.NewShared(kube.Retrying{Reader: mgr.GetAPIReader()})}
	if r.caches, err = addCaches(ctx, mgr, o.settings.RookNamespaces); err != nil {
		return replica{}, err
	}
	if r.installed, err = kube.NewWatch(mgr, wanted); err != nil {
		return replica{}, fmt.Errorf("set up the watch of kinds: %w", err)
	}
	clients := resolver.Clients{
		Cached: mgr.GetCache(), Live: r.live, Writer: mgr.GetClient(), Installed: r.installed, HasIndexes: true,
	}
	if clients.Served, err = o.addServedCache(ctx, r); err != nil {
		return replica{}, err
	}
	if clients.Internal, err = o.addInternalCache(ctx, r); err != nil {
		return replica{}, err
	}
	r.store = store.New(store.Options{
		Cached: clients.Cached, Live: clients.Live, Writer: clients.Writer, Installed: r.installed,
		WriteInterval: statusInterval,
	})
	r.resolver = NewResolver(o.Providers, o.settings, clients)
	r.view = view.New(view.Options{
		Cached:             clients.Cached,
		Live:               clients.Live,
		Prepared:           r.caches.prepared,
		Operators:          r.caches.operators,
		Overrides:          r.caches.overrides,
		PeerTokens:         r.caches.peerTokens,
		Installed:          r.installed,
		Store:              r.store,
		Resolver:           r.resolver,
		Namespaces:         o.settings.RookNamespaces,
		ResolvesNewDaemons: true,
	})
	return r, nil
}

// addLeader adds everything that only the leader runs.
func (o *Options) addLeader(ctx context.Context, r replica) error {
	leader, err := o.newLeader(r.mgr)
	if err != nil {
		return err
	}
	node := os.Getenv("NODE_NAME")
	connect := reach.Connect(probe.Advertised).From(node)
	var checks *status.Reach
	if o.settings.ConnectToDaemons {
		checks = status.NewReach(r.view, r.store, connect, node, r.mgr.GetLogger())
		if err := leader.Add(checks); err != nil {
			return fmt.Errorf("add the connections to mons: %w", err)
		}
	}
	writer := status.NewWriter(r.view, r.store)
	ensurer := exporter.NewEnsurer(r.view, r.store, r.resolver, r.mgr.GetClient(), r.mgr.GetAPIReader())
	configMaps := []cache.Cache{r.caches.prepared, r.caches.overrides, r.caches.operators, r.caches.peerTokens}
	return errors.Join(
		o.addFallback(ctx, r, leader, checks),
		exporter.Setup(leader, configMaps, r.view, ensurer, r.installed, o.settings.OrphanGrace.Duration),
		writer.Setup(leader, checks),
		migration.Setup(leader, migration.Options{
			View: r.view, Store: r.store, Settings: MigrationSettings(o.settings), WriteStatus: writer.Write,
			Connect: connect,
		}),
		leader.Add(&publisher{mgr: r.mgr, namespace: o.namespace, settings: o.settings}),
	)
}

func (o *Options) addWebhook(ctx context.Context, r replica, version string) error {
	deployment := &appsv1.Deployment{}
	err := r.live.Get(ctx, client.ObjectKey{Namespace: o.namespace, Name: v1alpha1.Name}, deployment)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read the image of the manager, which MDS daemons and mgrs need: %w", err)
	}
	ensurer := exporter.NewEnsurer(r.view, r.store, r.resolver, r.mgr.GetClient(), r.live)
	return webhook.Setup(r.mgr, r.view, ensurer, r.resolver, r.installed.Subscribe, webhook.Options{
		Hold:          o.settings.Hold.Duration,
		MaxHeld:       o.settings.MaxHeld,
		ShutdownDelay: webhook.ShutdownDelay,
		Sources:       r.resolver.Kinds(),
		Image:         InstalledImage(deployment, version),
	})
}
