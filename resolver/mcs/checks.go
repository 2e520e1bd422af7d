package mcs

import (
	"context"
	"net/netip"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func (p *Provider) checkClusterset(ctx context.Context, in resolver.CheckInput) (outcome.Outcome, error) {
	m, err := p.Membership(ctx)
	if reason.LacksRight(err) {
		return outcome.Outcome{}, kube.Failed(err, "read the objects of the clusterset")
	}
	if err != nil {
		return outcome.Fail("Correct this object, or name the range yourself. "+setGlobalRange(in.Installer),
			"%v", err), nil
	}
	found := clustersetOutcome(m, in.Installer)
	if found.Verdict != outcome.OK {
		return found, nil
	}
	unverifiable, err := p.unverifiableExporter(ctx, in.Namespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	if unverifiable != nil {
		found = outcome.Fail(in.Installer.Set(advice.ClusterID, "the name that the MCS implementation has for this "+
			"cluster")+" That doesn't restart Ceph. Never use the name of a peer ("+advice.OtherMCSPage+").",
			"a new or replaced daemon won't get a global IP, because %s", reason.Foreign(unverifiable.Detail))
	}
	return found, nil
}

// unverifiableExporter returns the refusal of a ServiceImport whose exporter can't be compared with this cluster,
// because the cluster has no ID. It returns nil if the namespaces have no such ServiceImport.
func (p *Provider) unverifiableExporter(ctx context.Context, namespaces []string) (*reason.Reason, error) {
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return nil, err
	}
	if m.ClusterID != "" {
		return nil, nil
	}
	for _, namespace := range namespaces {
		imports, err := p.cached.List(ctx, importKind.GroupKind, client.InNamespace(namespace))
		if err != nil {
			return nil, err
		}
		for i := range imports {
			if refusal := refuseExporters(&imports[i], ""); refusal != nil && refusal.Code == reason.OtherExporter {
				return refusal, nil
			}
		}
	}
	return nil, nil
}

func setGlobalRange(installer advice.Installer) string {
	return installer.Set(advice.GlobalRange, "this cluster's range of global IPs")
}

func clustersetOutcome(m resolver.Membership, installer advice.Installer) outcome.Outcome {
	switch overlaps := m.Overlaps(); {
	case len(overlaps) > 0:
		return outcome.Fail(reason.SeparateRanges+" A cluster gets its range from --globalnet-cidr when it joins.",
			"this cluster shares its range of global IPs with a peer: %s", strings.Join(overlaps, "; "))
	case len(m.GlobalCIDRs) == 0:
		return outcome.Warn("Run Submariner with Globalnet. "+installer.DescribeMCS(),
			"this cluster's range of global IPs is unknown, so rook-clusterset can't verify addresses from "+
				"ServiceImports and DNS, and rejects them")
	case m.ClusterID == "" && !m.HasGlobalnet:
		return outcome.Warn(installer.DescribeMCS(),
			"rook-clusterset doesn't know which DNS name has a daemon's address")
	case m.ClusterID == "":
		return outcome.Warn(installer.Set(advice.ClusterID, "this cluster's ID in the clusterset"),
			"the ID of this cluster is unknown, so rook-clusterset can't look up addresses in the clusterset DNS")
	}
	return outcome.Pass("cluster %q (%s) gets its global IPs from %s (%s)",
		m.ClusterID, m.Origin.ClusterID, resolver.Joined(m.GlobalCIDRs), m.Origin.GlobalCIDRs)
}

// checkFallback warns if fallback Services don't cover this cluster's range of global IPs.
func (p *Provider) checkFallback(ctx context.Context, in resolver.CheckInput) (outcome.Outcome, error) {
	m, err := p.Membership(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	if !m.HasGlobalnet {
		return outcome.Pass("not needed, because Submariner's Globalnet doesn't run in this cluster"), nil
	}
	return fallbackOutcome(m.GlobalCIDRs, p.options, in.Installer), nil
}

// fallbackOutcome compares the fallback ranges with the ranges of global IPs.
func fallbackOutcome(global []netip.Prefix, options Options, installer advice.Installer) outcome.Outcome {
	allowed := options.FallbackCIDRs
	if len(global) == 0 {
		return outcome.Pass("not needed, because this cluster has no range of global IPs")
	}
	do := installer.Set(advice.FallbackRanges, resolver.Joined(global))
	if len(allowed) == 0 {
		return outcome.Warn("Turn them on, which doesn't restart Ceph ("+
			advice.Docs+"set-up/submariner.md#fallback-services). "+do+
			" Also remove the value fallback.enabled=false if you have set it.",
			"fallback Services are off, so a daemon that loses its global IP is unreachable even inside this cluster")
	}
	for _, prefix := range global {
		if outer, isInside := resolver.Within(allowed, prefix.Addr()); !isInside || outer.Bits() > prefix.Bits() {
			return outcome.Warn(do, "fallback Services are only enabled for %s, but this cluster's global IPs come "+
				"from %s, so a daemon that loses its global IP may be unreachable even inside this cluster",
				resolver.Joined(allowed), prefix)
		}
	}
	return outcome.Pass("fallback Services are enabled for %s", resolver.Joined(allowed))
}
