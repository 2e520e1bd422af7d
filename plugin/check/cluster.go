package check

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// minMinor is the oldest Kubernetes 1.x that we support. The chart's kubeVersion has the same.
const minMinor = 32

func checkVersion(_ context.Context, e *Env) (outcome.Outcome, error) {
	return versionOutcome(e.Version), nil
}

func versionOutcome(v *version.Info) outcome.Outcome {
	minor, err := strconv.Atoi(strings.TrimRight(v.Minor, "+"))
	if err == nil && v.Major == "1" && minor < minMinor {
		return outcome.Fail("Upgrade Kubernetes.",
			"Kubernetes %s is older than 1.%d, the oldest supported version", v.GitVersion, minMinor)
	}
	return outcome.Pass("Kubernetes %s is supported", v.GitVersion)
}

var certificateKind = kube.Kind{
	Group: "cert-manager.io", Kind: "Certificate", Versions: []string{"v1"}, Needed: true,
}

func checkKinds(ctx context.Context, e *Env) (outcome.Outcome, error) {
	needed, err := e.NeededProviders(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	var supported, missing, remedies []string
	isOnlyOwnMissing := true
	for _, kind := range append(caches.Kinds(needed.Kinds()), certificateKind) {
		if !kind.Needed && !kind.Own {
			continue
		}
		gvk, isServed := e.Installed.InstalledAs(kind.GroupKind)
		switch {
		case isServed && slices.Contains(kind.Versions, gvk.Version):
			supported = append(supported, kind.Kind+" "+gvk.Version)
		case kind.Needed || !e.Before:
			missing = append(missing, fmt.Sprintf("%s (%s)", kind, strings.Join(kind.Versions, " or ")))
			remedies = append(remedies, e.installKind(kind))
			isOnlyOwnMissing = isOnlyOwnMissing && kind.Own
		}
	}
	if len(missing) == 0 {
		return outcome.Pass("the required CRDs are installed: %s", strings.Join(supported, ", ")), nil
	}
	found := outcome.Fail(strings.Join(slices.Compact(remedies), " "),
		"these CRDs aren't installed: %s", strings.Join(missing, ", "))
	if isOnlyOwnMissing {
		return e.lacking("CRDs", found), nil
	}
	return found, nil
}

// installKind returns the remedy for a kind that is missing.
func (e *Env) installKind(kind kube.Kind) string {
	switch {
	case kind.Own:
		return e.Installer.Reapply()
	case kind.Group == certificateKind.Group:
		return "Install cert-manager."
	case kind.Group == kube.CephCluster.Group:
		return "Install Rook."
	case e.Before:
		return "To use the mcs provider, install Submariner. To use the range provider, which doesn't need " +
			"ServiceExports, repeat this check with --provider range."
	}
	return "To use the mcs provider, install Submariner. To use the range provider instead, allow its " +
		"ranges. " + e.Installer.Set(advice.AllowedRanges, "the ranges that your clusters may use")
}

func (e *Env) readSupported(ctx context.Context) ([]inventory.Snapshot, error) {
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return nil, err
	}
	var supported []inventory.Snapshot
	for _, namespace := range namespaces {
		s, err := e.View.Snapshot(ctx, namespace)
		if err != nil {
			return nil, err
		}
		if s.SkipReason().Code == "" {
			supported = append(supported, s)
		}
	}
	return supported, nil
}

// checkPause finds a CephCluster that Rook does not reconcile because a migration has paused that and no leader ends
// it.
func checkPause(ctx context.Context, e *Env) (outcome.Outcome, error) {
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.ClusterNamespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	leader, err := checkLeader(ctx, e)
	if err != nil {
		return outcome.Outcome{}, err
	}
	for _, namespace := range namespaces {
		cluster, err := e.View.LatestCluster(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if cluster == nil || !cluster.Paused() {
			continue
		}
		snapshot, err := e.View.Snapshot(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if finding := pauseOutcome(*cluster, snapshot, leader.Verdict == outcome.OK,
			e.Now); finding.Verdict != outcome.OK {
			return finding, nil
		}
	}
	return outcome.Pass("Rook isn't paused by a migration"), nil
}

// pauseSlack is the time that the leader may take to end a pause at its limit.
const pauseSlack = 2 * time.Minute

// pauseOutcome reports a pause that the leader cannot end, or has not ended in time.
func pauseOutcome(c inventory.Cluster, s inventory.Snapshot, hasLeader bool, now time.Time) outcome.Outcome {
	resume := advice.ResumeRook(c.Namespace, c.Name).After("Let Rook reconcile again")
	found := fmt.Sprintf(
		"a migration paused Rook's reconciles of CephCluster %s/%s at %s, and hasn't resumed them",
		c.Namespace, c.Name, c.PausedSince.Format(time.RFC3339))
	if i := slices.IndexFunc(s.Denied, func(d inventory.Denial) bool {
		return d.Kind == rook.CephClusterKind
	}); i >= 0 {
		return outcome.Fail(resume, "%s: %s", found, s.Denied[i].Message)
	}
	limit := inventory.PauseLimit + pauseSlack
	if slices.ContainsFunc(s.Daemons, func(d inventory.Daemon) bool { return d.Export.Migration.UnderWay() }) {
		// A pause does not end while a mon is being replaced.
		limit = 2*inventory.PauseLimit + s.Failover.Timeout
	}
	if !hasLeader || now.Sub(c.PausedSince) >= limit {
		return outcome.Fail(resume, "%s", found)
	}
	return outcome.Outcome{Verdict: outcome.OK}
}

// checkLabels finds namespaces of Rook without the label. The API server does not call the webhook for them. With the
// value "false", a CephCluster is not enabled on purpose. The namespace of Rook's operator must be enabled if one of
// its CephClusters is.
func checkLabels(ctx context.Context, e *Env) (outcome.Outcome, error) {
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.ClusterNamespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	found := &corev1.NamespaceList{}
	if err := e.Client.List(ctx, found, client.HasLabels{v1alpha1.EnabledLabel}); err != nil {
		return outcome.Outcome{}, kube.Failed(err, "list the namespaces")
	}
	labels := map[string]string{}
	for i := range found.Items {
		labels[found.Items[i].Name] = found.Items[i].Labels[v1alpha1.EnabledLabel]
	}
	var missing []string
	disabled, onHostNetwork := 0, 0
	for _, namespace := range namespaces {
		switch labels[namespace] {
		case "false":
			disabled++
		case "true":
			// Only an enabled namespace can name the operator, because any user can create a Deployment like Rook's.
			operators, err := namedOperators(ctx, e, namespace)
			if err != nil {
				return outcome.Outcome{}, err
			}
			missing = append(missing, operators...)
		default:
			s, err := e.View.Snapshot(ctx, namespace)
			if kube.IgnoreForbidden(err) != nil {
				return outcome.Outcome{}, err
			}
			if s.ClusterOrSettings().LacksClusterID {
				return withoutClusterID(ctx, e, s), nil
			}
			if s.NeedsNoGlobalIPs() {
				onHostNetwork++
				continue
			}
			missing = append(missing, namespace)
		}
	}
	missing = slices.DeleteFunc(missing, func(name string) bool { return labels[name] == "true" })
	slices.Sort(missing)
	missing = slices.Compact(missing)
	if len(missing) > 0 {
		running, err := firstRunning(ctx, e, missing)
		return labelsOutcome(missing, running), err
	}
	if unused := disabled + onHostNetwork; unused == 0 || unused < len(namespaces) {
		unverified, err := unlabelledOperators(ctx, e, labels)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if len(unverified) > 0 {
			return outcome.Warn(
				"Any user can create such a Deployment, so only enable the namespace if you installed Rook there "+
					"yourself ("+advice.Docs+"operate/troubleshooting.md#labels).",
				"these namespaces don't have the %s label, but contain a Deployment that looks like Rook's "+
					"operator: %s",
				v1alpha1.EnabledLabel, reason.Shorten(strings.Join(unverified, ", "), reason.MaxDetail)), nil
		}
	}
	if onHostNetwork > 0 {
		return outcome.Pass("only namespaces whose CephCluster runs on the host network lack the %s label (%s)",
			v1alpha1.EnabledLabel, reason.WithoutGlobalIPs), nil
	}
	return outcome.Pass("all of Rook's namespaces have the %s label (%d set to false)",
		v1alpha1.EnabledLabel, disabled), nil
}

// withoutClusterID reports a namespace without the label, in which Rook's own mode can't work either.
func withoutClusterID(ctx context.Context, e *Env, s inventory.Snapshot) outcome.Outcome {
	f := health.Diagnose(health.Input{Snapshot: e.View.WithLookups(ctx, s), Now: e.Now}).Findings[0]
	return outcome.Fail(f.Remedy, "%s", f.Message)
}

// namedOperators returns the namespaces of Rook's operator that the mon Services of a namespace name.
func namedOperators(ctx context.Context, e *Env, namespace string) (names []string, err error) {
	services := &corev1.ServiceList{}
	err = e.Client.List(ctx, services, client.InNamespace(namespace), client.MatchingLabels{rook.AppLabel: rook.MonApp})
	if err != nil {
		return nil, kube.Failed(err, "list the Services of mons")
	}
	for i := range services.Items {
		service := &services.Items[i]
		if name := service.Labels[rook.OperatorNamespaceLabel]; name != "" && rook.MonPort(service) != 0 {
			names = append(names, name)
		}
	}
	return names, nil
}

// unlabelledOperators returns the namespaces that are neither enabled nor disabled, and seem to have Rook's operator.
func unlabelledOperators(ctx context.Context, e *Env, labels map[string]string) ([]string, error) {
	// Rook's operator can have any labels. The selector omits the mons and OSDs, of which there can be thousands.
	notDaemon := &client.ListOptions{Raw: &metav1.ListOptions{LabelSelector: "!" + rook.DaemonTypeLabel}}
	deployments := &appsv1.DeploymentList{}
	if err := e.Client.List(ctx, deployments, notDaemon); err != nil {
		return nil, kube.Failed(err, "list the Deployments of Rook's operator")
	}
	var names []string
	for i := range deployments.Items {
		d := &deployments.Items[i]
		if value := labels[d.Namespace]; value != "true" && value != "false" && rook.RunsOperator(d) {
			names = append(names, d.Namespace)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// firstRunning returns the first of the namespaces in which Ceph runs, or nil. If the user may not read that namespace,
// the snapshot only has its name.
func firstRunning(ctx context.Context, e *Env, namespaces []string) (*inventory.Snapshot, error) {
	mons := &appsv1.DeploymentList{}
	if err := e.Client.List(ctx, mons, client.MatchingLabels{rook.AppLabel: rook.MonApp}); err != nil {
		return nil, kube.Failed(err, "list the Deployments of mons")
	}
	for i := range mons.Items {
		if namespace := mons.Items[i].Namespace; slices.Contains(namespaces, namespace) {
			s, err := e.View.Snapshot(ctx, namespace)
			s.Namespace = namespace
			return new(e.View.WithLookups(ctx, s)), kube.IgnoreForbidden(err)
		}
	}
	return nil, nil
}

// labelsOutcome reports namespaces without the label. running is one in which Ceph runs, or nil. It prints no command
// that starts the migration of a running cluster.
func labelsOutcome(missing []string, running *inventory.Snapshot) outcome.Outcome {
	do := advice.Say("Add the label before you create a CephCluster there:")
	for _, namespace := range missing {
		do = advice.Say("%s %s", do, advice.LabelNamespace(namespace, v1alpha1.EnabledLabel, "true"))
	}
	found := outcome.Warn(do, "Rook uses these namespaces, but they don't have the label %s=true: %s",
		v1alpha1.EnabledLabel, strings.Join(missing, ", "))
	if running == nil {
		return found
	}
	if takeover, isTakeover := running.Takeover(); isTakeover {
		f := health.OfTakeover(*running.Cluster, takeover)
		return outcome.Warn(f.Remedy, "%s. %s", found.Found, f.Message)
	}
	found.Do = advice.Say(
		"Ceph already runs in %s, so adding the label starts a migration, which stops the mons one at a time and "+
			"restarts every OSD. This command shows the steps and how to start them: %s",
		running.Namespace, advice.Plan(running.Namespace))
	return found
}

// maxAsked limits how many daemons checkSources asks for. The command status reports all of them.
const maxAsked = 3

// checkSources compares the stored global IPs of some daemons with what the sources report now.
func checkSources(ctx context.Context, e *Env) (outcome.Outcome, error) {
	if apierrors.IsForbidden(e.SettingsErr) {
		// The settings decide which addresses are refused.
		return outcome.Outcome{}, e.SettingsErr
	}
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	answers := make(chan lookup, maxAsked)
	asked := 0
	for _, s := range supported {
		if s.ProviderProblem.Code == reason.RangeInvalid {
			// The check of the range reports why all addresses of the namespace are refused.
			continue
		}
		for _, d := range s.Daemons {
			hasService := len(d.ClusterIPs) > 0 || s.Cluster.Provider.SelectsPods
			if d.Export.Managed && !d.KeepsClusterIP() && hasService && asked < maxAsked {
				asked++
				go func() {
					address, refusal := e.View.CurrentAddress(ctx, d.Observed, resolver.Cached)
					answers <- lookup{d, address, refusal}
				}()
			}
		}
	}
	lookups := make([]lookup, asked)
	for i := range lookups {
		lookups[i] = <-answers
	}
	return sourcesOutcome(lookups, e.ReachesDNS), nil
}

// lookup is what the sources report for a daemon.
type lookup struct {
	daemon  inventory.Daemon
	address netip.Addr
	refusal *reason.Reason
}

// sourcesOutcome returns the first mismatch. A lookup that needs a DNS server which this machine can't reach is neither
// a mismatch nor a match.
func sourcesOutcome(lookups []lookup, reachesDNS bool) outcome.Outcome {
	if len(lookups) == 0 {
		return outcome.Pass("not checked, because no daemon has a usable global IP yet")
	}
	compared := 0
	for _, l := range lookups {
		if l.refusal != nil && l.refusal.Code == reason.DNSFailed && !reachesDNS {
			continue
		}
		if finding := sourceOutcome(l.daemon, l.address, l.refusal); finding.Verdict != outcome.OK {
			return finding
		}
		compared++
	}
	if compared == 0 {
		return outcome.Pass("not checked, because this machine can't reach the clusterset DNS without --dns-server")
	}
	return outcome.Pass("looked up the global IPs of %d daemons and found no mismatch", compared)
}

func sourceOutcome(d inventory.Daemon, address netip.Addr, refusal *reason.Reason) outcome.Outcome {
	const do = "If this lasts for several minutes, restart the controller that publishes the addresses, such as " +
		"Submariner's Lighthouse agent or the load balancer."
	name, stored := d.Daemon.Namespace+"/"+d.Daemon.Name(), d.Export.GlobalIP
	switch {
	case refusal != nil && reason.LacksRight(refusal):
		return unknown(kube.Failed(refusal, "read the sources of global IPs"))
	case refusal != nil:
		remedy := refusal.Remedy(d.Daemon.Namespace, d.Daemon.Name())
		if remedy.IsZero() {
			remedy.Words = do
		}
		return outcome.Fail(remedy, "%s %v", name, refusal)
	case stored.IsValid() && stored != address:
		return outcome.Fail(do, "%s has the global IP %s, but the sources report %s", name, stored, address)
	}
	return outcome.Outcome{Verdict: outcome.OK}
}
