package check

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/state/caches"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
)

// DiscoverKinds returns an error if the API server does not answer whether a kind is installed. All later reads would
// take such a kind for a missing one.
func (e *Env) DiscoverKinds() error {
	for _, kind := range append(caches.Kinds(e.Resolver.Kinds()), certificateKind) {
		if _, err := e.Client.RESTMapper().RESTMapping(kind.GroupKind); cluster.IsUnanswered(err) {
			return kube.Failed(err, "ask the API server for the kind %s", kind)
		}
	}
	return nil
}

// runTracked returns the outcome of a check. A problem that it finds after one of its requests has failed is unknown,
// because the objects may be correct.
func (c Check) runTracked(ctx context.Context, env *Env) outcome.Outcome {
	ctx, failure := cluster.TrackRequests(ctx)
	found, err := c.Run(ctx, env)
	if err == nil && found.Verdict != outcome.OK {
		err = failure()
	}
	if err != nil {
		return unknown(err)
	}
	found.Do = reason.WithoutCheck(found.Do)
	return found
}
