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

// OperatorOptions limits the cache of the Deployments and the settings of Rook's operators. It has those of all
// namespaces, because the settings of an operator also apply if the installation doesn't name its namespace.
func OperatorOptions() cache.Options {
	options := configMaps(cache.ByObject{Field: named(rook.OperatorConfigName), Transform: trim(rook.TrimSettings)})
	options.ByObject[&appsv1.Deployment{}] = cache.ByObject{
		Label:     labels.SelectorFromSet(labels.Set{rook.OperatorLabel: rook.OperatorLabelValue}),
		Transform: trim(rook.TrimOperator),
	}
	return options
}

// OverrideOptions limits the cache of the ConfigMaps with which people change the configuration of Ceph.
func OverrideOptions(namespaces []string) cache.Options {
	return configMaps(cache.ByObject{
		Namespaces: in(namespaces), Field: named(rook.OverrideName), Transform: trim(rook.TrimSettings),
	})
}

// PeerTokenOptions limits the cache of the ConfigMaps with the records of peer tokens.
func PeerTokenOptions(namespaces []string) cache.Options {
	return configMaps(cache.ByObject{
		Namespaces: in(namespaces), Field: named(v1alpha1.PeerTokensName), Transform: trim(peertoken.Trim),
	})
}

// PreparedOptions limits the cache of the results of Rook's prepare Jobs. It is a separate cache, because the other one
// selects ConfigMaps by another selector.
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
