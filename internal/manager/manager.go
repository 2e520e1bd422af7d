// Package manager starts the server: it has the flags, and connects the caches, the provider, the controllers and the webhook.
package manager

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	webhookserver "sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/exporter"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

// Run runs a replica until the context ends. restConfig returns how to reach the API server, and errOut gets the log.
func Run(ctx context.Context, restConfig func() (*rest.Config, error), version string, o Options, errOut io.Writer) error {
	if err := o.complete(); err != nil {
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
	logger.Info("starting", "version", version, "hold", o.hold, "maxHeld", o.maxHeld, "orphanGrace", o.orphanGrace)
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("run the manager: %w", err)
	}
	return nil
}

func (o *Options) newManager(ctx context.Context, config *rest.Config, version string) (ctrl.Manager, error) {
	// The API server is near, so compression only costs CPU time.
	config.DisableCompression = true
	clients, err := clientsOf(o.clientCA)
	if err != nil {
		return nil, err
	}
	wanted := append(view.Kinds(), resolver.Kinds()...)
	mgr, err := ctrl.NewManager(config, o.managerOptions(view.Options(wanted, certs.WebhookConfigurationName), clients))
	if err != nil {
		return nil, fmt.Errorf("set up the manager: %w", err)
	}
	prepared, preparedErr := newCache(ctx, mgr, view.PreparedOptions())
	operators, operatorsErr := newCache(ctx, mgr, view.OperatorOptions())
	overrides, overridesErr := newCache(ctx, mgr, view.OverrideOptions())
	if err := errors.Join(preparedErr, operatorsErr, overridesErr); err != nil {
		return nil, err
	}
	if err := errors.Join(view.Index(ctx, mgr.GetFieldIndexer()), view.IndexPrepared(ctx, prepared)); err != nil {
		return nil, err
	}
	installed, err := kube.NewWatch(mgr, wanted)
	if err != nil {
		return nil, fmt.Errorf("set up the watch of kinds: %w", err)
	}
	live := kube.Retrying{Reader: mgr.GetAPIReader()}
	v := view.New(view.Readers{Cached: mgr.GetCache(), Live: live, Prepared: prepared, Operators: operators, Overrides: overrides}, installed)
	v.SetIPv6(o.expectsIPv6())
	resolves := resolver.New(mgr.GetCache(), live, installed, o.resolver)
	v.SetRanges(resolves.Ranges)
	v.SetSources(view.SourcesOf(resolves))
	leader, err := o.newLeader(mgr)
	if err != nil {
		return nil, err
	}
	writer := status.NewWriter(mgr.GetClient(), v)
	var reach *status.Reach
	if o.connectToMons {
		reach = status.NewReach(v, probe.Greet, mgr.GetLogger())
		if err := leader.Add(reach); err != nil {
			return nil, fmt.Errorf("add the connections to mons to the manager: %w", err)
		}
	}
	if err := errors.Join(
		exporter.Setup(leader, []cache.Cache{prepared, overrides}, v, installed, resolves, o.orphanGrace, writer.Throttle),
		writer.Setup(leader, reach),
		migration.Setup(leader, v, migration.Settings{Disabled: !o.migrate, Settle: o.settle, Slack: o.slack}, writer.Write),
	); err != nil {
		return nil, fmt.Errorf("set up the controllers of the leader: %w", err)
	}
	ensurer := exporter.NewEnsurer(mgr.GetClient(), live, installed)
	installation := &appsv1.Deployment{}
	err = live.Get(ctx, client.ObjectKey{Namespace: v1alpha1.Name, Name: v1alpha1.Name}, installation)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read the image of the manager, which MDS daemons and mgrs need: %w", err)
	}
	if err := webhook.Setup(mgr, v, ensurer, resolves, installed.Subscribe, webhook.Options{
		Hold: o.hold, MaxHeld: o.maxHeld, ShutdownDelay: webhook.ShutdownDelay, Sources: resolver.Kinds(), Image: InstalledImage(installation, version),
	}); err != nil {
		return nil, fmt.Errorf("set up the webhook: %w", err)
	}
	return mgr, addProbes(ctx, mgr, installed, o)
}

func (o *Options) managerOptions(caches cache.Options, clients func(*tls.Config)) ctrl.Options {
	return ctrl.Options{
		Scheme:                 kube.Scheme(),
		Cache:                  caches,
		Metrics:                o.metricsOptions(),
		HealthProbeBindAddress: o.probeAddress,
		WebhookServer: webhookserver.NewServer(webhookserver.Options{
			Port:    o.webhookPort,
			CertDir: o.certDir,
			TLSOpts: append(o.tlsOptions(), clients),
		}),
	}
}

// newCache adds a cache to the manager, because each cache has one selector for a kind.
func newCache(ctx context.Context, mgr ctrl.Manager, options cache.Options) (cache.Cache, error) {
	options.HTTPClient, options.Scheme, options.Mapper = mgr.GetHTTPClient(), mgr.GetScheme(), mgr.GetRESTMapper()
	added, err := cache.New(mgr.GetConfig(), options)
	if err != nil {
		return nil, fmt.Errorf("set up a cache: %w", err)
	}
	for object := range options.ByObject {
		if _, err := added.GetInformer(ctx, object, cache.BlockUntilSynced(false)); err != nil {
			return nil, fmt.Errorf("watch %T: %w", object, err)
		}
	}
	if err := mgr.Add(awaited{added}); err != nil {
		return nil, fmt.Errorf("add a cache to the manager: %w", err)
	}
	return added, nil
}

// awaited is a cache that has to sync before the manager starts the watch of kinds, without which a replica is not ready.
type awaited struct{ cache.Cache }

func (c awaited) GetCache() cache.Cache { return c.Cache }
