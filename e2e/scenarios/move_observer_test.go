package scenarios_test

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// moveObserver records the restarts of daemons, and what must never happen while mons move.
type moveObserver struct {
	cluster *cluster
	stop    context.CancelFunc

	mu sync.Mutex
	// known has all pods that ever existed, and stopping those that were deleted.
	known, stopping sets.Set[types.UID]
	// restarts has the number of new pods of each daemon, and stoppedMgrs the role of each deleted pod of a mgr.
	restarts    map[string]int
	stoppedMgrs []string
	// monHosts has the values of mon_host in the Secret, oldest first.
	monHosts   []monHostSince
	violations sets.Set[string]
}

type monHostSince struct {
	addresses []netip.Addr
	since     time.Time
}

// observeMoves waits until all pods run, and starts an observer.
func (c *cluster) observeMoves() *moveObserver {
	c.t.Helper()
	ctx, stop := context.WithCancel(c.t.Context())
	c.t.Cleanup(stop)
	o := &moveObserver{
		cluster: c, stop: stop, known: sets.New[types.UID](), stopping: sets.New[types.UID](),
		restarts: map[string]int{}, violations: sets.New[string](),
	}
	c.waitUntil("all daemons run", c.allDaemonsRun)
	pods := &corev1.PodList{}
	require.NoError(c.t, c.World.Plane.Client.List(ctx, pods, client.InNamespace(c.Namespace)))
	for _, pod := range pods.Items {
		o.known.Insert(pod.UID)
	}
	require.NoError(c.t,
		follow.Namespace(ctx, c.World.Plane.Client, c.Namespace, o.observe, &corev1.PodList{}, &corev1.SecretList{}))
	go wait.UntilWithContext(ctx, o.checkMons, 10*time.Millisecond)
	return o
}

func (c *cluster) allDaemonsRun() bool {
	for _, d := range c.daemons() {
		if d.Status.ObservedGeneration != d.Generation || d.Status.UpdatedReplicas != 1 || d.Status.ReadyReplicas != 1 {
			return false
		}
	}
	return true
}

func (o *moveObserver) observe(_ context.Context, event watch.EventType, object client.Object) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if secret, ok := object.(*corev1.Secret); ok && secret.Name == rookstandin.ConfigSecret {
		o.monHosts = append(o.monHosts, monHostSince{shapes.ParseMonHost(string(secret.Data["mon_host"])), time.Now()})
	}
	pod, ok := object.(*corev1.Pod)
	if !ok || pod.Labels["ceph_daemon_type"] == "" || shapes.IsCanary(pod) {
		return
	}
	kind := pod.Labels["ceph_daemon_type"]
	if !o.known.Has(pod.UID) {
		o.known.Insert(pod.UID)
		o.restarts[kind+"-"+pod.Labels["ceph_daemon_id"]]++
	}
	if deleted := event == watch.Deleted || pod.DeletionTimestamp != nil; deleted && !o.stopping.Has(pod.UID) {
		o.stopping.Insert(pod.UID)
		if kind == "mgr" {
			o.stoppedMgrs = append(o.stoppedMgrs, pod.Labels["mgr_role"])
		}
	}
}

// checkMons checks the quorum, and that all clients know a mon in it.
func (o *moveObserver) checkMons(context.Context) {
	o.mu.Lock()
	defer o.mu.Unlock()
	ceph := o.cluster.Ceph
	if len(ceph.InQuorum()) == 0 {
		o.violations.Insert("the mons have no quorum")
		return
	}
	if len(ceph.Mgrs()) == 0 {
		o.violations.Insert("no mgr runs")
	}
	clients := map[string][]netip.Addr{"Rook": slices.Collect(maps.Values(o.cluster.endpoints()))}
	for _, monHost := range o.monHosts {
		clients["a new pod"] = monHost.addresses
		if time.Since(monHost.since) >= secretDelay {
			clients["a pod that mounts the Secret"] = monHost.addresses
		}
	}
	for name, addresses := range clients {
		if _, err := ceph.QuorumAt(addresses...); err != nil {
			o.violations.Insert(name + " knows no mon in quorum")
		}
	}
}

// end stops the observer, asserts that it saw no violation, and returns the number of restarts of each daemon.
func (o *moveObserver) end() map[string]int {
	o.cluster.t.Helper()
	o.stop()
	o.mu.Lock()
	defer o.mu.Unlock()
	require.Empty(o.cluster.t, sets.List(o.violations))
	return maps.Clone(o.restarts)
}

// requireStandbyFirst asserts that the standby mgr was stopped, and then the active one.
func (o *moveObserver) requireStandbyFirst() {
	o.cluster.t.Helper()
	o.mu.Lock()
	defer o.mu.Unlock()
	require.Equal(o.cluster.t, []string{"standby", "active"}, o.stoppedMgrs)
}

func (o *moveObserver) restartsOf(daemon string) int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.restarts[daemon]
}
