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

// An informer starts by asking the API server to stream the current objects. An API server that lags behind etcd ends
// that request after 3 seconds (blockTimeout in k8s.io/apiserver storage/cacher), and client-go would repeat it
// forever.
//
// So only the first currentStreams attempts ask for the current state. Later ones accept whatever the API server has,
// and catch up through the watch. That is equivalent to the list at resource version 0 that informers used to start
// with, but needs less memory. After maxStreams attempts, the informer falls back to a list.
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
