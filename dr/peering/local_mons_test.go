package peering

import (
	"context"
	"errors"
	"fmt"
	"strings"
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

func TestPlanLocalRestarts(t *testing.T) {
	const gone, monsOfEast = "[v2:242.1.0.9:3300,v1:242.1.0.9:6789]", "242.0.0.1:6789"
	created, renewed := plan{changes: []string{"create"}}, plan{changes: []string{"renew"}, restart: true}
	for _, c := range []struct {
		name string
		// podsOfWest has the mon_host of each pod.
		podsOfWest     []string
		inEast, inWest plan
		restarted      []string
		warnings       []string
	}{
		{name: "the peer renews its token", podsOfWest: []string{gone}, inEast: renewed, restarted: []string{"west-0"}},
		{name: "a first token arrives", podsOfWest: []string{gone}, inWest: created, restarted: []string{"west-0"}},
		{
			name: "one mon is left", podsOfWest: []string{gone + ",[v2:242.1.0.2:3300,v1:242.1.0.2:6789]"},
			inEast: renewed,
		},
		{
			name: "one of two pods is old", podsOfWest: []string{currentMons, gone}, inEast: renewed,
			restarted: []string{"west-1"},
		},
		{name: "its own renewal restarts the daemon", podsOfWest: []string{gone}, inEast: renewed, inWest: renewed},
		{
			name: "no token changes", podsOfWest: []string{gone, gone},
			warnings: []string{"pod rook-ceph/west-0 in west", "pod rook-ceph/west-1 in west"},
		},
		{
			name: "one of two pods cannot be read", podsOfWest: []string{"", gone}, inEast: renewed,
			restarted: []string{"west-1"}, warnings: []string{"forbidden"},
		},
		{
			name: "the mons have a host name", podsOfWest: []string{"mons"}, inEast: renewed,
			warnings: []string{"has no address"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			east, west := siteWith("east", monsOfEast), siteWith("west", c.podsOfWest...)
			var links []*Link
			for _, m := range []Resource{{PoolKind, "one"}, {PoolKind, "two"}} {
				ofWest := IssuedToken{Pool: m, Issuer: west, Token: poolToken}
				ofEast := IssuedToken{Pool: m, Issuer: east, Token: poolToken.WithMonHost(monsOfEast)}
				links = append(links, &Link{issued: ofWest, importer: east, plan: c.inEast},
					&Link{issued: ofEast, importer: west, plan: c.inWest})
			}

			PlanLocalRestarts(t.Context(), links)

			var restarted, warnings, changes []string
			for _, l := range links {
				for _, warning := range l.Warnings {
					warnings = append(warnings, warning.String())
				}
				changes = append(changes, l.Changes()...)
				for _, old := range l.plan.restartFirst {
					for _, pod := range old.pods {
						restarted = append(restarted, pod.Name)
					}
				}
			}
			require.Equal(t, c.restarted, restarted)
			require.Equal(t, len(c.restarted), strings.Count(fmt.Sprint(changes), "restart rbd-mirror in west"))
			require.Len(t, warnings, len(c.warnings))
			for i, want := range c.warnings {
				require.Contains(t, warnings[i], want)
			}
		})
	}
}
