package recorder

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
)

func labelsOf(kind, id string) map[string]string {
	return map[string]string{"ceph_daemon_type": kind, "ceph_daemon_id": id}
}

func podOf(kind, id, uid string, phase corev1.PodPhase) *corev1.Pod {
	return &corev1.Pod{
		UID: types.UID(uid), Labels: labelsOf(kind, id),
		Status: corev1.PodStatus{Phase: phase},
	}
}

func TestObserverReportsTwoDaemonsDown(t *testing.T) {
	w := &Observer{pods: map[string]*corev1.Pod{}, daemons: map[string]string{}, up: map[string]bool{}}
	start := func(kind, id, uid string) {
		w.observe(t.Context(), watch.Modified, podOf(kind, id, uid, corev1.PodRunning))
	}
	stop := func(kind, id, uid string) {
		w.observe(t.Context(), watch.Deleted, podOf(kind, id, uid, corev1.PodRunning))
	}
	for _, id := range []string{"a", "b", "c"} {
		start("mon", id, "mon-"+id)
	}
	start("osd", "0", "osd-0")
	canary := podOf("mon", "d", "canary", corev1.PodRunning)
	canary.Labels["mon_canary"] = "true"
	w.observe(t.Context(), watch.Added, canary)

	stop("mon", "a", "mon-a")
	w.observe(t.Context(), watch.Added, podOf("mon", "d", "mon-d", corev1.PodPending))
	start("mon", "d", "mon-d")
	require.Empty(t, w.Violations(), "one daemon is down, and a new one has started")
	deleted := &appsv1.Deployment{
		Labels: labelsOf("mon", "a"), DeletionTimestamp: &metav1.Time{},
	}
	w.observe(t.Context(), watch.Modified, deleted)
	require.Equal(t, []string{"mon b", "mon c", "mon d", "osd 0"}, w.Up())

	terminating := podOf("osd", "0", "osd-0", corev1.PodRunning)
	terminating.DeletionTimestamp = &metav1.Time{}
	w.observe(t.Context(), watch.Modified, terminating)
	require.Empty(t, w.Violations())
	stop("mon", "b", "mon-b")
	require.Equal(t, []string{"mon b and osd 0 are down at once"}, w.Violations())
	start("osd", "0", "osd-0-again")
	require.Equal(t, map[string]int{"mon a": 1, "mon b": 1, "mon c": 1, "mon d": 1, "osd 0": 2}, w.PodCounts())
}

func TestObserverCountsAStoppedMonUntilItLeavesRooksList(t *testing.T) {
	for list, violations := range map[string]int{"a=10.96.0.1:6789,d=242.0.0.4:6789": 1, "d=242.0.0.4:6789": 0} {
		w := &Observer{pods: map[string]*corev1.Pod{}, daemons: map[string]string{}, up: map[string]bool{}}
		mon, osd := podOf("mon", "a", "mon-a", corev1.PodRunning), podOf("osd", "0", "osd-0", corev1.PodRunning)
		w.observe(t.Context(), watch.Added, mon)
		w.observe(t.Context(), watch.Added, osd)
		w.observe(t.Context(), watch.Deleted, mon)
		w.observe(t.Context(), watch.Modified, &corev1.ConfigMap{
			Name: "rook-ceph-mon-endpoints", Data: map[string]string{"data": list},
		})
		w.observe(t.Context(), watch.Deleted, osd)
		require.Len(t, w.Violations(), violations, list)
	}
}
