package failover

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// handover tells the user what can be started while a failover is still at work on other volumes. It is safe for
// concurrent use.
type handover struct {
	*run.Runner

	// source and target are the clusters that the volumes leave and go to.
	source, target *volume.Inventory
	// rest has the result of findRest, once search has run.
	search sync.Once
	rest   map[string][]*volume.Volume

	mu sync.Mutex
	// selected and ready have the volumes of each namespace that the failover should move, and that it has moved.
	selected map[string][]*volume.Volume
	ready    map[string][]*volume.Side
	// unnamed are the namespaces that are ready, and that flush will name together.
	unnamed  []string
	hasNamed bool
}

const (
	// fewNamespaces is the number of namespaces that get a line each in brief output.
	fewNamespaces = 3
	// readyDelay is how long a namespace that is ready waits for others to share its line.
	readyDelay = 5 * time.Second
)

// newHandover has to be called between two steps, when the volumes that stay behind are known. A volume that has been
// refused keeps its namespace from being ready.
func newHandover(r *run.Runner) *handover {
	h := &handover{
		Runner: r, source: r.Volumes[0].From.Cluster, target: r.Volumes[0].To.Cluster,
		selected: map[string][]*volume.Volume{}, ready: map[string][]*volume.Side{},
	}
	for _, v := range r.Volumes {
		if v.IsActive() || len(v.Errors) > 0 {
			h.selected[v.Key.Namespace] = append(h.selected[v.Key.Namespace], v)
		}
	}
	return h
}

// markReady takes a volume that pods can mount now. It names the namespace if that was its last volume, and the pods
// that no longer wait for any volume.
func (h *handover) markReady(ctx context.Context, s *volume.Side) {
	namespace := s.Owner.Key.Namespace
	h.mu.Lock()
	h.ready[namespace] = append(h.ready[namespace], s)
	ready := h.ready[namespace]
	h.mu.Unlock()
	missing := slices.Concat(h.unfinished(namespace, ready), h.restOf(ctx, namespace))
	if len(missing) == 0 {
		h.announce(namespace, ready)
	}

	pods, err := s.WaitingPods(ctx)
	if err != nil {
		h.Warn("it is unknown whether pods have been waiting for the volumes: %v", err)
	}
	for _, pod := range pods {
		if !slices.ContainsFunc(missing, func(v *volume.Volume) bool { return pvc.Mounts(pod, v.Key.Name) }) {
			h.adviseOnWaitingPod(ctx, s, pod)
		}
	}
}

// unfinished returns the selected volumes of a namespace that aren't among the ready ones.
func (h *handover) unfinished(namespace string, ready []*volume.Side) []*volume.Volume {
	return volume.Filter(h.selected[namespace], func(v *volume.Volume) bool {
		return !slices.ContainsFunc(ready, func(other *volume.Side) bool { return other.Owner == v })
	})
}

// announce says that a namespace is ready. If brief output has many of them, only the first gets a line of its own.
func (h *handover) announce(namespace string, ready []*volume.Side) {
	cluster := h.target.Name
	text := fmt.Sprintf("Namespace %s is ready in %s: %s can be mounted.", namespace, cluster, ready[0].Owner.Key.Name)
	if len(ready) > 1 {
		text = fmt.Sprintf("Namespace %s is ready in %s: its %d volumes can be mounted.", namespace, cluster,
			len(ready))
	}
	// The result of a single volume says the same.
	if len(ready) > 1 || h.IsSummedUp() {
		h.Note(text)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.Brief || len(h.selected) <= fewNamespaces || !h.hasNamed {
		h.hasNamed = true
		h.Print(text)
		return
	}
	if h.unnamed = append(h.unnamed, namespace); len(h.unnamed) == 1 {
		time.AfterFunc(readyDelay, h.flush)
	}
}

// flush names the namespaces that announce has kept back.
func (h *handover) flush() {
	h.mu.Lock()
	defer h.mu.Unlock()
	slices.Sort(h.unnamed)
	switch names := strings.Join(h.unnamed, ", "); len(h.unnamed) {
	case 0:
	case 1:
		h.Print(fmt.Sprintf("Namespace %s is ready in %s.", names, h.target.Name))
	default:
		h.Print(fmt.Sprintf("These namespaces are ready in %s: %s.", h.target.Name, names))
	}
	h.unnamed = nil
}

// adviseOnWaitingPod says how to spare a pod the kubelet's back-off, which grows to two minutes.
//
// The kubelet keeps that back-off for the volume, and only forgets it when no pod on its node has wanted the volume for
// a moment. If the pod is merely deleted, even a StatefulSet replaces it too quickly, and the new pod goes on waiting.
func (h *handover) adviseOnWaitingPod(ctx context.Context, s *volume.Side, pod corev1.Pod) {
	const delay = "pod %s has been waiting for it, and can take minutes to try again. "
	owner := pvc.ScalableOwner(pod)
	caution := s.Cluster.CautionForPods(ctx, pod)
	switch {
	case owner == "":
		h.Say(s, delay+"To start it at once, delete it, and create it again when it is gone", pod.Name)
	case len(caution) == 0:
		h.Say(s, delay+"To start it at once, scale %s to 0, and back when the pod is gone", pod.Name, owner)
	default:
		// A digest would otherwise let the advice for a safe workload stand for this one.
		h.WarnOf(s, delay+"%s", pod.Name,
			caution.Before("To start the pod at once, scale "+owner+" to 0, and back when the pod is gone"))
	}
}
