package loadbalancer

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// limits say which addresses a namespace may begin to serve. Once its daemons advertise addresses, a wrong setting or a
// failed check must not keep Rook from replacing a mon. So the last good range and source ranges stay in force, and
// each address is checked by itself.
type limits struct {
	// problem is why the settings are not written into existing Services. It can be nil.
	problem *reason.Reason
	// checkedRange is the range that Services record. While there is a problem, it is the last one that passed its
	// checks, or invalid if the mons don't show one.
	checkedRange netip.Prefix
	// sourceRanges are those in force. They must not be written if lacksSourceRanges is true.
	sourceRanges      []string
	lacksSourceRanges bool
	// isSpared returns whether the problem does not concern an address.
	isSpared func(netip.Addr) bool
	held     map[netip.Addr]string
}

// refusal returns why an address cannot be used, or nil.
func (l limits) refusal(address netip.Addr) *reason.Reason {
	switch {
	case l.problem != nil && !l.isSpared(address):
		return l.problem
	case l.held[address] != "":
		return reason.Errorf(reason.UsedByAnother, "%s already uses %s; give that Service a different address",
			l.held[address], address)
	}
	return nil
}

// written returns the range and the source ranges for the Service of a daemon at an address. Everything that is written
// into a Service passes through here, because a recorded range counts as checked from then on, and takes precedence
// over the range of another namespace.
func (l limits) written(self daemon, address netip.Addr) (recorded netip.Prefix, sourceRanges []string) {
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
	problem = cmp.Or(reason.OfSource(err), problem)
	if problem == nil && asked.ServicesInDoubt {
		problem = new(asked.Problem())
	}
	n, unread := p.readNetworks(ctx)
	l := limits{held: n.held, problem: problem, isSpared: func(netip.Addr) bool { return false }}
	if problem == nil {
		l.checkedRange = p.inRange.Prefix
		l.sourceRanges = splitRanges(p.sourceRanges)
		return l, nil
	}
	if !p.isInUse {
		l.lacksSourceRanges = true
		return l, nil
	}

	rivals, err := p.rivals(ctx)
	if err != nil {
		return limits{}, err
	}
	mons, err := p.reader(p.namespace, resolver.Cached).daemons(ctx, rook.Mon)
	if err != nil {
		return limits{}, err
	}
	// A copy of a namespace must not take a free address of the original, whose next mon needs it.
	isCopy := !slices.ContainsFunc(mons, daemon.isServed) &&
		(networks{routed: n.routed}).ownerOf(p.inRange.Prefix) != ""
	if i := slices.IndexFunc(mons, daemon.isServed); i >= 0 {
		l.checkedRange = mons[i].recorded()
	}
	sourceRanges, areKnown := p.sourceRangesInForce(n, unread == nil, mons, asked)
	l.sourceRanges = sourceRanges
	l.lacksSourceRanges = !areKnown
	l.isSpared = func(address netip.Addr) bool {
		isFree := n.ownerOf(single(address)) == "" && rivals.ownerOf(single(address)) == ""
		return areKnown && !isCopy && isFree && p.isGranted(address, mons)
	}
	return l, nil
}

// isGranted returns whether the admin has given the address to the namespace. Any user of the namespace can make a
// Deployment advertise one. If the annotation is malformed, the status of a mon's Service shows what it was.
func (p *Provider) isGranted(address netip.Addr, mons []daemon) bool {
	text := strings.TrimSpace(p.wish.text)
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

// sourceRangesInForce returns the source ranges of a new Service. It returns false if each choice would cut the daemon
// off, or could let in more clients than the admin wants.
func (p *Provider) sourceRangesInForce(
	n networks, isCurrent bool, mons []daemon, asked settings.Namespace,
) ([]string, bool) {
	written := splitRanges(p.sourceRanges)
	prefixes, malformed := resolver.ParseCIDRs(written...)
	if len(malformed) == 0 {
		// A range that is not written with its first address is reported, but its meaning is clear.
		written = splitRanges(resolver.Joined(prefixes))
	}
	canBeMisspelled := len(written) == 0 && asked.ServicesInDoubt
	canBeChecked := isCurrent || len(written) == 0
	if !canBeMisspelled && canBeChecked &&
		n.sourceRangesProblem(p.namespace, strings.Join(written, ","), p.inRange.Prefix) == nil {
		return written, true
	}
	i := slices.IndexFunc(mons, daemon.isServed)
	if i < 0 {
		return nil, false
	}
	last := mons[i].service.Spec.LoadBalancerSourceRanges
	return last, canBeMisspelled || len(malformed) > 0 || slices.Equal(last, written)
}
