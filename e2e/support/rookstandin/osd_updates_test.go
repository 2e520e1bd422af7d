package rookstandin

import (
	"errors"
	"maps"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

func TestUpdateOfOSDs(t *testing.T) {
	removeLabel := func(d *appsv1.Deployment) { delete(d.Labels, "app.kubernetes.io/created-by") }
	// OSD n is on host n modulo 3.
	const byHost, oneByOne = "03 14 25", "0 1 2 3 4 5"
	for name, tc := range map[string]struct {
		osds           int
		spec           map[string]any
		edit           func(*appsv1.Deployment)
		down, rejected string
		// want has a word for each batch of writes.
		want, wantError string
	}{
		"an added annotation is no difference": {
			osds: 6, edit: func(d *appsv1.Deployment) { d.Annotations["example.com/note"] = "added" },
		},
		"a missing last-applied annotation is no difference": {
			osds: 6, edit: func(d *appsv1.Deployment) { delete(d.Annotations, shapes.LastApplied) },
		},
		"a missing label is restored, one host at a time": {osds: 6, edit: removeLabel, want: byHost},
		"an added argument is a difference": {osds: 6, want: byHost, edit: func(d *appsv1.Deployment) {
			osd := &d.Spec.Template.Spec.Containers[0]
			osd.Args = append(osd.Args, "--public-addr=242.0.0.1")
		}},
		"the CephCluster limits the batches": {
			osds: 6, edit: removeLabel, want: oneByOne,
			spec: map[string]any{"storage": map[string]any{"osdMaxUpdatesInParallel": int64(1)}},
		},
		"while an OSD is down, only its host is updated": {
			osds: 6, edit: removeLabel, down: "4", want: "14", wantError: "ok to stop",
		},
		"skipUpgradeChecks does not ask Ceph": {
			osds: 6, edit: removeLabel, down: "4", spec: map[string]any{"skipUpgradeChecks": true}, want: oneByOne,
		},
		"with two OSDs, Rook does not ask Ceph": {osds: 2, edit: removeLabel, down: "1", want: "0 1"},
		"continueUpgradeAfterChecksEvenIfNotHealthy ignores a no": {
			osds: 6, edit: removeLabel, down: "4", want: "0 14 2 3 5",
			spec: map[string]any{"continueUpgradeAfterChecksEvenIfNotHealthy": true},
		},
		"a rejected write fails the reconcile at its end": {
			osds: 6, edit: removeLabel, rejected: "0", want: "3 14 25", wantError: "rejected",
		},
		"an OSD with do-not-reconcile is skipped": {osds: 6, want: "03 4 25", edit: func(d *appsv1.Deployment) {
			removeLabel(d)
			if d.Name == "rook-ceph-osd-1" {
				d.Labels[skipReconcileLabel] = "true"
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeCluster(t, nil)
			s.createCluster(t, func(spec map[string]any) { maps.Copy(spec, tc.spec) })
			options := Options{Client: s.client, AssumePods: s.client, Ceph: ceph.New()}
			for id := range tc.osds {
				options.OSDs = append(options.OSDs, OSD{ID: strconv.Itoa(id)})
			}
			rook, err := NewModel(t.Context(), options)
			require.NoError(t, err)
			// Rook's first update of an OSD differs from its creation.
			for range 2 {
				require.NoError(t, rook.Reconcile(t.Context()))
			}
			for _, osd := range options.OSDs {
				d := s.deployment(t, "rook-ceph-osd-"+osd.ID)
				tc.edit(d)
				require.NoError(t, s.client.Update(t.Context(), d))
			}
			options.Ceph.StopOSD(tc.down)
			s.setAdmission(func(_ client.WithWatch, o client.Object) error {
				if o.GetName() == "rook-ceph-osd-"+tc.rejected {
					return errors.New("rejected")
				}
				return nil
			})

			journal := rook.Operator().Journal()
			earlier := len(journal.Entries())
			if err := rook.Reconcile(t.Context()); tc.wantError == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, tc.wantError)
			}
			require.Equal(t, strings.Fields(tc.want), batchesIn(journal.Entries()[earlier:]))
		})
	}
}

// batchesIn returns the IDs of the OSDs that were written between two waits for pods.
func batchesIn(entries []Entry) []string {
	var text strings.Builder
	for _, e := range entries {
		id, isOSD := strings.CutPrefix(e.Kind+" "+e.Object, "Deployment rook-ceph/rook-ceph-osd-")
		if isOSD && e.Event == Wrote {
			text.WriteString(id)
		}
		if isOSD && e.Event == Updated {
			text.WriteString(" ")
		}
	}
	return strings.Fields(text.String())
}
