package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// bindTo gives the released volume of this short name a new PVC.
func bindTo(s *drtest.Site, name, claimName string) {
	s.T.Helper()
	claim, pv := drtest.ClaimNamed(claimName), drtest.Get(s, drtest.VolumeNamed(name))
	claim.UID, claim.Spec, claim.Status.Phase = "of the new PVC", pvc.FormerClaim(pv).Spec, corev1.ClaimBound
	s.Add(claim)
	s.EditVolume(name, func(pv *corev1.PersistentVolume) {
		pv.Spec.ClaimRef = pvc.ReferenceTo(claim)
		pv.Spec.ClaimRef.UID = claim.UID
	})
	s.Bind(name)
}

// requireDataIn requires that a pod gets the data through a PVC that has been renamed.
func requireDataIn(s *drtest.Site, claimName, name string, want drtest.Content) {
	s.T.Helper()
	claim, pv := drtest.Get(s, drtest.ClaimNamed(claimName)), drtest.Get(s, drtest.VolumeNamed(name))
	require.Equal(s.T, pv.Name, claim.Spec.VolumeName)
	require.Equal(s.T, pvc.ReferenceTo(claim), pv.Spec.ClaimRef)
	require.Empty(s.T, pv.Annotations[v1alpha1.ReleasedAnnotation])
	require.True(s.T, s.IsMountable(name))
	drtest.RequireData(s.T, want, s.Read(name), claimName)
}

func TestForcedFailoverFollowsARenamedPVC(t *testing.T) {
	withAgents := func(gap time.Duration) func(*drtest.World, string) {
		return func(w *drtest.World, renamed string) {
			a := w.StartAgents()
			a.Await("uploads", status.Protected)
			w.East.DeleteClaim("uploads")
			for end := time.Now().Add(gap); time.Now().Before(end); time.Sleep(gap / 2) {
				a.Settle()
			}
			bindTo(w.East, "uploads", renamed)
			a.Settle()
			w.Disaster()
		}
	}
	byHand := func(w *drtest.World, renamed string) {
		w.East.DeleteClaim("uploads")
		bindTo(w.East, "uploads", renamed)
	}
	for name, rename := range map[string]func(*drtest.World, string){
		"the agents have seen it":             withAgents(0),
		"the agents took it for released":     withAgents(time.Minute),
		"the agents have retired the standby": withAgents(3 * drtest.RetirementDelay),
		"east's API server answers":           byHand,
		"the agent's record has no image": func(w *drtest.World, renamed string) {
			withAgents(0)(w, renamed)
			claim := drtest.ClaimNamed(renamed)
			require.NoError(w.T, records.PeerMissingClaims.Put(w.T.Context(), w.West.SideOf("uploads"),
				claim.Namespace+"/"+claim.Name, records.Claim{}))
		},
	} {
		for _, renamed := range []string{"files", "blog/uploads"} {
			t.Run(name+"/"+renamed, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					want := w.WithProtected("uploads").East.Read("uploads")
					rename(w, renamed)
					// The agent gives a retired standby its new name by itself.
					hadFormerName := drtest.Get(w.West, drtest.VolumeNamed("uploads")).Spec.ClaimRef.Name != "files"
					claim := drtest.ClaimNamed(renamed)
					named := w.Command(claim.Name)
					named.Namespace, named.DryRun = claim.Namespace, true
					require.Contains(t, named.Must(drtest.ForceWest), claim.Name+": west has the data as of")

					printed := w.Command().Everywhere().Must(drtest.ForceWest)
					require.NotContains(t, printed, "no copy")
					require.Equal(t, hadFormerName, strings.Contains(printed, "replaces shop/uploads in west"))
					requireDataIn(w.West, renamed, "uploads", want)
					require.False(t, w.West.Has(drtest.ClaimNamed("uploads")))
				})
			})
		}
	}
}

func TestRenameIsFinishedAfterAKillAtEachWrite(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			want := w.WithProtected("uploads", "other").East.Read("uploads")
			w.East.DeleteClaim("uploads")
			bindTo(w.East, "uploads", "files")
			// Without the agents, this is how west learns of it.
			w.Command("other").Must(drtest.RunProtect)
			w.Disaster()
			killed := w.Command("files")
			killed.LastWrite = write
			isKilled = drtest.ForceWest(killed) != nil
			time.Sleep(time.Minute)
			w.Command("files").Must(drtest.ForceWest)
			requireDataIn(w.West, "files", "uploads", want)
		})
	}
}

func TestCopyThatSomebodyElseHasMadeIsFound(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").
			WithVolumes("byhand", "plain").
			East.RBD("mirror image enable pool/%s", drtest.ImageOf("byhand"))
		w.Mirror(w.East, w.West, "byhand")
		w.Command("a").Must(drtest.RunProtect)
		w.Disaster()
		printed := w.Command().Must(drtest.ForceWest)
		require.Contains(t, printed, "byhand: warning: west has a copy of its image pool/"+drtest.ImageOf("byhand"))
		require.Regexp(t, "had no copy .*: plain\n", printed)
	})
}

func TestForceDoubtsTheCopyOfAnEarlierPVC(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		w.East.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		w.East.Provision("a", "successor")
		c := w.Command()
		_ = c.RequireDoubt(drtest.ForceWest, volume.OutdatedDoubt, "a")
		require.Regexp(t, "had no copy .*: a\n", c.Output())
		require.False(t, w.West.IsMountable("a"))
	})
}
