package connect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/probe"
)

// checkBoth runs the checks of the check command in each cluster that uses rook-clusterset, and then tests the
// connections between the clusters.
func (o connectOptions) checkBoth(cmd *cobra.Command, first, second site, links []*peering.Link) error {
	var checked []checkedSite
	for _, s := range []site{first, second} {
		if s.HasOwnAddresses {
			continue
		}
		report, err := o.check(cmd, s)
		if err != nil {
			return output.ErrorAbout(err, s.flags)
		}
		checked = append(checked, checkedSite{s, report})
		if slices.ContainsFunc(report, preventsConnect) {
			break
		}
	}
	if err := printChecks(cmd, checked); err != nil {
		return err
	}
	if first.HasOwnAddresses || second.HasOwnAddresses {
		return o.checkReach(cmd, links)
	}
	pods := probe.NewPods(o.version, o.image)
	for _, sites := range [][2]site{{first, second}, {second, first}} {
		if err := pods.Peer(cmd, sites[0].forProbe(), sites[1].forProbe()); err != nil {
			return output.ErrorAbout(fmt.Errorf("%w. To continue anyway, add --skip-checks", err), sites[0].flags)
		}
	}
	return nil
}

// checkReach tests the connections from the rbd-mirror pods. It replaces the probe if a cluster doesn't use
// rook-clusterset, because the probe's image may not be available there.
func (o connectOptions) checkReach(cmd *cobra.Command, links []*peering.Link) error {
	for _, l := range links {
		err := waitUntilReady(cmd, o.timeout)(cmd.Context(), l.CheckReach)
		if _, isUnreachable := errors.AsType[peering.UnreachableError](err); isUnreachable {
			return output.Unhealthy(fmt.Errorf("%w. Check the routes and firewalls between the clusters. If these "+
				"are ClusterIPs or pod IPs, the daemons first need global IPs ("+
				advice.Docs+"set-up/migration.md). To continue anyway, add --skip-checks", err))
		}
		if err != nil {
			return err
		}
		output.PrintText(cmd.OutOrStdout(), "",
			fmt.Sprintf("%s: the mirror daemon can reach all of its peer's daemons", l))
	}
	return nil
}

// check repeats the checks until none of them prevents connecting or the timeout expires, and returns the last results.
func (o connectOptions) check(cmd *cobra.Command, s site) (check.Report, error) {
	if err := cluster.RequireInstall(cmd.Context(), s.connection); err != nil {
		return nil, fmt.Errorf("%s: %w", s.Name, err)
	}
	env := check.NewEnv(s.connection)
	var report check.Report
	output.WaitFor(cmd.Context(), cmd.ErrOrStderr(), o.timeout, func(ctx context.Context) error {
		env.Now = time.Now()
		report = slices.DeleteFunc(check.Run(ctx, &env), isBesideMirroring)
		failed := slices.IndexFunc(report, preventsConnect)
		if failed < 0 {
			return nil
		}
		err := fmt.Errorf("%s: %s: %s", s.Name, report[failed].Check, report[failed].Found)
		return output.ErrorAbout(err, s.flags)
	})
	return report, nil
}

// checkedSite is a site with the results of its checks.
type checkedSite struct {
	site

	report check.Report
}

// printChecks prints the results that aren't OK, and returns an error if one of them prevents connecting. The others
// are warnings, which are often the same in both clusters.
func printChecks(cmd *cobra.Command, sites []checkedSite) error {
	var warnings []advice.Warning
	for _, s := range sites {
		passed := 0
		for _, r := range s.report {
			switch {
			case r.Verdict == outcome.OK:
				passed++
			case !preventsConnect(r):
				warnings = append(warnings, advice.Warning{
					Subject: s.Name, Text: describeResult(r), Remedy: r.Do.Words, Commands: r.Do.Commands,
					Connection: &s.flags,
				})
			}
		}
		output.PrintText(cmd.OutOrStdout(), "",
			fmt.Sprintf("%s: %d of %d checks passed", s.Name, passed, len(s.report)))
	}
	output.Warn(cmd.ErrOrStderr(), warnings...)
	for _, s := range sites {
		failures := slices.DeleteFunc(slices.Clone(s.report), func(r check.Result) bool { return !preventsConnect(r) })
		if len(failures) > 0 {
			check.PrintReport(output.About(cmd.OutOrStdout(), s.flags), failures, &output.Flags{})
			return output.Unhealthy(fmt.Errorf("a check failed in %s. Fix the problem above, or add --skip-checks to "+
				"continue anyway", s.Name))
		}
	}
	return nil
}

func describeResult(r check.Result) string {
	if r.Verdict == outcome.Unknown {
		return fmt.Sprintf("the result of the %s check is unknown: %s", r.Check, r.Found)
	}
	return fmt.Sprintf("the %s check reports: %s", r.Check, r.Found)
}

// isBesideMirroring returns whether a result is about the alerts or the volume agent. Mirroring needs neither, and the
// agent's checks can't pass until connect has run.
func isBesideMirroring(r check.Result) bool {
	return r.Check == check.AgentCheck || r.Check == check.AlertsCheck
}

// preventsConnect returns whether the result is a failure that has to be fixed first. The health check is exempt,
// because it also fails for an outdated token, which is what connect is there to fix. Any other problem that it finds
// in the daemons also keeps the token from being copied, or makes the probe fail.
func preventsConnect(r check.Result) bool {
	return r.Verdict == outcome.Failure && r.Check != "health"
}

func (s site) forProbe() probe.Site {
	return probe.Site{
		Name: s.Name, Flags: s.flags, Connection: s.connection, Snapshot: s.snapshot, Ranges: s.membership.GlobalCIDRs,
	}
}
