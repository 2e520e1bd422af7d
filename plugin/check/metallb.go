package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// metalLBObject has the fields that the check reads from any of MetalLB's kinds (MetalLB 0.16).
type metalLBObject struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	// Spec is that of an L2Advertisement or a BGPAdvertisement.
	Spec struct {
		Pools            []string               `json:"ipAddressPools"`
		PoolSelectors    []metav1.LabelSelector `json:"ipAddressPoolSelectors"`
		NodeSelectors    []metav1.LabelSelector `json:"nodeSelectors"`
		ServiceSelectors []metav1.LabelSelector `json:"serviceSelectors"`
		Peers            []string               `json:"peers"`
	} `json:"spec"`
	// Status is that of a ServiceL2Status.
	Status struct {
		ServiceName      string `json:"serviceName"`
		ServiceNamespace string `json:"serviceNamespace"`
	} `json:"status"`
}

const l2Advertisement = "L2Advertisement"

// metalLB is what decides whether MetalLB announces an address.
type metalLB struct {
	pools, advertisements, peers []metalLBObject
	// l2Statuses only count if hasL2Statuses is true, because older releases don't have that kind.
	l2Statuses    []metalLBObject
	hasL2Statuses bool
	speakers      []corev1.Pod
	nodes         []corev1.Node
}

// assignedService is a daemon's Service that has its address from MetalLB.
type assignedService struct {
	metav1.ObjectMeta
	pool string
	// isLocal is true for the externalTrafficPolicy Local.
	isLocal bool
	// podNodes are the nodes of its endpoints.
	podNodes []string
}

// checkMetalLB warns of addresses that MetalLB has assigned but doesn't announce. Nothing else in the cluster shows
// that, because its own clients reach these addresses through kube-proxy.
func checkMetalLB(ctx context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	var assigned []assignedService
	for _, s := range supported {
		found, err := readAssignedServices(ctx, e.Client, s.Namespace)
		if err != nil {
			return outcome.Outcome{}, err
		}
		assigned = append(assigned, found...)
	}
	if len(assigned) == 0 {
		return outcome.Pass("not needed, because no daemon has its address from MetalLB"), nil
	}
	m, err := readMetalLB(ctx, e.Client)
	if err != nil {
		return outcome.Outcome{}, err
	}
	return m.outcome(assigned), nil
}

func readAssignedServices(ctx context.Context, c client.Reader, namespace string) ([]assignedService, error) {
	in := client.InNamespace(namespace)
	services := &corev1.ServiceList{}
	if err := c.List(ctx, services, in, client.MatchingLabels{rook.AppLabel: inventory.ExportApp}); err != nil {
		return nil, kube.Failed(err, "list the LoadBalancer Services of daemons")
	}
	services.Items = slices.DeleteFunc(services.Items, func(s corev1.Service) bool { return poolOf(s) == "" })
	if len(services.Items) == 0 {
		return nil, nil
	}
	endpoints := &discoveryv1.EndpointSliceList{}
	if err := c.List(ctx, endpoints, in); err != nil {
		return nil, kube.Failed(err, "list the EndpointSlices of namespace %s", namespace)
	}
	podNodes := map[string][]string{}
	for _, slice := range endpoints.Items {
		service := slice.Labels[discoveryv1.LabelServiceName]
		for _, endpoint := range slice.Endpoints {
			if endpoint.NodeName != nil {
				podNodes[service] = append(podNodes[service], *endpoint.NodeName)
			}
		}
	}
	assigned := make([]assignedService, len(services.Items))
	for i, s := range services.Items {
		assigned[i] = assignedService{
			ObjectMeta: s.ObjectMeta, pool: poolOf(s), podNodes: podNodes[s.Name],
			isLocal: s.Spec.ExternalTrafficPolicy == corev1.ServiceExternalTrafficPolicyLocal,
		}
	}
	return assigned, nil
}

// poolOf returns the IPAddressPool from which MetalLB has given the Service an address, or "".
func poolOf(service corev1.Service) string {
	return cmp.Or(service.Annotations["metallb.io/ip-allocated-from-pool"],
		service.Annotations["metallb.universe.tf/ip-allocated-from-pool"])
}

func readMetalLB(ctx context.Context, c client.Reader) (m metalLB, err error) {
	if m.pools, _, err = listMetalLB(ctx, c, "v1beta1", "IPAddressPool"); err != nil {
		return metalLB{}, err
	}
	for _, kind := range []string{l2Advertisement, "BGPAdvertisement"} {
		found, _, err := listMetalLB(ctx, c, "v1beta1", kind)
		if err != nil {
			return metalLB{}, err
		}
		m.advertisements = append(m.advertisements, found...)
	}
	if m.peers, _, err = listMetalLB(ctx, c, "v1beta2", "BGPPeer"); err != nil {
		return metalLB{}, err
	}
	if m.l2Statuses, m.hasL2Statuses, err = listMetalLB(ctx, c, "v1beta1", "ServiceL2Status"); err != nil {
		return metalLB{}, err
	}
	nodes := &corev1.NodeList{}
	if err := c.List(ctx, nodes); err != nil {
		return metalLB{}, kube.Failed(err, "list the nodes")
	}
	m.nodes = nodes.Items
	m.speakers, err = readSpeakers(ctx, c, m.pools)
	return m, err
}

// readSpeakers returns the ready speakers, which run in the namespace of the pools. It recognizes them by the name of
// their container, because their labels depend on how MetalLB was installed.
func readSpeakers(ctx context.Context, c client.Reader, pools []metalLBObject) (speakers []corev1.Pod, _ error) {
	namespaces := sets.New[string]()
	for i := range pools {
		namespaces.Insert(pools[i].Namespace)
	}
	isSpeaker := func(container corev1.Container) bool { return strings.HasSuffix(container.Name, "speaker") }
	for _, namespace := range sets.List(namespaces) {
		pods := &corev1.PodList{}
		if err := c.List(ctx, pods, client.InNamespace(namespace)); err != nil {
			return nil, kube.Failed(err, "list the pods of MetalLB")
		}
		for _, pod := range pods.Items {
			if rook.IsPodServing(pod) && slices.ContainsFunc(pod.Spec.Containers, isSpeaker) {
				speakers = append(speakers, pod)
			}
		}
	}
	return speakers, nil
}

func listMetalLB(
	ctx context.Context, c client.Reader, version, kind string,
) (_ []metalLBObject, isInstalled bool, _ error) {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion("metallb.io/" + version)
	list.SetKind(kind + "List")
	err := c.List(ctx, list)
	if kube.Absent(err) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, kube.Failed(err, "list the %s objects of MetalLB", kind)
	}
	objects := make([]metalLBObject, len(list.Items))
	for i := range list.Items {
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(list.Items[i].Object, &objects[i]); err != nil {
			return nil, false, fmt.Errorf("read %s %s: %w", kind, list.Items[i].GetName(), err)
		}
	}
	return objects, true, nil
}
