package iprange

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// wantedRange is the range that the admin has requested in the namespace's annotation.
type wantedRange struct {
	namespace string
	// text is the annotation's value, or empty if there is none. prefix is the zero value unless text is a well-formed
	// range that is large enough.
	text   string
	prefix netip.Prefix
	// invalid explains why the range can't be used, or is nil.
	invalid *reason.Reason
}

// readWantedRange parses the value of v1alpha1.CIDRAnnotation, and checks it against the ranges that the installation
// allows.
func readWantedRange(namespace, text string, allowed []netip.Prefix) wantedRange {
	w := wantedRange{namespace: namespace, text: text}
	if text == "" {
		return w
	}
	invalid := func(format string, args ...any) wantedRange {
		w.invalid = reason.Errorf(reason.RangeInvalid, "%s: %s", w, fmt.Sprintf(format, args...))
		return w
	}
	prefix, err := netip.ParsePrefix(text)
	switch {
	case err != nil, prefix.Addr().Is4In6():
		return invalid("specify a single range, such as 10.200.1.0/24")
	case prefix != prefix.Masked():
		return invalid("use the range's network address, %s", prefix.Masked())
	case hostBits(prefix) < minHostBits:
		return invalid("use a range of at least %d addresses (/%d)", 1<<minHostBits, prefix.Addr().BitLen()-minHostBits)
	}
	w.prefix = prefix
	switch {
	case len(allowed) == 0:
		return invalid("the installation doesn't allow any range, so set the Helm value range.cidrs")
	case !slices.ContainsFunc(allowed, func(outer netip.Prefix) bool { return covers(outer, prefix) }):
		return invalid("this is outside the allowed ranges (%s)", resolver.Joined(allowed))
	}
	return w
}

// String describes the annotation for use in messages.
func (w wantedRange) String() string {
	if w.text == "" {
		return fmt.Sprintf("namespace %s has no annotation %s", w.namespace, v1alpha1.CIDRAnnotation)
	}
	return fmt.Sprintf("annotation %s of namespace %s is %q",
		v1alpha1.CIDRAnnotation, w.namespace, reason.Shorten(w.text, 64))
}

// choice says whether a namespace uses this provider, and with which range.
type choice struct {
	// isChosen is false if the namespace uses the default provider.
	isChosen bool
	// isInUse is true if a daemon advertises an address in the range.
	isInUse bool
	// layout is the range in effect. Its Prefix is the zero value if the annotation is invalid and no daemon has an
	// address yet.
	layout layout
	// problem explains why the annotation can't be applied, or is nil.
	problem *reason.Reason
}

// choose decides whether a namespace uses this provider, and with which range. The addresses that daemons already
// advertise take precedence over the annotation, because editing the annotation must not cut them off. The first rule
// that applies wins:
//
//  1. If a daemon advertises an address from this provider, the namespace keeps the provider (keepRange).
//  2. If there is no annotation, the namespace uses the default provider.
//  3. If a daemon advertises an address from another provider, the annotation is ignored and reported.
//  4. Otherwise the namespace uses this provider with the range in the annotation, provided that it is valid.
func choose(w wantedRange, allowed []netip.Prefix, daemons []daemon) choice {
	var users []daemon
	for _, d := range daemons {
		if d.usesProvider(w, allowed) {
			users = append(users, d)
		}
	}
	if len(users) > 0 {
		c := keepRange(w, users, daemons)
		c.isInUse = true
		return c
	}
	if w.text == "" {
		return choice{}
	}
	hasServices := slices.ContainsFunc(daemons, func(d daemon) bool { return d.service != nil })
	for _, d := range daemons {
		// An unknown address doesn't always come from another provider. It may be the old ClusterIP of a mon whose
		// Service was deleted.
		isFromOtherProvider := d.hasOtherExport || !hasServices
		if d.isDeployed && d.advertised.IsValid() && isFromOtherProvider {
			return choice{problem: reason.Errorf(reason.RangeInvalid,
				"%s, but %s advertises %s from another provider. Set the annotation to an empty string, or "+
					"roll back to ClusterIPs first",
				w, d.Daemon, d.advertised)}
		}
	}
	if w.invalid != nil {
		return choice{isChosen: true, problem: w.invalid}
	}
	for _, d := range daemons {
		// The range may have grown. Keep the origin, because a daemon may be about to advertise the address of its
		// existing Service.
		if origin, fits := originOf(d.Daemon, d.requested()); fits && w.hasGrownFrom(d) && w.prefix.Contains(origin) {
			return choice{isChosen: true, layout: layout{Prefix: w.prefix, origin: origin}}
		}
	}
	return choice{isChosen: true, layout: layout{Prefix: w.prefix, origin: w.prefix.Addr()}}
}

// hasGrownFrom returns whether the wanted range equals or contains the one recorded in the daemon's Service.
func (w wantedRange) hasGrownFrom(d daemon) bool {
	return d.recorded().IsValid() && covers(w.prefix, d.recorded())
}

// usesProvider returns whether the daemon advertises an address that it got from this provider.
func (d daemon) usesProvider(w wantedRange, allowed []netip.Prefix) bool {
	if _, fits := originOf(d.Daemon, d.advertised); !fits {
		return false
	}
	_, isAllowed := resolver.Within(allowed, d.advertised)
	isInKnownRange := isAllowed || w.prefix.Contains(d.advertised)
	hasLostService := !d.hasOtherExport && isInKnownRange
	return d.requested() == d.advertised || hasLostService
}

// keepRange returns the choice for a namespace in which some daemons, the users, advertise addresses from this
// provider. It follows the annotation if that covers their addresses. Otherwise it keeps a range that does, and reports
// the annotation as a problem.
func keepRange(w wantedRange, users, daemons []daemon) choice {
	// Take the origin from a mon if possible, because a mon's address is the hardest to change.
	first := users[max(0, slices.IndexFunc(users, isMon))]
	origin, _ := originOf(first.Daemon, first.advertised)
	needed := netip.PrefixFrom(origin, origin.BitLen()-minHostBits)
	for _, d := range users {
		if other, _ := originOf(d.Daemon, d.advertised); other == origin {
			needed = widened(needed, d.advertised)
		}
	}
	if covers(w.prefix, needed) {
		return choice{isChosen: true, layout: layout{Prefix: w.prefix, origin: origin}, problem: w.invalid}
	}
	for _, d := range daemons {
		if covers(d.recorded(), needed) {
			needed = d.recorded()
		}
	}
	problem := reason.Errorf(reason.RangeInvalid,
		"%s, but daemons advertise addresses in %s. They keep these addresses, but new daemons may have to wait",
		w, needed)
	problem.Command = advice.AnnotateNamespace(w.namespace, v1alpha1.CIDRAnnotation, needed)
	return choice{isChosen: true, layout: layout{Prefix: needed, origin: origin}, problem: problem}
}

// monsSuffice returns whether the choice can be made from the mons alone. That is usually the case, and it keeps the
// cost of choosing independent of the number of OSDs.
func monsSuffice(w wantedRange, c choice, mons []daemon) bool {
	withService := slices.DeleteFunc(slices.Clone(mons), func(d daemon) bool { return d.service == nil })
	if len(withService) == 0 {
		return !c.isChosen
	}
	return !slices.ContainsFunc(withService, func(d daemon) bool { return !w.hasGrownFrom(d) })
}

func isMon(d daemon) bool { return d.Type == rook.Mon }
