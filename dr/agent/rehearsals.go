package agent

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/journal"
)

// readLastRehearsals leaves out the namespaces that have no volumes any more, so that their metrics end.
func (r *round) readLastRehearsals(ctx context.Context) (map[string]time.Time, error) {
	stored := map[string]time.Time{}
	var errs []error
	for _, pool := range r.reading.Pools {
		if pool.Err == nil {
			errs = append(errs, journal.ReadLastRehearsals(ctx, pool.Local, stored))
		}
	}
	last := map[string]time.Time{}
	for _, v := range r.volumes {
		if at, isRehearsed := stored[v.Key.Namespace]; isRehearsed {
			last[v.Key.Namespace] = at
		}
	}
	return last, errors.Join(errs...)
}
