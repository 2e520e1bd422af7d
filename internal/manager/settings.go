package manager

import (
	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Settings returns the settings in the args of the installed manager.
func Settings(installed *appsv1.Deployment) (settings resolver.Options, ipv6 bool) {
	var o Options
	flags := pflag.NewFlagSet("manager", pflag.ContinueOnError)
	o.AddFlags(flags)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	for i := range installed.Spec.Template.Spec.Containers {
		if err := flags.Parse(installed.Spec.Template.Spec.Containers[i].Args); err != nil {
			return resolver.Options{}, false
		}
	}
	if err := o.complete(); err != nil {
		return resolver.Options{}, false
	}
	return o.resolver, o.expectsIPv6()
}

// InstalledImage returns the image that runs in the cluster, or that of this release.
func InstalledImage(manager *appsv1.Deployment, version string) string {
	for i := range manager.Spec.Template.Spec.Containers {
		return manager.Spec.Template.Spec.Containers[i].Image
	}
	return "ghcr.io/rook-clusterset/rook-clusterset:" + version
}
