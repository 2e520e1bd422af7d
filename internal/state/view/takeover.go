package view

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// WithLookups returns the snapshot with the Lookup of each deployed daemon that has a Valid export, if the cluster is
// in a takeover. It stops at the first refusal, because one is enough for the advice and each can take a DNS timeout.
func (v *View) WithLookups(ctx context.Context, s inventory.Snapshot) inventory.Snapshot {
	if takeover, isTakeover := s.Takeover(); !isTakeover || takeover.Obstacle.Code != "" {
		return s
	}
	s.Daemons = slices.Clone(s.Daemons)
	for i := range s.Daemons {
		d := &s.Daemons[i]
		if !d.Deployed || d.Export.Valid != metav1.ConditionTrue {
			continue
		}
		d.Lookup.Address, d.Lookup.Refusal = v.CurrentAddress(ctx, d.Observed, resolver.Cached)
		if d.Lookup.Refusal != nil {
			break
		}
	}
	return s
}
