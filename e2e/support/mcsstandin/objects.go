package mcsstandin

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
)

// putIngress writes the GlobalIngressIP with a condition.
func (s *Standin) putIngress(ctx context.Context, r *record, e exportedService, condition metav1.Condition) error {
	meta.SetStatusCondition(&r.allocation, condition)
	e.Allocation = r.allocation
	return s.putShape(ctx, globalIngressIP, e)
}

func (s *Standin) putShape(ctx context.Context, shape string, e exportedService) error {
	return s.put(ctx, render(shape, e)[0])
}

// distribute writes the objects that the broker distributes.
func (s *Standin) distribute(ctx context.Context, e exportedService) error {
	if err := s.putShape(ctx, clusterImport, e); err != nil {
		return err
	}
	var remote []remoteExport
	s.locked(func() { remote = slices.Clone(s.remote[client.ObjectKeyFromObject(e.Service)]) })
	for _, peer := range remote {
		e.Exporters[peer.clusterID] = peer.created
	}
	shapes := []string{aggregatedImport}
	if s.options.Broker {
		shapes = append(shapes, brokerImport)
	}
	for _, shape := range shapes {
		if err := s.putShape(ctx, shape, e); err != nil {
			return err
		}
	}
	if e.Type() == mcsv1alpha1.ClusterSetIP {
		if err := s.putSlice(ctx, e); err != nil {
			return err
		}
	}
	for _, peer := range remote {
		copied := exportedService{
			Cluster: peer.clusterID, Service: e.Service, Advertised: []netip.Addr{peer.address}, Ready: true,
			Copied: true,
		}
		if err := s.putSlice(ctx, copied); err != nil {
			return err
		}
	}
	return nil
}

// putSlice writes the EndpointSlice of a cluster, and its copy in the namespace of the broker.
func (s *Standin) putSlice(ctx context.Context, e exportedService) error {
	wanted := render(endpointSlice, e)[0]
	wanted.SetName(wanted.GetGenerateName() + rand.String(5))
	labels := e.SourceLabels()
	labels[sliceManagerLabel] = SliceManager
	list := &discoveryv1.EndpointSliceList{}
	if err := s.client.List(ctx, list, client.InNamespace(e.Namespace), client.MatchingLabels(labels)); err != nil {
		return fmt.Errorf("list the exported EndpointSlices of %s/%s: %w", e.Namespace, e.Name, err)
	}
	if len(list.Items) > 0 {
		wanted.SetName(list.Items[0].Name)
	}
	if err := s.put(ctx, wanted); err != nil || e.Copied || !s.options.Broker {
		return err
	}
	e.Copied = true
	atBroker := render(endpointSlice, e)[0]
	atBroker.SetNamespace(BrokerNamespace)
	atBroker.SetName(wanted.GetName())
	return s.put(ctx, atBroker)
}

// withdraw deletes the objects of Lighthouse for an export.
func (s *Standin) withdraw(ctx context.Context, key types.NamespacedName) error {
	var r *record
	s.locked(func() {
		if r = s.records[key]; r != nil {
			r.registered = false
		}
	})
	if r == nil {
		return nil
	}
	e := exportedService{
		Cluster: s.options.ClusterID,
		Service: &corev1.Service{Namespace: key.Namespace, Name: key.Name},
	}
	for _, shape := range []string{clusterImport, aggregatedImport, brokerImport} {
		if err := s.remove(ctx, render(shape, e)[0]); err != nil {
			return err
		}
	}
	for _, namespace := range []string{key.Namespace, BrokerNamespace} {
		selector := client.MatchingLabels{
			sliceManagerLabel: SliceManager, serviceNameLabel: key.Name, sourceNamespaceLabel: key.Namespace,
		}
		if err := s.client.DeleteAllOf(ctx, &discoveryv1.EndpointSlice{}, client.InNamespace(namespace),
			selector); err != nil {
			return fmt.Errorf("delete the exported EndpointSlices of %s: %w", key, err)
		}
	}
	return nil
}

// release deletes all objects of an export, and releases its address.
func (s *Standin) release(ctx context.Context, key types.NamespacedName) error {
	var r *record
	if s.locked(func() { r = s.records[key] }); r == nil {
		return nil
	}
	if err := s.withdraw(ctx, key); err != nil {
		return err
	}
	if err := s.remove(ctx, internalServiceOf(key)); err != nil {
		return err
	}
	if err := s.remove(ctx, object(GlobalIngressIPKind, key.Namespace, key.Name)); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.records, key)
	s.pool.Free(r.own)
	return nil
}

func internalServiceOf(exported types.NamespacedName) *unstructured.Unstructured {
	return object(corev1.SchemeGroupVersion.WithKind("Service"), exported.Namespace, InternalServiceName(exported.Name))
}
