package check

import (
	"context"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// NeededProviders returns the providers of the selected namespace, or of all if that is empty. Before there is a
// CephCluster, the settings of the namespaces and of the manager decide. The last provider is the default.
func (e *Env) NeededProviders(ctx context.Context) (*resolver.Resolver, error) {
	all := e.Resolver.Registered()
	byDefault := all[len(all)-1].Name
	needed := sets.New(e.Provider)
	if e.Provider == "" {
		var err error
		if needed, err = e.usedProviders(ctx, byDefault); err != nil {
			return e.Resolver, kube.IgnoreForbidden(err)
		}
	}
	if needed.Len() == 0 {
		needed.Insert(byDefault)
	}
	isUnused := func(r resolver.Registration) bool { return !needed.Has(r.Name) }
	return resolver.New(slices.DeleteFunc(slices.Clone(all), isUnused)...), nil
}

func (e *Env) usedProviders(ctx context.Context, byDefault string) (sets.Set[string], error) {
	used := sets.New[string]()
	for _, provider := range e.Resolver.Registered() {
		if provider.IsConfigured {
			used.Insert(provider.Name)
		}
	}
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return nil, err
	}
	for _, namespace := range namespaces {
		provider, err := e.Resolver.For(ctx, namespace)
		if err != nil {
			return nil, err
		}
		cluster, err := e.View.With(provider).LatestCluster(ctx, namespace)
		if err != nil {
			return nil, err
		}
		// The namespace of Rook's operator is enabled too, and needs no provider. A CephCluster that isn't supported
		// yet does need one, because the admin runs the checks to prepare it.
		hasDaemons := cluster != nil && !cluster.External && !cluster.IsOnHostNetwork()
		// If only another provider is set up, the namespace lacks the setting for that one, and not the default one.
		isUndecided := provider.Properties().LacksExportKind && len(e.Settings.RangeCIDRs) > 0
		if hasDaemons && cluster.NativeMultiCluster {
			// Only the default provider can take over Rook's ServiceExports.
			used.Insert(byDefault)
		}
		name := provider.Properties().Name
		needsProvider := hasDaemons || name != byDefault
		if needsProvider && !isUndecided {
			used.Insert(name)
		}
	}
	return used, nil
}

// ofProviders returns the checks of all providers. Those that always run come last, and the others pass if no
// namespace needs their provider.
func ofProviders(providers *resolver.Resolver) []Check {
	var ifNeeded, always []Check
	for _, provider := range providers.Registered() {
		for _, check := range provider.Checks {
			run := func(ctx context.Context, e *Env) (outcome.Outcome, error) {
				if check.Always {
					return e.runAlways(ctx, check)
				}
				return e.runIfNeeded(ctx, provider.Name, check)
			}
			if check.Always {
				always = append(always, Check{check.Name, check.Before, run})
			} else {
				ifNeeded = append(ifNeeded, Check{check.Name, check.Before, run})
			}
		}
	}
	return append(ifNeeded, always...)
}

func (e *Env) runAlways(ctx context.Context, check resolver.Check) (outcome.Outcome, error) {
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if err != nil {
		return outcome.Outcome{}, err
	}
	return check.Run(ctx, e.checkInput(namespaces))
}

func (e *Env) runIfNeeded(ctx context.Context, provider string, check resolver.Check) (outcome.Outcome, error) {
	needed, err := e.NeededProviders(ctx)
	if err != nil {
		return outcome.Outcome{}, err
	}
	if !slices.Contains(needed.Names(), provider) {
		return outcome.Pass("not needed with the %s provider", strings.Join(needed.Names(), ", ")), nil
	}
	if !e.Before && apierrors.IsForbidden(e.SettingsErr) {
		// The settings can replace what the objects of the provider say.
		return outcome.Outcome{}, e.SettingsErr
	}
	namespaces, err := cluster.Namespaces(ctx, e.Namespace, e.View.EnabledNamespaces)
	if kube.IgnoreForbidden(err) != nil {
		return outcome.Outcome{}, err
	}
	return check.Run(ctx, e.checkInput(namespaces))
}

func (e *Env) checkInput(namespaces []string) resolver.CheckInput {
	in := resolver.CheckInput{
		Client: e.Client, Providers: e.Resolver, Namespaces: namespaces, SettingsErr: e.SettingsErr,
		Installer: e.Installer, Namespace: append(namespaces, metav1.NamespaceDefault)[0], Now: e.Now,
	}
	if e.Version != nil {
		in.KubernetesMinor, _ = strconv.Atoi(strings.TrimRight(e.Version.Minor, "+"))
	}
	return in
}
