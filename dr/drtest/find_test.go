package drtest

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func (s *site) editClaim(name string, change func(*corev1.PersistentVolumeClaim)) {
	s.t.Helper()
	claim := get(s, claimNamed(name))
	change(claim)
	require.NoError(s.t, s.admin.Update(s.t.Context(), claim))
}

// deleteClaim leaves the PersistentVolume released, as Kubernetes does.
func (s *site) deleteClaim(name string) {
	s.t.Helper()
	s.deleteClaimOf(name, name)
}

// deleteClaimOf is deleteClaim for a volume whose short name differs from that of its PVC.
func (s *site) deleteClaimOf(claim, name string) {
	s.t.Helper()
	s.remove(claimNamed(claim))
	s.editVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.ClaimRef.UID = "of the deleted PVC" })
	pv := get(s, volumeNamed(name))
	pv.Status = corev1.PersistentVolumeStatus{Phase: corev1.VolumeReleased, LastPhaseTransitionTime: new(metav1.Now())}
	require.NoError(s.t, s.admin.Status().Update(s.t.Context(), pv))
}

// requireUsable requires that a pod gets the data through the PVC.
func (s *site) requireUsable(claimName string, want content) {
	s.t.Helper()
	claim := get(s, claimNamed(claimName))
	pv := get(s, volumeNamed(claim.Name))
	require.Equal(s.t, pv.Name, claim.Spec.VolumeName)
	require.Equal(s.t, claim.Name, claim.Labels["app"])
	require.Equal(s.t, claim.Namespace+"/"+claim.Name, pv.Spec.ClaimRef.Namespace+"/"+pv.Spec.ClaimRef.Name)
	require.Contains(s.t, []string{"", string(claim.UID)}, string(pv.Spec.ClaimRef.UID), "a PVC can't bind it")
	l, err := volume.Locate(pv)
	require.NoError(s.t, err)
	require.Equal(s.t, "rook-"+s.name, l.RookNamespace)
	require.Equal(s.t, imageOf(claim.Name), l.ImageName)
	require.Equal(s.t, recordsOf(claim.Name), s.records(claim.Name))
	require.True(s.t, s.isMountable(claim.Name))
	requireData(s.t, want, s.read(claim.Name), claimName)
}

func TestFailoverFindsAVolumeWhoseObjectsAreGone(t *testing.T) {
	deleteAll := func(s *site) { s.remove(claimNamed("db"), volumeNamed("db")) }
	for loss, lose := range map[string]func(*world){
		"the PVC in east":              func(w *world) { w.east.deleteClaim("db") },
		"the PVC in west":              func(w *world) { w.west.deleteClaim("db") },
		"both PVCs":                    func(w *world) { w.east.deleteClaim("db"); w.west.deleteClaim("db") },
		"the PersistentVolume in east": func(w *world) { deleteAll(w.east) },
		"the PersistentVolume in west": func(w *world) { deleteAll(w.west) },
		"the objects of both clusters": func(w *world) { deleteAll(w.east); deleteAll(w.west) },
		"west's PVC and claimRef": func(w *world) {
			w.west.deleteClaim("db")
			w.west.editVolume("db", func(pv *corev1.PersistentVolume) {
				pv.Spec.ClaimRef = nil
			})
		},
	} {
		for selection, choose := range map[string]func(*command){
			"--all":   func(*command) {},
			"-A":      func(c *command) { c.everywhere() },
			"by name": func(c *command) { c.Names = []string{"db"} },
			"-l":      func(c *command) { c.Labels = labels.Set{"app": "db"}.AsSelector() },
		} {
			for kind, do := range map[string]action{"planned": toWest, "forced": forceWest} {
				t.Run(loss+", "+selection+", "+kind, func(t *testing.T) {
					withModel(t, func(_ *testing.T, w *world) {
						want := w.withProtected("db", "uploads").east.read("db")
						lose(w)
						if kind == "forced" {
							w.disaster()
						}
						c := w.command()
						choose(c)
						c.Ask = func(string) (bool, error) { return true, nil }
						c.must(do)
						w.west.requireUsable("db", want)
					})
				})
			}
		}
	}
}

func TestForceFindsACopyThatOnlyCephHas(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(_ *testing.T, w *world) {
		want := w.withProtected("db").east.read("db")
		w.west.remove(claimNamed("db"), volumeNamed("db"))
		w.east.isDown.Store(true)
		w.command().everywhere().must(forceWest)
		w.west.requireUsable("db", want)
	})
}

func TestCopyWhosePVCWasCreatedAgain(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("logs", "data").east.read("logs")
		w.west.deleteClaim("logs")
		w.west.provision("logs", "new-and-empty")
		advice := "logs: a new PVC in west shadows the mirrored volume, PersistentVolume " + volumeNamed("logs").Name

		planned := w.command()
		require.ErrorContains(t, toWest(planned), advice)
		require.Zero(t, planned.writes)
		w.disaster()
		require.ErrorContains(t, forceWest(w.command()), advice)
		require.True(t, w.west.isMountable("logs"), "only a promotion keeps the next peer from deleting it")
		require.Equal(t, volumeNamed("new-and-empty").Name, get(w.west, claimNamed("logs")).Spec.VolumeName)

		w.west.remove(claimNamed("logs"))
		w.command().must(forceWest)
		w.west.requireUsable("logs", want)
	})
}

// addOtherStorage adds PVCs that the commands can't protect.
func addOtherStorage(s *site) {
	s.t.Helper()
	for name, change := range map[string]func(*corev1.PersistentVolumeSpec){
		"files":      func(s *corev1.PersistentVolumeSpec) { s.CSI.Driver = "east.cephfs.csi.ceph.com" },
		"local":      func(s *corev1.PersistentVolumeSpec) { s.CSI = nil },
		"unmirrored": func(s *corev1.PersistentVolumeSpec) { s.CSI.VolumeAttributes["pool"] = "plain" },
		"external":   func(s *corev1.PersistentVolumeSpec) { s.CSI.VolumeAttributes["clusterID"] = "elsewhere" },
	} {
		s.provision(name, s.name+"-"+name)
		s.editVolume(s.name+"-"+name, func(pv *corev1.PersistentVolume) { change(&pv.Spec) })
	}
	s.add(claimNamed("pending"))
}

func TestWholeSiteMovesWithOneConfirmation(t *testing.T) {
	for kind, do := range map[string]action{"planned": toWest, "forced": forceWest} {
		t.Run(kind, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				addOtherStorage(w.east)
				addOtherStorage(w.west)
				want := w.withProtected("shop/a", "billing/b").east.read("a")
				w.withVolumes("billing/new")

				states := w.command().everywhere().status()
				require.Len(t, states, 8)
				require.Equal(t, status.Protected, states["b"].State, "%+v", states["b"])
				require.Equal(t, status.Unprotected, states["new"].State)

				c := w.command().everywhere()
				output := c.must(do)
				require.Len(t, c.questions, 1)
				require.Contains(t, output, "billing/b: primary in west")
				if kind == "planned" {
					require.Contains(t, output, "billing/new: warning: it stays in east")
				}
				w.west.requireUsable("shop/a", want)
				w.west.requireUsable("billing/b", want)
			})
		})
	}
}

func TestFailoverAsksBeforeItLeavesAPVCBehind(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		addOtherStorage(w.withProtected("a").withVolumes("new").east)
		require.ErrorIs(t, toWest(w.command().impatient()), errDeclined)
		w.east.remove(claimNamed("new"))
		for _, name := range []string{"files", "local", "unmirrored", "external", "pending"} {
			declined := w.command().impatient()
			require.ErrorIs(t, toWest(declined), errDeclined, name)
			require.Contains(t, declined.output(), name+": warning: it stays in east")
			w.east.label(name, v1alpha1.ProtectLabel, "false")
		}
		c := w.command()
		c.must(toWest)
		require.Empty(t, c.questions)
	})
}

func TestDeletedPVCComesBackWhereItWas(t *testing.T) {
	withModel(t, func(_ *testing.T, w *world) {
		want := w.withProtected("a").east.read("a")
		w.east.deleteClaim("a")
		w.command().must(runProtect)
		w.command("a").withReleased(failover.MoveReleased).must(toEast)
		w.east.requireUsable("a", want)
		w.command().must(runProtect)
		w.disaster()
		w.command().must(forceWest)
		w.west.requireUsable("a", want)
	})
}

func TestCommandsWithoutTheContextOfEast(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		east := volume.Cluster{Name: "east", Err: errors.New("the kubeconfig has no such context")}
		report, err := status.Read(t.Context(), c.Options, east, w.west.cluster(c), 0)
		require.NoError(t, err)
		require.Equal(t, status.Unknown, report.Volumes[0].State)
		require.Equal(t, "west", report.Volumes[0].CopyIn)
		require.ErrorContains(t, failover.Planned(t.Context(), c.Options, east, w.west.cluster(c), c.choices).Err(),
			"add --force")
		require.NoError(t, failover.Forced(t.Context(), c.Options, east, w.west.cluster(c), c.choices).Err())
	})
}

func TestLabelThatIsAddedLaterReachesThePeer(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		claim := get(w.withProtected("a").east, claimNamed("a"))
		claim.Labels["tier"] = "db"
		require.NoError(t, w.east.admin.Update(t.Context(), claim))
		require.Contains(t, encode(w.command().status()["a"].Warnings), "lacks some labels")
		w.command().must(runProtect)
		c := w.command()
		c.Labels = labels.Set{"tier": "db"}.AsSelector()
		c.must(forceWest)
		require.True(t, w.west.isMountable("a"))
	})
}

func TestForceFindsAHiddenImageWithoutObjects(t *testing.T) {
	withModel(t, func(_ *testing.T, w *world) {
		want := w.withProtected("a").east.read("a")
		halfCopy(w)
		killAfter(w, "promote the image by force")
		w.west.remove(claimNamed("a"), volumeNamed("a"))
		w.command().must(forceWest)
		w.west.requireUsable("a", want)
	})
}

func TestVolumeOfAMirroringClusterWithoutAToolboxIsUnknown(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").withVolumes("b")
		w.east.editVolume("b", func(pv *corev1.PersistentVolume) {
			pv.Spec.CSI.VolumeAttributes["clusterID"] = "second"
		})
		w.east.apply(`{apiVersion: v1, kind: Pod,
  metadata: {name: mirror, namespace: second, labels: {app: rook-ceph-rbd-mirror}}}`)
		require.Equal(t, status.Unknown, w.command().status()["b"].State)
	})
}

func TestLostPVCIsBoundAgain(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		claim := get(w.withProtected("a").west, claimNamed("a"))
		w.west.remove(claim, volumeNamed("a"))
		claim.ResourceVersion, claim.UID, claim.Status.Phase = "", "lost", corev1.ClaimLost
		w.west.add(claim)
		w.command().must(toWest)
		require.EqualValues(t, "lost", get(w.west, volumeNamed("a")).Spec.ClaimRef.UID)
	})
}

func TestPVCThatIsDeletedDuringAFailoverIsReported(t *testing.T) {
	for kind, do := range map[string]action{"planned": toWest, "forced": forceWest} {
		t.Run(kind, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c := w.withProtected("a").command().everywhere()
				c.Confirm = func(string) error { w.west.deleteClaim("a"); return nil }
				require.ErrorContains(t, do(c), "was deleted in the meantime")
				w.command().withReleased(failover.MoveReleased).must(do)
				w.west.requireUsable("a", w.east.read("a"))
			})
		})
	}
}
