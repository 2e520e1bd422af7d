package manager

import (
	"context"
	"fmt"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/iprange"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs"
	"github.com/rook-clusterset/rook-clusterset/resolver/mcs/fallback"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// RegisterFunc creates a provider of global IPs. It must not call the clients, which may not be usable yet.
type RegisterFunc func(v1alpha1.ManagerSettings, resolver.Clients) resolver.Registration

// Providers returns the providers in the order in which they are offered a namespace. This file is the only place that
// names an implementation.
func Providers() []RegisterFunc {
	return []RegisterFunc{
		iprange.Register,
		mcs.Register,
	}
}

const defaultSubmarinerNamespace = mcs.DefaultSubmarinerNamespace

// NewResolver returns the Resolver of a manager with these settings.
func NewResolver(providers []RegisterFunc, s v1alpha1.ManagerSettings, clients resolver.Clients) *resolver.Resolver {
	var registered []resolver.Registration
	for _, register := range providers {
		registered = append(registered, register(s, clients))
	}
	return resolver.New(registered...)
}

// addFallback adds the cache and the controller of the fallback Services of the provider mcs, if they are enabled.
func (o *Options) addFallback(ctx context.Context, r replica, leader ctrl.Manager, reach *status.Reach) error {
	ranges, _ := resolver.ParseCIDRs(o.settings.FallbackCIDRs...)
	if len(ranges) == 0 {
		return nil
	}
	inRanges, err := addCache(ctx, r.mgr, fallback.CacheOptions(ranges))
	if err != nil {
		return err
	}
	fallbacks := &fallback.Reconciler{
		View: r.view, Store: r.store, Writer: services.Writer{Client: r.mgr.GetClient(), Live: r.mgr.GetAPIReader()},
		Ranges: ranges, Unreachable: reach.Unreachable, Now: time.Now,
		Kinds: kube.Reader{Objects: r.mgr.GetCache(), Installed: r.installed},
	}
	if err := fallbacks.Setup(leader, inRanges); err != nil {
		return fmt.Errorf("add the controller of fallback Services: %w", err)
	}
	return nil
}

// addServedCache adds the cache of LoadBalancer Services that resolver.Clients.Served reads from. It returns nil if the
// range provider is disabled.
func (o *Options) addServedCache(ctx context.Context, r replica) (client.Reader, error) {
	if len(o.settings.RangeCIDRs) == 0 {
		return nil, nil
	}
	return addCache(ctx, r.mgr, iprange.ServedOptions())
}

// addInternalCache adds the cache that resolver.Clients.Internal reads from.
func (o *Options) addInternalCache(ctx context.Context, r replica) (client.Reader, error) {
	return addCache(ctx, r.mgr, mcs.InternalOptions(o.settings.RookNamespaces))
}
