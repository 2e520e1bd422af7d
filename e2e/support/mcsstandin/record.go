package mcsstandin

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
)

type record struct {
	exportUID, serviceUID types.UID
	created               time.Time
	own                   netip.Addr
	// published is the address in the GlobalIngressIP. advertised has those in the ServiceImport, the EndpointSlice and
	// DNS.
	published  netip.Addr
	advertised []netip.Addr
	// allocation has the conditions of the GlobalIngressIP.
	allocation []metav1.Condition
	// stored is the address that the API server has.
	stored netip.Addr
	// copied is the version of the exported Service that the internal Service was last written from.
	copied string
	// abandoned is set from the deletion of the GlobalIngressIP by another client until Globalnet restarts.
	abandoned bool
	// hasIngress is set once the GlobalIngressIP has had an address.
	hasIngress bool
	// stale is set if Lighthouse keeps the old address, and restarted until Globalnet has checked the internal Service
	// after a restart.
	ready, registered, stale, restarted bool
}

// recordOf returns the record of the export. It first deletes the objects of an earlier export or Service with the same
// name.
func (s *Standin) recordOf(
	ctx context.Context, export *mcsv1alpha1.ServiceExport, service *corev1.Service,
) (*record, error) {
	key := client.ObjectKeyFromObject(export)
	s.mu.Lock()
	r := s.records[key]
	// Adopted records have no UIDs.
	recreated := r != nil && r.exportUID+r.serviceUID != "" &&
		(r.exportUID != export.UID || r.serviceUID != service.UID)
	s.mu.Unlock()
	if recreated {
		if err := s.release(ctx, key); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if r == nil || recreated {
		r = &record{created: time.Now()}
		s.records[key] = r
	}
	r.exportUID, r.serviceUID = export.UID, service.UID
	return r, nil
}

func (s *Standin) untilAllocation(r *record, f Fault) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.own.IsValid() {
		return 0
	}
	return time.Until(r.created.Add(s.options.AllocationDelay + f.Delay))
}

// useClusterIP publishes the ClusterIP, as without Globalnet, or nothing for a headless Service.
func (s *Standin) useClusterIP(r *record, service *corev1.Service) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.advertised = nil
	if address, err := netip.ParseAddr(service.Spec.ClusterIP); err == nil {
		r.advertised = []netip.Addr{address}
	}
}

// isAbandoned reports whether another client has deleted the GlobalIngressIP. Globalnet then deletes the internal
// Service and releases the address, and only allocates another one when it restarts.
func (s *Standin) isAbandoned(ctx context.Context, r *record, key types.NamespacedName) (bool, error) {
	var abandoned, isExpected bool
	s.locked(func() { abandoned, isExpected = r.abandoned, r.stored.IsValid() && r.hasIngress })
	if abandoned || !isExpected {
		return abandoned, nil
	}
	err := s.client.Get(ctx, key, object(GlobalIngressIPKind, "", ""))
	if err == nil || meta.IsNoMatchError(err) {
		return false, nil
	}
	if !apierrors.IsNotFound(err) {
		return false, fmt.Errorf("read GlobalIngressIP %s: %w", key, err)
	}
	if err := s.remove(ctx, internalServiceOf(key)); err != nil {
		return false, err
	}
	s.locked(func() {
		s.pool.Free(r.own)
		r.own, r.stored, r.abandoned = netip.Addr{}, netip.Addr{}, true
	})
	return true, nil
}

// loseAddress replaces the address if Globalnet 0.19 restarts and does not find it in the internal Service. Later
// releases write the Service again with the same address.
func (s *Standin) loseAddress(ctx context.Context, r *record, e exportedService) error {
	var restarted bool
	s.locked(func() { restarted = r.restarted })
	if !restarted {
		return nil
	}
	key := types.NamespacedName{Namespace: e.Namespace, Name: InternalServiceName(e.Name)}
	internal := &corev1.Service{}
	err := s.client.Get(ctx, key, internal)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read the internal Service of %s/%s: %w", e.Namespace, e.Name, err)
	}
	s.locked(func() {
		isLost := r.own.IsValid() && !slices.Contains(internal.Spec.ExternalIPs, r.published.String())
		if r.restarted = false; isLost && s.options.Release == V019 {
			s.replaceAddress(r)
		}
	})
	return nil
}

// replaceAddress allocates another address, if one is free, and releases the previous one.
func (s *Standin) replaceAddress(r *record) {
	if next, err := s.pool.Draw(); err == nil {
		s.pool.Free(r.own)
		r.own, r.stale = next, true
	}
}

// allocate allocates the address, and sets the published one. It returns false if the pool is exhausted.
func (s *Standin) allocate(r *record, f Fault) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	if !r.own.IsValid() {
		if f.SecondHighest {
			highest, _ := s.pool.Draw()
			defer s.pool.Free(highest)
		}
		if r.own, err = s.pool.Draw(); err != nil {
			return false
		}
	}
	if r.published, err = s.publishedAddress(f, r); err != nil {
		return false
	}
	if !r.stale || !s.options.StaleImports || len(r.advertised) == 0 {
		r.advertised = []netip.Addr{r.published}
	}
	return true
}

func (s *Standin) publishedAddress(f Fault, r *record) (netip.Addr, error) {
	switch {
	case !f.PeerAddress || len(s.peers) == 0:
		return r.own, nil
	case r.published.IsValid() && s.options.Peers[0].GlobalCIDR.Contains(r.published):
		// The Service keeps its first address from the range of the peer.
		return r.published, nil
	}
	return s.peers[0].Draw()
}
