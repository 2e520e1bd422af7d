package agent_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// recreateClaim gives a PVC the present as the time of its creation, which the fake client leaves empty.
func recreateClaim(s *drtest.Site, name string, change func(*corev1.PersistentVolumeClaim)) {
	s.T.Helper()
	claim := drtest.Get(s, drtest.ClaimNamed(name))
	s.Remove(claim)
	claim.ResourceVersion, claim.CreationTimestamp = "", metav1.Now()
	change(claim)
	s.Add(claim)
}

func fromSnapshot(claim *corev1.PersistentVolumeClaim) {
	claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "VolumeSnapshot", Name: "nightly"}
}

func ofVolSync(claim *corev1.PersistentVolumeClaim) {
	claim.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "volsync.backube/v1alpha1", Kind: "ReplicationSource", Name: "data", Controller: new(true)},
	}
}

func TestNewCloneOnlyBecomesAProblemAfterAFewHours(t *testing.T) {
	for name, change := range map[string]func(*corev1.PersistentVolumeClaim){
		"restored from a snapshot": fromSnapshot,
		"cloned with rbd":          func(*corev1.PersistentVolumeClaim) {},
		"owned by a backup tool": func(claim *corev1.PersistentVolumeClaim) {
			fromSnapshot(claim)
			ofVolSync(claim)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				const advice = `protect=false.*--flatten`
				w.WithVolumes("data", "backup").MakeClone("backup")
				recreateClaim(w.East, "backup", change)
				require.Regexp(t, "backup: skipped: .*"+advice, w.Command().Must(drtest.RunProtect))
				require.False(t, w.East.Image("backup").IsMirrored())
				listed := w.Command().Status()["backup"]
				require.Equal(t, status.NewClone, listed.State)
				require.Empty(t, listed.Problems)
				require.Regexp(t, advice, drtest.Encode(listed.Warnings))

				require.ErrorContains(t, drtest.RunProtect(w.Command("data", "backup")), "--flatten")
				require.Equal(t, status.Unprotected, w.Command("backup").Status()["backup"].State)
				planned := w.Command()
				planned.DryRun = true
				require.Contains(t, planned.Must(drtest.ToWest), "backup: warning: it stays in east")

				time.Sleep(volume.CloneGracePeriod)
				require.Regexp(t, advice, drtest.RunProtect(w.Command()))
				listed = w.Command().Status()["backup"]
				require.Equal(t, status.Unprotected, listed.State)
				require.Regexp(t, advice, drtest.Encode(listed.Problems))
			})
		})
	}
}

func TestStateOfANewPVCWithoutACopy(t *testing.T) {
	for name, c := range map[string]struct {
		provision func(*drtest.Site)
		change    func(*corev1.PersistentVolumeClaim)
		want      status.State
	}{
		"a clone that is already independent": {
			func(s *drtest.Site) { s.Provision("new", "new") }, fromSnapshot, status.Unprotected,
		},
		"a clone on CephFS": {func(s *drtest.Site) { s.ProvisionCephFS("new") }, fromSnapshot, status.NewClone},
		"an ordinary PVC on CephFS": {
			func(s *drtest.Site) { s.ProvisionCephFS("new") }, func(*corev1.PersistentVolumeClaim) {},
			status.Unprotected,
		},
		"a clone that isn't bound yet": {
			func(s *drtest.Site) { s.Add(drtest.ClaimNamed("new")) }, fromSnapshot, status.NewClone,
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.provision(w.WithProtected("data").East)
				recreateClaim(w.East, "new", c.change)
				require.Equal(t, c.want, w.Command().Status()["new"].State)
			})
		})
	}
}

func TestAgentListsANewCloneForAForcedFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("data", "backup").MakeClone("backup")
		recreateClaim(w.East, "backup", func(*corev1.PersistentVolumeClaim) {})
		w.East.ProvisionCephFS("files")
		recreateClaim(w.East, "files", fromSnapshot)
		a := w.StartAgents()
		a.Await("data", status.Protected)
		for range 6 {
			time.Sleep(a.Period)
			a.Round()
			require.Equal(t, status.NewClone, a.OfEast.Status("backup").State)
		}

		w.East.IsDown.Store(true)
		forced := w.Command()
		forced.DryRun = true
		require.Regexp(t, "had no copy .*: backup, files\n", forced.Must(drtest.ForceWest))
		w.East.IsDown.Store(false)

		time.Sleep(volume.CloneGracePeriod)
		a.Round()
		old := a.OfEast.Status("backup")
		require.Equal(t, status.Unprotected, old.State)
		require.Equal(t, 1, strings.Count(drtest.Encode(old.Problems), v1alpha1.ProtectLabel+"=false"))
	})
}

func TestRestoredPVCIsFlattenedAndACacheIsSkipped(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("data", "cache", "plain").MakeClone("data")
		recreateClaim(w.East, "data", fromSnapshot)
		w.East.EditClaim("cache", ofVolSync)
		want, c := w.East.Read("data"), w.Command()
		require.Contains(t, c.Must(drtest.RunProtect), "run volume protect with --flatten")
		require.Equal(t, map[string]string{
			"data": "skipped at find", "plain": "succeeded at write the objects", "cache": "skipped at find",
		}, c.Outcomes())
		require.Equal(t, status.NewClone, w.Command().Status()["data"].State)

		require.Contains(t, w.Command().Must(drtest.ProtectFlattened), "data: skipped", "it could be a backup tool's")
		w.Command("data").Must(drtest.ProtectFlattened)
		drtest.RequireData(t, want, w.West.Read("data"), "the copy of the clone")
		require.Len(t, w.Command().Status(), 2)
	})
}
