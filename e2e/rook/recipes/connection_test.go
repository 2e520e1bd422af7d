package recipes_test

import (
	"context"
	"net/netip"
	"slices"
	"sync"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// observeConnection watches the CephConnection until the step ends. The returned function asserts that it has always
// had a running mon.
func observeConnection(st rig.T, c *rig.CephCluster) (check func()) {
	o := &connectionObserver{pods: map[string]*corev1.Pod{}}
	require.NoError(st, follow.Namespace(st.Context(), c.API.Client, c.Namespace, o.observe,
		&corev1.PodList{}, shapes.ListOf(shapes.CephConnectionKind)))
	return func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		require.NotEmpty(st, o.counts)
		require.NotContains(st, o.counts, 0, "running mons in the CephConnection over time")
		st.Notef("the number of running mons in the CephConnection over time: %v", slices.Compact(o.counts))
	}
}

// connectionObserver counts how many addresses in the CephConnection belong to a mon whose pod is ready.
type connectionObserver struct {
	mu     sync.Mutex
	pods   map[string]*corev1.Pod
	listed []string
	// counts has the number after each change, from the first time that it was 3.
	counts []int
}

func (o *connectionObserver) observe(_ context.Context, event watch.EventType, object client.Object) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch object := object.(type) {
	case *unstructured.Unstructured:
		o.listed = nil
		if event != watch.Deleted {
			o.listed, _, _ = unstructured.NestedStringSlice(object.Object, "spec", "monitors")
		}
	case *corev1.Pod:
		containers := object.Status.ContainerStatuses
		isReady := len(containers) > 0 && containers[0].Ready
		delete(o.pods, object.Name)
		if isReady && event != watch.Deleted && object.DeletionTimestamp == nil {
			o.pods[object.Name] = object
		}
	}
	count := 0
	for _, endpoint := range o.listed {
		flag := "--public-addr=" + netip.MustParseAddrPort(endpoint).Addr().String()
		for _, pod := range o.pods {
			if slices.Contains(pod.Spec.Containers[0].Args, flag) {
				count++
			}
		}
	}
	if count == 3 || len(o.counts) > 0 {
		o.counts = append(o.counts, count)
	}
}
