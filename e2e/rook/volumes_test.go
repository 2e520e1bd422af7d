package rook_test

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

const localVolume = `
apiVersion: v1
kind: PersistentVolume
metadata: {name: %s}
spec:
  storageClassName: local
  accessModes: [ReadWriteOnce]
  capacity: {storage: 1Gi}
  local: {path: %s}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}
`

func (p *part) volumesSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east runs, with Rook and rook-clusterset", p.startEast(rig.ShortSettle)),
		rig.NewStep("ceph", "a Ceph cluster without OSDs has its mons on PVCs", p.createMonsOnVolumes),
		rig.NewStep("move", "the mons move and return, and the CephConnection always has a running mon",
			p.moveMonsOnVolumes),
	}
}

func (p *part) createMonsOnVolumes(ctx context.Context, pt rig.Point) {
	p.EastCeph = newRookCluster(ctx, pt, p.East, 0)
	c := p.EastCeph
	for _, name := range []string{"volume1", "volume2", "volume3"} {
		path := filepath.Join(c.Dir, name)
		require.NoError(pt, os.Mkdir(path, 0o755))
		apply(ctx, pt, c, fmt.Sprintf(localVolume, name, path))
	}
	createCephCluster(ctx, pt, c, fastStatus,
		"mon: {volumeClaimTemplate: {spec: {storageClassName: local, resources: {requests: {storage: 1Gi}}}}}")
	require.Len(pt, rig.Need(filepath.Glob(filepath.Join(c.Dir, "volume?", "data", "store.db")))(pt), 3,
		"stores of mons")
}

func (p *part) moveMonsOnVolumes(ctx context.Context, pt rig.Point) {
	c := p.EastCeph
	before := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)
	observer := c.ObserveMigration(pt)
	connection := &connectionObserver{pods: map[string]*corev1.Pod{}}
	require.NoError(pt, follow.Namespace(pt.Context(), c.Node.Client, c.Namespace, connection.observe,
		&corev1.PodList{}, shapes.ListOf(shapes.CephConnectionKind)))
	c.MigrateByMoves(ctx, pt, observer)
	c.RollBack(ctx, pt, observer, before)

	connection.mu.Lock()
	defer connection.mu.Unlock()
	require.NotEmpty(pt, connection.counts)
	require.NotContains(pt, connection.counts, 0, "running mons in the CephConnection over time")
	pt.Notef("the number of running mons in the CephConnection over time: %v", slices.Compact(connection.counts))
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
