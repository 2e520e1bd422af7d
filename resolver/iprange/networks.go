package iprange

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// How long the cluster's networks are cached before they are read again. Polling is cheaper than watching the nodes,
// which change every few seconds. The time is shorter while there is a problem, so that an admin who fixes it doesn't
// have to wait long.
const (
	networksAge            = time.Minute
	networksAgeWithProblem = 5 * time.Second
)

// networkCache holds the networks that were last read for each namespace.
type networkCache struct {
	mu          sync.Mutex
	byNamespace map[string]cachedNetworks
}

type cachedNetworks struct {
	networks
	at time.Time
	// sourceRanges is the value of the annotation when the networks were read. A new value invalidates the entry, so
	// that it is checked against the pods that are running now.
	sourceRanges string
}

// Problem implements resolver.Provider.
func (p *Provider) Problem(ctx context.Context) (*reason.Reason, error) {
	if p.problem != nil {
		return p.problem, nil
	}
	n, err := p.readNetworks(ctx)
	if err != nil {
		return nil, err
	}
	if problem := p.problemWith(n); problem != nil {
		return problem, nil
	}
	otherNamespaces, err := p.otherNamespaces(ctx)
	return otherNamespaces.overlapProblem(p.namespace, p.layout.Prefix), err
}

func (p *Provider) problemWith(n networks) *reason.Reason {
	if problem := n.overlapProblem(p.namespace, p.layout.Prefix); problem != nil {
		return problem
	}
	return n.sourceRangesProblem(p.namespace, p.sourceRanges, p.layout.Prefix)
}

// otherNamespaces returns the ranges that other enabled namespaces request, and the addresses of their daemons. It
// returns nothing if this namespace's Services already record its range, because a namespace that comes later must not
// block it.
func (p *Provider) otherNamespaces(ctx context.Context) (n networks, _ error) {
	namespaces := &corev1.NamespaceList{}
	err := p.clients.Cached.List(ctx, namespaces, client.MatchingLabels{v1alpha1.EnabledLabel: "true"},
		client.UnsafeDisableDeepCopy)
	if ignoreForbiddenInPlugin(err, p.clients) != nil {
		return n, kube.Failed(err, "list the enabled namespaces")
	}
	others := slices.DeleteFunc(namespaces.Items, func(n corev1.Namespace) bool {
		isNamed := p.options.Namespaces == nil || slices.Contains(p.options.Namespaces, n.Name)
		return n.Name == p.namespace || !isNamed
	})
	if len(others) == 0 {
		return n, nil
	}
	mons, err := p.reader(p.namespace, resolver.Cached).daemons(ctx, rook.Mon)
	if err != nil {
		return n, err
	}
	if slices.ContainsFunc(mons, func(d daemon) bool { return covers(d.recorded(), p.layout.Prefix) }) {
		return n, nil
	}
	slices.SortFunc(others, func(a, b corev1.Namespace) int { return strings.Compare(a.Name, b.Name) })
	for i := range others {
		used, err := p.usedBy(ctx, &others[i], mons)
		if err != nil {
			return n, err
		}
		n.others = append(n.others, used...)
	}
	return n, nil
}

// usedBy returns the range and the daemon addresses of another namespace. The addresses count separately, because
// daemons keep them even if the namespace loses its annotation and its Services. The range doesn't count if it contains
// the address of one of the given mons, because that mon had it first.
func (p *Provider) usedBy(ctx context.Context, other *corev1.Namespace, mons []daemon) ([]network, error) {
	var used []network
	w := readWantedRange(other.Name, settings.Read(other).CIDR, p.options.Allowed)
	isLater := slices.ContainsFunc(mons, func(mon daemon) bool { return w.prefix.Contains(mon.advertised) })
	if w.invalid == nil && !isLater {
		used = append(used, network{w.prefix, "the range of namespace " + other.Name})
	}
	daemons, err := p.reader(other.Name, resolver.Cached).daemons(ctx, rook.Types()...)
	for _, d := range daemons {
		owner := fmt.Sprintf("%s of namespace %s", d.Daemon, other.Name)
		// +guard=address-of-other-namespace
		used = append(used, network{single(d.advertised), owner})
		if d.isServed() {
			used = append(used, network{single(d.requested()), owner})
		}
	}
	return used, ignoreForbiddenInPlugin(err, p.clients)
}

// readNetworks returns the cluster's networks, which may be up to a minute old. If reading fails, it returns the last
// known networks along with the error.
func (p *Provider) readNetworks(ctx context.Context) (networks, error) {
	cache := &p.networks
	now := p.options.Now()
	cache.mu.Lock()
	last, isKnown := cache.byNamespace[p.namespace]
	cache.mu.Unlock()
	if age := now.Sub(last.at); isKnown && age < networksAge && last.sourceRanges == p.sourceRanges {
		if age < networksAgeWithProblem {
			return last.networks, nil
		}
		if !p.needsRecentNetworks && p.problemWith(last.networks) == nil {
			return last.networks, nil
		}
	}
	var n networks
	for _, prefix := range p.options.PodCIDRs {
		n.pods = append(n.pods, network{prefix, "--pod-cidr"})
	}
	for _, add := range []func(context.Context, *networks) error{
		p.addServed, p.addServiceNetworks, p.addNodes, p.addClients,
	} {
		if err := ignoreForbiddenInPlugin(add(ctx, &n), p.clients); err != nil {
			if isKnown {
				n = last.networks
			}
			return n, err
		}
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.byNamespace == nil {
		cache.byNamespace = map[string]cachedNetworks{}
	}
	cache.byNamespace[p.namespace] = cachedNetworks{networks: n, at: now, sourceRanges: p.sourceRanges}
	return n, nil
}

// ignoreForbiddenInPlugin drops a Forbidden error in the kubectl plugin, whose user may lack a permission. In the
// manager it keeps the error, because the manager must never skip a check.
func ignoreForbiddenInPlugin(err error, clients resolver.Clients) error {
	if clients.Writer == nil {
		return kube.IgnoreForbidden(err)
	}
	return err
}

func (p *Provider) addServiceNetworks(ctx context.Context, n *networks) error {
	cidrs := &networkingv1.ServiceCIDRList{}
	if err := p.clients.Live.List(ctx, cidrs); err != nil && !kube.Absent(err) {
		return kube.Failed(err, "list the ServiceCIDRs")
	}
	for i := range cidrs.Items {
		prefixes, _ := resolver.ParseCIDRs(cidrs.Items[i].Spec.CIDRs...)
		for _, prefix := range prefixes {
			n.others = append(n.others, network{prefix, "the Service network, ServiceCIDR " + cidrs.Items[i].Name})
		}
	}
	if len(cidrs.Items) > 0 {
		return nil
	}
	// Before 1.33, Kubernetes doesn't publish the Service network. The "kubernetes" Service has its first address.
	first, err := kube.Get(ctx, p.clients.Live, metav1.NamespaceDefault, "kubernetes", "Service", &corev1.Service{})
	if first != nil {
		for _, address := range rook.ClusterIPs(first) {
			n.others = append(n.others, network{single(address), "the first address of the Service network"})
		}
	}
	return err
}

func (p *Provider) addNodes(ctx context.Context, n *networks) error {
	add := func(object runtime.Object) runtime.Object {
		node, _ := object.(*corev1.Node)
		prefixes, _ := resolver.ParseCIDRs(node.Spec.PodCIDRs...)
		for _, prefix := range prefixes {
			n.pods = append(n.pods, network{prefix, "the pod network of node " + node.Name})
		}
		for _, entry := range node.Status.Addresses {
			address := rook.AddressOrNone(entry.Address)
			used := network{single(address), "node " + node.Name}
			switch {
			case !address.IsValid():
			case entry.Type == corev1.NodeInternalIP:
				n.nodes = append(n.nodes, used)
			default:
				n.others = append(n.others, used)
			}
		}
		return nil
	}
	paged := kube.Paged{Reader: p.clients.Live, Size: kube.PageSize, Keep: add}
	if err := paged.List(ctx, &corev1.NodeList{}); err != nil {
		return kube.Failed(err, "list the nodes")
	}
	return nil
}

// addClients adds the addresses of the namespace's pods, which the source ranges must admit. The nodes alone don't
// always reveal the pod network, because many network plugins ignore spec.podCIDRs.
func (p *Provider) addClients(ctx context.Context, n *networks) error {
	if len(splitRanges(p.sourceRanges)) == 0 {
		return nil
	}
	add := func(object runtime.Object) runtime.Object {
		pod, _ := object.(*corev1.Pod)
		if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
			return nil
		}
		for _, entry := range append(pod.Status.PodIPs, corev1.PodIP{IP: pod.Status.PodIP}) {
			if address := rook.AddressOrNone(entry.IP); address.IsValid() {
				n.clients = append(n.clients, network{single(address), "pod " + pod.Name})
			}
		}
		return nil
	}
	paged := kube.Paged{Reader: p.clients.Live, Size: kube.PageSize, Keep: add}
	if err := paged.List(ctx, &corev1.PodList{}, client.InNamespace(p.namespace)); err != nil {
		return kube.Failed(err, "list the pods of namespace %s", p.namespace)
	}
	return nil
}

func single(address netip.Addr) netip.Prefix { return netip.PrefixFrom(address, address.BitLen()) }
