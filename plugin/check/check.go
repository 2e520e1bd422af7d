// Package check has the check command, which verifies what rook-clusterset needs in a cluster: its prerequisites, the
// webhook, the sources of global IPs and the volume agent. A check never changes anything, and the diagnosis of
// individual daemons belongs in internal/state/health, whose result the health check only reports.
package check

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/internal/state/view"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Env is the cluster to check, with the rights of the user.
type Env struct {
	Client    client.Client
	Installed kube.Installed
	View      *view.View
	Resolver  *resolver.Resolver
	Version   *version.Info
	// Namespace is the only one to check, or empty.
	Namespace string
	// ManagerNamespace is the namespace of the installation.
	ManagerNamespace string
	// ReachesDNS is true if the clusterset DNS can be asked, which a workstation cannot do.
	ReachesDNS bool
	// SkipsSecrets is true if no check may send a request for a Secret, not even for its metadata.
	SkipsSecrets bool
	// Before is true if rook-clusterset is not installed yet.
	Before bool
	// Provider is the name of the only provider that the user will use, or empty.
	Provider string
	// Settings are those of the leader.
	Settings v1alpha1.ManagerSettings
	// SettingsErr is why Settings are only the defaults, or nil.
	SettingsErr error
	// Installer and Versions say how rook-clusterset was installed, and in which release.
	Installer advice.Installer
	Versions  cluster.Versions
	Now       time.Time
	// Diagnose returns the diagnosis of each namespace to check.
	Diagnose func(context.Context) ([]health.Diagnosis, error)

	// supported returns the enabled namespaces with a supported CephCluster. They are read once for all checks.
	supported func() ([]inventory.Snapshot, error)
}

// Check is one requirement.
type Check struct {
	// Name is also the anchor of its section in docs/operate/troubleshooting.md.
	Name string
	// Before is true if the check also applies before the installation.
	Before bool
	// Run returns an error if the result is unknown.
	Run func(context.Context, *Env) (outcome.Outcome, error)
}

// Checks returns all checks, each after those that it depends on.
func Checks(providers *resolver.Resolver) []Check {
	return slices.Concat([]Check{
		{"kubernetes", true, checkVersion},
		{"version", false, checkRelease},
		{"kinds", true, checkKinds},
	}, ofProviders(providers), []Check{
		{CiliumCheck, false, checkCilium},
		{metalLBCheck, false, checkMetalLB},
		{encryptionCheck, false, checkEncryption},
		{"rights", false, checkRights},
		{"policies", false, checkPolicies},
		{"certificate", false, checkCertificate},
		{"webhook-configuration", false, checkConfiguration},
		{"webhook-endpoints", false, checkEndpoints},
		{"webhook-nodes", false, checkNodes},
		{"keep-addresses", false, checkKeepAddresses},
		{"leader", false, checkLeader},
		{"pause", false, checkPause},
		{"writes", false, checkWrites},
		{"labels", false, checkLabels},
		{"cephfs", false, checkCephFS},
		{"admission", false, checkAdmission},
		{"sources", false, checkSources},
		{"health", false, checkHealth},
	})
}

// Result is the finding of a check, with a link to its documentation if there is something to do.
type Result struct {
	Check string `json:"check"`
	outcome.Outcome
	Link string `json:"link,omitempty"`
}

func resultOf(check string, found outcome.Outcome) Result {
	result := Result{Check: check, Outcome: found}
	if found.Verdict != outcome.OK || !found.Do.IsZero() {
		result.Link = Page + "#" + check
	}
	return result
}

// Report has a result for each check.
type Report []Result

// Page has a section for each check.
const Page = advice.Docs + "operate/troubleshooting.md"

// Run runs all checks at the same time, or those that apply before the installation. The results for the volume agent
// and the alerts come last, if the cluster uses them.
func Run(ctx context.Context, env *Env) Report {
	env.supported = sync.OnceValues(func() ([]inventory.Snapshot, error) { return env.readSupported(ctx) })
	checks := slices.DeleteFunc(Checks(env.Resolver), func(c Check) bool { return env.Before && !c.Before })
	if err := env.DiscoverKinds(); err != nil {
		return Report{{Check: "kinds", Outcome: unknown(err), Link: Page + "#kinds"}}
	}
	report := make(Report, len(checks))
	var running sync.WaitGroup
	for i, check := range checks {
		running.Go(func() {
			report[i] = resultOf(check.Name, check.runTracked(ctx, env))
		})
	}
	running.Wait()
	if env.Before {
		return report
	}
	return slices.Concat(report, checkAgents(ctx, env), checkAlerts(ctx, env, true))
}

// Warnings runs one check for another command, and returns its warning or failure with the remedy, if it has one. The
// check command reports why a result is unknown.
func Warnings(ctx context.Context, env *Env, name string) []advice.Text {
	checks := Checks(env.Resolver)
	i := slices.IndexFunc(checks, func(c Check) bool { return c.Name == name })
	if i < 0 {
		return nil
	}
	return warningsOf(checks[i].runTracked(ctx, env))
}

func warningsOf(found outcome.Outcome) []advice.Text {
	if found.Verdict != outcome.Warning && found.Verdict != outcome.Failure {
		return nil
	}
	return []advice.Text{found.Advised()}
}

// unknown returns the outcome of a check that has failed with an error. If the user lacks a permission, the outcome
// names the denied action and the remedy instead of quoting the API server.
func unknown(err error) outcome.Outcome {
	if !reason.LacksRight(err) {
		return outcome.Outcome{Verdict: outcome.Unknown, Found: err.Error()}
	}
	found := err.Error()
	if action := reason.FailedAction(err); action != "" {
		found = "you don't have permission to " + action
	}
	return outcome.Outcome{Verdict: outcome.Unknown, Found: found, Do: advice.Text{Words: cluster.AskForRights}}
}
