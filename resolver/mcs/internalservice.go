package mcs

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// exportedServiceLabel is the label of Globalnet's internal Service with the name of the exported one.
const exportedServiceLabel = "submariner.io/exportedServiceRef"

// externalIPs returns the external IPs of Globalnet's internal Service for an exported one. The network uses these
// addresses. They are read from the API server, because they are rarely needed and not in the cache.
func (p *Provider) externalIPs(ctx context.Context, req resolver.Request) ([]netip.Addr, *reason.Reason) {
	internal := &corev1.ServiceList{}
	err := p.live.List(ctx, internal, client.InNamespace(req.Namespace),
		client.MatchingLabels{exportedServiceLabel: req.Name}, client.Limit(maxInternalServices))
	if err != nil {
		return nil, reason.Unreadable(fmt.Errorf("list the internal Services of Globalnet: %w", err))
	}
	if internal.Continue != "" {
		return nil, reason.Errorf(reason.SourceUnreadable,
			"too many Services have the label %s=%s: delete the ones that don't belong to Globalnet",
			exportedServiceLabel, req.Name)
	}
	var ips []netip.Addr
	for i := range internal.Items {
		for _, text := range internal.Items[i].Spec.ExternalIPs {
			ip, err := parseAddress(text, "Service "+internal.Items[i].Name)
			if err != nil {
				return nil, reason.OfSource(err)
			}
			if len(ips) < maxExternalIPs && !slices.Contains(ips, ip) {
				ips = append(ips, ip)
			}
		}
	}
	return ips, nil
}

const (
	// maxInternalServices limits how many internal Services are read at once, because any user of a namespace can
	// create such Services. Globalnet creates one for each export, and treats all in the same way.
	maxInternalServices = 16
	// maxExternalIPs limits the addresses in a message. More than one is an error.
	maxExternalIPs = 4
)

// UsesExternalIPs returns whether Globalnet has given an external IP to any of its internal Services.
func UsesExternalIPs(ctx context.Context, c client.Reader, in ...client.ListOption) (bool, error) {
	internal := &corev1.ServiceList{}
	if err := c.List(ctx, internal,
		append(in, client.HasLabels{exportedServiceLabel}, client.Limit(maxInternalServices))...); err != nil {
		return false, fmt.Errorf("list the internal Services of Globalnet: %w", err)
	}
	return slices.ContainsFunc(internal.Items, func(s corev1.Service) bool { return len(s.Spec.ExternalIPs) > 0 }), nil
}

// breakTie returns the answer with the address of Globalnet's internal Service. Lighthouse can be half an hour behind a
// new allocation.
func (p *Provider) breakTie(
	ctx context.Context, req resolver.Request, answers []resolver.Answer,
) (resolver.Answer, *reason.Reason) {
	ips, refusal := p.externalIPs(ctx, req)
	if refusal != nil {
		return resolver.Answer{}, refusal
	}
	if len(ips) == 1 {
		i := slices.IndexFunc(answers, func(a resolver.Answer) bool { return a.IP == ips[0] })
		// For a mon, use no address that differs from the GlobalIngressIP, which is the first answer.
		mayUseLater := !req.Permanent || ips[0] == req.Known
		if i == 0 || (i > 0 && mayUseLater) {
			return answers[i], nil
		}
	}
	first := answers[0]
	other := answers[slices.IndexFunc(answers, func(a resolver.Answer) bool { return a.IP != first.IP })]
	return resolver.Answer{}, reason.Errorf(reason.SourcesDisagree,
		"%s says %s, %s says %s, and Globalnet's internal Service has %s",
		first.Source, first.IP, other.Source, other.IP, cmp.Or(resolver.Joined(ips), "no address"))
}

// verifyAllocation returns why an address from Globalnet cannot be used yet, or nil. Globalnet can still give the
// Service a second address while the GlobalIngressIP and the internal Service differ, which a mon could not take. And a
// ServiceImport can outlive its GlobalIngressIP, while another Service has the address.
func (p *Provider) verifyAllocation(ctx context.Context, answer resolver.Answer, req resolver.Request) *reason.Reason {
	// +guard=address-is-routed
	isNewFromImport := req.New && answer.Source == SourceClusterImport
	needed := req.Permanent || isNewFromImport
	if !needed || isLocal(answer.Source) || answer.IP == req.Known {
		return nil
	}
	ips, refusal := p.externalIPs(ctx, req)
	if refusal != nil {
		return refusal
	}
	// A Globalnet that routes without external IPs gives none to any Service, and then the GlobalIngressIP is enough.
	if len(ips) == 0 && answer.Source == SourceGlobalIngressIP {
		used, err := UsesExternalIPs(ctx, p.live, client.InNamespace(req.Namespace))
		if err != nil {
			return reason.Unreadable(err)
		}
		if !used {
			return nil
		}
	}
	if !slices.Equal(ips, []netip.Addr{answer.IP}) {
		return reason.Errorf(reason.GlobalIPNotAllocated, "%s says %s, but Globalnet's internal Service has %s",
			answer.Source, answer.IP, cmp.Or(resolver.Joined(ips), "no address"))
	}
	return nil
}
