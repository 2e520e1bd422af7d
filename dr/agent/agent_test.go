package agent_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestAgentProtectsALabeledNamespace(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a", "cache", "blog/other").StartAgents()
		w.East.Label("cache", v1alpha1.ProtectLabel, "false")
		a.Await("a", status.Protected)
		require.Len(t, a.OfEast.Last.Volumes, 1)
		require.False(t, w.East.Image("cache").IsMirrored() || w.East.Image("other").IsMirrored())
		require.Equal(t, 1, a.OfEast.VerifyAll())

		a.OfEast.VolumeWrites()
		a.OfWest.VolumeWrites()
		a.Settle()
		require.Empty(t, append(a.OfEast.VolumeWrites(), a.OfWest.VolumeWrites()...), "writes while nothing changes")
		require.Equal(t, volume.Equal, a.OfWest.Status("a").Verification.Result)

		want := w.East.Read("a")
		w.Disaster()
		require.Contains(t, w.Command().Must(drtest.ForceWest), "the copy matched its original")
		w.West.RequireUsable("a", want)
	})
}

func TestAgentPassesChangesOnInBothDirections(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").East.Resize("a", "1Mi", "1Mi")
		a := w.StartAgents()
		a.Await("a", status.Protected)
		for i, direction := range [][2]*drtest.Site{{w.East, w.West}, {w.West, w.East}} {
			from, to := direction[0], direction[1]
			a.OfEast.VolumeWrites()
			a.OfWest.VolumeWrites()
			to.Label("a", "only-in-"+to.Name, "yes")
			from.Label("a", "tier", from.Name)
			from.Label("a", "app", "")
			from.Annotate("a", "note", from.Name)
			from.Annotate("a", v1alpha1.SnapshotIntervalAnnotation, fmt.Sprint(i+1, "h"))
			size, before := fmt.Sprint(i+2, "Mi"), drtest.Get(to, drtest.VolumeNamed("a")).
				Spec.Capacity.Storage().
				String()
			from.RBD("resize pool/%s --size=%dK", drtest.ImageOf("a"), (i+2)<<10)
			from.Resize("a", size, size)
			a.Settle()
			require.Equal(t, before, drtest.Get(to, drtest.VolumeNamed("a")).Spec.Capacity.Storage().String(),
				"before the snapshot")
			w.Mirror(from, to, "a")
			a.Settle()

			claim := drtest.Get(to, drtest.ClaimNamed("a"))
			require.Equal(t, from.Name, claim.Labels["tier"])
			require.Equal(t, from.Name, claim.Annotations["note"])
			require.NotContains(t, claim.Labels, "app")
			require.Contains(t, claim.Labels, "only-in-"+to.Name)
			require.Equal(t, size, drtest.Get(to, drtest.VolumeNamed("a")).Spec.Capacity.Storage().String())
			require.Equal(t, fmt.Sprint(i+1, "h"), w.Command().Status()["a"].Interval)
			require.NotContains(t, drtest.Encode(append(a.OfEast.VolumeWrites(), a.OfWest.VolumeWrites()...)),
				"set_metadata")

			from.Label("a", "app", "a")
			c := w.Command()
			require.NoError(t,
				failover.Planned(t.Context(), c.Options, from.Cluster(c), to.Cluster(c), c.Choices).Err())
			require.Equal(t, size+" of "+size, to.Sizes("a"))
			a.Settle()
		}
	})
}

func TestRemovingTheLabelDoesNotEndTheProtection(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		refused := w.Command()
		require.ErrorContains(t, drtest.RunUnprotect(refused),
			"give the PVC the label rook-clusterset.io/protect=false")
		require.Zero(t, refused.Writes)

		w.East.Label("a", v1alpha1.ProtectLabel, "false")
		a.Settle()
		require.Equal(t, status.Protected, a.OfEast.Status("a").State)
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")

		w.Command().Must(drtest.RunUnprotect)
		a.Settle()
		require.False(t, w.East.Image("a").IsMirrored() || w.West.Has(drtest.VolumeNamed("a")))
		require.Empty(t, append(a.OfEast.Last.Volumes, a.OfWest.Last.Volumes...))
	})
}

func TestAgentReportsAPVCThatItCannotProtectAndGoesOn(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		state   status.State
		want    string
	}{
		"a clone": {func(w *drtest.World) { w.MakeClone("a") }, status.Unprotected, "--flatten"},
		"too large for the peer": {
			func(w *drtest.World) {
				w.East.RBD("resize pool/%s --size=8192K", drtest.ImageOf("a"))
				w.Model.Edit(func() { w.Model.West.Available = 4 << 20 })
			}, status.Unprotected, "has only 4Mi free",
		},
		"another pool": {
			func(w *drtest.World) {
				w.East.EditVolume("a", func(pv *corev1.PersistentVolume) {
					pv.Spec.CSI.VolumeAttributes["pool"] = "plain"
				})
			}, status.Unprotected, "isn't one of the volume agent's pools",
		},
		"a wrong interval": {
			func(w *drtest.World) { w.East.Annotate("a", v1alpha1.SnapshotIntervalAnnotation, "30s") },
			status.Unprotected, `is "30s", but it must be in minutes`,
		},
		"a wrong label": {
			func(w *drtest.World) { w.East.Label("a", v1alpha1.ProtectLabel, "no") }, status.Unprotected,
			"must be true or false",
		},
		"a name that is taken in the peer": {
			func(w *drtest.World) {
				w.West.Provision("a", "of-west")
				w.West.Label("a", v1alpha1.ProtectLabel, "false")
			}, status.Problem, "the PVC in this cluster has a volume of its own",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithVolumes("a", "b"))
				a := w.StartAgents()
				a.OfEast.MaxFirstCopies = 1
				a.Await("b", status.Protected)
				status := a.OfEast.Status("a")
				require.Equal(t, c.state, status.State)
				require.Contains(t, strings.Join(status.Problems, " "), c.want)
				require.EqualValues(t, drtest.ClaimUIDOf("a"), status.ClaimUID)
			})
		})
	}
}

func TestAgentReportsAVolumeWhoseObjectsHaveDisappeared(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.East.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		a.Settle()
		time.Sleep(2 * time.Hour)
		a.Settle()
		require.Equal(t, status.Problem, a.OfEast.Status("a").State)
		require.True(t, w.West.Has(drtest.ClaimNamed("a")))
	})
}

func TestAgentOnlyStartsAFewFirstCopies(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		names := []string{"a", "b", "c", "d", "e"}
		a := w.WithVolumes(names...).StartAgents()
		a.OfEast.MaxFirstCopies = 2
		require.NoError(t, w.Link.Slow(t.Context()))
		w.Await("all are protected", func() bool {
			a.Round()
			copying := volume.Filter(names, func(name string) bool {
				return w.East.Image(name).IsMirrored() && w.West.Image(name).Phase() != rbd.CompleteCopy
			})
			require.LessOrEqual(t, len(copying), 2)
			for _, name := range copying {
				require.False(t, w.West.Has(drtest.ClaimNamed(name)), "a PVC without a complete copy")
				require.Equal(t, status.Pending, a.OfEast.Status(name).State)
			}
			isUnprotected := func(name string) bool { return a.OfEast.Status(name).State != status.Protected }
			return !slices.ContainsFunc(names, isUnprotected)
		})
	})
}

func TestStandbyIsOnlyCreatedInANamespaceThatAcceptsIt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		w.West.EditNamespace(drtest.WithoutLabels)
		a.Await("a", status.Problem)
		require.Contains(t, a.OfEast.Status("a").Problems[0], "namespace shop in this cluster doesn't accept")
		require.Empty(t, a.OfWest.VolumeWrites())

		w.West.EditNamespace(func(n *corev1.Namespace) { n.Labels = map[string]string{v1alpha1.StandbyLabel: "true"} })
		a.Await("a", status.Protected)
		require.True(t, w.West.Has(drtest.ClaimNamed("a")))
	})
}

// forge changes the PersistentVolume in east's record of the volume a, and lets west read it as a current record.
func forge(a *drtest.Agents, change func(*corev1.PersistentVolume)) {
	a.T.Helper()
	key := records.Images.Prefix + drtest.ImageOf("a")
	stored, err := a.East.Pool().Omap(a.T.Context(), v1alpha1.RecordsObject, key)
	require.NoError(a.T, err)
	var record records.Image
	pv := &corev1.PersistentVolume{}
	require.NoError(a.T, json.Unmarshal([]byte(stored[key]), &record))
	require.NoError(a.T, json.Unmarshal(record.PV, pv))
	change(pv)
	record.PV = json.RawMessage(drtest.Encode(pv))
	for range 2 {
		require.NoError(a.T, a.East.Pool().SetOmap(a.T.Context(), v1alpha1.RecordsObject,
			map[string]string{
				key:                       drtest.Encode(record),
				records.Heartbeats.Prefix: drtest.Encode(records.Heartbeat{Time: time.Now()}),
			}))
		a.OfWest.RunRound()
		time.Sleep(a.Period)
	}
}

func TestAgentDoesNotTrustThePeersRecords(t *testing.T) {
	type pv = *corev1.PersistentVolume
	for name, c := range map[string]struct {
		change    func(pv)
		isCreated bool
	}{
		"Secrets, options and a huge size": {func(p pv) {
			p.Spec.CSI.Driver = "other.rbd.csi.ceph.com"
			p.Spec.CSI.NodeStageSecretRef = &corev1.SecretReference{Namespace: "bank", Name: "other"}
			p.Spec.CSI.VolumeAttributes["mapOptions"], p.Spec.MountOptions = "other", []string{"other"}
			p.Labels = map[string]string{"other": "other"}
		}, true},
		"a static volume from a manifest": {func(p pv) {
			p.Spec.CSI.Driver, p.Spec.CSI.VolumeHandle = "west.rbd.csi.ceph.com", drtest.ImageOf("a")
			p.Spec.CSI.VolumeAttributes["staticVolume"], p.Spec.CSI.VolumeAttributes["clusterID"] = "true", "rook-west"
			p.Spec.CSI.NodeStageSecretRef = &corev1.SecretReference{Namespace: "bank", Name: "other"}
			p.Annotations["meta.helm.sh/release-name"] = "other"
		}, true},
		"a local image": {
			func(p pv) { p.Spec.CSI.VolumeAttributes["imageName"] = drtest.ImageOf("private") }, false,
		},
		"a local PV's name": {func(p pv) { p.Name = drtest.VolumeNamed("private").Name }, false},
		"another namespace": {func(p pv) { p.Spec.ClaimRef.Namespace = "bank" }, false},
		"an unknown fsType": {func(p pv) { p.Spec.CSI.FSType = "other" }, false},
		"an invalid name":   {func(p pv) { p.Spec.ClaimRef.Name = "Not A Name" }, false},
		"no CSI source":     {func(p pv) { p.Spec.CSI = nil }, false},
		"no capacity":       {func(p pv) { p.Spec.Capacity, p.Annotations, p.Spec.ClaimRef = nil, nil, nil }, false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.West.EditClass(func(class *storagev1.StorageClass) {
					class.MountOptions, class.Parameters[pvc.ParameterPrefix+"fstype"] = []string{"noatime"}, "xfs"
				})
				w.West.Provision("private", "private")
				w.West.Label("private", v1alpha1.ProtectLabel, "false")
				a := w.WithVolumes("a").StartAgents()
				a.OfEast.RunRound()
				time.Sleep(time.Minute)
				forge(a, c.change)
				if !c.isCreated {
					require.Empty(t, a.OfWest.VolumeWrites())
					return
				}
				if name == "a static volume from a manifest" {
					// A forced failover builds the objects from the same record.
					w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
					w.Disaster()
					w.Command().Must(drtest.ForceWest)
					require.Equal(t, "node-of-west",
						drtest.Get(w.West, drtest.VolumeNamed("a")).Spec.CSI.NodeStageSecretRef.Name)
					return
				}
				created := drtest.Get(w.West, drtest.VolumeNamed("a"))
				created.ManagedFields = nil
				require.NotContains(t, drtest.Encode(created), "other")
				require.Equal(t, []string{"noatime"}, created.Spec.MountOptions)
				require.Equal(t, "node-of-west", created.Spec.CSI.NodeStageSecretRef.Name)
			})
		})
	}
}

func TestAgentsOnlyReportAVolumeWhenEastReturns(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a", "b").StartAgents()
		a.OfEast.Repair, a.OfWest.Repair = true, true
		a.Await("b", status.Protected)
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.Label("a", "site", "west")
		w.East.Label("a", "site", "east")
		w.East.DeleteClaim("b")
		want := w.West.Write("a", "in west")
		a.Settle()

		w.Repair()
		a.OfEast.VolumeWrites()
		a.OfWest.VolumeWrites()
		a.Settle()
		require.Zero(t, a.OfEast.VerifyAll()+a.OfWest.VerifyAll())
		require.Empty(t, append(a.OfEast.VolumeWrites(), a.OfWest.VolumeWrites()...))
		for _, agent := range []*drtest.Agent{a.OfEast, a.OfWest} {
			require.Contains(t, drtest.Encode(agent.Status("a").Problems), "split-brain")
			require.Equal(t, status.Problem, agent.Status("b").State)
		}

		w.Command().Must(drtest.DiscardEast)
		w.West.Provision("new", "new")
		a.Await("new", status.Protected)
		require.Equal(t, "west", drtest.Get(w.East, drtest.ClaimNamed("a")).Labels["site"])
		require.True(t, w.East.Has(drtest.ClaimNamed("b")) && w.West.Has(drtest.ClaimNamed("b")))
		w.Command().Must(drtest.ToEast)
		w.East.RequireUsable("a", want)
	})
}

func TestRecordsOfADeadAgentDoNotUndoACommand(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.East.DeleteClaim("a")
		a.Await("a", status.Released)
		time.Sleep(2 * time.Hour)
		w.Command().WithReleased(failover.MoveReleased).Must(drtest.ToEast)
		w.Command().Must(drtest.RunProtect)
		for _, agent := range []*drtest.Agent{a.OfWest, w.NewAgent(w.West, w.East)} {
			agent.RunRound()
			agent.RunRound()
			require.True(t, w.West.Has(drtest.ClaimNamed("a")))
		}
	})
}

func TestAgeOfTheCopyGrowsInWestWhileEastIsGone(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		taken := rbd.ParseTime(w.Mirror(w.East, w.West, "a").Timestamp)
		w.Disaster()
		time.Sleep(24 * time.Hour)
		require.NoError(t, w.West.RestartMirror(t.Context()))
		for _, agent := range []*drtest.Agent{a.OfWest, w.NewAgent(w.West, w.East)} {
			agent.RunRound()
			require.Error(t, agent.Last.PeerErr)
			require.WithinDuration(t, taken, agent.Status("a").Copy.Time, 5*time.Second)
			require.Equal(t, "5m", agent.Status("a").Interval)
		}
	})
}

func TestAgentThatIsKilledAtAnyWriteNeedsNoHelp(t *testing.T) {
	for _, victim := range []string{"east", "west"} {
		writes := 0
		for isKilled := true; isKilled; writes++ {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a", "b").StartAgents()
				killed := map[string]*drtest.Agent{"east": a.OfEast, "west": a.OfWest}[victim]
				killed.Command.LastWrite, isKilled = writes+1, false
				settle := func() {
					for range 7 {
						if a.Round(); killed.Command.IsKilled() {
							*killed, isKilled = *w.NewAgent(killed.Site, killed.PeerSite), true
						}
					}
				}
				settle()
				w.East.Label("a", "tier", "db")
				w.East.Annotate("a", v1alpha1.SnapshotIntervalAnnotation, "1h")
				w.East.DeleteClaim("b")
				time.Sleep(drtest.RetirementDelay)
				settle()
				w.West.RequireRetired("b")
				// A first copy that has ended while no agent was known to watch it is suspect until it is compared.
				killed.Command.LastWrite = 0
				a.OfEast.VerifyAll()
				a.Round()

				about := fmt.Sprintf("%s was killed after write %d", victim, writes+1)
				require.Equal(t, "1h", w.Command().Status()["a"].Interval, about)
				w.Disaster()
				w.Command().Must(drtest.ForceWest)
				w.West.RequireUsable("a", w.East.Read("a"))
				require.Equal(t, []string{"a"}, w.West.ClaimsWith("tier", "db"), about)
			})
		}
		require.Greater(t, writes, 20)
	}
}

func TestCommandWaitsForTheAgent(t *testing.T) {
	for name, isKilled := range map[string]bool{"a slow write": false, "a kill": true} {
		for kind, do := range map[string]drtest.Action{
			"planned": drtest.ToWest, "forced": drtest.ForceWest, "protect": drtest.RunProtect,
		} {
			t.Run(name+", "+kind, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					a := w.WithVolumes("a", "b").StartAgents()
					a.Await("b", status.Protected)
					w.East.Label("a", "tier", "db")
					w.East.Label("b", "tier", "db")
					a.OfEast.RunRound()
					a.OfWest.Command.AfterWrite = func() {
						a.OfWest.Command.AfterWrite = nil
						if time.Sleep(20 * time.Second); isKilled {
							a.OfWest.Command.Mu.Lock()
							defer a.OfWest.Command.Mu.Unlock()
							a.OfWest.Command.LastWrite = 1
						}
					}
					var running sync.WaitGroup
					running.Go(a.OfWest.RunRound)
					time.Sleep(time.Second)
					c, began := w.Command(), time.Now()
					var wroteEarly atomic.Bool
					c.AfterWrite = func() { wroteEarly.CompareAndSwap(false, time.Since(began) < 18*time.Second) }
					printed := c.Must(do)
					running.Wait()
					require.False(t, wroteEarly.Load(), printed)
					require.Contains(t, printed, "Waiting for a short write in west (the volume agent)")
					require.NotContains(t, a.OfWest.Command.Output(), "shop/b: copy", "the command comes first")
				})
			})
		}
	}
}

func TestAgentKeepsOutOfAFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.East.DeleteClaim("a")
		time.Sleep(2 * time.Hour)
		a.Await("a", status.Released)
		a.OfWest.VolumeWrites()
		c := w.Command().WithReleased(failover.MoveReleased)
		c.AfterWrite = a.Round
		c.Must(drtest.ToWest)
		require.Empty(t, a.OfWest.VolumeWrites())
		a.Await("a", status.Protected)
		w.West.RequireUsable("a", w.East.Read("a"))
	})
}

func TestAgentDoesNotApplyWhatItReadBeforeAFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.East.DeleteClaim("a")
		time.Sleep(2 * time.Hour)
		a.OfEast.RunRound()
		beforeNextLock(a.OfWest, func() { w.Command().WithReleased(failover.MoveReleased).Must(drtest.ToWest) })
		a.OfWest.RunRound()
		require.True(t, w.West.IsMountable("a"), "the round has tried to write")
		w.West.RequireUsable("a", w.East.Read("a"))
	})
}

func TestAgentVerifiesACopyWhenItIsDue(t *testing.T) {
	restartMirror := func(w *drtest.World) {
		w.RestartMirrorPod()
		w.Mirror(w.East, w.West, "a")
	}
	for name, c := range map[string]struct {
		pass    func(*drtest.World)
		repairs bool
		want    volume.VerificationResult
	}{
		"after 20 minutes":            {func(*drtest.World) { time.Sleep(20 * time.Minute) }, true, volume.Equal},
		"after the interval":          {func(*drtest.World) { time.Sleep(time.Hour) }, false, volume.Different},
		"after a restart":             {restartMirror, false, volume.Different},
		"with the repair switched on": {restartMirror, true, volume.Equal},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithVolumes("a").StartAgents()
				a.OfEast.Repair, a.OfEast.VerifyInterval = c.repairs, time.Hour
				a.Await("a", status.Protected)
				require.Equal(t, 1, a.OfEast.VerifyAll())
				require.Zero(t, a.OfWest.VerifyAll())
				a.Settle()
				require.NoError(t,
					w.West.WriteObjects(t.Context(), drtest.ImageOf("a"), []*string{new("damaged")}, true))
				a.OfEast.VolumeWrites()

				c.pass(w)
				a.Settle()
				isDue := a.OfEast.VerifyAll() == 1
				require.Equal(t, name != "after 20 minutes", isDue)
				a.Settle()
				require.Equal(t, c.want, a.OfWest.Status("a").Verification.Result)
				require.Zero(t, a.OfEast.VerifyAll())
				require.Equal(t, isDue && c.repairs, slices.Equal(w.East.Read("a"), w.West.Read("a")))
				require.Equal(t, isDue && c.repairs, len(a.OfEast.VolumeWrites()) > 0)
				require.Empty(t, drtest.LocksOf(w.East))
			})
		})
	}
}

func TestAgentStopsARepairWhenThePeerTakesOver(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.OfEast.Repair = true
		a.Await("a", status.Protected)
		require.NoError(t, w.West.WriteObjects(t.Context(), drtest.ImageOf("a"), []*string{nil, new("damaged")}, true))
		a.OfEast.VolumeWrites()
		a.OfEast.Command.Before = func(_ *drtest.Site, text string) error {
			if strings.HasPrefix(text, "free_space") {
				w.Command().Must(drtest.ForceDamaged)
			}
			return nil
		}
		_, err := a.OfEast.VerifyNext(t.Context())
		require.ErrorContains(t, err, "split-brain")
		require.Empty(t, a.OfEast.VolumeWrites())
	})
}

func TestAgentsAndStatusAgreeWhileTheMirrorDaemonIsStopped(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		require.NoError(t, w.West.StopMirror(t.Context()))
		w.Await("status shows the report of the copy", func() bool {
			return strings.Contains(drtest.Encode(w.Command().Status()["a"].Problems), "rbd-mirror in west")
		})
		a.Round()
		for _, agent := range []*drtest.Agent{a.OfEast, a.OfWest} {
			require.Equal(t, status.Problem, agent.Status("a").State, "the agent of %s", agent.Site.Name)
			require.Contains(t, drtest.Encode(agent.Status("a").Problems), "rbd-mirror in ")
		}
		require.NoError(t, w.West.StartMirror(t.Context()))
		a.Await("a", status.Protected)
	})
}

func TestNewVolumeDoesNotMakeTheAgentReadTheOthersAgain(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithProtected("old").StartAgents()
		a.Await("old", status.Protected)
		a.OfWest.Command.Before = func(_ *drtest.Site, text string) error {
			if strings.HasPrefix(text, "describe") && strings.Contains(text, drtest.ImageOf("old")) {
				t.Errorf("the agent has sent %s", text)
			}
			return nil
		}
		w.WithVolumes("new")
		a.Await("new", status.Protected)
	})
}

func TestNoAgentReportsProtectedWhileStatusDoesNot(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*drtest.Agents)
		east, west status.State
	}{
		"rbd-mirror has lost its link, but the agents haven't": {func(a *drtest.Agents) {
			a.OfEast.Peer, a.OfWest.Peer = a.West.Call, a.East.Call
			require.NoError(a.T, a.Link.Cut(a.T.Context()))
		}, status.Problem, status.Problem},
		"the primary's cluster is down": {change: (*drtest.Agents).Disaster, west: status.Unknown},
		"the standby's agent has stopped, and its objects are gone": {change: func(a *drtest.Agents) {
			a.OfWest.Command.LastWrite = 1
			a.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		}, east: status.Problem},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				// With this interval, the age of the copy doesn't show the fault for hours.
				w.WithVolumes("a").East.Annotate("a", v1alpha1.SnapshotIntervalAnnotation, "1h")
				a := w.StartAgents()
				a.Await("a", status.Protected)
				c.change(a)
				for range 12 {
					a.Round()
				}
				require.NotEqual(t, status.Protected, w.Command().Status()["a"].State)
				for agent, want := range map[*drtest.Agent]status.State{a.OfEast: c.east, a.OfWest: c.west} {
					if want != "" {
						require.Equal(t, want, agent.Status("a").State, "the agent of %s", agent.Site.Name)
					}
				}
			})
		})
	}
}

func TestAgentDoesNotUndoAnIntervalThatACommandHasJustSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Protected)
		w.East.RBD("mirror snapshot schedule remove --pool=pool --image=%s", drtest.ImageOf("a"))
		beforeNextLock(a.OfEast, func() { w.Command().Must(drtest.ProtectEvery("1h")) })
		a.OfEast.RunRound()
		require.Equal(t, "1h", w.Command().Status()["a"].Interval)
	})
}

func TestAgentLocksEachWriteOfARepairSeparately(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.OfEast.Repair = true
		a.Await("a", status.Protected)
		require.NoError(t, w.West.WriteObjects(t.Context(), drtest.ImageOf("a"), []*string{nil, new("damaged")}, true))
		// locksDuring has the keys of all locks that existed during a request, by its operation.
		locksDuring := map[string][]string{}
		a.OfEast.Command.Before = func(_ *drtest.Site, text string) error {
			operation, _, _ := strings.Cut(text, " ")
			for _, table := range drtest.LocksOf(w.East) {
				locksDuring[operation] = slices.AppendSeq(locksDuring[operation], maps.Keys(table.Data))
			}
			return nil
		}
		require.Equal(t, 1, a.OfEast.VerifyAll())
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the repaired copy")
		require.Len(t, locksDuring["rewrite"], 1)
		require.Len(t, locksDuring["mirror"], 1)
		require.NotEqual(t, locksDuring["rewrite"], locksDuring["mirror"])
		require.Empty(t, locksDuring["checksums"], "a command doesn't have to wait for the comparison")
	})
}

// beforeNextLock runs a function once, when a round has read the clusters and is about to lock a volume.
func beforeNextLock(a *drtest.Agent, do func()) {
	once := sync.OnceFunc(do)
	a.Client = interceptor.NewClient(a.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(
			ctx context.Context, to client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			if key.Name == v1alpha1.VolumeLocksName {
				once()
			}
			return to.Get(ctx, key, o)
		},
	})
}
