package mcs

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// The active gateway and the active Globalnet controller each renew a Lease. The Gateway object is no substitute,
// because that of a dead node keeps saying that it is active and connected until another gateway takes over.
const (
	gatewayLease   = "submariner-gateway-lock"
	globalnetLease = "submariner-globalnet-lock"
)

// clockSlack is how far the user's clock may be ahead of the node's.
const clockSlack = time.Minute

// checkGateway checks that Submariner has an active gateway and, if it uses Globalnet, an active Globalnet controller.
func (p *Provider) checkGateway(ctx context.Context, in resolver.CheckInput) (outcome.Outcome, error) {
	m, err := p.ReadMembership(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	namespace := m.Submariner.Namespace
	if namespace == "" {
		return outcome.Pass("not needed, because Submariner is not installed"), nil
	}
	leases := submarinerLeases{namespace: namespace, usesGlobalnet: len(m.GlobalCIDRs) > 0}
	if leases.gateway, err = kube.Get(ctx, in.Client, namespace, gatewayLease, "Lease",
		&coordinationv1.Lease{}); err != nil {
		return outcome.Outcome{}, err
	}
	if leases.globalnet, err = kube.Get(ctx, in.Client, namespace, globalnetLease, "Lease",
		&coordinationv1.Lease{}); err != nil {
		return outcome.Outcome{}, err
	}
	return leases.outcome(in.Now), nil
}

// submarinerLeases holds the Leases of Submariner's gateway and Globalnet controller. A Lease that doesn't exist is
// nil.
type submarinerLeases struct {
	namespace          string
	gateway, globalnet *coordinationv1.Lease
	usesGlobalnet      bool
}

func (l submarinerLeases) outcome(now time.Time) outcome.Outcome {
	pods := advice.Get(l.namespace, "pods")
	if l.gateway == nil {
		return outcome.Warn(pods.After("Label a node with submariner.io/gateway=true, and check Submariner's pods"),
			"Lease %s is missing. Unless Submariner is too old to have it, no gateway has ever run", gatewayLease)
	}
	if why := lapsed(l.gateway, now); why != "" {
		return outcome.Fail(
			pods.After("Bring the gateway node back, or label another node with submariner.io/gateway=true. If the "+
				"node is up, check Submariner's pods"),
			"Submariner has no active gateway (%s), so mirroring has stopped and Rook can't create mons or OSDs", why)
	}
	if !l.usesGlobalnet {
		return outcome.Pass("Submariner's gateway is active")
	}
	const withoutGlobalnet = "so Rook can't create mons or OSDs, and peers may be unable to connect"
	checkGlobalnet := pods.After("Check the submariner-globalnet pod on the gateway node")
	if l.globalnet == nil {
		return outcome.Warn(checkGlobalnet, "Lease %s is missing. Unless Submariner is too old to have it, Globalnet "+
			"has never run, %s", globalnetLease, withoutGlobalnet)
	}
	if why := lapsed(l.globalnet, now); why != "" {
		return outcome.Fail(checkGlobalnet, "Submariner's Globalnet isn't running (%s), %s", why, withoutGlobalnet)
	}
	return outcome.Pass("Submariner's gateway and Globalnet are active")
}

// lapsed returns why nobody holds a Lease, or "" if somebody does.
func lapsed(lease *coordinationv1.Lease, now time.Time) string {
	spec := lease.Spec
	if ptr.Deref(spec.HolderIdentity, "") == "" || spec.RenewTime == nil {
		return "Lease " + lease.Name + " has no holder"
	}
	duration := time.Duration(ptr.Deref(spec.LeaseDurationSeconds, 0)) * time.Second
	if now.Sub(spec.RenewTime.Time) > duration+clockSlack {
		return fmt.Sprintf("Lease %s was last renewed at %s", lease.Name, spec.RenewTime.UTC().Format(time.RFC3339))
	}
	return ""
}
