package loadbalancer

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

// wish is the range that the admin asks for with the annotation of a namespace.
type wish struct {
	namespace string
	// text is empty if there is no annotation, and prefix is invalid if the text is no range of the right size.
	text   string
	prefix netip.Prefix
	// invalid is why the range cannot be used, or nil.
	invalid *reason.Reason
}

// readWish reads the value of v1alpha1.CIDRAnnotation, given the ranges that the manager allows.
func readWish(namespace, text string, allowed []netip.Prefix) wish {
	w := wish{namespace: namespace, text: text}
	if text == "" {
		return w
	}
	invalid := func(format string, args ...any) wish {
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
		return invalid("the installation doesn't allow any range, so set the Helm value loadBalancer.cidrs, or " +
			"add the load-balancer kustomize component")
	case !slices.ContainsFunc(allowed, func(outer netip.Prefix) bool { return covers(outer, prefix) }):
		return invalid("this is outside the allowed ranges (%s)", resolver.Joined(allowed))
	}
	return w
}

// String returns the annotation as messages name it.
func (w wish) String() string {
	if w.text == "" {
		return fmt.Sprintf("namespace %s has no annotation %s", w.namespace, v1alpha1.CIDRAnnotation)
	}
	return fmt.Sprintf("annotation %s of namespace %s is %q",
		v1alpha1.CIDRAnnotation, w.namespace, reason.Shorten(w.text, 64))
}

// choice is the provider and the range that a namespace uses.
type choice struct {
	// isChosen is false if the namespace uses the default provider.
	isChosen bool
	// isInUse is true if a daemon advertises an address of the range.
	isInUse bool
	// inRange has no prefix if the annotation is invalid and no daemon has an address yet.
	inRange layout
	// problem is why the annotation is not followed, or nil.
	problem *reason.Reason
}

// choose returns the provider and the range of a namespace. The addresses that daemons advertise come before the
// annotation, because a change of the annotation must not cut them off.
func choose(w wish, allowed []netip.Prefix, daemons []daemon) choice {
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
		// A mon whose Service was lost can also advertise an unknown address, which is its old ClusterIP.
		if d.isDeployed && d.advertised.IsValid() && (d.hasOtherExport || !hasServices) {
			return choice{problem: reason.Errorf(reason.RangeInvalid,
				"%s, but %s advertises %s from another provider. Remove the annotation, or roll back to "+
					"ClusterIPs first",
				w, d.Daemon, d.advertised)}
		}
	}
	if w.invalid != nil {
		return choice{isChosen: true, problem: w.invalid}
	}
	for _, d := range daemons {
		// The range has grown. A daemon can be about to advertise the address of its Service.
		if origin, fits := originOf(d.Daemon, d.requested()); fits && w.hasGrownFrom(d) && w.prefix.Contains(origin) {
			return choice{isChosen: true, inRange: layout{Prefix: w.prefix, origin: origin}}
		}
	}
	return choice{isChosen: true, inRange: layout{Prefix: w.prefix, origin: w.prefix.Addr()}}
}

// hasGrownFrom returns whether the range is that of the daemon's Service, or a wider one.
func (w wish) hasGrownFrom(d daemon) bool {
	return d.recorded().IsValid() && covers(w.prefix, d.recorded())
}

// usesProvider returns whether the daemon advertises an address that this provider gave it.
func (d daemon) usesProvider(w wish, allowed []netip.Prefix) bool {
	if _, fits := originOf(d.Daemon, d.advertised); !fits {
		return false
	}
	_, isAllowed := resolver.Within(allowed, d.advertised)
	hasLostService := !d.hasOtherExport && (isAllowed || w.prefix.Contains(d.advertised))
	return d.requested() == d.advertised || hasLostService
}

// keepRange returns the range of a namespace whose users advertise addresses of this provider.
func keepRange(w wish, users, daemons []daemon) choice {
	// The address of a mon is the hardest to change.
	first := users[max(0, slices.IndexFunc(users, isMon))]
	origin, _ := originOf(first.Daemon, first.advertised)
	needed := netip.PrefixFrom(origin, origin.BitLen()-minHostBits)
	for _, d := range users {
		if other, _ := originOf(d.Daemon, d.advertised); other == origin {
			needed = widened(needed, d.advertised)
		}
	}
	if covers(w.prefix, needed) {
		return choice{isChosen: true, inRange: layout{Prefix: w.prefix, origin: origin}, problem: w.invalid}
	}
	for _, d := range daemons {
		if covers(d.recorded(), needed) {
			needed = d.recorded()
		}
	}
	return choice{
		isChosen: true, inRange: layout{Prefix: needed, origin: origin},
		problem: reason.Errorf(reason.RangeInvalid,
			"%s, but daemons advertise addresses in %s. They keep these addresses, but new daemons may have to "+
				"wait. To restore the annotation: %s",
			w, needed, advice.AnnotateNamespace(w.namespace, v1alpha1.CIDRAnnotation, needed)),
	}
}

// isSettledBy returns whether the mons are enough for the choice. That is the usual case, and it keeps the cost of a
// choice independent of the number of OSDs.
func isSettledBy(w wish, c choice, mons []daemon) bool {
	withService := slices.DeleteFunc(slices.Clone(mons), func(d daemon) bool { return d.service == nil })
	if len(withService) == 0 {
		return !c.isChosen
	}
	return !slices.ContainsFunc(withService, func(d daemon) bool { return !w.hasGrownFrom(d) })
}

func isMon(d daemon) bool { return d.Type == rook.Mon }
