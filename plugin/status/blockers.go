package status

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/cilium"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// planned is a CephCluster as plan shows it.
type planned struct {
	cluster.Examined
	// usage is how many addresses of the provider the cluster needs, or nil.
	usage resolver.Usage
	// acceptsGlobalIPs is true if the namespace isn't enabled yet, and Ceph's public_network isn't known to exclude the
	// global IPs that it will get.
	acceptsGlobalIPs bool
	// outside has the blockers that the objects of the migration don't show.
	outside []blocker
	// tooLow has the limits of quotas that those blockers name.
	tooLow []inventory.Limit
	// warnings are the risks that don't keep the migration from finishing, and notes only inform.
	warnings []advice.Text
	notes    []string
	// unread has a warning for each check that the user lacks the rights for.
	unread []string
}

// blocker is something that keeps a migration from finishing.
type blocker struct {
	Code reason.Code `json:"reason"`
	// Daemon is the name of the Deployment of the first daemon that would wait, or empty.
	Daemon  string      `json:"daemon,omitempty"`
	Message string      `json:"message"`
	Remedy  advice.Text `json:"remedy,omitzero"`
	// subject and why are the two parts of a message about a daemon.
	subject string
	why     reason.Reason
}

// readPlanned reads a namespace that has a CephCluster, and everything else that can block its migration.
func readPlanned(ctx context.Context, c cluster.Connection, namespace string) (planned, error) {
	input, err := c.ReadCephCluster(ctx, namespace)
	if err != nil {
		return planned{}, err
	}
	var p planned
	if p.Examined, err = c.Examine(ctx, input); err != nil {
		return planned{}, err
	}
	if p.isOnHostNetwork() {
		return p, nil
	}
	if _, isTakeover := p.Takeover(); isTakeover {
		p.outside = installationBlockers(ctx, c)
		return p, nil
	}
	provider, err := c.Resolver.For(ctx, namespace)
	if err != nil {
		return planned{}, err
	}
	if !input.Enabled {
		membership, err := provider.Membership(ctx)
		p.acceptsGlobalIPs = err != nil || input.Cluster.AcceptsAny(membership.GlobalCIDRs)
	}
	if planner, isLimited := provider.Provider.(resolver.Planner); isLimited {
		p.usage = planner.Usage(input.Snapshot)
	}
	if migration.MakePlan(p.ahead()).Why.Code == input.Cluster.Goal().Done {
		return p, nil
	}
	p.outside = installationBlockers(ctx, c)
	nodesErr := migration.ReadNodes(ctx, c.View, &p.Input)
	quotasErr := p.addWrites(ctx, c, provider.Provider)
	rejected, podsErr := tryPods(ctx, c, p.ahead())
	p.outside = append(p.outside, rejected...)
	risksErrs := p.addRisks(ctx, c)
	p.addCilium(ctx, c)
	if p.ahead().SkipReason().Code == "" && input.Cluster.WantsGlobalIPs() {
		warnings, unchecked := check.BeforeMigration(ctx, check.NewEnv(c), input.Snapshot)
		p.warnings, p.unread = append(p.warnings, warnings...), append(p.unread, unchecked...)
	}
	for _, err := range append([]error{nodesErr, quotasErr, podsErr}, risksErrs...) {
		if apierrors.IsForbidden(err) {
			p.unread = append(p.unread, fmt.Sprintf("The plan may not show everything that blocks it: %v", err))
		} else if err != nil {
			return planned{}, err
		}
	}
	return p, nil
}

// isOnHostNetwork reports whether the cluster is skipped because of the host network. Nothing else that a migration
// would need matters then.
func (p planned) isOnHostNetwork() bool { return p.Cluster != nil && p.Cluster.IsOnHostNetwork() }

// addRisks adds the warnings of all risks, and returns the error of each request that has failed.
func (p *planned) addRisks(ctx context.Context, c cluster.Connection) []error {
	s := &surroundings{
		Reader: c, in: p.ahead(), isEnabled: p.Enabled,
		operatorNamespace: cmp.Or(p.Cluster.OperatorNamespace, p.Namespace), managerNamespace: c.ManagerNamespace,
	}
	for _, find := range risks {
		for _, warning := range find(ctx, s) {
			p.warnings = append(p.warnings, advice.Text{Words: warning})
		}
	}
	return s.errs
}

// addCilium adds the result of the cilium check if Cilium is installed, because Cilium applies policies differently.
func (p *planned) addCilium(ctx context.Context, c cluster.Connection) {
	if config, _ := cilium.Read(ctx, c); config == nil {
		return
	}
	env := check.NewEnv(c)
	env.Namespace = p.Namespace
	warnings := check.Warnings(ctx, &env, check.CiliumCheck)
	if len(warnings) == 0 {
		p.notes = append(p.notes, "The cluster uses Cilium. See "+cilium.Docs)
	}
	p.warnings = append(p.warnings, warnings...)
}

// installationBlockers reports that rook-clusterset isn't installed or doesn't run.
func installationBlockers(ctx context.Context, c cluster.Connection) (blockers []blocker) {
	if state, err := c.ReadInstallation(ctx); err == nil && state.IsUninstalled {
		return []blocker{{
			Code: reason.WebhookUnserved, Message: "rook-clusterset isn't installed.",
			Remedy: advice.Say("Install it (" + advice.Docs + "set-up/install.md)."),
		}}
	}
	failures, _ := check.WebhookFailures(ctx, new(check.NewEnv(c)))
	for _, failure := range failures {
		blockers = append(blockers, blocker{
			Code: reason.WebhookUnserved, Message: failure.Found, Remedy: failure.Do,
		})
	}
	return blockers
}

// ahead returns the input of the migration as it is once the namespace is enabled.
func (p planned) ahead() method.Input {
	if p.Enabled {
		return p.Input
	}
	in := afterEnabling(p.Input)
	if p.acceptsGlobalIPs {
		// The placeholder addresses of afterEnabling are outside every public_network.
		in.Cluster = new(*in.Cluster)
		in.Cluster.PublicNetwork = ""
	}
	return in
}

// plan returns the rest of the migration. It is empty during a takeover, in which the daemons keep their addresses.
func (p planned) plan() migration.Plan {
	if _, isTakeover := p.Takeover(); isTakeover {
		return migration.Plan{Why: reason.Reason{Code: reason.TakeoverPending}}
	}
	if p.isOnHostNetwork() {
		return migration.Plan{Why: p.Cluster.SkipReason()}
	}
	return migration.MakePlan(p.ahead())
}

// blockers returns everything that would block a step of the migration, or of a takeover, now.
func (p planned) blockers() []blocker {
	if takeover, isTakeover := p.Takeover(); isTakeover {
		return p.takeoverBlockers(takeover)
	}
	if p.NeedsNoGlobalIPs() {
		return nil
	}
	if p.isOnHostNetwork() {
		f := health.OfProblem(*p.Cluster, p.Cluster.SkipReason())
		return []blocker{{Code: f.Code, Message: f.Message, Remedy: f.Remedy}}
	}
	in, all := p.ahead(), slices.Clone(p.outside)
	for _, b := range migration.Blockers(in) {
		found := blocker{Code: b.Why.Code, Message: in.Describe(method.Step{Daemon: b.Daemon}, b.Why)}
		if b.Daemon.ID != "" {
			found.Daemon = b.Daemon.Name()
		}
		if b.Daemon.ID != "" && b.Why.ClusterCause == 0 {
			found.subject = b.Daemon.String()
			found.why = b.Why
		}
		found.Remedy = b.Why.Remedy(in.Namespace, found.Daemon)
		if cause, isExplained := p.Explained[b.Why.Code]; isExplained {
			if cause.Found != "" {
				found = blocker{Code: b.Why.Code, Message: cause.Found}
			}
			found.Remedy = cause.Do
		}
		all = append(all, found)
	}
	if p.usage != nil && p.usage.Shortage() != "" && len(in.Remaining()) > 0 {
		all = append(all, blocker{Code: reason.RangeFull, Message: p.usage.Shortage()})
	}
	step := p.Published
	if step != nil && p.Enabled && isOnlyKnownToLeader(step.Reason) {
		all = append(all, blocker{
			Code: step.Reason, Daemon: step.Daemon, Message: step.Message,
			Remedy: step.Why().Remedy(in.Namespace, step.Daemon),
		})
	}
	return all
}

// isOnlyKnownToLeader returns whether a command can't find this blocker itself. Only the leader connects to the
// daemons, and only the leader sees its own writes fail.
func isOnlyKnownToLeader(code reason.Code) bool {
	return code.Is(reason.Probed) || code == reason.WriteDenied
}

// finding returns the blocker for printing. Those of many daemons with the same cause then appear once.
func (b blocker) finding() output.Finding {
	if b.subject == "" {
		return output.Finding{Kind: b.Message, Text: advice.Text{Words: b.Message}, Remedy: b.Remedy}
	}
	return output.Finding{Kind: b.why.String(), Name: b.subject, Text: advice.Say("%s", b.why), Remedy: b.Remedy}
}
