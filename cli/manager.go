package cli

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	webhookserver "sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/rook-clusterset/rook-clusterset/certs"
	"github.com/rook-clusterset/rook-clusterset/cli/check"
	"github.com/rook-clusterset/rook-clusterset/cli/probe"
	"github.com/rook-clusterset/rook-clusterset/exporter"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/migration"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/view"
	"github.com/rook-clusterset/rook-clusterset/view/crds"
	"github.com/rook-clusterset/rook-clusterset/webhook"
)

// managerOptions are the flags of the manager. Their help texts are the documentation.
type managerOptions struct {
	cluster        *clusterFlags
	namespace      string
	resolver       resolver.Options
	globalCIDRs    []string
	hold           time.Duration
	maxHeld        int
	orphanGrace    time.Duration
	migrate        bool
	settle, slack  time.Duration
	connectToMons  bool
	leaderElect    bool
	webhookPort    int
	certDir        string
	clientCA       string
	tlsMinVersion  string
	metricsAddress string
	metricsSecure  bool
	probeAddress   string
	logFormat      string
	logLevel       string
}

func managerCommand(version string) *cobra.Command {
	var o managerOptions
	cmd := &cobra.Command{
		Use:     "manager",
		Short:   "Run the exporter and the admission webhook",
		Args:    noArguments,
		Version: version,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return runManager(cmd.Context(), version, o, cmd.ErrOrStderr())
		},
	}
	o.addTo(cmd.Flags())
	return cmd
}

func (o *managerOptions) addTo(f *pflag.FlagSet) {
	o.cluster = newClusterFlags(f)
	f.StringVarP(&o.namespace, "namespace", "n", cmp.Or(os.Getenv("POD_NAMESPACE"), check.InstallName), "namespace that rook-clusterset is installed in")
	f.StringVar(&o.resolver.ClusterID, "cluster-id", "", "ID of this cluster in the clusterset; by default it is read from the ClusterProperty cluster.clusterset.k8s.io or from Submariner")
	f.StringSliceVar(&o.globalCIDRs, "global-cidr", nil, "range of this cluster's global IPs, such as 242.0.0.0/16; by default it is read from Submariner")
	f.BoolVar(&o.resolver.AllowClusterIP, "allow-cluster-ip", false, "accept a Service's own ClusterIP as its global IP: for clustersets whose networks do not overlap")
	f.StringVar(&o.resolver.DNSServer, "dns-server", "", "DNS server (host or host:port) for clusterset.local; by default those of /etc/resolv.conf")
	f.BoolVar(&o.resolver.DNSWithoutClusterID, "dns-without-cluster-id", false, "also ask DNS for names without the ID of a cluster; dangerous where a peer has a Service of the same name")
	f.DurationVar(&o.hold, "hold", 20*time.Second, "how long the write of a new daemon waits for its global IP before it is refused; at most 25s")
	f.IntVar(&o.maxHeld, "max-held", 100, "how many writes may wait at once; a quarter of them in one namespace")
	f.DurationVar(&o.orphanGrace, "orphan-grace", time.Hour, "how long the export of a missing daemon is kept; its deletion releases the global IP for good")
	f.BoolVar(&o.migrate, "migrate", true, "migrate existing clusters to global IPs, one mon or OSD at a time")
	f.DurationVar(&o.settle, "migrate-settle", migration.DefaultSettings.Settle, "how long after the last restart of a daemon Rook must have updated the status, before the next mon or OSD is migrated")
	f.DurationVar(&o.slack, "migrate-slack", migration.DefaultSettings.Slack, "how much longer than its own timeout Rook may take to replace a mon, before the mon is started again")
	f.BoolVar(&o.connectToMons, "connect-to-mons", true, "regularly connect to the mons at their global IPs, and report those that do not answer; disable it if the pods may not open connections")
	f.BoolVar(&o.leaderElect, "leader-elect", true, "let one replica at a time run the exporter")
	f.IntVar(&o.webhookPort, "webhook-port", 9443, "port of the admission webhook")
	f.StringVar(&o.certDir, "cert-dir", "/var/run/rook-clusterset/certs", "directory with tls.crt and tls.key of the webhook; read again when they change")
	f.StringVar(&o.clientCA, "webhook-client-ca", "", "file with the CA of client certificates, which API servers must then present to the webhook; by default none is required")
	f.StringVar(&o.tlsMinVersion, "tls-min-version", "1.3", "minimum version of TLS: 1.3, or 1.2 for an API server that does not support 1.3")
	f.StringVar(&o.metricsAddress, "metrics-bind-address", ":8443", "address of the metrics; 0 disables them")
	f.BoolVar(&o.metricsSecure, "metrics-secure", true, "serve the metrics over TLS with the certificate of the webhook, and only to clients that may get /metrics; with false, any client gets them without TLS")
	f.StringVar(&o.probeAddress, "health-probe-bind-address", ":8081", "address of /healthz and /readyz")
	f.StringVar(&o.logFormat, "log-format", "json", "format of the log: json or text")
	f.StringVar(&o.logLevel, "log-level", "info", "minimum log level: debug, info, warn or error")
}

// maxHold is shorter than the webhook timeout of 30 s, so that the API server receives the refusal.
const maxHold = 25 * time.Second

// complete checks the flags and parses --global-cidr.
func (o *managerOptions) complete() (err error) {
	if _, known := tlsVersions[o.tlsMinVersion]; !known {
		return fmt.Errorf("--tls-min-version %q is not known: give 1.3 or 1.2", o.tlsMinVersion)
	}
	if o.hold < 0 || o.hold > maxHold {
		return fmt.Errorf("--hold is %s: give 0s to %s, because the API server waits at most 30s", o.hold, maxHold)
	}
	if o.maxHeld < 0 {
		return fmt.Errorf("--max-held is %d: give 0 or more", o.maxHeld)
	}
	if o.orphanGrace < 0 {
		return fmt.Errorf("--orphan-grace is %s: give 0s or more", o.orphanGrace)
	}
	if o.settle < 0 || o.slack < 0 {
		return fmt.Errorf("--migrate-settle is %s and --migrate-slack %s: give 0s or more", o.settle, o.slack)
	}
	o.resolver.GlobalCIDRs, err = parseRanges(o.globalCIDRs)
	return err
}

func parseRanges(texts []string) (ranges []netip.Prefix, _ error) {
	for _, text := range texts {
		prefix, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("--global-cidr %q is not a range of addresses: give one such as 242.0.0.0/16", text)
		}
		ranges = append(ranges, prefix.Masked())
	}
	return ranges, nil
}

var tlsVersions = map[string]uint16{"1.2": tls.VersionTLS12, "1.3": tls.VersionTLS13}

func runManager(ctx context.Context, version string, o managerOptions, errOut io.Writer) error {
	if err := o.complete(); err != nil {
		return err
	}
	logger, err := newLogger(errOut, o.logFormat, o.logLevel)
	if err != nil {
		return err
	}
	ctrl.SetLogger(logger)
	klog.SetLogger(logger)
	mgr, err := o.newManager(ctx, version)
	if err != nil {
		return err
	}
	logger.Info("starting", "version", version, "hold", o.hold, "maxHeld", o.maxHeld, "orphanGrace", o.orphanGrace)
	if err := mgr.Start(ctx); err != nil {
		return fmt.Errorf("run the manager: %w", err)
	}
	return nil
}

func (o *managerOptions) newManager(ctx context.Context, version string) (ctrl.Manager, error) {
	config, err := o.cluster.restConfig(version)
	if err != nil {
		return nil, err
	}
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
	installed, err := crds.NewWatch(mgr, wanted)
	if err != nil {
		return nil, fmt.Errorf("set up the watch of kinds: %w", err)
	}
	live := crds.Retrying{Reader: mgr.GetAPIReader()}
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
	err = live.Get(ctx, client.ObjectKey{Namespace: check.InstallName, Name: check.InstallName}, installation)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read the image of the manager, which MDS daemons and mgrs need: %w", err)
	}
	if err := webhook.Setup(mgr, v, ensurer, resolves, installed.Subscribe, webhook.Options{
		Hold: o.hold, MaxHeld: o.maxHeld, ShutdownDelay: webhook.ShutdownDelay, Sources: resolver.Kinds(), Image: installedImage(installation, version),
	}); err != nil {
		return nil, fmt.Errorf("set up the webhook: %w", err)
	}
	return mgr, addProbes(ctx, mgr, installed, o)
}

func (o *managerOptions) managerOptions(caches cache.Options, clients func(*tls.Config)) ctrl.Options {
	return ctrl.Options{
		Scheme:                 scheme(),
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

func (o *managerOptions) tlsOptions() []func(*tls.Config) {
	return []func(*tls.Config){func(c *tls.Config) { c.MinVersion = tlsVersions[o.tlsMinVersion] }}
}

// expectsIPv6 returns whether the settings allow IPv6 addresses as global IPs. Submariner only supports IPv4.
func (o *managerOptions) expectsIPv6() bool {
	return o.resolver.AllowClusterIP || slices.ContainsFunc(o.resolver.GlobalCIDRs, func(r netip.Prefix) bool { return r.Addr().Is6() && !r.Addr().Is4In6() })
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
