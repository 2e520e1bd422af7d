package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
	peering "github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/internal/probe"
)

// checkBoth does what the commands check and probe do, as far as the clusters use rook-clusterset.
func (o connectOptions) checkBoth(cmd *cobra.Command, first, second site, links []*peering.Link) error {
	for _, s := range []site{first, second} {
		if s.HasOwnAddresses {
			continue
		}
		if err := o.check(cmd, s); err != nil {
			return errorAbout(err, s.flags)
		}
	}
	if first.HasOwnAddresses || second.HasOwnAddresses {
		return o.checkReach(cmd, links)
	}
	if err := o.probe(cmd, first, second); err != nil {
		return errorAbout(err, first.flags)
	}
	return errorAbout(o.probe(cmd, second, first), second.flags)
}

// checkReach tests the connections from the mirror daemons, because a cluster may lack the image of the probe.
func (o connectOptions) checkReach(cmd *cobra.Command, links []*peering.Link) error {
	for _, l := range links {
		err := waitUntilReady(cmd, o.timeout)(l.CheckReach)
		if _, isUnreachable := errors.AsType[peering.UnreachableError](err); isUnreachable {
			return unhealthyError{fmt.Errorf("%w. Check the routes and firewalls between the clusters. If these are "+
				"ClusterIPs or pod IPs, the daemons first need global IPs (docs/migration.md). To go on anyway, give "+
				"--skip-checks", err)}
		}
		if err != nil {
			return err
		}
		printText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: the mirror daemon reaches all daemons of its peer", l))
	}
	return nil
}

// check waits until no check fails. It only prints warnings and unknown results.
func (o connectOptions) check(cmd *cobra.Command, s site) error {
	if err := requireInstall(cmd.Context(), s.connection); err != nil {
		return fmt.Errorf("%s: %w", s.Name, err)
	}
	env := s.connection.checkEnv()
	var report check.Report
	failed := -1
	waitFor(cmd, o.timeout, func(ctx context.Context) error {
		env.Now = time.Now()
		report = check.Run(ctx, &env)
		failed = slices.IndexFunc(report, preventsConnect)
		if failed < 0 {
			return nil
		}
		return errorAbout(fmt.Errorf("%s: %s: %s", s.Name, report[failed].Check, report[failed].Found), s.flags)
	})
	total := len(report)
	problems := slices.DeleteFunc(report, func(r check.Result) bool { return r.Verdict == outcome.OK })
	printText(cmd.OutOrStdout(), "", fmt.Sprintf("%s: %d of %d checks are ok", s.Name, total-len(problems), total))
	printReport(about(cmd.OutOrStdout(), s.flags), problems, &outputFlags{})
	if failed >= 0 {
		return unhealthyError{fmt.Errorf("a check fails in %s. Solve it, or give --skip-checks", s.Name)}
	}
	return nil
}

// preventsConnect returns whether the result is a failure that has to be solved first. The check health also fails for
// a stale token, for which connect is the remedy. What else it finds in the daemons stops the token or the probe.
func preventsConnect(r check.Result) bool {
	return r.Verdict == outcome.Failure && r.Check != "health"
}

// probe connects to the daemons of the peer from a pod.
func (o connectOptions) probe(cmd *cobra.Command, from, to site) error {
	form, err := gatherStatus(cmd.Context(), to.connection, to.Namespace, nil)
	if err != nil {
		return errorAbout(fmt.Errorf("%s: %w", to.Name, err), to.flags)
	}
	status, err := json.Marshal(form)
	if err != nil {
		return fmt.Errorf("encode the status of %s: %w", to.Name, err)
	}
	addresses, err := probe.TargetsOfStatus(status)
	if err != nil {
		return fmt.Errorf("%s: %w", to.Name, err)
	}
	flags := probeFlags{image: o.image, timeout: probeTimeout, podTimeout: probePodTimeout}
	findings, err := flags.runPodIn(cmd.Context(), from.connection, o.version, addresses,
		about(cmd.ErrOrStderr(), from.flags))
	if err != nil {
		return fmt.Errorf("%s: %w", from.Name, err)
	}
	if slices.ContainsFunc(findings, func(f probe.Finding) bool { return f.Level != probe.LevelOK }) {
		if err := printProbe(about(cmd.OutOrStdout(), from.flags), findings, &outputFlags{}); err != nil {
			return err
		}
	}
	if err := probeVerdict(findings); err != nil {
		return fmt.Errorf("from %s to %s, %w. Solve it, or give --skip-checks", from.Name, to.Name, err)
	}
	printText(cmd.OutOrStdout(), "", fmt.Sprintf("%s reaches the %d daemons of %s", from.Name, len(addresses), to.Name))
	return nil
}
