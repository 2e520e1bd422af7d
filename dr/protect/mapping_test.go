package protect_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// attach lets a pod of StatefulSet db use the volume, and returns its VolumeAttachment.
func attach(w *drtest.World, name string) *storagev1.VolumeAttachment {
	pod := w.RunPod(name)
	pod.OwnerReferences = []metav1.OwnerReference{{Kind: "StatefulSet", Name: "db", Controller: new(true)}}
	require.NoError(w.T, w.East.Admin.Update(w.T.Context(), pod))
	attachment := &storagev1.VolumeAttachment{Name: "of-" + name, UID: "old", Spec: storagev1.VolumeAttachmentSpec{
		NodeName: "n1", Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &drtest.VolumeNamed(name).Name},
	}}
	w.East.Add(attachment)
	return attachment
}

func setClient(w *drtest.World, name string, hasClient bool) {
	w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf(name)].HasClient = hasClient })
}

func requireProblem(a *drtest.Agents, claim, text string) {
	a.T.Helper()
	for reader, s := range a.Statuses(claim) {
		require.Equal(a.T, status.Problem, s.State, reader)
		require.Contains(a.T, drtest.Encode(s.Problems), text, reader)
	}
}

func TestVolumeInUseIsProtectedAfterARestartAndARepair(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("a", "a", drtest.OnlyLayering...)
		w.East.Write("a", "first")
		attachment := attach(w, "a")
		setClient(w, "a", true)
		a := w.StartAgents()
		a.OfEast.Repair = true
		a.Settle()
		requireProblem(a, "a", "scale StatefulSet db to 0")

		w.Deallocate("a")
		a.Round()
		require.Equal(t, 1, a.OfEast.VerifyAll())
		require.NotEqual(t, w.East.Read("a"), w.West.Read("a"), "until the restart, that can be trimmed space")

		setClient(w, "a", false)
		a.Settle()
		requireProblem(a, "a", "scale StatefulSet db to 0")
		w.East.Remove(attachment)
		attachment.ResourceVersion, attachment.UID = "", "new"
		w.East.Add(attachment)
		a.Settle()
		require.Zero(t, a.OfEast.VerifyAll(), "the last writes of the old mapping haven't been copied")
		for reader, s := range a.Statuses("a") {
			require.NotEqual(t, status.Protected, s.State, reader)
			require.Contains(t, drtest.Encode(s), "hasn't been verified since", reader)
		}

		w.Mirror(w.East, w.West, "a")
		a.Round()
		require.Equal(t, 1, a.OfEast.VerifyAll())
		a.Await("a", status.Protected)
		require.Equal(t, status.Protected, w.Command().Status()["a"].State)
		remaps, err := records.Remaps.List(t.Context(), w.East.SideOf("a"))
		require.NoError(t, err)
		require.Empty(t, remaps)

		want := w.East.Read("a")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
		require.Equal(t, "notrim,noshare", w.West.Image("a").MapOptions)
		require.True(t, w.West.Image("a").HasLock())
	})
}

func TestKilledProtectNeverForgetsAnOldMapping(t *testing.T) {
	for last, isKilled := 1, true; isKilled; last++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			w.East.Provision("a", "a", drtest.OnlyLayering...)
			setClient(w, "a", true)
			killed := w.Command()
			killed.LastWrite = last
			_ = drtest.RunProtect(killed)
			isKilled = killed.IsKilled()
			time.Sleep(time.Minute)
			require.NotEqual(t, status.Protected, w.Command("a").Status()["a"].State, last)

			require.Contains(t, w.Command().Must(drtest.RunProtect), "stop any other client of its image", last)
			w.Command().Must(drtest.RunUnprotect)
			require.Empty(t, w.East.Image("a").MapOptions, last)
		})
	}
}

func TestSafeVolumeNeedsNoRestart(t *testing.T) {
	for name, makeSafe := range map[string]func(*drtest.World){
		"by its PV": func(w *drtest.World) {
			w.East.EditVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["mapOptions"] = "krbd:notrim,noshare"
			})
		},
		"by its image": func(w *drtest.World) {
			w.Model.East.Images[drtest.ImageOf("a")].Metadata[rbd.MapOptionsKey] = "noshare,notrim"
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				makeSafe(w.WithVolumes("a"))
				attach(w, "a")
				w.StartAgents().Await("a", status.Protected)
				require.Contains(t, w.Command().Must(drtest.RunProtect), "a: protected: west has a complete copy")
			})
		})
	}
}

func TestNothingHidesAnOldMapping(t *testing.T) {
	for name, hide := range map[string]func(*drtest.World){
		"the pool has got the options since": func(w *drtest.World) {
			w.WithVolumes("a").Model.East.MapOptions = "notrim,noshare"
			setClient(w, "a", true)
		},
		"unprotect has left the lock": func(w *drtest.World) {
			w.East.MapOptions = "notrim,noshare"
			w.East.Provision("a", "a", drtest.OnlyLayering...)
			setClient(w, "a", true)
			w.Command().Must(drtest.RunProtect)
			w.Command().Must(drtest.RunUnprotect)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				hide(w)
				require.Contains(t, w.Command().Must(drtest.RunProtect), "it was mapped before it got the settings")
			})
		})
	}
}

func TestDryRunOnlyAnnouncesARestartForAMappedVolume(t *testing.T) {
	for _, isMapped := range []bool{false, true} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			w.WithProtected("a").East.AllowTrimming("a")
			setClient(w, "a", isMapped)
			c := w.Command()
			c.DryRun = true
			require.Equal(t, isMapped, strings.Contains(c.Must(drtest.RunProtect), "would need one restart"))
			require.Empty(t, c.Written)
		})
	}
}

func TestUpgradeChangesNoImageUntilSomebodyRunsProtect(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Trim("a")
		a := w.StartAgents()
		a.OfEast.Repair = true
		a.Settle()
		requireProblem(a, "a", "lacks the settings that mirroring needs (notrim, noshare)")
		require.Empty(t, w.East.Image("a").MapOptions)

		time.Sleep(2 * time.Second)
		require.Contains(t, w.Command().Must(drtest.RunProtect), "a: mirrored, but not protected yet")
		a.Round()
		w.Mirror(w.East, w.West, "a")
		a.Round()
		require.Equal(t, 1, a.OfEast.VerifyAll())
		a.Await("a", status.Protected)
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")
	})
}

func TestVolumeWithAnOldMappingOnlyJoinsTheSetsAfterItsRestart(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		attachment := attach(w.WithVolumes("a", "b"), "b")
		a := w.WithDefaults().StartAgents()
		hasTakenSet := func() bool {
			a.Settle()
			for range 30 {
				require.NoError(t, a.OfEast.TakeSets(t.Context(), time.Now()))
				time.Sleep(10 * time.Second)
			}
			require.NotEmpty(t, w.West.Image("a").SetLabel)
			return w.West.Image("b").SetLabel != ""
		}
		require.False(t, hasTakenSet())
		require.Contains(t, drtest.Encode(a.OfEast.Status("b").Problems), "PVC b was mapped before")
		require.Empty(t, a.OfEast.Status("a").Problems)
		w.East.Remove(attachment)
		require.True(t, hasTakenSet())
	})
}

func TestVolumeIsNotProtectedWithoutAnAgentThatCanVerifyIt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		out := w.WithVolumes("a").Command().Must(drtest.RunProtect)
		require.Contains(t, out, "Install the agent with the Helm chart")
		require.Contains(t, out, "a: mirrored, but not protected yet: west has a complete copy")
		report, err := status.Read(t.Context(), w.Command().Options, w.East.Cluster(nil), w.West.Cluster(nil), 0)
		require.NoError(t, err)
		require.Equal(t, status.Problem, report.Volumes[0].State)

		a := w.StartAgents()
		a.Await("a", status.Protected)
		a.OfEast.Peer = func(context.Context, rbd.Request) (json.RawMessage, error) { return nil, drtest.ErrDown }
		a.Round()
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "agent in east can't read west")
		require.Contains(t, w.Command().Must(drtest.RunProtect), "a: mirrored, but not protected yet")
	})
}

func TestImageOfAClusterWithoutMsgr1GetsAMode(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.Model.Edit(func() { w.Model.East.Mons = []string{"v2:192.0.2.1:3300"} })
		require.Equal(t, "ms_mode=prefer-crc,notrim,noshare", w.WithProtected("a").East.Image("a").MapOptions)
	})
}

func TestSettingsReachTheCopyAndUnprotectRemovesTheOptions(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		if w.Model != nil {
			w.Model.East.MapOptions, w.Model.West.MapOptions = "rxbounce", "ms_mode=secure"
		} else {
			w.East.RBD("config pool set pool rbd_default_map_options rxbounce")
			_, err := w.West.Run(t.Context(), nil, "ceph", "config", "set", "global", "rbd_default_map_options",
				"ms_mode=secure")
			require.NoError(t, err)
		}
		w.East.Provision("a", "a", drtest.OnlyLayering...)
		w.East.Provision("own", "own")
		require.NoError(t, w.East.Pool().SetMetadata(t.Context(), drtest.ImageOf("own"), rbd.MapOptionsKey, "share"))
		w.Command().Must(drtest.RunProtect)
		require.Equal(t, "rxbounce,ms_mode=secure,notrim,noshare", w.West.Image("a").MapOptions)
		require.Equal(t, "notrim,noshare,ms_mode=secure", w.West.Image("own").MapOptions)
		require.True(t, w.West.Image("a").HasLock())

		w.Command().Must(drtest.ToWest)
		w.Command().Must(drtest.RunUnprotect)
		require.Empty(t, w.West.Image("a").MapOptions)
		require.Equal(t, "share", w.West.Image("own").MapOptions)
	})
}

func TestProtectedImageFollowsALaterMode(t *testing.T) {
	for name, follow := range map[string]func(*drtest.Agents){
		"the agent": (*drtest.Agents).Settle,
		"protect":   func(a *drtest.Agents) { a.Command().Must(drtest.RunProtect) },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				a.Await("a", status.Protected)
				for _, mode := range []string{"ms_mode=prefer-crc", "ms_mode=secure"} {
					w.Model.Edit(func() { w.Model.East.MapOptions = mode })
					require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "hide "+mode)
					follow(a)
					w.Mirror(w.East, w.West, "a")
					require.Equal(t, "notrim,noshare,"+mode, w.West.Image("a").MapOptions)
					a.Await("a", status.Protected)
				}
				w.East.Label("a", v1alpha1.ProtectLabel, "false")
				w.Command().Must(drtest.RunUnprotect)
				require.Empty(t, w.East.Image("a").MapOptions)
			})
		})
	}
}

func TestAgentKeepsTheModeWhileANodeIsAway(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.RunPod("a")
		w.SetNodeReady(corev1.ConditionUnknown)
		w.Model.Edit(func() { w.Model.West.MapOptions = "ms_mode=secure" })
		a.Settle()
		require.Equal(t, "notrim,noshare", w.East.Image("a").MapOptions)
		requireProblem(a, "a", "hide ms_mode=secure")
	})
}
