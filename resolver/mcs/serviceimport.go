package mcs

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// SourceServiceImport names the source that reads the ServiceImport in the Service's own namespace.
const SourceServiceImport = "ServiceImport"

// importKind describes ServiceImport, which an MCS implementation creates for each exported Service (KEP-1645).
var importKind = kube.Kind{
	Group: ServiceExport.Group, Kind: "ServiceImport",
	Plural:   "serviceimports",
	Versions: []string{"v1beta1", "v1alpha1"},
	Keep:     keepImport,
}

// importedService returns the Service that a ServiceImport describes. The labels that name a Service are only trusted
// in Submariner's namespace.
func importedService(o metav1.Object, submarinerNamespace string) types.NamespacedName {
	labelled := types.NamespacedName{
		Namespace: o.GetLabels()[importNamespaceLabel], Name: o.GetLabels()[importServiceLabel],
	}
	if o.GetNamespace() == submarinerNamespace && labelled.Namespace != "" && labelled.Name != "" {
		return labelled
	}
	return kube.SameName(o)
}

// keepImport trims a ServiceImport down to the fields that we read. One without addresses only shows who exports the
// Service.
func keepImport(object *unstructured.Unstructured) *unstructured.Unstructured {
	if len(importIPs(object)) == 0 && len(importExporters(object)) == 0 {
		return kube.KeepIdentity(object)
	}
	// A ServiceImport with the name of its Service is the standard one, whichever labels it has.
	labels := object.GetLabels()
	if labels[importNamespaceLabel] != "" && labels[importServiceLabel] != object.GetName() {
		return keepOfSubmariner(object)
	}
	return keepPlain(object)
}

var (
	keepOfSubmariner = kube.KeepFields([]string{"spec", "ips"}, []string{"metadata", "labels", importServiceLabel},
		[]string{"metadata", "labels", importNamespaceLabel}, []string{"metadata", "labels", importClusterLabel})
	keepPlain = kube.KeepFields([]string{"spec", "ips"}, []string{"status", "clusters"},
		[]string{"metadata", "annotations", clustersetIPAnnotation},
		[]string{"metadata", "annotations", derivedServiceAnnotation})
)

const (
	// clustersetIPAnnotation is "true" if Lighthouse has assigned one virtual IP to all clusters that export a Service
	// of this name (since 0.18).
	clustersetIPAnnotation = "lighthouse.submariner.io/use-clusterset-ip"
	// derivedServiceAnnotation names the local Service through which the import is reached. The mcs-api controllers and
	// Cilium set it. The address of such an import is a ClusterIP.
	derivedServiceAnnotation = "multicluster.kubernetes.io/derived-service"
)

// serviceImport reads the address from the standard ServiceImport of the MCS API. All clusters that export a Service of
// the same name share its addresses, so they are only used if this cluster is the sole exporter.
func (p *Provider) serviceImport(
	ctx context.Context, from kube.Reader, req resolver.Request, m Membership,
) (netip.Addr, error) {
	key := types.NamespacedName{Namespace: req.Namespace, Name: req.Name}
	object, owner, err := read(ctx, from, importKind, key)
	if err != nil {
		return netip.Addr{}, err
	}
	ips := importIPs(object)
	if len(ips) == 0 {
		return netip.Addr{}, reason.Errorf(reason.NoAnswer, "%s has no IP", owner)
	}
	annotations := object.GetAnnotations()
	if m.Submariner.Namespace != "" || annotations[clustersetIPAnnotation] == "true" {
		// With Submariner, an address here is always a virtual IP for the whole clusterset.
		return netip.Addr{}, reason.Errorf(reason.NoAnswer,
			"%s has an IP that Submariner shares between clusters", owner)
	}
	if derived := annotations[derivedServiceAnnotation]; derived != "" {
		return netip.Addr{}, reason.Errorf(reason.ServiceAddress, "%s has the ClusterIP %s of the derived Service %s",
			owner, strings.Join(ips, ", "), derived)
	}
	if len(importExporters(object)) == 0 {
		return netip.Addr{}, reason.Errorf(reason.NoAnswer, "%s doesn't list an exporting cluster", owner)
	}
	if refusal := refuseExporters(object, m.ClusterID); refusal != nil {
		return netip.Addr{}, refusal
	}
	return oneAddress(ips, m.GlobalCIDRs, owner)
}

// refuseShared returns why the address of the plain DNS name may belong to another cluster, or nil. Unless a
// ServiceImport names an exporter, only the range of global IPs tells the clusters apart.
func (p *Provider) refuseShared(ctx context.Context, req resolver.Request, m Membership) *reason.Reason {
	from := p.cached
	if req.Latest {
		from = p.latest
	}
	key := types.NamespacedName{Namespace: req.Namespace, Name: req.Name}
	object, err := from.Get(ctx, importKind.GroupKind, key)
	if err != nil || object == nil {
		return reason.OfSource(err)
	}
	if object.GetAnnotations()[clustersetIPAnnotation] == "true" {
		return reason.Errorf(reason.SeveralExporters, "%s has an IP that all clusters share", plainName(req))
	}
	return refuseExporters(object, m.ClusterID)
}

// refuseExporters returns why the address that a ServiceImport stands for may belong to another cluster. It returns nil
// if the ServiceImport names no exporter, or only the cluster with the given ID, which is empty if it is unknown.
func refuseExporters(object *unstructured.Unstructured, id string) *reason.Reason {
	name := "ServiceImport " + kube.SameName(object).String()
	switch exporters := importExporters(object); {
	case len(exporters) == 0:
		return nil
	case len(exporters) > 1:
		return reason.Errorf(reason.SeveralExporters, "%s lists the clusters %s", name, strings.Join(exporters, ", "))
	case id == "":
		return reason.Errorf(reason.OtherExporter,
			"%s is exported by cluster %s, but this cluster's ID is unknown", name, exporters[0])
	case exporters[0] != id:
		return reason.Errorf(reason.OtherExporter,
			"%s is exported by cluster %s, but this cluster is %s", name, exporters[0], id)
	}
	return nil
}

func importExporters(object *unstructured.Unstructured) []string {
	clusters, _, _ := unstructured.NestedSlice(object.Object, "status", "clusters")
	var ids []string
	for _, c := range clusters {
		if fields, ok := c.(map[string]any); ok {
			if id, ok := fields["cluster"].(string); ok && !slices.Contains(ids, id) {
				ids = append(ids, id)
			}
		}
	}
	return ids
}
