package mcsstandin

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"text/template"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
	"sigs.k8s.io/yaml"
)

//go:embed shapes.yaml
var shapesText string

var shapes *template.Template

func init() {
	shapes = template.Must(template.New("shapes").Funcs(template.FuncMap{
		"internal": InternalServiceName,
		"json": func(v any) (string, error) {
			text, err := json.Marshal(v)
			return string(text), err
		},
		"endpoint": func(m Peer) (map[string]any, error) {
			content := map[string]any{}
			return content, yaml.Unmarshal(fill("endpoint", m), &content)
		},
	}).Parse(shapesText))
}

// Templates in the order in which Submariner writes the objects.
const (
	globalIngressIP  = "GlobalIngressIP"
	internalService  = "InternalService"
	clusterImport    = "ClusterImport"
	aggregatedImport = "AggregatedImport"
	endpointSlice    = "EndpointSlice"
	brokerImport     = "BrokerImport"
)

// fill executes a template. An error is a bug in this package.
func fill(shape string, data any) []byte {
	var text bytes.Buffer
	utilruntime.Must(shapes.ExecuteTemplate(&text, shape, data))
	return text.Bytes()
}

// render returns the objects of a template.
func render(shape string, data any) (objects []*unstructured.Unstructured) {
	for part := range bytes.SplitSeq(fill(shape, data), []byte("\n---\n")) {
		o := &unstructured.Unstructured{}
		utilruntime.Must(yaml.Unmarshal(part, o))
		objects = append(objects, o)
	}
	return objects
}

// exportedService is the template data of an exported Service.
type exportedService struct {
	// Cluster is the ID of the exporting cluster.
	Cluster string
	*corev1.Service
	// Allocation has the conditions of the GlobalIngressIP. With nil, its status does not change.
	Allocation []metav1.Condition
	Allocated  netip.Addr
	// External is the address of the internal Service, and Advertised has those that Lighthouse publishes.
	External   netip.Addr
	Advertised []netip.Addr
	// PublishNotReady is publishNotReadyAddresses of the internal Service. Globalnet copies it since 0.19.1.
	PublishNotReady bool
	// DualStack adds the IPv6 address of a dual-stack Service to its ServiceImport.
	DualStack bool
	// Ready is set if a pod of the Service is ready.
	Ready bool
	// Copied is set for EndpointSlices that the broker distributes.
	Copied bool
	// Exporters has the clusters that export the Service, with the times of their exports.
	Exporters map[string]time.Time
}

// Type returns the type of the ServiceImport.
func (e exportedService) Type() mcsv1alpha1.ServiceImportType {
	if e.Service.Spec.ClusterIP == corev1.ClusterIPNone {
		return mcsv1alpha1.Headless
	}
	return mcsv1alpha1.ClusterSetIP
}

// ImportPorts returns the ports of the ServiceImport and the EndpointSlice.
func (e exportedService) ImportPorts() []mcsv1alpha1.ServicePort {
	ports := []mcsv1alpha1.ServicePort{}
	if e.Type() == mcsv1alpha1.Headless {
		return ports
	}
	for _, port := range e.Service.Spec.Ports {
		ports = append(ports, mcsv1alpha1.ServicePort{
			Name: port.Name, Protocol: port.Protocol, AppProtocol: port.AppProtocol, Port: port.Port,
		})
	}
	return ports
}

// SourceLabels returns the labels for the origin of an object.
func (e exportedService) SourceLabels() map[string]string {
	return map[string]string{
		serviceNameLabel: e.Service.Name, sourceClusterLabel: e.Cluster, sourceNamespaceLabel: e.Service.Namespace,
	}
}

// SliceLabels returns the labels of the EndpointSlice.
func (e exportedService) SliceLabels() map[string]string {
	labels := map[string]string{}
	for name, value := range e.Service.Labels {
		if !strings.Contains(name, "kubernetes.io/") {
			labels[name] = value
		}
	}
	maps.Copy(labels, e.SourceLabels())
	labels[sliceManagerLabel] = SliceManager
	labels["lighthouse.submariner.io/is-headless"] = strconv.FormatBool(e.Type() == mcsv1alpha1.Headless)
	if e.Copied {
		labels["submariner-io/clusterID"] = e.Cluster
		labels["submariner-io/originatingNamespace"] = e.Service.Namespace
	}
	return labels
}

// Aggregation returns the annotations of the aggregated ServiceImport.
func (e exportedService) Aggregation() map[string]string {
	annotations := map[string]string{"lighthouse.submariner.io/use-clusterset-ip": "false"}
	for id, created := range e.Exporters {
		annotations["timestamp.submariner.io/"+id] = strconv.FormatInt(created.UnixNano(), 10)
	}
	return annotations
}

// Clusters returns the clusters that export the Service.
func (e exportedService) Clusters() []mcsv1alpha1.ClusterStatus {
	clusters := []mcsv1alpha1.ClusterStatus{}
	for _, id := range slices.Sorted(maps.Keys(e.Exporters)) {
		clusters = append(clusters, mcsv1alpha1.ClusterStatus{Cluster: id})
	}
	return clusters
}
