package failover

import (
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// handover tells the user what can be started while a failover is still at work on other volumes. It is safe for
// concurrent use.
type handover struct {
	*run.Runner

	mu sync.Mutex
	// selected and ready have the volumes of each namespace that the failover should move, and that it has moved.
	selected map[string][]*volume.Volume
	ready    map[string][]*volume.Side
}

// newHandover has to be called between two steps, when the volumes that stay behind are known. A volume that has been
// refused keeps its namespace from being ready.
func newHandover(r *run.Runner) *handover {
	h := &handover{Runner: r, selected: map[string][]*volume.Volume{}, ready: map[string][]*volume.Side{}}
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
	missing := volume.Filter(h.selected[namespace], func(v *volume.Volume) bool {
		return !slices.ContainsFunc(ready, func(other *volume.Side) bool { return other.Owner == v })
	})

	switch {
	case len(missing) > 0:
	case len(ready) > 1:
		h.Announce("Namespace %s is ready in %s: its %d volumes can be mounted.", namespace, s.Cluster.Name, len(ready))
	case h.IsSummedUp():
		h.Announce("Namespace %s is ready in %s: %s can be mounted.", namespace, s.Cluster.Name, s.Owner.Key.Name)
	}

	pods, err := s.WaitingPods(ctx)
	if err != nil {
		h.Warn("it is unknown whether pods have been waiting for the volumes: %v", err)
	}
	for _, pod := range pods {
		if !slices.ContainsFunc(missing, func(v *volume.Volume) bool { return pvc.Mounts(pod, v.Key.Name) }) {
			h.adviseOnWaitingPod(s, pod)
		}
	}
}

// adviseOnWaitingPod says how to spare a pod the kubelet's back-off, which grows to two minutes.
//
// The kubelet keeps that back-off for the volume, and only forgets it when no pod on its node has wanted the volume for
// a moment. If the pod is merely deleted, even a StatefulSet replaces it too quickly, and the new pod goes on waiting.
func (h *handover) adviseOnWaitingPod(s *volume.Side, pod corev1.Pod) {
	const delay = "pod %s has been waiting for it, and can take minutes to try again. To start it at once, "
	if owner := pvc.ScalableOwner(pod); owner != "" {
		h.Say(s, delay+"scale %s to 0, and back when the pod is gone", pod.Name, owner)
		return
	}
	h.Say(s, delay+"delete it, and create it again when it is gone", pod.Name)
}
