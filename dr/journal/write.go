package journal

import (
	"context"
	"crypto/rand"
	"errors"
	"maps"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// pool is a pool of one cluster. Its Location has no image.
type pool struct {
	volume.Location

	cluster *volume.Inventory
}

func poolOf(s *volume.Side) pool {
	return pool{RookNamespace: s.RookNamespace, PoolName: s.PoolName, cluster: s.Cluster}
}

// writeAll writes to all pools at the same time, and returns when the context ends even if a request doesn't.
func writeAll(ctx context.Context, byPool map[pool][]records.Operation) error {
	done := make(chan error, len(byPool))
	for p, added := range byPool {
		go func() { done <- write(ctx, &volume.Side{Cluster: p.cluster, Location: p.Location}, added) }()
	}
	var errs []error
	for range byPool {
		select {
		case err := <-done:
			errs = append(errs, err)
		case <-ctx.Done():
			return errors.Join(append(errs, context.Cause(ctx))...)
		}
	}
	return errors.Join(errs...)
}

// write adds records to a pool, and removes those that they replace. Each record has a key of its own, so two commands
// that end at the same time don't lose each other's.
func write(ctx context.Context, s *volume.Side, added []records.Operation) error {
	var prefixes []string
	for _, op := range added {
		prefixes = append(prefixes, prefixOf(op.Kind, op.Namespace))
	}
	stored := records.Omap{}
	collect := func(part records.Omap) { maps.Copy(stored, part) }
	if err := records.ScanOmap(ctx, s, records.Journal.Object, prefixes, collect); err != nil {
		return err
	}
	wanted := maps.Clone(stored)
	for i, op := range added {
		records.Journal.Set(wanted, prefixes[i]+rand.Text(), op)
	}
	for _, key := range surplus(records.Journal.All(wanted), time.Now()) {
		delete(wanted, key)
	}
	return records.UpdateOmap(ctx, s, records.Journal.Object, stored, wanted)
}
