package failback_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// createInWest gives west a PVC with a volume of the given name, and returns its data.
func createInWest(w *drtest.World, claim, name string) drtest.Content {
	w.West.Provision(claim, name)
	return w.West.Write(name, "new in west")
}

// requireInEast requires that a pod in east gets the named volume and its data through the PVC.
func requireInEast(w *drtest.World, claim, name string, want drtest.Content, about string) {
	w.T.Helper()
	require.Equal(w.T, drtest.VolumeNamed(name).Name, boundInEast(w, claim), about)
	require.True(w.T, w.East.IsMountable(name), about)
	require.False(w.T, w.West.IsMountable(name), about)
	drtest.RequireData(w.T, want, w.East.Read(name), about)
}

func boundInEast(w *drtest.World, claim string) string {
	return drtest.Get(w.East, drtest.ClaimNamed(claim)).Spec.VolumeName
}

func lastLines(c *drtest.Command) string {
	return ending.Of(c.Options, c.Report, ending.Failback("east", "west")).Words
}

func TestFailbackBringsANewPVCBack(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		want := afterDisaster(w, "a")
		running := createInWest(w, "new", "new")
		w.West.RunPod("new")

		dry := w.Command()
		dry.DryRun = true
		require.Contains(t, dry.Must(drtest.FailBack), "new: would enable mirroring in west")
		require.Zero(t, dry.Writes)

		var last drtest.Content
		c := w.Command().StopWhenAsked(func() {
			drtest.RequireData(t, running, w.East.Read("new"), "the first copy")
			last = w.West.Write("new", "last")
			w.West.Remove(&corev1.Pod{Namespace: "shop", Name: "of-new"})
		})
		t.Log(c.Must(drtest.FailBack))
		require.Contains(t, c.Output(), "Namespace shop is ready in east: its 2 volumes")
		require.Contains(t, lastLines(c), "east has 2 volumes back, and mirrors to west again. Start the applications")
		requireBack(w, want, "the old volume")
		w.East.RequireUsable("new", last)
	})
}

func TestFailbackBringsBackWhatTheAgentsHaveProtected(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		agents := w.StartAgents()
		agents.Settle()
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		early := createInWest(w, "early", "early")
		agents.Round()
		w.Repair()
		late := createInWest(w, "late", "late")
		agents.Settle()
		require.True(t, w.East.Image("late").IsMirrored())

		w.Command().Must(drtest.FailBack)
		w.East.RequireUsable("early", early)
		w.East.RequireUsable("late", late)
	})
}

// withNameTaken gives both clusters a volume for the PVC log, and returns the data of east's and of west's.
func withNameTaken(w *drtest.World, isProtected bool) (inEast, inWest drtest.Content) {
	w.WithProtected("a", "wiki/w").Disaster()
	w.Command().Everywhere().Must(drtest.ForceWest)
	w.East.Provision("log", "old")
	inEast, inWest = w.East.Write("old", "only in east"), createInWest(w, "log", "young")
	w.Repair()
	if isProtected {
		// Each command mirrors its volume, and then reports that the name is taken in the other cluster.
		require.ErrorContains(w.T, drtest.RunProtect(w.Command(drtest.PVOf("old"))), "shadows")
		w.West.RunPod("log")
		require.ErrorContains(w.T, drtest.ProtectToEast(w.Command(drtest.PVOf("young"))), "shadows")
		w.West.Remove(&corev1.Pod{Namespace: "shop", Name: "of-log"})
	}
	return inEast, inWest
}

func requireSetAside(w *drtest.World, want drtest.Content, about string) {
	w.T.Helper()
	pv := drtest.Get(w.East, drtest.VolumeNamed("old"))
	require.Equal(w.T, corev1.PersistentVolumeReclaimRetain, pv.Spec.PersistentVolumeReclaimPolicy, about)
	drtest.RequireData(w.T, want, w.East.Read("old"), about)
}

func TestFailbackDoubtsANameThatEastHasGivenToAnotherVolume(t *testing.T) {
	for _, isProtected := range []bool{false, true} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			inEast, inWest := withNameTaken(w, isProtected)
			dry := w.Command().Accepting(volume.NameTakenDoubt)
			dry.DryRun = true
			require.Contains(t, dry.Must(drtest.FailBack), "would delete the other PVC in east")
			require.Zero(t, dry.Writes)

			c := w.Command().Everywhere()
			err := c.RequireDoubt(drtest.FailBack, volume.NameTakenDoubt, "log")
			require.ErrorContains(t, err, "namespace shop stays in west as a whole")
			require.NotContains(t, c.Output(), "shop is ready")
			require.Contains(t, lastLines(c), "east has 1 volume back, and mirrors to west again. Namespace shop isn't")
			require.True(t, w.East.IsMountable("w"))
			require.True(t, w.West.IsMountable("a"))
			require.Equal(t, drtest.VolumeNamed("old").Name, boundInEast(w, "log"))

			w.East.RunPod("log")
			err = drtest.FailBack(w.Command().Accepting(volume.NameTakenDoubt))
			require.ErrorContains(t, err, "pod of-log in east")
			w.East.Remove(&corev1.Pod{Namespace: "shop", Name: "of-log"})

			t.Log(w.Command().Accepting(volume.NameTakenDoubt).Must(drtest.FailBack))
			requireInEast(w, "log", "young", inWest, "after the doubt was accepted")
			require.True(t, w.East.IsMountable("a"))

			agents := w.StartAgents()
			agents.Settle()
			time.Sleep(2 * drtest.RetirementDelay)
			agents.Settle()
			prune := drtest.Despite(drtest.RunPrune, volume.DeletedByMistakeDoubt)
			w.Command().Must(prune)
			requireSetAside(w, inEast, "after the agents and prune")
			if isProtected {
				w.Command(drtest.PVOf("old")).Must(prune)
				require.False(t, w.East.Image("old").Exists())
			}
			requireInEast(w, "log", "young", inWest, "at the end")
		})
	}
}

func TestFailbackWithNewPVCsEndsCorrectlyAfterAKillAtEachWrite(t *testing.T) {
	for _, isProtected := range []bool{false, true} {
		for write, isKilled := 1, true; isKilled; write++ {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				inEast, inWest := withNameTaken(w, isProtected)
				want := w.West.Write("a", "in west")
				killed := w.Command().Accepting(volume.NameTakenDoubt)
				killed.LastWrite = write
				killed.AfterWrite = func() {
					if !w.East.Has(drtest.ClaimNamed("log")) {
						requireSetAside(w, inEast, "as soon as the PVC is gone")
					}
				}
				_ = drtest.FailBack(killed)
				isKilled = killed.IsKilled()
				about := fmt.Sprint("after ", killed.Written)
				if w.West.IsMountable("young") {
					inWest = w.West.Write("young", "pod")
				}
				w.Command().Accepting(volume.NameTakenDoubt).Must(drtest.FailBack)
				requireInEast(w, "a", "a", want, about)
				requireInEast(w, "log", "young", inWest, about)
				requireSetAside(w, inEast, about)
			})
		}
	}
}

func TestFailbackFollowsDeletionsInWest(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		first := afterDisaster(w, "a", "gone")
		w.West.DeleteClaim("gone")
		w.West.DeleteClaim("a")
		second := createInWest(w, "a", "second")

		// No pod has been seen using the first volume in west, so the new PVC may be the mistake of a deployment tool.
		require.ErrorContains(t, drtest.FailBack(w.Command()), "a new PVC in west shadows the mirrored volume")
		w.West.EditClaim("a", func(claim *corev1.PersistentVolumeClaim) {
			claim.Annotations = map[string]string{v1alpha1.ReplacesAnnotation: drtest.VolumeNamed("a").Name}
		})
		c := w.Command().WithReleased(failover.LeaveReleased)
		require.Contains(t, c.Must(drtest.FailBack), "Namespace shop is ready in east")
		requireInEast(w, "a", "second", second, "the PVC that was created again")
		drtest.RequireData(t, first, w.West.Read("a"), "its predecessor")
		require.False(t, w.East.Has(drtest.ClaimNamed("gone")))

		// The released volumes don't make the namespace look taken over for ever.
		w.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
		require.ErrorContains(t, drtest.FailBack(w.Command()), "none of the volumes needs a failback")
	})
}

func TestFailbackWarnsOfAVolumeWhoseImageWasDeletedInWest(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := afterDisaster(w, "a", "gone")
		before := w.East.Read("gone")
		w.West.DeleteClaim("gone")
		w.West.Remove(drtest.VolumeNamed("gone"))
		w.West.RBD("rm pool/%s", drtest.ImageOf("gone"))
		require.Contains(t, w.Command().Must(drtest.FailBack), "gone: warning: west has no image of it")
		requireBack(w, want, "the other volume")
		drtest.RequireData(t, before, w.East.Read("gone"), "nothing is discarded without a record")
	})
}

func TestFailbackLeavesPVCsThatNeedNoCopyOrCannotHaveOne(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := afterDisaster(w, "a")
		createInWest(w, "cache", "cache")
		w.West.Label("cache", v1alpha1.ProtectLabel, "false")
		w.West.ProvisionCephFS("files")
		createInWest(w, "hook", "hook")
		w.West.EditClaim("hook", func(claim *corev1.PersistentVolumeClaim) {
			claim.Annotations = map[string]string{"helm.sh/hook": "pre-install"}
		})
		err := drtest.FailBack(w.Command())
		require.True(t, obstacle.IsRefused(err))
		require.ErrorContains(t, err, "These PVCs can't move yet: hook.")
		require.True(t, w.West.IsMountable("a"))

		w.West.Label("hook", v1alpha1.ProtectLabel, "false")
		require.Contains(t, w.Command().Must(drtest.FailBack), "files: warning: it stays in west")
		requireBack(w, want, "the protected volume")
		require.False(t, w.West.Image("cache").IsMirrored())
	})
}

func TestFailbackDoesNotLeaveBehindAPVCThatAppearsBeforeTheStop(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		afterDisaster(w, "a")
		var want drtest.Content
		c := w.Command().StopWhenAsked(func() { want = createInWest(w, "late", "late") })
		require.ErrorContains(t, drtest.FailBack(c), "late: it was created in west during the failback")
		require.NotContains(t, lastLines(c), "Start the applications")
		w.Command().Must(drtest.FailBack)
		w.East.RequireUsable("late", want)
	})
}

func TestFailbackLeavesANamespaceThatWasNeverTakenOver(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		native := createInWest(w, "wiki/native", "native")
		w.Command().Everywhere().Must(drtest.ProtectToEast)
		w.WithProtected("a").Disaster()
		w.Command().Everywhere().Must(drtest.ForceWest)
		w.Repair()
		createInWest(w, "wiki/unprotected", "unprotected")

		c := w.Command().Everywhere()
		c.Must(drtest.FailBack)
		require.True(t, w.East.IsMountable("a"))
		w.West.RequireUsable("wiki/native", native)
		require.False(t, w.West.Image("unprotected").IsMirrored())
		require.Equal(t, run.Skipped, c.Report.Results[1].Outcome)
		require.Contains(t, lastLines(c), "Start the applications in east")
	})
}

func TestFailbackOfNamedPVCsNamesTheRest(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := afterDisaster(w, "a", "b")
		named, other := createInWest(w, "named", "named"), createInWest(w, "other", "other")
		w.Command("other").Must(drtest.ProtectToEast)

		// East's image of b is writable, but outdated.
		c := w.Command("named")
		require.Contains(t, c.Must(drtest.FailBack), "namespace shop isn't ready in east without these PVCs: a, b, "+
			"other. To move them, run: `kubectl rook-clusterset volume failback east west -n shop --all`")
		require.NotContains(t, c.Output()+lastLines(c), "is ready")
		require.NotContains(t, lastLines(c), "Start the applications")
		w.East.RequireUsable("named", named)

		w.Command("a", "b").Must(drtest.FailBack)
		requireBack(w, want, "the old volume")

		// Nothing shows any more that west has taken the namespace over.
		c = w.Command()
		err := drtest.FailBack(c)
		require.True(t, obstacle.IsRefused(err))
		require.ErrorContains(t, err, "without these PVCs: other. To move them, stop the applications in west and "+
			"run: `kubectl rook-clusterset volume failover west east -n shop --all`")
		require.NotContains(t, c.Output(), "is ready")
		w.Command().Must(drtest.ToEast)
		w.East.RequireUsable("other", other)
	})
}

func TestFailbackSetsAVolumeAsideWhileTheAgentsRun(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		inEast, inWest := withNameTaken(w, false)
		w.West.RunPod("log")
		agents := w.StartAgents()
		agents.Settle()
		require.True(t, w.East.Image("old").IsMirrored())
		_ = w.Command().RequireDoubt(drtest.FailBack, volume.NameTakenDoubt, "log")
		agents.Settle()

		c := w.Command().Accepting(volume.NameTakenDoubt).StopWhenAsked(func() {
			agents.Settle()
			w.West.Remove(&corev1.Pod{Namespace: "shop", Name: "of-log"})
		})
		require.Contains(t, c.Must(drtest.FailBack), "Namespace shop is ready in east")
		agents.Settle()
		w.Command().Must(drtest.Despite(drtest.RunPrune, volume.DeletedByMistakeDoubt))
		requireInEast(w, "log", "young", inWest, "after the failback")
		requireSetAside(w, inEast, "after the failback")
		require.Empty(t, new(w.Statuses()).Splits())
	})
}
