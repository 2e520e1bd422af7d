package recorder

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/follow"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// Observer observes the pods of mons and OSDs, and reports when more than one daemon is down.
type Observer struct {
	mu sync.Mutex
	// pods has the existing pods by UID, and had the daemon of each pod that ever existed.
	pods    map[string]*corev1.Pod
	daemons map[string]string
	// up has the daemons that have run and still have a Deployment.
	up         map[string]bool
	violations []string
}

// Watch starts an Observer, which watches until ctx ends.
func Watch(ctx context.Context, c client.WithWatch, namespace string) (*Observer, error) {
	w := &Observer{pods: map[string]*corev1.Pod{}, daemons: map[string]string{}, up: map[string]bool{}}
	return w, follow.Namespace(ctx, c, namespace, w.observe,
		&appsv1.DeploymentList{}, &corev1.PodList{}, &corev1.ConfigMapList{})
}

// Up returns the sorted names of the daemons that have run and still have a Deployment, for example "mon a".
func (w *Observer) Up() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(maps.Keys(w.up))
}

// PodCounts returns the number of pods that each daemon ever had.
func (w *Observer) PodCounts() map[string]int {
	w.mu.Lock()
	defer w.mu.Unlock()
	counts := map[string]int{}
	for _, name := range w.daemons {
		counts[name]++
	}
	return counts
}

// Violations returns a line for each time at which more than one daemon was down.
func (w *Observer) Violations() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.violations)
}

// DaemonName returns the name of the mon or OSD to which an object belongs, or "".
func DaemonName(o client.Object) string {
	kind, id := o.GetLabels()["ceph_daemon_type"], o.GetLabels()["ceph_daemon_id"]
	if shapes.IsCanary(o) || kind != "mon" && kind != "osd" {
		return ""
	}
	return kind + " " + id
}

func (w *Observer) observe(_ context.Context, event watch.EventType, object client.Object) {
	if list, ok := object.(*corev1.ConfigMap); ok && list.Name == shapes.EndpointsConfigMap {
		w.forgetRemovedMons(list)
		return
	}
	name := DaemonName(object)
	if name == "" {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	switch o := object.(type) {
	case *appsv1.Deployment:
		if event == watch.Deleted || o.DeletionTimestamp != nil {
			delete(w.up, name)
		}
	case *corev1.Pod:
		delete(w.pods, string(o.UID))
		if event != watch.Deleted {
			w.pods[string(o.UID)], w.daemons[string(o.UID)] = o, name
		}
	}
	w.check()
}

// forgetRemovedMons stops counting the mons that have left Rook's list. Rook has removed them from the monmap before,
// but can take seconds to delete their Deployments.
func (w *Observer) forgetRemovedMons(list *corev1.ConfigMap) {
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.up, func(name string, _ bool) bool {
		id, isMon := strings.CutPrefix(name, "mon ")
		return isMon && !strings.Contains(","+list.Data["data"], ","+id+"=")
	})
	w.check()
}

func (w *Observer) check() {
	running := map[string]bool{}
	for _, pod := range w.pods {
		if pod.DeletionTimestamp == nil && pod.Status.Phase == corev1.PodRunning {
			running[DaemonName(pod)] = true
		}
	}
	maps.Copy(w.up, running)
	down := slices.DeleteFunc(slices.Sorted(maps.Keys(w.up)), func(name string) bool { return running[name] })
	if len(down) > 1 {
		w.violations = append(w.violations, strings.Join(down, " and ")+" are down at once")
	}
}
