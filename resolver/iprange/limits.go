package iprange

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// limits says which addresses a namespace may start to serve, and with which settings.
//
// Once daemons advertise addresses from the range, a wrong setting or a failed check must not prevent Rook from
// replacing a mon. So instead of refusing everything, we keep the last good range and source ranges in effect, and
// check each address individually.
type limits struct {
	// problem explains why the settings must not be written to existing Services, or is nil.
	problem *reason.Reason
	// checkedRange is the range to record in Services. While there is a problem, it is the last range that passed the
	// checks, or the zero value if the mons' Services don't record one.
	checkedRange netip.Prefix
	// sourceRanges are the source ranges in effect. They must not be written if lacksSourceRanges is true.
	sourceRanges      []string
	lacksSourceRanges bool
	// isUnaffected returns whether an address can be used in spite of the problem.
	isUnaffected func(netip.Addr) bool
	heldBy       map[netip.Addr]string
}

// refusal returns why an address can't be used, or nil if it can.
func (l limits) refusal(address netip.Addr) *reason.Reason {
	switch {
	case l.problem != nil && !l.isUnaffected(address):
		return l.problem
	case l.heldBy[address] != "":
		return reason.Errorf(reason.UsedByAnother, "%s already uses %s; give that Service a different address",
			l.heldBy[address], address)
	}
	return nil
}

// valuesToWrite returns the range and the source ranges to write to the Service of a daemon at the given address. Every
// write of a Service must get them from here, because a recorded range is trusted from then on, and takes precedence
// over the range of another namespace.
func (l limits) valuesToWrite(self daemon, address netip.Addr) (recorded netip.Prefix, sourceRanges []string) {
	switch {
	case l.problem != nil && self.recorded().Contains(address):
		recorded = self.recorded()
	case l.checkedRange.Contains(address):
		recorded = l.checkedRange
	default:
		recorded = single(address)
	}
	if l.lacksSourceRanges && self.service != nil {
		return recorded, self.service.Spec.LoadBalancerSourceRanges
	}
	return recorded, l.sourceRanges
}

func (p *Provider) limits(ctx context.Context, asked settings.Namespace) (limits, error) {
	problem, err := p.Problem(ctx)
	if err != nil && !p.isInUse {
		return limits{}, err
	}
	if unreadable := reason.OfSource(err); unreadable != nil {
		problem = unreadable
	}
	if problem == nil && asked.ServicesInDoubt {
		problem = new(asked.Problem())
	}
	n, unread := p.readNetworks(ctx)
	l := limits{heldBy: n.heldBy, problem: problem, isUnaffected: func(netip.Addr) bool { return false }}
	if problem == nil {
		l.checkedRange = p.layout.Prefix
		l.sourceRanges = splitRanges(p.sourceRanges)
		return l, nil
	}
	if !p.isInUse {
		l.lacksSourceRanges = true
		return l, nil
	}

	otherNamespaces, err := p.otherNamespaces(ctx)
	if err != nil {
		return limits{}, err
	}
	mons, err := p.reader(p.namespace, resolver.Cached).daemons(ctx, rook.Mon)
	if err != nil {
		return limits{}, err
	}
	// If this namespace is a copy of another one, it must not take a free address from the original, whose next mon
	// will need it.
	isCopy := !slices.ContainsFunc(mons, daemon.isServed) &&
		(networks{routed: n.routed}).ownerOf(p.layout.Prefix) != ""
	if i := slices.IndexFunc(mons, daemon.isServed); i >= 0 {
		l.checkedRange = mons[i].recorded()
	}
	sourceRanges, areKnown := p.sourceRangesInForce(n, unread == nil, mons, asked)
	l.sourceRanges = sourceRanges
	l.lacksSourceRanges = !areKnown
	l.isUnaffected = func(address netip.Addr) bool {
		isFree := n.ownerOf(single(address)) == "" && otherNamespaces.ownerOf(single(address)) == ""
		return areKnown && !isCopy && isFree && p.isGranted(address, mons)
	}
	return l, nil
}

// isGranted returns whether the admin has given the address to the namespace. A Deployment that advertises it proves
// nothing, because any user of the namespace can create one. If the annotation is malformed, the status of a mon's
// Service shows which range it used to name.
func (p *Provider) isGranted(address netip.Addr, mons []daemon) bool {
	text := strings.TrimSpace(p.wantedRange.text)
	if _, isAllowed := resolver.Within(p.options.Allowed, address); !isAllowed || text == "" {
		return false
	}
	if prefix, err := netip.ParsePrefix(text); err == nil {
		return prefix.Contains(address)
	}
	smallest := netip.PrefixFrom(address, address.BitLen()-minHostBits)
	return slices.ContainsFunc(mons,
		func(mon daemon) bool { return mon.isServed() && smallest.Contains(mon.requested()) })
}

// sourceRangesInForce returns the source ranges for a new Service while the settings have a problem. It returns false
// if every option would either cut the daemon off or risk admitting more clients than the admin intends.
func (p *Provider) sourceRangesInForce(
	n networks, isCurrent bool, mons []daemon, asked settings.Namespace,
) ([]string, bool) {
	written := splitRanges(p.sourceRanges)
	prefixes, malformed := resolver.ParseCIDRs(written...)
	if len(malformed) == 0 {
		// A range with host bits set is reported as a problem, but it is clear what it means.
		written = splitRanges(resolver.Joined(prefixes))
	}
	canBeMisspelled := len(written) == 0 && asked.ServicesInDoubt
	canBeChecked := isCurrent || len(written) == 0
	if !canBeMisspelled && canBeChecked &&
		n.sourceRangesProblem(p.namespace, strings.Join(written, ","), p.layout.Prefix) == nil {
		return written, true
	}
	i := slices.IndexFunc(mons, daemon.isServed)
	if i < 0 {
		return nil, false
	}
	last := mons[i].service.Spec.LoadBalancerSourceRanges
	return last, canBeMisspelled || len(malformed) > 0 || slices.Equal(last, written)
}
