package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/caches"
	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
)

// isUnanswered returns whether an error says nothing about the requested object or the rights of the user.
func isUnanswered(err error) bool {
	if status, fromServer := errors.AsType[*apierrors.StatusError](err); fromServer {
		isFault := status.ErrStatus.Code >= http.StatusInternalServerError
		return isFault || apierrors.IsTooManyRequests(err) || apierrors.IsUnauthorized(err)
	}
	_, ofNetwork := errors.AsType[net.Error](err)
	return ofNetwork || errors.Is(err, io.ErrUnexpectedEOF)
}

type failureKey struct{}

// TrackRequests returns a context, and a function that returns the first request of a TrackedClient that has failed
// with this context. A provider turns errors into reasons, so its result does not show that.
func TrackRequests(ctx context.Context) (tracked context.Context, failure func() error) {
	first := &atomic.Pointer[error]{}
	return context.WithValue(ctx, failureKey{}, first), func() error {
		if err := first.Load(); err != nil {
			return fmt.Errorf("a request to the API server failed: %w", *err)
		}
		return nil
	}
}

func track(ctx context.Context, err error) error {
	if first, isTracked := ctx.Value(failureKey{}).(*atomic.Pointer[error]); isTracked && isUnanswered(err) {
		first.CompareAndSwap(nil, &err)
	}
	return err
}

// TrackedClient reports its failed requests to TrackRequests.
type TrackedClient struct{ client.Client }

// Get implements client.Client.
func (c TrackedClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	return track(ctx, c.Client.Get(ctx, key, o, opts...))
}

// List implements client.Client.
func (c TrackedClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return track(ctx, c.Client.List(ctx, list, opts...))
}

// Create implements client.Client.
func (c TrackedClient) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	return track(ctx, c.Client.Create(ctx, o, opts...))
}

// DiscoverKinds returns an error if the API server does not answer whether a kind is installed. All later reads would
// take such a kind for a missing one.
func (e *Env) DiscoverKinds() error {
	for _, kind := range append(caches.Kinds(e.Resolver.Kinds()), certificateKind) {
		if _, err := e.Client.RESTMapper().RESTMapping(kind.GroupKind); isUnanswered(err) {
			return fmt.Errorf("ask the API server for the kind %s: %w", kind, err)
		}
	}
	return nil
}

// runTracked returns the outcome of a check. A problem that it finds after one of its requests has failed is unknown,
// because the objects may be correct.
func (c Check) runTracked(ctx context.Context, env *Env) outcome.Outcome {
	ctx, failure := TrackRequests(ctx)
	found, err := c.Run(ctx, env)
	if err == nil && found.Verdict != outcome.OK {
		err = failure()
	}
	if err != nil {
		return unknown(err)
	}
	return found
}
