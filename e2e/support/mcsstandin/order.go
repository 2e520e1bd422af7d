package mcsstandin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	mcsv1alpha1 "sigs.k8s.io/mcs-api/pkg/apis/v1alpha1"
)

// Globalnet allocates for one export after the other: first for those that it finds at its start, in the order of their
// names, and then in the order of creation. The stand-in reconciles many at once, so they line up for the allocation.

// startInOrder releases the addresses of exports that were deleted in the meantime, and lines up the others.
func (s *Standin) startInOrder(ctx context.Context) error {
	exports := &mcsv1alpha1.ServiceExportList{}
	if err := s.client.List(ctx, exports); err != nil {
		return fmt.Errorf("list the ServiceExports: %w", err)
	}
	for i := range exports.Items {
		s.line = append(s.line, client.ObjectKeyFromObject(&exports.Items[i]))
	}
	slices.SortFunc(s.line, func(a, b types.NamespacedName) int { return strings.Compare(a.String(), b.String()) })
	for _, key := range slices.Collect(maps.Keys(s.records)) {
		if slices.Contains(s.line, key) {
			continue
		}
		if err := s.release(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

// lineUp returns a predicate that lets all events pass, and lines up each new export.
func (s *Standin) lineUp() predicate.Predicate {
	return predicate.Funcs{CreateFunc: func(e event.CreateEvent) bool {
		s.locked(func() {
			if key := client.ObjectKeyFromObject(e.Object); !slices.Contains(s.line, key) {
				s.line = append(s.line, key)
			}
		})
		return true
	}}
}

// mustQueue returns whether an export needs an address, and an earlier one is still in the line.
func (s *Standin) mustQueue(key types.NamespacedName, r *record) (mustQueue bool) {
	s.locked(func() { mustQueue = !r.own.IsValid() && slices.Index(s.line, key) > 0 })
	return mustQueue
}

// leaveLine removes an export from the line, and reconciles the next one.
func (s *Standin) leaveLine(key types.NamespacedName) {
	var next []types.NamespacedName
	s.locked(func() {
		i := slices.Index(s.line, key)
		if i < 0 {
			return
		}
		if s.line = slices.Delete(s.line, i, i+1); i == 0 && len(s.line) > 0 {
			next = append(next, s.line[0])
		}
	})
	for _, key := range next {
		s.enqueue(key)
	}
}
