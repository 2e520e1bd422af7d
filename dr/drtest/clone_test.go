package drtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func (w *world) makeClone(name string) {
	w.t.Helper()
	if w.model != nil {
		w.model.edit(func() { w.model.east.images[imageOf(name)].Parent = &rbd.Parent{Pool: "pool", Image: "golden"} })
		return
	}
	golden := "pool/golden-" + name
	w.east.rbd("mv pool/%s %s", imageOf(name), golden)
	w.east.rbd("snap create %s@s", golden)
	w.east.rbd("clone --rbd-default-clone-format=2 --image-feature=%s %s@s pool/%s", imageFeatures, golden,
		imageOf(name))
}

// recreateClaim gives a PVC the present as the time of its creation, which the fake client leaves empty.
func (s *site) recreateClaim(name string, change func(*corev1.PersistentVolumeClaim)) {
	s.t.Helper()
	claim := get(s, claimNamed(name))
	s.remove(claim)
	claim.ResourceVersion, claim.CreationTimestamp = "", metav1.Now()
	change(claim)
	s.add(claim)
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
			withModel(t, func(t *testing.T, w *world) {
				const advice = `protect=false.*--flatten`
				w.withVolumes("data", "backup").makeClone("backup")
				w.east.recreateClaim("backup", change)
				require.Regexp(t, "backup: skipped: .*"+advice, w.command().must(runProtect))
				require.False(t, w.east.image("backup").IsMirrored())
				listed := w.command().status()["backup"]
				require.Equal(t, status.NewClone, listed.State)
				require.Empty(t, listed.Problems)
				require.Regexp(t, advice, encode(listed.Warnings))

				require.ErrorContains(t, runProtect(w.command("data", "backup")), "--flatten")
				require.Equal(t, status.Unprotected, w.command("backup").status()["backup"].State)
				planned := w.command()
				planned.DryRun = true
				require.Contains(t, planned.must(toWest), "backup: warning: it stays in east")

				time.Sleep(volume.CloneGracePeriod)
				require.Regexp(t, advice, runProtect(w.command()))
				listed = w.command().status()["backup"]
				require.Equal(t, status.Unprotected, listed.State)
				require.Regexp(t, advice, encode(listed.Problems))
			})
		})
	}
}

func TestStateOfANewPVCWithoutACopy(t *testing.T) {
	for name, c := range map[string]struct {
		provision func(*site)
		change    func(*corev1.PersistentVolumeClaim)
		want      status.State
	}{
		"a clone that is already independent": {
			func(s *site) { s.provision("new", "new") }, fromSnapshot, status.Unprotected,
		},
		"a clone on CephFS": {func(s *site) { s.provisionCephFS("new") }, fromSnapshot, status.NewClone},
		"an ordinary PVC on CephFS": {
			func(s *site) { s.provisionCephFS("new") }, func(*corev1.PersistentVolumeClaim) {}, status.Unprotected,
		},
		"a clone that isn't bound yet": {func(s *site) { s.add(claimNamed("new")) }, fromSnapshot, status.NewClone},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.provision(w.withProtected("data").east)
				w.east.recreateClaim("new", c.change)
				require.Equal(t, c.want, w.command().status()["new"].State)
			})
		})
	}
}

func TestAgentListsANewCloneForAForcedFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("data", "backup").makeClone("backup")
		w.east.recreateClaim("backup", func(*corev1.PersistentVolumeClaim) {})
		w.east.provisionCephFS("files")
		w.east.recreateClaim("files", fromSnapshot)
		a := w.startAgents()
		a.await("data", status.Protected)
		for range 6 {
			time.Sleep(a.period)
			a.round()
			require.Equal(t, status.NewClone, a.ofEast.status("backup").State)
		}

		w.east.isDown.Store(true)
		forced := w.command()
		forced.DryRun = true
		require.Regexp(t, "had no copy .*: backup, files\n", forced.must(forceWest))
		w.east.isDown.Store(false)

		time.Sleep(volume.CloneGracePeriod)
		a.round()
		old := a.ofEast.status("backup")
		require.Equal(t, status.Unprotected, old.State)
		require.Equal(t, 1, strings.Count(encode(old.Problems), v1alpha1.ProtectLabel+"=false"))
	})
}

func TestRestoredPVCIsFlattenedAndACacheIsSkipped(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withVolumes("data", "cache", "plain").makeClone("data")
		w.east.recreateClaim("data", fromSnapshot)
		w.east.editClaim("cache", ofVolSync)
		want, c := w.east.read("data"), w.command()
		require.Contains(t, c.must(runProtect), "run volume protect with --flatten")
		require.Equal(t, map[string]string{
			"data": "skipped at find", "plain": "succeeded at write the objects", "cache": "skipped at find",
		}, c.outcomes())
		require.Equal(t, status.NewClone, w.command().status()["data"].State)

		require.Contains(t, w.command().must(protectFlattened), "data: skipped", "it could be a backup tool's")
		w.command("data").must(protectFlattened)
		requireData(t, want, w.west.read("data"), "the copy of the clone")
		require.Len(t, w.command().status(), 2)
	})
}
