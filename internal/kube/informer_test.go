package kube

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	toolscache "k8s.io/client-go/tools/cache"
)

// lagging is an API server with an old watch cache. If streams is set, it sends the cached objects as a stream.
type lagging struct {
	streams             bool
	asked, stale, lists atomic.Int64
}

func (l *lagging) list(context.Context, metav1.ListOptions) (runtime.Object, error) {
	l.lists.Add(1)
	return &corev1.NamespaceList{
		ResourceVersion: "7", Items: []corev1.Namespace{known("rook-ceph")},
	}, nil
}

func (l *lagging) watch(_ context.Context, options metav1.ListOptions) (watch.Interface, error) {
	if options.SendInitialEvents == nil {
		return watch.NewFake(), nil
	}
	l.asked.Add(1)
	if options.ResourceVersion == "0" {
		l.stale.Add(1)
		if l.streams {
			streaming := watch.NewFakeWithChanSize(2, false)
			one, end := known("rook-ceph"), known("")
			end.ResourceVersion, end.Annotations = "7", map[string]string{metav1.InitialEventsAnnotationKey: "true"}
			streaming.Add(&one)
			streaming.Action(watch.Bookmark, &end)
			return streaming, nil
		}
	}
	status := apierrors.NewTimeoutError("Too large resource version: 9, current: 7", 1).ErrStatus
	status.Details.Causes = []metav1.StatusCause{
		{Type: metav1.CauseTypeResourceVersionTooLarge, Message: "Too large resource version"},
	}
	refusing := watch.NewFakeWithChanSize(1, false)
	refusing.Error(&status)
	return refusing, nil
}

func known(name string) corev1.Namespace {
	return corev1.Namespace{Name: name, ResourceVersion: "6"}
}

func TestCachesSyncWhileTheAPIServerIsBehind(t *testing.T) {
	for streams, wantLists := range map[bool]int64{true: 0, false: 1} {
		t.Run(fmt.Sprintf("it streams: %t", streams), func(t *testing.T) {
			server := &lagging{streams: streams}
			informer := NewInformer(&toolscache.ListWatch{
				ListWithContextFunc: server.list, WatchFuncWithContext: server.watch,
			}, &corev1.Namespace{}, 0, nil)
			go informer.RunWithContext(t.Context())
			require.Eventually(t, informer.HasSynced, time.Minute, 10*time.Millisecond)
			require.Equal(t, []string{"rook-ceph"}, informer.GetStore().ListKeys())
			require.EqualValues(t, 2, server.asked.Load(), "the latest objects are requested first")
			require.EqualValues(t, 1, server.stale.Load())
			require.Equal(t, wantLists, server.lists.Load(),
				"a list is only requested if the API server cannot stream")
		})
	}
}
