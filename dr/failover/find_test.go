package failover_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestFailoverFindsAVolumeWhoseObjectsAreGone(t *testing.T) {
	deleteAll := func(s *drtest.Site) { s.Remove(drtest.ClaimNamed("db"), drtest.VolumeNamed("db")) }
	for loss, lose := range map[string]func(*drtest.World){
		"the PVC in east":              func(w *drtest.World) { w.East.DeleteClaim("db") },
		"the PVC in west":              func(w *drtest.World) { w.West.DeleteClaim("db") },
		"both PVCs":                    func(w *drtest.World) { w.East.DeleteClaim("db"); w.West.DeleteClaim("db") },
		"the PersistentVolume in east": func(w *drtest.World) { deleteAll(w.East) },
		"the PersistentVolume in west": func(w *drtest.World) { deleteAll(w.West) },
		"the objects of both clusters": func(w *drtest.World) { deleteAll(w.East); deleteAll(w.West) },
		"west's PVC and claimRef": func(w *drtest.World) {
			w.West.DeleteClaim("db")
			w.West.EditVolume("db", func(pv *corev1.PersistentVolume) {
				pv.Spec.ClaimRef = nil
			})
		},
	} {
		for selection, choose := range map[string]func(*drtest.Command){
			"--all":   func(*drtest.Command) {},
			"-A":      func(c *drtest.Command) { c.Everywhere() },
			"by name": func(c *drtest.Command) { c.Names = []string{"db"} },
			"-l":      func(c *drtest.Command) { c.Labels = labels.Set{"app": "db"}.AsSelector() },
		} {
			for kind, do := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
				t.Run(loss+", "+selection+", "+kind, func(t *testing.T) {
					drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
						want := w.WithProtected("db", "uploads").East.Read("db")
						lose(w)
						if kind == "forced" {
							w.Disaster()
						}
						c := w.Command()
						choose(c)
						c.Ask = func(string) (bool, error) { return true, nil }
						c.Must(do)
						w.West.RequireUsable("db", want)
					})
				})
			}
		}
	}
}

func TestForceFindsACopyThatOnlyCephHas(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(_ *testing.T, w *drtest.World) {
		want := w.WithProtected("db").East.Read("db")
		w.West.Remove(drtest.ClaimNamed("db"), drtest.VolumeNamed("db"))
		w.East.IsDown.Store(true)
		w.Command().Everywhere().Must(drtest.ForceWest)
		w.West.RequireUsable("db", want)
	})
}

func TestCopyWhosePVCWasCreatedAgain(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("logs", "data").East.Read("logs")
		w.West.DeleteClaim("logs")
		w.West.Provision("logs", "new")
		w.West.Write("new", "of the new volume")
		advice := "logs: a new PVC in west shadows the mirrored volume, PersistentVolume " + drtest.VolumeNamed(
			"logs",
		).Name

		planned := w.Command()
		require.ErrorContains(t, drtest.ToWest(planned), advice)
		require.Zero(t, planned.Writes)
		w.Disaster()
		require.ErrorContains(t, drtest.ForceWest(w.Command()), advice)
		require.True(t, w.West.IsMountable("logs"), "only a promotion keeps the next peer from deleting it")
		require.Equal(t, drtest.VolumeNamed("new").Name,
			drtest.Get(w.West, drtest.ClaimNamed("logs")).Spec.VolumeName)

		w.West.Remove(drtest.ClaimNamed("logs"))
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("logs", want)
	})
}

// addOtherStorage adds PVCs that the commands can't protect.
func addOtherStorage(s *drtest.Site) {
	s.T.Helper()
	for name, change := range map[string]func(*corev1.PersistentVolumeSpec){
		"files":      func(s *corev1.PersistentVolumeSpec) { s.CSI.Driver = "east.cephfs.csi.ceph.com" },
		"local":      func(s *corev1.PersistentVolumeSpec) { s.CSI = nil },
		"unmirrored": func(s *corev1.PersistentVolumeSpec) { s.CSI.VolumeAttributes["pool"] = "plain" },
		"external":   func(s *corev1.PersistentVolumeSpec) { s.CSI.VolumeAttributes["clusterID"] = "elsewhere" },
	} {
		s.Provision(name, s.Name+"-"+name)
		s.EditVolume(s.Name+"-"+name, func(pv *corev1.PersistentVolume) { change(&pv.Spec) })
	}
	s.Add(drtest.ClaimNamed("pending"))
}

func TestWholeSiteMovesWithOneConfirmation(t *testing.T) {
	for kind, do := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
		t.Run(kind, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				addOtherStorage(w.East)
				addOtherStorage(w.West)
				want := w.WithProtected("shop/a", "billing/b").East.Read("a")
				w.WithVolumes("billing/new")

				states := w.Command().Everywhere().Status()
				require.Len(t, states, 8)
				require.Equal(t, status.Protected, states["b"].State, "%+v", states["b"])
				require.Equal(t, status.Unprotected, states["new"].State)

				c := w.Command().Everywhere()
				output := c.Must(do)
				require.Len(t, c.Questions, 1)
				require.Contains(t, output, "billing/b: primary in west")
				if kind == "planned" {
					require.Contains(t, output, "billing/new: warning: it stays in east")
				}
				w.West.RequireUsable("shop/a", want)
				w.West.RequireUsable("billing/b", want)
			})
		})
	}
}

func TestFailoverAsksBeforeItLeavesAPVCBehind(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		addOtherStorage(w.WithProtected("a").WithVolumes("new").East)
		require.ErrorIs(t, drtest.ToWest(w.Command().Impatient()), drtest.ErrDeclined)
		w.East.Remove(drtest.ClaimNamed("new"))
		for _, name := range []string{"files", "local", "unmirrored", "external", "pending"} {
			declined := w.Command().Impatient()
			require.ErrorIs(t, drtest.ToWest(declined), drtest.ErrDeclined, name)
			require.Contains(t, declined.Output(), name+": warning: it stays in east")
			w.East.Label(name, v1alpha1.ProtectLabel, "false")
		}
		c := w.Command()
		c.Must(drtest.ToWest)
		require.Empty(t, c.Questions)
	})
}

func TestDeletedPVCComesBackWhereItWas(t *testing.T) {
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		w.East.DeleteClaim("a")
		w.Command().Must(drtest.RunProtect)
		w.Command("a").WithReleased(failover.MoveReleased).Must(drtest.ToEast)
		w.East.RequireUsable("a", want)
		w.Command().Must(drtest.RunProtect)
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
	})
}

func TestCommandsWithoutTheContextOfEast(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		east := volume.Cluster{Name: "east", Err: errors.New("the kubeconfig has no such context")}
		report, err := status.Read(t.Context(), c.Options, east, w.West.Cluster(c), 0)
		require.NoError(t, err)
		require.Equal(t, status.Unknown, drtest.WithoutMissingAgents(report.Volumes[0]).State)
		require.Equal(t, "west", report.Volumes[0].CopyIn)
		require.ErrorContains(t, failover.Planned(t.Context(), c.Options, east, w.West.Cluster(c), c.Choices).Err(),
			"add --force")
		require.NoError(t, failover.Forced(t.Context(), c.Options, east, w.West.Cluster(c), c.Choices).Err())
	})
}

func TestLabelThatIsAddedLaterReachesThePeer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		claim := drtest.Get(w.WithProtected("a").East, drtest.ClaimNamed("a"))
		claim.Labels["tier"] = "db"
		require.NoError(t, w.East.Admin.Update(t.Context(), claim))
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Warnings), "lacks some labels")
		w.Command().Must(drtest.RunProtect)
		c := w.Command()
		c.Labels = labels.Set{"tier": "db"}.AsSelector()
		c.Must(drtest.ForceWest)
		require.True(t, w.West.IsMountable("a"))
	})
}

func TestForceFindsAHiddenImageWithoutObjects(t *testing.T) {
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		drtest.HalfCopy(w)
		drtest.KillAfter(w, "promote the image by force")
		w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
	})
}

func TestVolumeOfAMirroringClusterWithoutAToolboxIsUnknown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").WithVolumes("b")
		w.East.EditVolume("b", func(pv *corev1.PersistentVolume) {
			pv.Spec.CSI.VolumeAttributes["clusterID"] = "second"
		})
		w.East.Apply(`{apiVersion: v1, kind: Pod,
  metadata: {name: mirror, namespace: second, labels: {app: rook-ceph-rbd-mirror}}}`)
		require.Equal(t, status.Unknown, w.Command().Status()["b"].State)
	})
}

func TestLostPVCIsBoundAgain(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		claim := drtest.Get(w.WithProtected("a").West, drtest.ClaimNamed("a"))
		w.West.Remove(claim, drtest.VolumeNamed("a"))
		claim.ResourceVersion, claim.UID, claim.Status.Phase = "", "lost", corev1.ClaimLost
		w.West.Add(claim)
		w.Command().Must(drtest.ToWest)
		require.EqualValues(t, "lost", drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.ClaimRef.UID)
	})
}

func TestPVCThatIsDeletedDuringAFailoverIsReported(t *testing.T) {
	for kind, do := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
		t.Run(kind, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c := w.WithProtected("a").Command().Everywhere()
				c.Confirm = func(string) error { w.West.DeleteClaim("a"); return nil }
				require.ErrorContains(t, do(c), "was deleted in the meantime")
				w.Command().WithReleased(failover.MoveReleased).Must(do)
				w.West.RequireUsable("a", w.East.Read("a"))
			})
		})
	}
}
