package cluster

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

	"github.com/rook-clusterset/rook-clusterset/api/advice"
)

// IsUnanswered returns whether an error says nothing about the requested object or the rights of the user.
func IsUnanswered(err error) bool {
	if status, fromServer := errors.AsType[*apierrors.StatusError](err); fromServer {
		isFault := status.ErrStatus.Code >= http.StatusInternalServerError
		return isFault || apierrors.IsTooManyRequests(err) || apierrors.IsUnauthorized(err)
	}
	_, ofNetwork := errors.AsType[net.Error](err)
	return ofNetwork || errors.Is(err, io.ErrUnexpectedEOF)
}

type failureKey struct{}

// TrackRequests returns a context, and a function that returns the first request of a Connection that has failed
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
	if first, isTracked := ctx.Value(failureKey{}).(*atomic.Pointer[error]); isTracked && IsUnanswered(err) {
		first.CompareAndSwap(nil, &err)
	}
	return err
}

// trackedClient reports its failed requests to TrackRequests.
type trackedClient struct{ client.Client }

// Get implements client.Client.
func (c trackedClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	return track(ctx, c.Client.Get(ctx, key, o, opts...))
}

// List implements client.Client.
func (c trackedClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return track(ctx, c.Client.List(ctx, list, opts...))
}

// Create implements client.Client.
func (c trackedClient) Create(ctx context.Context, o client.Object, opts ...client.CreateOption) error {
	return track(ctx, c.Client.Create(ctx, o, opts...))
}

// AskForRights is the remedy for a missing right of the user.
const AskForRights = "Ask an admin to bind you to the ClusterRole rook-clusterset-diagnose (" +
	advice.Docs + "reference/security.md)."

// WithRightsAdvice adds the remedy to an error that is due to a missing right of the user.
func WithRightsAdvice(err error) error {
	if apierrors.IsForbidden(err) {
		return fmt.Errorf("the state is unknown: %w. %s", err, AskForRights)
	}
	return err
}
