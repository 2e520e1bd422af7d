package main

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// observeFallback checks a write of a fallback Service.
func (w *world) observeFallback(ctx context.Context, before, after client.Object) {
	if after == nil {
		w.logf("%s with %s is deleted", describe(before), requestedBy(before))
		return
	}
	if !isProduct(ctx) {
		return
	}
	if before == nil {
		w.logf("%s is created with %s", describe(after), requestedBy(after))
		w.faults["fallback Service created"]++
	}
	daemon := daemonOf(after)
	for _, address := range servedBy(after.(*corev1.Service)) {
		if isNew := before == nil || !serves(before.(*corev1.Service), address); isNew &&
			!w.mcs.routed[daemon][address] {
			w.violate("%s serves %s, which Globalnet never routed to %s", describe(after), address, daemon)
		}
	}
}

// fallbackProblems returns what is wrong with the fallback Services of a cluster at rest.
func (w *world) fallbackProblems(c *simulatedCluster) []string {
	var problems []string
	for _, service := range w.services() {
		if service.Namespace != c.namespace || !isLoadBalancer(service) {
			continue
		}
		daemon, address := daemonOf(service), requestedBy(service)
		if at, running := w.running.at[daemon]; running && at != address || !running && !w.isListedAt(daemon, address) {
			problems = append(problems,
				fmt.Sprintf("%s remains, but %s is not at %s", describe(service), daemon, address))
		}
		for _, other := range w.services() {
			if serves(service, address) && serves(other, address) && sharePort(service, other) &&
				!shareBackend(service, other) {
				problems = append(problems, fmt.Sprintf("%s and %s are two backends of %s",
					describe(service), describe(other), address))
			}
		}
	}
	return append(problems, w.unservedDaemons(c)...)
}

// unservedDaemons returns the daemons whose address and ports no Service serves at all.
func (w *world) unservedDaemons(c *simulatedCluster) []string {
	var problems []string
	for _, key := range w.running.keys(c.namespace) {
		address := w.running.at[key]
		isServed := slices.ContainsFunc(w.services(), func(s *corev1.Service) bool {
			isMonPort := slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == 3300 })
			return serves(s, address) && isMonPort == isMon(key)
		})
		if !isServed && w.running.confirmed[key] == address {
			problems = append(problems, fmt.Sprintf("no Service serves %s of %s", address, key))
		}
	}
	return problems
}

func sharePort(a, b *corev1.Service) bool {
	return slices.ContainsFunc(a.Spec.Ports, func(port corev1.ServicePort) bool {
		return slices.ContainsFunc(b.Spec.Ports, func(other corev1.ServicePort) bool { return other.Port == port.Port })
	})
}

func shareBackend(a, b *corev1.Service) bool {
	return a.Namespace == b.Namespace && maps.Equal(a.Spec.Selector, b.Spec.Selector)
}
