package ceph

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

const (
	// MoveContainer is the init container that moves a mon. Its last argument is the new address.
	MoveContainer = "rook-clusterset-move-mon"
	// moveInterval is the time between two steps of that container, and moveTimeout limits its wait for a quorum.
	moveInterval = 50 * time.Millisecond
	moveTimeout  = time.Second

	mgrApp = "rook-ceph-mgr"
)

// StartInPods replaces Start and RunKubelet. The mons and mgrs of the returned cluster run only while their pods run,
// and the kubelet simulates MoveContainer. It needs a Deployment controller, and runs until ctx ends.
func StartInPods(ctx context.Context, c client.WithWatch, namespace string, nodes []Node) (*Cluster, error) {
	ceph := New()
	ceph.stored, ceph.namespace = c, namespace
	daemons := &daemonPods{client: c, ceph: ceph, started: map[types.UID]func(){}}
	if err := runKubelet(ctx, c, namespace, nodes, daemons); err != nil {
		return nil, err
	}
	starter := NewStarter(c, ceph)
	starter.monsInPods = true
	return ceph, follow.Namespace(ctx, c, namespace, starter.Observe, &appsv1.DeploymentList{})
}

// daemonPods runs the containers in the pods of mons and mgrs.
type daemonPods struct {
	client client.Client
	ceph   *Cluster
	// started has a function for each started pod, which stops its containers.
	started map[types.UID]func()
}

// start runs a pod once. It returns false if the pod has no mon or mgr.
func (d *daemonPods) start(ctx context.Context, pod *corev1.Pod, ip netip.Addr) bool {
	isMon := pod.Labels["app"] == shapes.MonApp && !shapes.IsCanary(pod)
	if d == nil || !isMon && pod.Labels["app"] != mgrApp {
		return false
	}
	if d.started[pod.UID] != nil {
		return true
	}
	ctx, cancel := context.WithCancel(ctx)
	id, done := pod.Labels["ceph_daemon_id"], make(chan struct{})
	run, stop := d.runMgr, d.ceph.StopMgr
	if isMon {
		run, stop = d.runMon, d.ceph.StopMon
	}
	d.started[pod.UID] = func() {
		cancel()
		<-done
		stop(id)
	}
	go func() {
		defer close(done)
		run(ctx, pod, ip)
	}()
	return true
}

// stop ends the containers of a pod.
func (d *daemonPods) stop(ctx context.Context, pod *corev1.Pod) {
	if d == nil || d.started[pod.UID] == nil {
		return
	}
	d.started[pod.UID]()
	delete(d.started, pod.UID)
	if pod.Labels["app"] == mgrApp {
		d.labelMgrs(ctx)
	}
}

func (d *daemonPods) runMon(ctx context.Context, pod *corev1.Pod, ip netip.Addr) {
	i := slices.IndexFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == MoveContainer })
	if i >= 0 && !d.runMove(ctx, pod, &pod.Spec.InitContainers[i]) {
		return
	}
	start := monStartOf(ctx, d.client, pod, &pod.Spec)
	if ctx.Err() == nil {
		d.ceph.StartMon(start)
		d.report(ctx, pod, "runs", shapes.Values{"ip": ip})
	}
}

// runMove simulates the init container that moves the mon. It returns false if the pod was stopped before its end.
func (d *daemonPods) runMove(ctx context.Context, pod *corev1.Pod, container *corev1.Container) bool {
	id := container.Args[len(container.Args)-2]
	to := netip.MustParseAddr(container.Args[len(container.Args)-1])
	started := metav1.Now()
	v := shapes.Values{"init": pod.Spec.InitContainers, "current": container.Name, "started": started, "message": ""}
	d.report(ctx, pod, "initializes", v)
	for sleep(ctx, moveInterval) {
		if message := d.ceph.StepMove(id, to, time.Since(started.Time) > moveTimeout); message != "" {
			v["message"] = message + "\n"
			d.report(ctx, pod, "initializes", v)
			return true
		}
	}
	return false
}

func (d *daemonPods) runMgr(ctx context.Context, pod *corev1.Pod, ip netip.Addr) {
	hosts, _ := monHost(ctx, d.client, pod.Namespace)
	d.ceph.StartMgr(pod.Labels["ceph_daemon_id"], hosts)
	d.labelMgrs(ctx)
	d.report(ctx, pod, "runs", shapes.Values{"ip": ip})
}

// labelMgrs sets the label mgr_role of the pods, like Rook's sidecar.
func (d *daemonPods) labelMgrs(ctx context.Context) {
	role := "active"
	for _, id := range d.ceph.Mgrs() {
		pods := &corev1.PodList{}
		_ = d.client.List(ctx, pods, client.InNamespace(d.ceph.namespace),
			client.MatchingLabels{"app": mgrApp, "ceph_daemon_id": id})
		patch := client.RawPatch(types.MergePatchType,
			fmt.Appendf(nil, `{"metadata":{"labels":{"mgr_role":%q}}}`, role))
		for i := range pods.Items {
			_ = d.client.Patch(ctx, &pods.Items[i], patch)
		}
		role = "standby"
	}
}

// report writes the status of a pod. It tries again until the pod is stopped.
func (d *daemonPods) report(ctx context.Context, pod *corev1.Pod, shape string, v shapes.Values) {
	for patchStatus(ctx, d.client, pod, shape, v) != nil && sleep(ctx, moveInterval) {
		continue
	}
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
