package kube

import (
	"context"
	"errors"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

// An API server that lags behind etcd ends a stream of the current objects after 3 s (k8s.io/apiserver storage/cacher
// blockTimeout), and client-go repeats the same request without end. So the second request asks for the objects that
// the API server has, and then watches changes. This is the same as a list at resource version 0, with which informers
// used to start, but takes less memory.
const (
	currentStreams = 1
	maxStreams     = 2
)

// errListInstead makes client-go use a list instead of a stream.
var errListInstead = errors.New("the API server streams no objects, so that they are listed")

// NewInformer returns an informer that does not wait for an API server that lags behind.
func NewInformer(
	lw toolscache.ListerWatcher, object runtime.Object, resync time.Duration, indexers toolscache.Indexers,
) toolscache.SharedIndexInformer {
	both := toolscache.ToListerWatcherWithContext(lw)
	asked := 0
	return toolscache.NewSharedIndexInformer(&toolscache.ListWatch{
		ListWithContextFunc: both.ListWithContext,
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			if options.SendInitialEvents == nil || !*options.SendInitialEvents {
				asked = 0
				return both.WatchWithContext(ctx, options)
			}
			switch asked++; {
			case asked > maxStreams:
				asked = 0
				return nil, errListInstead
			case asked > currentStreams:
				options.ResourceVersion = "0"
			}
			return both.WatchWithContext(ctx, options)
		},
	}, object, resync, indexers)
}
