package drtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// bindTo gives the released volume of this short name a new PVC.
func (s *site) bindTo(name, claimName string) {
	s.t.Helper()
	claim, pv := claimNamed(claimName), get(s, volumeNamed(name))
	claim.UID, claim.Spec, claim.Status.Phase = "of the new PVC", pvc.FormerClaim(pv).Spec, corev1.ClaimBound
	s.add(claim)
	s.editVolume(name, func(pv *corev1.PersistentVolume) {
		pv.Spec.ClaimRef = pvc.ReferenceTo(claim)
		pv.Spec.ClaimRef.UID = claim.UID
	})
	s.bind(name)
}

// requireDataIn requires that a pod gets the data through a PVC that has been renamed.
func (s *site) requireDataIn(claimName, name string, want content) {
	s.t.Helper()
	claim, pv := get(s, claimNamed(claimName)), get(s, volumeNamed(name))
	require.Equal(s.t, pv.Name, claim.Spec.VolumeName)
	require.Equal(s.t, pvc.ReferenceTo(claim), pv.Spec.ClaimRef)
	require.Empty(s.t, pv.Annotations[v1alpha1.ReleasedAnnotation])
	require.True(s.t, s.isMountable(name))
	requireData(s.t, want, s.read(name), claimName)
}

func TestForcedFailoverFollowsARenamedPVC(t *testing.T) {
	withAgents := func(gap time.Duration) func(*world, string) {
		return func(w *world, renamed string) {
			a := w.startAgents()
			a.await("uploads", status.Protected)
			w.east.deleteClaim("uploads")
			for end := time.Now().Add(gap); time.Now().Before(end); time.Sleep(gap / 2) {
				a.settle()
			}
			w.east.bindTo("uploads", renamed)
			a.settle()
			w.disaster()
		}
	}
	byHand := func(w *world, renamed string) {
		w.east.deleteClaim("uploads")
		w.east.bindTo("uploads", renamed)
	}
	for name, rename := range map[string]func(*world, string){
		"the agents have seen it":             withAgents(0),
		"the agents took it for released":     withAgents(time.Minute),
		"the agents have retired the standby": withAgents(3 * retirementDelay),
		"east's API server answers":           byHand,
		"the agent's record has no image": func(w *world, renamed string) {
			withAgents(0)(w, renamed)
			claim := claimNamed(renamed)
			require.NoError(w.t, records.PeerMissingClaims.Put(w.t.Context(), w.west.sideOf("uploads"),
				claim.Namespace+"/"+claim.Name, records.Claim{}))
		},
	} {
		for _, renamed := range []string{"files", "blog/uploads"} {
			t.Run(name+"/"+renamed, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					want := w.withProtected("uploads").east.read("uploads")
					rename(w, renamed)
					// The agent gives a retired standby its new name by itself.
					hadFormerName := get(w.west, volumeNamed("uploads")).Spec.ClaimRef.Name != "files"
					claim := claimNamed(renamed)
					named := w.command(claim.Name)
					named.Namespace, named.DryRun = claim.Namespace, true
					require.Contains(t, named.must(forceWest), claim.Name+": west has the data as of")

					printed := w.command().everywhere().must(forceWest)
					require.NotContains(t, printed, "no copy")
					require.Equal(t, hadFormerName, strings.Contains(printed, "replaces shop/uploads in west"))
					w.west.requireDataIn(renamed, "uploads", want)
					require.False(t, w.west.has(claimNamed("uploads")))
				})
			})
		}
	}
}

func TestRenameIsFinishedAfterAKillAtEachWrite(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		withModel(t, func(t *testing.T, w *world) {
			want := w.withProtected("uploads", "other").east.read("uploads")
			w.east.deleteClaim("uploads")
			w.east.bindTo("uploads", "files")
			// Without the agents, this is how west learns of it.
			w.command("other").must(runProtect)
			w.disaster()
			killed := w.command("files")
			killed.lastWrite = write
			isKilled = forceWest(killed) != nil
			time.Sleep(time.Minute)
			w.command("files").must(forceWest)
			w.west.requireDataIn("files", "uploads", want)
		})
	}
}

func TestCopyThatSomebodyElseHasMadeIsFound(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").withVolumes("byhand", "plain").east.rbd("mirror image enable pool/%s", imageOf("byhand"))
		w.mirror(w.east, w.west, "byhand")
		w.command("a").must(runProtect)
		w.disaster()
		printed := w.command().must(forceWest)
		require.Contains(t, printed, "byhand: warning: west has a copy of its image pool/"+imageOf("byhand"))
		require.Regexp(t, "had no copy .*: plain\n", printed)
	})
}

func TestForceDoubtsTheCopyOfAnEarlierPVC(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		w.east.remove(claimNamed("a"), volumeNamed("a"))
		w.east.provision("a", "successor")
		c := w.command()
		_ = c.requireDoubt(forceWest, volume.OutdatedDoubt, "a")
		require.Regexp(t, "had no copy .*: a\n", c.output())
		require.False(t, w.west.isMountable("a"))
	})
}
