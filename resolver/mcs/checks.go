package mcs

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func (p *Provider) checkClusterset(ctx context.Context, _ resolver.CheckInput) (outcome.Outcome, error) {
	m, err := p.Membership(ctx)
	if reason.LacksRight(err) {
		return outcome.Outcome{}, fmt.Errorf("read the objects of the clusterset: %w", err)
	}
	if err != nil {
		return outcome.Fail("Correct this object, or set --global-cidr in the Deployment rook-clusterset.",
			"%v", err), nil
	}
	return clustersetOutcome(m), nil
}

func clustersetOutcome(m resolver.Membership) outcome.Outcome {
	switch overlaps := m.Overlaps(); {
	case len(overlaps) > 0:
		return outcome.Fail("Give each cluster its own range, with --globalnet-cidr when it joins the clusterset.",
			"this cluster %s: %s", reason.PeerCIDROverlaps.Sentence(), strings.Join(overlaps, "; "))
	case len(m.GlobalCIDRs) == 0:
		return outcome.Warn("Run Submariner with Globalnet, or set --global-cidr in the Deployment rook-clusterset.",
			"the range of global IPs is unknown, so addresses from ServiceImports and DNS are rejected")
	case m.ClusterID == "":
		return outcome.Warn("Set --cluster-id in the Deployment rook-clusterset.",
			"the ID of this cluster is unknown, so the clusterset DNS is not asked")
	}
	return outcome.Pass("cluster %q (%s) has the global IPs %v (%s)",
		m.ClusterID, m.Origin.ClusterID, m.GlobalCIDRs, m.Origin.GlobalCIDRs)
}

// checkFallback recommends fallback Services where the range of global IPs is known.
func (p *Provider) checkFallback(ctx context.Context, _ resolver.CheckInput) (outcome.Outcome, error) {
	m, err := p.Membership(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	return fallbackOutcome(m.GlobalCIDRs, p.options), nil
}

// fallbackOutcome passes without the setting, because that is a choice of the admin.
func fallbackOutcome(global []netip.Prefix, options Options) outcome.Outcome {
	allowed := options.FallbackCIDRs
	if len(global) == 0 {
		return outcome.Pass("not needed without a range of global IPs")
	}
	if len(allowed) == 0 {
		finding := outcome.Pass("off: a daemon that loses its global IP cannot be reached in this cluster either")
		finding.Do = fmt.Sprintf(
			"With Submariner's Globalnet, we recommend fallback Services: set fallback.cidrs to %s "+
				"(docs/install.md).", resolver.Joined(global))
		return finding
	}
	for _, prefix := range global {
		if outer, isInside := resolver.Within(allowed, prefix.Addr()); !isInside || outer.Bits() > prefix.Bits() {
			return outcome.Warn("Set fallback.cidrs to "+resolver.Joined(global)+" (docs/install.md).",
				"--fallback-cidr is %s, which lacks global IPs of %s", resolver.Joined(allowed), prefix)
		}
	}
	return outcome.Pass("the leader serves lost addresses of %s in this cluster", resolver.Joined(allowed))
}
