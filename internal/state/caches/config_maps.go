package caches

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
)

// OperatorOptions configures the cache for the Deployments and ConfigMaps of Rook's operators. It covers all
// namespaces, because an operator's settings apply even if the installation doesn't name the operator's namespace.
func OperatorOptions() cache.Options {
	options := configMaps(cache.ByObject{Field: named(rook.OperatorConfigName), Transform: trim(rook.TrimSettings)})
	options.ByObject[&appsv1.Deployment{}] = cache.ByObject{
		Label:     labels.SelectorFromSet(labels.Set{rook.OperatorLabel: rook.OperatorLabelValue}),
		Transform: trim(rook.TrimOperator),
	}
	return options
}

// OverrideOptions configures the cache for the rook-config-override ConfigMaps, in which admins change Ceph's
// configuration.
func OverrideOptions(namespaces []string) cache.Options {
	return configMaps(cache.ByObject{
		Namespaces: in(namespaces), Field: named(rook.OverrideName), Transform: trim(rook.TrimSettings),
	})
}

// PeerTokenOptions configures the cache for the ConfigMaps that hold the records of peer tokens.
func PeerTokenOptions(namespaces []string) cache.Options {
	return configMaps(cache.ByObject{
		Namespaces: in(namespaces), Field: named(v1alpha1.PeerTokensName), Transform: trim(peertoken.Trim),
	})
}

// PreparedOptions configures the cache for the ConfigMaps in which Rook's OSD prepare Jobs report their results. They
// need their own cache, because a cache can only have one selector for ConfigMaps.
func PreparedOptions(namespaces []string) cache.Options {
	return configMaps(cache.ByObject{
		Namespaces: in(namespaces),
		Label: labels.SelectorFromSet(
			labels.Set{rook.AppLabel: rook.OSDApp, rook.PrepareStatusLabel: rook.PrepareStatusValue}),
		Transform: trim(rook.TrimPrepared),
	})
}

func configMaps(selected cache.ByObject) cache.Options {
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 kube.NewInformer,
		ByObject:                    map[client.Object]cache.ByObject{&corev1.ConfigMap{}: selected},
	}
}
