package check

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// UsesMCS returns whether the selected namespace, or any if that is empty, needs an implementation of the Multi-Cluster
// Services API. Before there is a CephCluster, the annotations of the namespaces and the settings decide.
func UsesMCS(ctx context.Context, v *view.View, selected string, settings v1alpha1.ManagerSettings) (bool, error) {
	namespaces, err := Namespaces(ctx, selected, v.EnabledNamespaces)
	if err != nil {
		return true, ignoreForbidden(err)
	}
	usesLoadBalancers := len(settings.LoadBalancerCIDRs) > 0
	for _, namespace := range namespaces {
		provider, err := v.Resolver.In(ctx, namespace)
		if err != nil {
			return true, ignoreForbidden(err)
		}
		if provider.Allocator != nil {
			usesLoadBalancers = true
			continue
		}
		// The namespace of Rook's operator is enabled too, and needs no provider.
		cluster, err := v.LatestCluster(ctx, namespace)
		if err != nil {
			return true, ignoreForbidden(err)
		}
		if cluster != nil && cluster.Unsupported().Code == "" {
			return true, nil
		}
	}
	return !usesLoadBalancers, nil
}

func ignoreForbidden(err error) error {
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// onlyWithMCS returns a check that passes if no namespace needs the MCS implementation.
func onlyWithMCS(run func(context.Context, *Env) (outcome.Outcome, error)) func(
	context.Context, *Env,
) (outcome.Outcome, error) {
	return func(ctx context.Context, e *Env) (outcome.Outcome, error) {
		usesMCS, err := e.usesMCS(ctx)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if !usesMCS {
			return outcome.Pass("not needed by the provider %s", v1alpha1.ProviderLoadBalancer), nil
		}
		if !e.Before && apierrors.IsForbidden(e.SettingsErr) {
			// The settings can replace what the objects of the MCS implementation say.
			return outcome.Outcome{}, e.SettingsErr
		}
		return run(ctx, e)
	}
}

// checkRange reports annotations of the provider loadbalancer that are not followed. It needs no CephCluster.
func checkRange(ctx context.Context, e *Env) (outcome.Outcome, error) {
	namespaces, err := Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	var ranges []string
	for _, namespace := range namespaces {
		provider, err := e.View.Resolver.In(ctx, namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		if provider.Allocator != nil && apierrors.IsForbidden(e.SettingsErr) {
			return outcome.Outcome{}, e.SettingsErr
		}
		problem := provider.Problem(ctx)
		switch {
		case problem != nil && problem.Code == reason.SourceUnreadable:
			return outcome.Outcome{}, errors.New(problem.Detail)
		case problem != nil:
			//nolint:nilerr // The problem is the finding.
			return outcome.Fail("Correct this. Running daemons keep their addresses meanwhile.",
				"%s: %s", problem.Code, problem.Detail), nil
		case provider.Allocator != nil:
			ranges = append(ranges, fmt.Sprintf("%s has %s", namespace, provider.Allocator.Range().Prefix))
		}
	}
	if len(ranges) == 0 {
		return outcome.Pass("no namespace has the annotation %s", v1alpha1.CIDRAnnotation), nil
	}
	return outcome.Pass("namespace %s", strings.Join(ranges, ", ")), nil
}

// checkEncryption warns of a CephCluster whose traffic leaves the cluster in clear text. Submariner has a tunnel, but a
// LoadBalancer Service brings none.
func checkEncryption(_ context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	return encryptionOutcome(supported), nil
}

func encryptionOutcome(supported []view.Snapshot) outcome.Outcome {
	var unencrypted []string
	for _, s := range supported {
		if s.Cluster.UsesLoadBalancers && !s.Cluster.Encrypted {
			unencrypted = append(unencrypted, s.Namespace+"/"+s.Cluster.Name)
		}
	}
	if len(unencrypted) == 0 {
		return outcome.Pass("no CephCluster sends clear text through LoadBalancer Services")
	}
	return outcome.Warn(
		"Set spec.network.connections.encryption.enabled to true, unless a VPN protects the route. Rook then restarts "+
			"the daemons, and kernel clients need Linux 5.11.",
		"everybody on the route can read the data of CephCluster %s, because its traffic is not encrypted",
		strings.Join(unencrypted, ", "))
}

// checkFallback recommends fallback Services where the range of global IPs is known.
func checkFallback(ctx context.Context, e *Env) (outcome.Outcome, error) {
	m, err := e.View.Resolver.Membership(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	return fallbackOutcome(m.GlobalCIDRs, e.Settings), nil
}

// fallbackOutcome passes without the setting, because that is a choice of the admin.
func fallbackOutcome(global []netip.Prefix, settings v1alpha1.ManagerSettings) outcome.Outcome {
	allowed, _ := resolver.ParseCIDRs(settings.FallbackCIDRs...)
	if len(global) == 0 || settings.AllowClusterIP {
		return outcome.Pass("not needed without a range of global IPs")
	}
	if len(allowed) == 0 {
		finding := outcome.Pass("off: a daemon that loses its global IP cannot be reached in this cluster either")
		finding.Do = fmt.Sprintf(
			"With Submariner's Globalnet, we recommend fallback Services: set fallback.cidrs to %s "+
				"(docs/install.md).", resolver.Joined(global))
		return finding
	}
	for _, prefix := range global {
		if outer, isInside := resolver.Within(allowed, prefix.Addr()); !isInside || outer.Bits() > prefix.Bits() {
			return outcome.Warn("Set fallback.cidrs to "+resolver.Joined(global)+" (docs/install.md).",
				"--fallback-cidr is %s, which lacks global IPs of %s", resolver.Joined(allowed), prefix)
		}
	}
	return outcome.Pass("the leader serves lost addresses of %s in this cluster", resolver.Joined(allowed))
}
