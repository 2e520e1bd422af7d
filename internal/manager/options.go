package manager

import (
	"cmp"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/validate/content"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// Options are the flags of the manager. Their help texts are the documentation.
type Options struct {
	// Providers are the providers of global IPs to register. AddFlags sets it to the result of the Providers function.
	Providers []RegisterFunc

	namespace      string
	settings       v1alpha1.ManagerSettings
	webhookPort    int
	certDir        string
	clientCA       string
	tlsMinVersion  string
	metricsAddress string
	probeAddress   string
	pprofAddress   string
	logFormat      string
	logLevel       string
}

// AddFlags adds the flags, and sets the options to their defaults.
func (o *Options) AddFlags(f *pflag.FlagSet) {
	o.Providers = Providers()
	o.settings = DefaultSettings()
	s := &o.settings
	f.StringVarP(&o.namespace, "namespace", "n", cmp.Or(os.Getenv("POD_NAMESPACE"), v1alpha1.Name),
		"namespace that rook-clusterset is installed in")
	f.StringSliceVar(&s.RookNamespaces, "rook-namespaces", []string{"rook-ceph"},
		"namespaces of the CephClusters and of Rook's operator; each needs the RoleBinding of the installation")
	f.StringVar(&s.ClusterID, "cluster-id", "",
		"ID of this cluster in the clusterset; by default it is read from the ClusterProperty "+
			"cluster.clusterset.k8s.io or from Submariner")
	f.StringSliceVar(&s.GlobalCIDRs, "global-cidr", nil,
		"range of this cluster's global IPs, such as 242.0.0.0/16; by default it is read from Submariner")
	f.StringVar(&s.DNSServer, "dns-server", "",
		"DNS server (host or host:port) for clusterset.local; by default those of /etc/resolv.conf")
	f.BoolVar(&s.DNSWithoutClusterID, "dns-without-cluster-id", false,
		"also ask DNS for names without the ID of a cluster; dangerous where a peer has a Service of the same name")
	f.StringVar(&s.SubmarinerNamespace, "submariner-namespace", s.SubmarinerNamespace,
		"namespace of Submariner; its objects in other namespaces are ignored")
	addRangeFlags(f, s)
	f.DurationVar(&s.Hold.Duration, "hold", s.Hold.Duration,
		"how long the write of a new daemon waits for its global IP before it is refused; at most 25s")
	f.IntVar(&s.MaxHeld, "max-held", s.MaxHeld, "how many writes may wait at once; a quarter of them in one namespace")
	f.DurationVar(&s.OrphanGrace.Duration, "orphan-grace", s.OrphanGrace.Duration,
		"how long the export of a missing daemon is kept; its deletion releases the global IP for good")
	f.DurationVar(&s.MigrateSettle.Duration, "migrate-settle", s.MigrateSettle.Duration,
		"how long after the last restart of a daemon Rook must have updated the status, before the next mon or OSD "+
			"is migrated")
	f.DurationVar(&s.MigrateSlack.Duration, "migrate-slack", s.MigrateSlack.Duration,
		"how much longer than its own timeout Rook may take to replace a mon, before the mon is started again")
	f.DurationVar(&s.MigrateSpread.Duration, "migrate-spread", s.MigrateSpread.Duration,
		"how long pods may take to see new mon addresses in Secret rook-ceph-config, before the last mon moves in "+
			"place")
	f.BoolVar(&s.ConnectToDaemons, "connect-to-daemons", s.ConnectToDaemons,
		"check that daemons answer at their global IPs, regularly and in a migration; only for tests "+
			"without a network")
	f.IntVar(&o.webhookPort, "webhook-port", 9443, "port of the admission webhook")
	f.StringVar(&o.certDir, "cert-dir", "/var/run/rook-clusterset/certs",
		"directory with tls.crt and tls.key of the webhook; read again when they change")
	f.StringVar(&o.clientCA, "webhook-client-ca", "",
		"file with the CA of client certificates, which API servers must then present to the webhook; by default "+
			"none is required")
	f.StringVar(&o.tlsMinVersion, "tls-min-version", "1.3",
		"minimum version of TLS: 1.3, or 1.2 for an API server that does not support 1.3")
	// Avoid port 8080, which the volume agent uses, because both can run on the host network of the same node.
	f.StringVar(&o.metricsAddress, "metrics-bind-address", ":8082",
		"address on which /metrics is served over plain HTTP, without authentication; 0 disables the metrics")
	f.StringVar(&o.probeAddress, "health-probe-bind-address", ":8081", "address of /healthz and /readyz")
	f.StringVar(&o.pprofAddress, "pprof-bind-address", "", "address of Go's profiler; by default it is off")
	f.StringVar(&o.logFormat, "log-format", "json", "format of the log: json or text")
	f.StringVar(&o.logLevel, "log-level", "info", "minimum log level: debug, info, warn or error")
	// Only tests and measurements need other values for these.
	for _, name := range []string{
		"connect-to-daemons", "hold", "max-held", "migrate-settle", "migrate-slack", "migrate-spread",
		"pprof-bind-address",
	} {
		f.Lookup(name).Hidden = true
	}
}

// maxHold is shorter than the webhook timeout of 30 s, so that the API server receives the refusal.
const maxHold = 25 * time.Second

// validate returns an error for the first flag with an invalid value.
func (o *Options) validate() error {
	s := o.settings
	isInvalid := func(name string) bool { return len(content.IsDNS1123Label(name)) > 0 }
	if len(s.RookNamespaces) == 0 || slices.ContainsFunc(s.RookNamespaces, isInvalid) {
		return fmt.Errorf("--rook-namespaces is %q, but it must be a comma-separated list of namespaces",
			strings.Join(s.RookNamespaces, ","))
	}
	if _, known := tlsVersions[o.tlsMinVersion]; !known {
		return fmt.Errorf("--tls-min-version is %q, but it must be 1.3 or 1.2", o.tlsMinVersion)
	}
	if s.Hold.Duration < 0 || s.Hold.Duration > maxHold {
		return fmt.Errorf("--hold is %s, but it must be between 0s and %s, because the API server waits at most 30s",
			s.Hold.Duration, maxHold)
	}
	if s.MaxHeld < 0 {
		return fmt.Errorf("--max-held is %d, but it can't be negative", s.MaxHeld)
	}
	if s.OrphanGrace.Duration < 0 {
		return fmt.Errorf("--orphan-grace is %s, but it can't be negative", s.OrphanGrace.Duration)
	}
	if s.MigrateSettle.Duration < 0 || s.MigrateSlack.Duration < 0 {
		return fmt.Errorf("--migrate-settle is %s and --migrate-slack is %s, but neither can be negative",
			s.MigrateSettle.Duration, s.MigrateSlack.Duration)
	}
	if s.MigrateSpread.Duration < 0 {
		return fmt.Errorf("--migrate-spread is %s, but it can't be negative", s.MigrateSpread.Duration)
	}
	if err := validateRanges(s); err != nil {
		return err
	}
	_, err := parseRanges(s.GlobalCIDRs)
	return err
}

// parseRanges parses the values of --global-cidr.
func parseRanges(texts []string) (ranges []netip.Prefix, _ error) {
	for _, text := range texts {
		prefix, err := netip.ParsePrefix(text)
		if err != nil {
			return nil, fmt.Errorf("--global-cidr %q is not a range of addresses. Use CIDR notation, such as "+
				"242.0.0.0/16", text)
		}
		ranges = append(ranges, prefix.Masked())
	}
	return ranges, nil
}
