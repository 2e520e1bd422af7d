package iprange

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// addressFor chooses a daemon's address, or returns why it can't have one. others are the daemons that share its block.
// The first rule that applies wins:
//
//  1. The daemon keeps the address that it advertises.
//  2. It keeps the address that its Service requests, unless another daemon takes precedence or another Service has
//     that address.
//  3. It takes the lowest free address in its block. That way the mons keep reusing the same few addresses, and an old
//     peer token still points to live mons.
func (r layout) addressFor(self daemon, others []daemon, l limits) (netip.Addr, *reason.Reason) {
	if r.isFor(self.Daemon, self.advertised) {
		for _, other := range others {
			if other.advertised == self.advertised && self.requested() != self.advertised {
				return netip.Addr{}, reason.Errorf(reason.UsedByAnother,
					"%s also advertises %s", other.Daemon, self.advertised)
			}
		}
		if refusal := l.refusal(self.advertised); refusal != nil && self.requested() != self.advertised {
			return netip.Addr{}, refusal
		}
		return self.advertised, nil
	}
	if own := self.requested(); r.isFor(self.Daemon, own) {
		takesPrecedence := func(other daemon) bool {
			isRival := other.requested() == own && !other.isGone
			isOnlySelfServed := self.isServed() && !other.isServed()
			rivalWins := isRival && !isOnlySelfServed
			return other.advertised == own || rivalWins
		}
		if isHeld := !self.isServed() && l.heldBy[own] != ""; !isHeld && !slices.ContainsFunc(others, takesPrecedence) {
			return own, nil
		}
	}
	var refusal *reason.Reason
	first, end := block(self.Daemon)
	for offset := first; offset < end; offset++ {
		address, isInside := r.at(offset)
		isTaken := slices.ContainsFunc(others, func(other daemon) bool {
			// A removed mon only gives up its address to a mon that exists. Otherwise two removed mons whose Services
			// Rook has left behind would take it from each other forever.
			yields := other.isGone && !self.isGone
			isRequested := other.requested() == address && !yields
			// +guard=advertised-address-is-taken
			return other.advertised == address || isRequested
		})
		if !isInside || isTaken {
			continue
		}
		if refusal = l.refusal(address); refusal == nil {
			return address, nil
		}
	}
	if refusal != nil {
		return netip.Addr{}, refusal
	}
	if l.problem != nil {
		return netip.Addr{}, l.problem
	}
	return netip.Addr{}, r.full(self.Daemon)
}

// full returns the reason to report when the daemon's block has no free address.
func (r layout) full(d rook.Daemon) *reason.Reason {
	switch d.Type {
	case rook.Mon:
		return reason.Errorf(reason.RangeFull,
			"all %d addresses for mons in %s are taken; remove the Deployments and Services of mons that Rook "+
				"no longer uses",
			monAddresses, r.Prefix)
	case rook.OSD:
		wider := netip.PrefixFrom(r.origin, r.origin.BitLen()-bitsFor(d)).Masked()
		return reason.Errorf(reason.RangeFull,
			"%s only has addresses for OSDs 0 to %d; widen the %s annotation on namespace %s to %s, and route that "+
				"range",
			r.Prefix, r.OSDs()-1, v1alpha1.CIDRAnnotation, d.Namespace, wider)
	case rook.MDS, rook.Mgr:
	}
	return reason.Errorf(reason.RangeFull,
		"all %d addresses for mgrs and MDS daemons in %s are taken; a removed daemon's address is freed after "+
			"the grace period",
		sharedAddresses, r.Prefix)
}

// step lists the writes to make for one daemon's Service, in order. It is empty if nothing has to change.
type step struct {
	// remove lists the Services that are in the way.
	remove []*corev1.Service
	// repair reverts changes that another client has made, or is nil.
	repair *services.Repair
	apply  *corev1.Service
	// serve is the Service whose status the leader has to write the address into.
	serve *corev1.Service
}

func (s step) isEmpty() bool {
	return len(s.remove) == 0 && s.repair == nil && s.apply == nil && s.serve == nil
}

// plan returns the next step towards the Service that a daemon should have. After choosing the address, it does one of
// the following:
//
//   - If there is no Service, it creates one, after deleting any Service of ours that has to give up the address.
//   - If the Service isn't ours or is being deleted, it leaves it alone.
//   - If the Service has the wrong address or type, it deletes it, unless the daemon advertises that address.
//   - If another client has changed the Service, it repairs it.
//   - Otherwise it updates the Service if necessary and, in routed mode, writes its status.
func (p *Provider) plan(self daemon, others []daemon, cluster inventory.Cluster, l limits) (step, *reason.Reason) {
	address, refusal := p.layout.addressFor(self, others, l)
	if refusal != nil {
		return step{}, refusal
	}
	recorded, sourceRanges := l.valuesToWrite(self, address)
	wanted := services.NewBalancer(self.Daemon, cluster, p.balancer(address, recorded, sourceRanges))
	existing := self.service
	switch {
	case existing == nil:
		s := step{apply: wanted}
		for _, other := range others {
			// The other daemon may have been given this address before this daemon's Deployment was restored.
			yields := other.isGone || self.advertised == address
			if yields && other.requested() == address && v1alpha1.IsManaged(other.service.Labels) {
				s.remove = append(s.remove, other.service)
			}
		}
		if inventory.IsRouted(wanted) {
			s.serve = wanted
		}
		return s, nil
	case existing.DeletionTimestamp != nil, !v1alpha1.IsManaged(existing.Labels):
		return step{}, nil
	case self.requested() != address && self.advertised.IsValid() && self.requested() == self.advertised:
		// The address is outside the range, which Lookup reports. Keep the Service anyway, because deleting it would
		// cut the daemon off.
		return step{}, nil
	case self.requested() != address, existing.Spec.Type != corev1.ServiceTypeLoadBalancer:
		// The deletion triggers another reconcile, which recreates the Service.
		return step{remove: []*corev1.Service{existing}}, nil
	}
	services.KeepPorts(wanted, existing)
	isRefused := l.refusal(address) != nil
	if isRefused && !inventory.Serves(existing, address) {
		return step{}, nil
	}
	if repair := services.PlanRepair(existing, wanted); repair != nil {
		// The repair triggers another reconcile, which does the rest.
		return step{repair: repair}, nil
	}
	var s step
	switch {
	case !ptr.Equal(existing.Spec.LoadBalancerClass, wanted.Spec.LoadBalancerClass):
		// The class is immutable, and recreating the Service would interrupt the daemon.
	case !inventory.IsRouted(existing) && !self.isServed() && !isRefused:
		// The load balancer hasn't assigned the address, and the caches don't show whether another client has changed
		// the annotation that requests it, so write the Service again. If the settings have a problem, this writes the
		// same values that a new Service would get.
		s.apply = wanted
	case l.problem == nil && services.NeedsUpdate(existing, wanted, cluster.Settings):
		s.apply = wanted
	}
	hasSourceRanges := s.apply != nil || slices.Equal(existing.Spec.LoadBalancerSourceRanges, sourceRanges)
	if inventory.IsRouted(existing) && !self.isServed() && hasSourceRanges && !isRefused {
		s.serve = existing
	}
	return s, nil //nolint:nilerr // Lookup reports the refusal.
}

// balancer returns the settings for a Service that requests the given address.
func (p *Provider) balancer(address netip.Addr, recorded netip.Prefix, sourceRanges []string) services.Balancer {
	b := services.Balancer{
		App: inventory.ExportApp, Address: address, Class: v1alpha1.RoutedClass,
		Annotations: map[string]string{}, SourceRanges: sourceRanges,
	}
	if delegated := p.options.Delegated; delegated != nil {
		b.Class = delegated.Class
		b.IsLocal = delegated.IsLocal
		b.SetsLoadBalancerIP = true
		for key, value := range delegated.Annotations {
			b.Annotations[key] = strings.ReplaceAll(value, v1alpha1.AddressPlaceholder, address.String())
			if b.Annotations[key] != value {
				// MetalLB rejects a Service that has both the annotation and spec.loadBalancerIP.
				b.SetsLoadBalancerIP = false
			}
		}
	}
	b.Annotations[v1alpha1.CIDRAnnotation] = recorded.String()
	return b
}
