package peering

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// siteWith returns a cluster with one ready pod of rbd-mirror for each mon_host. The user may not read an empty one.
func siteWith(name string, monHosts ...string) Site {
	objects := fake.NewClientBuilder()
	ofPod := map[string]string{}
	for i, monHost := range monHosts {
		pod := &corev1.Pod{}
		pod.Namespace, pod.Name = "rook-ceph", fmt.Sprintf("%s-%d", name, i)
		pod.Labels = map[string]string{"app": "rook-ceph-rbd-mirror"}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		objects.WithObjects(pod)
		ofPod[pod.Name] = monHost
	}
	exec := func(_ context.Context, pod corev1.Pod, _ []byte, _ ...string) ([]byte, error) {
		if ofPod[pod.Name] == "" {
			return nil, errors.New("forbidden")
		}
		return []byte(ofPod[pod.Name] + "\n"), nil
	}
	return Site{Name: name, Namespace: "rook-ceph", Client: objects.Build(), Exec: exec}
}

func TestDaemonWithOldMonsOfItsOwnClusterRestartsForItsFirstToken(t *testing.T) {
	const gone = "[v2:242.1.0.9:3300,v1:242.1.0.9:6789]"
	created := plan{changes: []string{"create"}}
	for name, c := range map[string]struct {
		// pods has the mon_host of each pod.
		pods     []string
		plan     plan
		restarts bool
		warning  string
	}{
		"all mons are gone":         {pods: []string{gone}, plan: created, restarts: true},
		"one mon is left":           {pods: []string{gone + ",242.1.0.2"}, plan: created},
		"one of two pods is old":    {pods: []string{currentMons, gone}, plan: created, restarts: true},
		"no token changes":          {pods: []string{gone}},
		"a pod cannot be read":      {pods: []string{"", gone}, plan: created, restarts: true, warning: "forbidden"},
		"the mons have a host name": {pods: []string{"mons"}, plan: created, warning: "has no address"},
	} {
		t.Run(name, func(t *testing.T) {
			l := &Link{importer: siteWith("west", c.pods...), localMons: poolToken.mons(), plan: c.plan}
			l.planRestartForLocalMons(t.Context())
			require.Equal(t, c.restarts, l.plan.restart)
			require.Equal(t, c.warning == "", len(l.Warnings) == 0)
			require.Contains(t, fmt.Sprint(l.Warnings), c.warning)
		})
	}
}
