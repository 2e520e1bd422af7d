package main

import (
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	mcsprovider "github.com/rook-clusterset/rook-clusterset/resolver/mcs"
)

var (
	deploymentKind = schema.GroupKind{Group: "apps", Kind: "Deployment"}
	serviceKind    = schema.GroupKind{Kind: "Service"}
	configMapKind  = schema.GroupKind{Kind: "ConfigMap"}
	secretKind     = schema.GroupKind{Kind: "Secret"}
	namespaceKind  = schema.GroupKind{Kind: "Namespace"}
	sliceKind      = schema.GroupKind{Group: "discovery.k8s.io", Kind: "EndpointSlice"}
	importKind     = schema.GroupKind{Group: mcsprovider.ServiceExport.Group, Kind: "ServiceImport"}
	ingressIPKind  = mcsstandin.GlobalIngressIPKind.GroupKind()
	memberKind     = mcsstandin.ClusterKind.GroupKind()
	clusterKind    = rookstandin.CephClusterKind.GroupKind()
	addressesKind  = v1alpha1.AddressesKind.GroupKind()
	connectionKind = rookstandin.CephConnectionKind.GroupKind()
)

// exportVersion is the version in which ServiceExports are written and read.
var exportVersion = mcsprovider.ServiceExport.WithVersion("v1alpha1")

// served has the served version of each third-party kind.
var served = installed{
	mcsprovider.ServiceExport: exportVersion,
	importKind:                importKind.WithVersion("v1alpha1"),
	ingressIPKind:             mcsstandin.GlobalIngressIPKind,
	memberKind:                mcsstandin.ClusterKind,
	clusterKind:               rookstandin.CephClusterKind,
	addressesKind:             v1alpha1.AddressesKind,
}

// servedWithoutMCS has the kinds of a cluster without the CRDs of MCS and Submariner.
var servedWithoutMCS = installed{clusterKind: served[clusterKind], addressesKind: served[addressesKind]}

// cachedKinds are the kinds in the caches of a replica.
var cachedKinds = []schema.GroupKind{
	namespaceKind, deploymentKind, serviceKind, configMapKind, mcsprovider.ServiceExport, clusterKind, ingressIPKind,
	importKind, memberKind,
	addressesKind,
}

// kindOf returns the kind of an object, or of the items of a list.
func kindOf(o runtime.Object) schema.GroupKind {
	switch o.(type) {
	case *appsv1.Deployment, *appsv1.DeploymentList:
		return deploymentKind
	case *corev1.Service, *corev1.ServiceList:
		return serviceKind
	case *corev1.ConfigMap:
		return configMapKind
	case *corev1.Secret:
		return secretKind
	}
	gvk := o.GetObjectKind().GroupVersionKind()
	if gvk.Kind == "" {
		found, err := apiutil.GVKForObject(o, scheme.Scheme)
		if err != nil {
			panic(fmt.Sprintf("find the kind of %T: %v", o, err))
		}
		gvk = found
	}
	return schema.GroupKind{Group: gvk.Group, Kind: strings.TrimSuffix(gvk.Kind, "List")}
}

// newObject returns an empty object of a third-party kind.
func newObject(gvk schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	u := kube.Object(gvk)
	u.SetNamespace(namespace)
	u.SetName(name)
	return u
}
