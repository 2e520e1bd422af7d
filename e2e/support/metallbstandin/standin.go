// Package metallbstandin simulates the controller of MetalLB 0.16 in tests.
//
// It assigns the addresses of one pool to Services of type LoadBalancer, and writes them into their status. It
// announces no address and routes no packets. Tests can change the pool, and make a Service report what another load
// balancer would.
//
// Its test has what was measured with MetalLB 0.16.1. It shares no code with the product.
package metallbstandin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
)

// retry is the time after which a failed sync is repeated.
const retry = 100 * time.Millisecond

// Options are the options of a Standin.
type Options struct {
	// Class is the loadBalancerClass of the Services that get addresses. If it is empty, those without a class do.
	Class string
	// Pool is the pool at the start.
	Pool Pool
}

// Standin is a running simulation. Like MetalLB, it stores its assignments only in the status of the Services.
type Standin struct {
	client  client.Client
	class   string
	changed chan struct{}

	mu        sync.Mutex
	pool      Pool
	overrides map[types.NamespacedName][]corev1.LoadBalancerIngress
}

func newStandin(c client.Client, o Options) *Standin {
	return &Standin{
		client: c, class: o.Class, pool: o.Pool, changed: make(chan struct{}, 1),
		overrides: map[types.NamespacedName][]corev1.LoadBalancerIngress{},
	}
}

// Start runs the simulation until ctx ends. It returns an error if it cannot watch Services.
func Start(ctx context.Context, c client.WithWatch, o Options) (*Standin, error) {
	s := newStandin(c, o)
	watchServices, err := follow.Start(ctx, c, &corev1.ServiceList{},
		func(context.Context, watch.EventType, client.Object) { s.enqueue() })
	if err != nil {
		return nil, fmt.Errorf("start the simulated MetalLB: %w", err)
	}
	go watchServices()
	go s.run(ctx)
	return s, nil
}

// SetPool replaces the pool. The zero value deletes it.
func (s *Standin) SetPool(pool Pool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pool = pool
	s.enqueue()
}

// Override makes a Service report the entries instead of its address, as another load balancer can. The Service need
// not exist yet. A call without entries ends the override.
func (s *Standin) Override(namespace, name string, entries ...corev1.LoadBalancerIngress) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.overrides[types.NamespacedName{Namespace: namespace, Name: name}] = entries
	s.enqueue()
}

func (s *Standin) enqueue() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

func (s *Standin) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.changed:
		}
		if s.sync(ctx) != nil {
			time.AfterFunc(retry, s.enqueue)
		}
	}
}

// sync writes the status of all Services of the class.
func (s *Standin) sync(ctx context.Context) error {
	list := &corev1.ServiceList{}
	if err := s.client.List(ctx, list); err != nil {
		return fmt.Errorf("list Services: %w", err)
	}
	var services []*corev1.Service
	for i := range list.Items {
		spec := &list.Items[i].Spec
		if spec.Type == corev1.ServiceTypeLoadBalancer && ptr.Deref(spec.LoadBalancerClass, "") == s.class {
			services = append(services, &list.Items[i])
		}
	}
	var failed []error
	for i, entries := range s.entries(services) {
		failed = append(failed, s.writeStatus(ctx, services[i], entries))
	}
	return errors.Join(failed...)
}

// entries returns what the status of each Service should have.
func (s *Standin) entries(services []*corev1.Service) [][]corev1.LoadBalancerIngress {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := make([][]corev1.LoadBalancerIngress, len(services))
	for i, address := range s.pool.assign(services) {
		all[i] = s.overrides[client.ObjectKeyFromObject(services[i])]
		if len(all[i]) == 0 && address.IsValid() {
			all[i] = []corev1.LoadBalancerIngress{{IP: address.String()}}
		}
	}
	return all
}

func (s *Standin) writeStatus(
	ctx context.Context, service *corev1.Service, entries []corev1.LoadBalancerIngress,
) error {
	if slices.EqualFunc(service.Status.LoadBalancer.Ingress, entries, isSameEntry) {
		return nil
	}
	service.Status.LoadBalancer.Ingress = entries
	if err := s.client.Status().Update(ctx, service); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("write the status of Service %s/%s: %w", service.Namespace, service.Name, err)
	}
	return nil
}

// isSameEntry ignores the default of ipMode: MetalLB sets none, and the API server adds VIP.
func isSameEntry(a, b corev1.LoadBalancerIngress) bool {
	const vip = corev1.LoadBalancerIPModeVIP
	return a.IP == b.IP && a.Hostname == b.Hostname && ptr.Deref(a.IPMode, vip) == ptr.Deref(b.IPMode, vip)
}
