package caches

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/peertoken"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// OperatorOptions limits the cache of the Deployments and the settings of Rook's operators. The namespace of an
// operator need not be enabled, so the cache holds a few of these small objects of every namespace.
func OperatorOptions(scope *kube.Scope) cache.Options {
	options := configMapNamed(rook.OperatorConfigName, scope)
	options.ByObject[&appsv1.Deployment{}] = cache.ByObject{
		Label:     labels.SelectorFromSet(labels.Set{rook.OperatorLabel: rook.OperatorLabelValue}),
		Transform: trim(rook.TrimOperator),
	}
	options.NewInformer = scope.NewInformer(func(runtime.Object) kube.Policy {
		return kube.Policy{MaxStubs: kube.FewStubs, Stub: func(object client.Object) client.Object { return object }}
	})
	return options
}

// OverrideOptions limits the cache of the ConfigMaps with which people change the configuration of Ceph.
func OverrideOptions(scope *kube.Scope) cache.Options {
	return configMapNamed(rook.OverrideName, scope)
}

// PeerTokenOptions limits the cache of the ConfigMaps with the records of peer tokens.
func PeerTokenOptions(scope *kube.Scope) cache.Options {
	return configMaps(scope, cache.ByObject{
		Field: fields.OneTermEqualSelector("metadata.name", v1alpha1.PeerTokensName), Transform: trim(peertoken.Trim),
	})
}

// PreparedOptions limits the cache of the results of Rook's prepare Jobs. It is a separate cache, because the other one
// selects ConfigMaps by another selector.
func PreparedOptions(scope *kube.Scope) cache.Options {
	return configMaps(scope, cache.ByObject{
		Label: labels.SelectorFromSet(
			labels.Set{rook.AppLabel: rook.OSDApp, rook.PrepareStatusLabel: rook.PrepareStatusValue}),
		Transform: trim(rook.TrimPrepared),
	})
}

func configMapNamed(name string, scope *kube.Scope) cache.Options {
	return configMaps(scope,
		cache.ByObject{Field: fields.OneTermEqualSelector("metadata.name", name), Transform: trim(rook.TrimSettings)})
}

// configMaps limits a cache to the selected ConfigMaps in the scope.
func configMaps(scope *kube.Scope, selected cache.ByObject) cache.Options {
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 scope.NewInformer(func(runtime.Object) kube.Policy { return kube.Policy{} }),
		ByObject:                    map[client.Object]cache.ByObject{&corev1.ConfigMap{}: selected},
	}
}
