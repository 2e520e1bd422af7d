package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	cephprobe "github.com/rook-clusterset/rook-clusterset/internal/network/probe"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// addressTimeout is how long the daemons of a namespace that has just been enabled may take to get their global IPs.
const addressTimeout = 5 * time.Minute

// probeClusters is the form of the command with two contexts.
func (o options) probeClusters(cmd *cobra.Command, contexts []string) error {
	var sites [2]Site
	var err error
	output.WaitFor(cmd.Context(), cmd.ErrOrStderr(), addressTimeout, func(ctx context.Context) error {
		sites, err = o.readSites(ctx, contexts)
		if _, isPending := errors.AsType[pendingError](err); isPending {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	return o.probeSites(cmd, sites)
}

// readSites reads both clusters, and returns the error of checkSites.
func (o options) readSites(ctx context.Context, contexts []string) (sites [2]Site, err error) {
	namespaces := [2]string{o.namespace, cmp.Or(o.peerNamespace, o.namespace)}
	for i, name := range contexts {
		if sites[i], err = o.readSite(ctx, name, contexts[1-i], namespaces[i]); err != nil {
			return sites, output.ErrorAbout(fmt.Errorf("%s: %w", name, err), o.FlagsFor(name, contexts[1-i]))
		}
	}
	return sites, checkSites(sites)
}

func (o options) readSite(ctx context.Context, name, peer, namespace string) (Site, error) {
	c, err := o.Select(name, namespace).Connect(ctx, o.pods.version, "")
	if err != nil {
		return Site{}, err
	}
	input, err := c.ReadCephCluster(ctx, c.Namespace)
	if err != nil {
		return Site{}, err
	}
	s := Site{Name: name, Flags: o.FlagsFor(name, peer), Connection: c, Snapshot: input.Snapshot}
	s.Flags.Read = c.ObjectReader(ctx)
	if !input.Enabled {
		return s, nil
	}
	provider, err := c.Resolver.For(ctx, c.Namespace)
	if err != nil {
		return Site{}, err
	}
	membership, err := provider.Membership(ctx)
	if err != nil {
		return Site{}, err
	}
	s.Ranges = membership.GlobalCIDRs
	return s, nil
}

// pendingError means that a global IP is still being allocated.
type pendingError struct{ error }

func (e pendingError) Unwrap() error { return e.error }

// checkSites returns an error unless the sites are two Ceph clusters with ranges of their own, in which each daemon
// that should have a global IP has one. It only returns a pendingError if nothing else is wrong.
func checkSites(sites [2]Site) error {
	a, b := sites[0], sites[1]
	if a.Snapshot.Cluster.UID == b.Snapshot.Cluster.UID {
		return fmt.Errorf("%s and %s lead to the same CephCluster. Specify the contexts of two different clusters",
			a.Name, b.Name)
	}
	for _, s := range sites {
		if err := s.checkEnabled(); err != nil {
			return output.ErrorAbout(err, s.Flags)
		}
	}
	if err := peering.CheckRanges(a.addresses(), b.addresses()); err != nil {
		return output.Unhealthy(err)
	}
	for _, s := range sites {
		if d, isWaiting := inventory.Find(s.Snapshot.Daemons, s.awaitsGlobalIP); isWaiting {
			return output.ErrorAbout(pendingError{advice.Error{
				Err:     fmt.Errorf("%s in %s has no global IP yet. If this persists, run", d.Daemon, s.Name),
				Command: advice.Check(s.Snapshot.Namespace),
			}}, s.Flags)
		}
	}
	return nil
}

func (s Site) checkEnabled() error {
	switch snapshot := s.Snapshot; {
	case snapshot.Cluster.LacksClusterID, snapshot.Cluster.IsOnHostNetwork():
		// Enabling the namespace wouldn't give it any addresses to test.
		return fmt.Errorf("in %s, %w", s.Name, health.Diagnose(health.Input{Snapshot: snapshot}).Findings[0].Err())
	case !snapshot.Enabled:
		return fmt.Errorf("namespace %s in %s isn't enabled, so it has no global IPs to test. Enable it with a "+
			"suspended migration, which doesn't restart anything (%sset-up/migration.md#test-the-new-addresses-first)",
			snapshot.Namespace, s.Name, advice.Docs)
	case snapshot.SkipReason().Code != "", !snapshot.Cluster.WantsGlobalIPs():
		return advice.Error{
			Err:     fmt.Errorf("%s doesn't get global IPs. Find out why", s.Name),
			Command: advice.Status(snapshot.Namespace),
		}
	}
	return nil
}

func (s Site) awaitsGlobalIP(d inventory.Daemon) bool {
	isManaged := d.Deployed && !d.Rollout.HostNetwork && !d.Floating && !s.Snapshot.IsLeftBehind(d)
	return isManaged && s.Snapshot.TargetOf(d).Kind == inventory.GlobalIP && !d.Export.Ready()
}

// probeSites tests all four routes even if one fails, because each has routing tables and firewalls of its own.
func (o options) probeSites(cmd *cobra.Command, sites [2]Site) error {
	a, b := sites[0], sites[1]
	var all []cephprobe.Finding
	for _, ends := range [][2]Site{{a, b}, {b, a}, {a, a}, {b, b}} {
		r := route{from: ends[0], to: ends[1], acceptsUnmigrated: true}
		findings := r.test(cmd, o.pods)
		if !r.isLocal() {
			findings = append(findings, r.untestedMons()...)
		}
		if o.output.ForPeople() {
			if err := r.print(cmd, withoutKnownRemedies(findings, all), o.output); err != nil {
				return err
			}
		}
		all = append(all, findings...)
		if cmd.Context().Err() != nil {
			return fmt.Errorf("the probe was interrupted: %w", context.Cause(cmd.Context()))
		}
	}
	if !o.output.ForPeople() {
		if err := printFindings(cmd.OutOrStdout(), all, o.output); err != nil {
			return err
		}
		return verdict(all)
	}
	if err := verdict(all); err != nil {
		return err
	}
	for _, s := range sites {
		if len(daemonsOf(s.Snapshot).unmigrated) > 0 {
			output.PrintText(cmd.OutOrStdout(), "", fmt.Sprintf("%s still has to be migrated before clients can use "+
				"its global IPs.", s.Name))
		}
	}
	output.PrintText(cmd.OutOrStdout(), "", "The test doesn't cover large replies. If the link has a smaller MTU "+
		"than the nodes, see "+advice.Docs+"set-up/connect.md#large-replies")
	return nil
}

// withoutKnownRemedies removes the remedies that the earlier findings already had. One with a command is repeated for
// the other cluster, because it needs another context there.
func withoutKnownRemedies(findings, earlier []cephprobe.Finding) []cephprobe.Finding {
	type remedy struct{ text, context string }
	remedyOf := func(f cephprobe.Finding) remedy {
		if len(f.Do.Commands) > 0 {
			return remedy{f.Do.Words, f.To}
		}
		return remedy{text: f.Do.Words}
	}
	known := map[remedy]bool{}
	for _, f := range earlier {
		known[remedyOf(f)] = true
	}
	findings = slices.Clone(findings)
	for i, f := range findings {
		if known[remedyOf(f)] {
			findings[i].Do = advice.Text{}
		}
	}
	return findings
}

// untestedMons returns an unknown finding for each mon that the route leaves out.
func (r route) untestedMons() (findings []cephprobe.Finding) {
	for _, name := range daemonsOf(r.to.Snapshot).replaced {
		f := cephprobe.NotProbed("", errors.New("the mon is part of a failover, which has to finish first"))
		f.From, f.To, f.Daemon = r.from.Name, r.to.Name, name
		findings = append(findings, f)
	}
	return findings
}
