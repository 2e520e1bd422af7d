package mcsstandin

import (
	"crypto/sha256"
	"encoding/base32"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

const (
	// OperatorNamespace is the namespace of Submariner, which also has the ServiceImport of each exporting cluster.
	OperatorNamespace = "submariner-operator"
	// BrokerNamespace is the namespace of the broker.
	BrokerNamespace = "submariner-k8s-broker"
	// ExportedServiceLabel has the name of the exported Service, on an internal Service.
	ExportedServiceLabel = "submariner.io/exportedServiceRef"
	// SliceManager is the value of endpointslice.kubernetes.io/managed-by for EndpointSlices of Lighthouse.
	SliceManager = "lighthouse-agent.submariner.io"

	serviceNameLabel     = "multicluster.kubernetes.io/service-name"
	sourceClusterLabel   = "multicluster.kubernetes.io/source-cluster"
	sourceNamespaceLabel = "lighthouse.submariner.io/sourceNamespace"
	sliceManagerLabel    = "endpointslice.kubernetes.io/managed-by"
)

// Kinds of Submariner.
var (
	GlobalIngressIPKind = submarinerKind("v1", "GlobalIngressIP")
	SubmarinerKind      = submarinerKind("v1alpha1", "Submariner")
	ClusterKind         = submarinerKind("v1", "Cluster")
)

func submarinerKind(version, kind string) schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: "submariner.io", Version: version, Kind: kind}
}

// InternalServiceName returns the name of the Service that has the global IP as external IP.
func InternalServiceName(service string) string {
	sum := sha256.Sum256([]byte(service))
	return "submariner-" + strings.ToLower(base32.StdEncoding.EncodeToString(sum[:]))[:32]
}

// conditionsOf returns the conditions of an object, or nil if they are malformed.
func conditionsOf(o *unstructured.Unstructured) []metav1.Condition {
	var content struct {
		Status struct {
			Conditions []metav1.Condition `json:"conditions"`
		} `json:"status"`
	}
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &content)
	return content.Status.Conditions
}

func object(kind schema.GroupVersionKind, namespace, name string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{}
	o.SetGroupVersionKind(kind)
	o.SetNamespace(namespace)
	o.SetName(name)
	return o
}
