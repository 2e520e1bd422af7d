package loadbalancer

import (
	"context"
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// limits say which new Services a namespace may have. Once its daemons advertise addresses, a wrong setting must not
// keep Rook from replacing a mon. So the last good range and source ranges stay in force, and each address is checked
// by itself.
type limits struct {
	// problem is why existing Services are not changed, and why an address can be unusable. It can be nil.
	problem      *reason.Reason
	sourceRanges []string
	isUsable     func(netip.Addr) bool
}

func (p *Provider) limits(ctx context.Context, asked settings.Namespace) (limits, error) {
	problem, err := p.Problem(ctx)
	if err != nil {
		return limits{}, err
	}
	if problem == nil && asked.HasMistake() {
		problem = new(asked.Problem())
	}
	l := limits{
		problem: problem, sourceRanges: splitRanges(p.sourceRanges),
		isUsable: func(netip.Addr) bool { return problem == nil },
	}
	if problem == nil || !p.isInUse {
		return l, nil
	}

	n, err := p.readNetworks(ctx)
	if err != nil {
		return limits{}, err
	}
	rivals, err := p.rivals(ctx)
	if err != nil {
		return limits{}, err
	}
	mons, err := p.reader(p.namespace, resolver.Cached).daemons(ctx, rook.Mon)
	if err != nil {
		return limits{}, err
	}
	sourceRanges, areKnown := p.sourceRangesInForce(n, mons, asked)
	l.sourceRanges = sourceRanges
	l.isUsable = func(address netip.Addr) bool {
		return areKnown && p.wish.permits(address) && p.isFree(n, address) && rivals.ownerOf(single(address)) == ""
	}
	return l, nil
}

// isFree returns whether the manager allows an address, and nothing else in the cluster has it.
func (p *Provider) isFree(n networks, address netip.Addr) bool {
	_, isAllowed := resolver.Within(p.options.Allowed, address)
	// A copy of a namespace must not take a free address of the original, whose next mon needs it.
	_, isOfOtherNamespace := resolver.Within(n.servedRanges, address)
	return isAllowed && !isOfOtherNamespace && n.ownerOf(single(address)) == ""
}

// sourceRangesInForce returns the source ranges of a new Service. It returns false if each choice would cut the daemon
// off, or could let in more clients than the admin wants.
func (p *Provider) sourceRangesInForce(n networks, mons []daemon, asked settings.Namespace) ([]string, bool) {
	written := splitRanges(p.sourceRanges)
	canBeMisspelled := len(written) == 0 && asked.HasMistake()
	if !canBeMisspelled && n.sourceRangesProblem(p.namespace, p.sourceRanges, p.inRange.Prefix) == nil {
		return written, true
	}
	i := slices.IndexFunc(mons, daemon.isServed)
	if i < 0 {
		return nil, false
	}
	last := mons[i].service.Spec.LoadBalancerSourceRanges
	isMalformed := slices.ContainsFunc(written, func(text string) bool {
		prefix, err := netip.ParsePrefix(text)
		return err != nil || prefix != prefix.Masked()
	})
	return last, canBeMisspelled || isMalformed || slices.Equal(last, written)
}
