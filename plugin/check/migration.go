package check

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

const (
	metalLBCheck    = "metallb"
	encryptionCheck = "encryption"
)

// BeforeMigration runs the checks that tell whether global IPs will work for a CephCluster, whose namespace needn't be
// enabled yet. It returns their warnings and failures, and a message for each check whose result is unknown.
func BeforeMigration(
	ctx context.Context, env Env, s inventory.Snapshot,
) (warnings []advice.Text, unchecked []string) {
	env.Namespace = s.Namespace
	env.supported = func() ([]inventory.Snapshot, error) { return []inventory.Snapshot{s}, nil }
	names := []string{
		"version", resolver.ExternalIPsCheck, resolver.GatewayCheck, resolver.FallbackCheck, metalLBCheck,
		encryptionCheck, "keep-addresses",
	}
	if env.Version != nil {
		names = append(names, "kubernetes")
	}
	if !s.Enabled {
		// Once the namespace is enabled, its diagnosis has these problems.
		names = append(names, resolver.ClustersetCheck)
	}
	checks := slices.DeleteFunc(Checks(env.Resolver), func(c Check) bool { return !slices.Contains(names, c.Name) })
	for _, check := range append(checks, Check{Name: "labels", Run: checkOperatorNamespace}) {
		found := check.runTracked(ctx, &env)
		if found.Verdict == outcome.Unknown {
			unchecked = append(unchecked, fmt.Sprintf("The plan doesn't include the %s check: %s", check.Name,
				found.Found))
		}
		warnings = append(warnings, warningsOf(found)...)
	}
	return warnings, unchecked
}

// checkOperatorNamespace is the part of checkLabels that matters before a migration.
func checkOperatorNamespace(ctx context.Context, e *Env) (outcome.Outcome, error) {
	operators, err := namedOperators(ctx, e, e.Namespace)
	if err != nil {
		return outcome.Outcome{}, err
	}
	for _, operator := range operators {
		isEnabled, err := e.View.Enabled(ctx, operator)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if operator != e.Namespace && !isEnabled {
			return outcome.Warn("Enable that namespace too ("+advice.Docs+"set-up/install.md#enable-a-namespace).",
				"Rook's operator runs in namespace %s, which isn't enabled, so the CSI drivers could get wrong mon "+
					"addresses", operator), nil
		}
	}
	return outcome.Pass("the namespace of Rook's operator is enabled"), nil
}
