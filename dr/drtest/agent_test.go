package drtest

import (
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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func (s *site) annotate(name, key, value string) {
	s.t.Helper()
	s.editClaim(name, func(claim *corev1.PersistentVolumeClaim) {
		if metav1.SetMetaDataAnnotation(&claim.ObjectMeta, key, value); value == "" {
			delete(claim.Annotations, key)
		}
	})
}

func TestAgentProtectsALabeledNamespace(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a", "cache", "blog/other").startAgents()
		w.east.label("cache", v1alpha1.ProtectLabel, "false")
		a.await("a", status.Protected)
		require.Len(t, a.ofEast.last.Volumes, 1)
		require.False(t, w.east.image("cache").IsMirrored() || w.east.image("other").IsMirrored())
		require.Equal(t, 1, a.ofEast.verifyAll())

		a.ofEast.volumeWrites()
		a.ofWest.volumeWrites()
		a.settle()
		require.Empty(t, append(a.ofEast.volumeWrites(), a.ofWest.volumeWrites()...), "writes while nothing changes")
		require.Equal(t, volume.Equal, a.ofWest.status("a").Verification.Result)

		want := w.east.read("a")
		w.disaster()
		require.Contains(t, w.command().must(forceWest), "the copy matched its original")
		w.west.requireUsable("a", want)
	})
}

func TestAgentPassesChangesOnInBothDirections(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withVolumes("a").east.resize("a", "1Mi", "1Mi")
		a := w.startAgents()
		a.await("a", status.Protected)
		for i, direction := range [][2]*site{{w.east, w.west}, {w.west, w.east}} {
			from, to := direction[0], direction[1]
			a.ofEast.volumeWrites()
			a.ofWest.volumeWrites()
			to.label("a", "only-in-"+to.name, "yes")
			from.label("a", "tier", from.name)
			from.label("a", "app", "")
			from.annotate("a", "note", from.name)
			from.annotate("a", v1alpha1.SnapshotIntervalAnnotation, fmt.Sprint(i+1, "h"))
			size, before := fmt.Sprint(i+2, "Mi"), get(to, volumeNamed("a")).Spec.Capacity.Storage().String()
			from.rbd("resize pool/%s --size=%dK", imageOf("a"), (i+2)<<10)
			from.resize("a", size, size)
			a.settle()
			require.Equal(t, before, get(to, volumeNamed("a")).Spec.Capacity.Storage().String(), "before the snapshot")
			w.mirror(from, to, "a")
			a.settle()

			claim := get(to, claimNamed("a"))
			require.Equal(t, from.name, claim.Labels["tier"])
			require.Equal(t, from.name, claim.Annotations["note"])
			require.NotContains(t, claim.Labels, "app")
			require.Contains(t, claim.Labels, "only-in-"+to.name)
			require.Equal(t, size, get(to, volumeNamed("a")).Spec.Capacity.Storage().String())
			require.Equal(t, fmt.Sprint(i+1, "h"), w.command().status()["a"].Interval)
			require.NotContains(t, encode(append(a.ofEast.volumeWrites(), a.ofWest.volumeWrites()...)),
				"set_metadata")

			from.label("a", "app", "a")
			c := w.command()
			require.NoError(t,
				failover.Planned(t.Context(), c.Options, from.cluster(c), to.cluster(c), c.choices).Err())
			require.Equal(t, size+" of "+size, to.sizes("a"))
			a.settle()
		}
	})
}

func TestRemovingTheLabelDoesNotEndTheProtection(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		refused := w.command()
		require.ErrorContains(t, runUnprotect(refused), "give the PVC the label rook-clusterset.io/protect=false")
		require.Zero(t, refused.writes)

		w.east.label("a", v1alpha1.ProtectLabel, "false")
		a.settle()
		require.Equal(t, status.Protected, a.ofEast.status("a").State)
		requireData(t, w.east.read("a"), w.west.read("a"), "the copy")

		w.command().must(runUnprotect)
		a.settle()
		require.False(t, w.east.image("a").IsMirrored() || w.west.has(volumeNamed("a")))
		require.Empty(t, append(a.ofEast.last.Volumes, a.ofWest.last.Volumes...))
	})
}

func TestAgentReportsAPVCThatItCannotProtectAndGoesOn(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		state   status.State
		want    string
	}{
		"a clone": {func(w *world) { w.makeClone("a") }, status.Unprotected, "--flatten"},
		"too large for the peer": {
			func(w *world) {
				w.east.rbd("resize pool/%s --size=8192K", imageOf("a"))
				w.model.edit(func() { w.model.west.available = 4 << 20 })
			}, status.Unprotected, "has only 4Mi free",
		},
		"another pool": {
			func(w *world) {
				w.east.editVolume("a", func(pv *corev1.PersistentVolume) {
					pv.Spec.CSI.VolumeAttributes["pool"] = "plain"
				})
			}, status.Unprotected, "isn't one of the volume agent's pools",
		},
		"a wrong interval": {
			func(w *world) { w.east.annotate("a", v1alpha1.SnapshotIntervalAnnotation, "30s") },
			status.Unprotected, `is "30s", but it must be in minutes`,
		},
		"a wrong label": {
			func(w *world) { w.east.label("a", v1alpha1.ProtectLabel, "no") }, status.Unprotected,
			"must be true or false",
		},
		"a name that is taken in the peer": {
			func(w *world) {
				w.west.provision("a", "of-west")
				w.west.label("a", v1alpha1.ProtectLabel, "false")
			}, status.Problem, "the PVC in this cluster has a volume of its own",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withVolumes("a", "b"))
				a := w.startAgents()
				a.ofEast.MaxFirstCopies = 1
				a.await("b", status.Protected)
				status := a.ofEast.status("a")
				require.Equal(t, c.state, status.State)
				require.Contains(t, strings.Join(status.Problems, " "), c.want)
				require.EqualValues(t, claimUIDOf("a"), status.ClaimUID)
			})
		})
	}
}

func TestAgentReportsAVolumeWhoseObjectsHaveDisappeared(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		w.east.remove(claimNamed("a"), volumeNamed("a"))
		a.settle()
		time.Sleep(2 * time.Hour)
		a.settle()
		require.Equal(t, status.Problem, a.ofEast.status("a").State)
		require.True(t, w.west.has(claimNamed("a")))
	})
}

func TestAgentOnlyStartsAFewFirstCopies(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		names := []string{"a", "b", "c", "d", "e"}
		a := w.withVolumes(names...).startAgents()
		a.ofEast.MaxFirstCopies = 2
		require.NoError(t, w.link.Slow(t.Context()))
		w.await("all are protected", func() bool {
			a.round()
			copying := volume.Filter(names, func(name string) bool {
				return w.east.image(name).IsMirrored() && w.west.image(name).Phase() != rbd.CompleteCopy
			})
			require.LessOrEqual(t, len(copying), 2)
			for _, name := range copying {
				require.False(t, w.west.has(claimNamed(name)), "a PVC without a complete copy")
				require.Equal(t, status.Pending, a.ofEast.status(name).State)
			}
			isUnprotected := func(name string) bool { return a.ofEast.status(name).State != status.Protected }
			return !slices.ContainsFunc(names, isUnprotected)
		})
	})
}

func TestStandbyIsOnlyCreatedInANamespaceThatAcceptsIt(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		w.west.editNamespace(withoutLabels)
		a.await("a", status.Problem)
		require.Contains(t, a.ofEast.status("a").Problems[0], "namespace shop in this cluster doesn't accept")
		require.Empty(t, a.ofWest.volumeWrites())

		w.west.editNamespace(func(n *corev1.Namespace) { n.Labels = map[string]string{v1alpha1.StandbyLabel: "true"} })
		a.await("a", status.Protected)
		require.True(t, w.west.has(claimNamed("a")))
	})
}

// forge changes the PersistentVolume in east's record of the volume a, and lets west read it as a current record.
func (a *agents) forge(change func(*corev1.PersistentVolume)) {
	a.t.Helper()
	key := records.Images.Prefix + imageOf("a")
	stored, err := a.east.pool().Omap(a.t.Context(), v1alpha1.RecordsObject, key)
	require.NoError(a.t, err)
	var record records.Image
	pv := &corev1.PersistentVolume{}
	require.NoError(a.t, json.Unmarshal([]byte(stored[key]), &record))
	require.NoError(a.t, json.Unmarshal(record.PV, pv))
	change(pv)
	record.PV = json.RawMessage(encode(pv))
	for range 2 {
		require.NoError(a.t, a.east.pool().SetOmap(a.t.Context(), v1alpha1.RecordsObject,
			map[string]string{
				key:                       encode(record),
				records.Heartbeats.Prefix: encode(records.Heartbeat{Time: time.Now()}),
			}))
		a.ofWest.round()
		time.Sleep(a.period)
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
			p.Spec.CSI.Driver, p.Spec.CSI.VolumeHandle = "west.rbd.csi.ceph.com", imageOf("a")
			p.Spec.CSI.VolumeAttributes["staticVolume"], p.Spec.CSI.VolumeAttributes["clusterID"] = "true", "rook-west"
			p.Spec.CSI.NodeStageSecretRef = &corev1.SecretReference{Namespace: "bank", Name: "other"}
			p.Annotations["meta.helm.sh/release-name"] = "other"
		}, true},
		"a local image":     {func(p pv) { p.Spec.CSI.VolumeAttributes["imageName"] = imageOf("private") }, false},
		"a local PV's name": {func(p pv) { p.Name = volumeNamed("private").Name }, false},
		"another namespace": {func(p pv) { p.Spec.ClaimRef.Namespace = "bank" }, false},
		"an unknown fsType": {func(p pv) { p.Spec.CSI.FSType = "other" }, false},
		"an invalid name":   {func(p pv) { p.Spec.ClaimRef.Name = "Not A Name" }, false},
		"no CSI source":     {func(p pv) { p.Spec.CSI = nil }, false},
		"no capacity":       {func(p pv) { p.Spec.Capacity, p.Annotations, p.Spec.ClaimRef = nil, nil, nil }, false},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.west.editClass(func(class *storagev1.StorageClass) {
					class.MountOptions, class.Parameters[pvc.ParameterPrefix+"fstype"] = []string{"noatime"}, "xfs"
				})
				w.west.provision("private", "private")
				w.west.label("private", v1alpha1.ProtectLabel, "false")
				a := w.withVolumes("a").startAgents()
				a.ofEast.round()
				time.Sleep(time.Minute)
				a.forge(c.change)
				if !c.isCreated {
					require.Empty(t, a.ofWest.volumeWrites())
					return
				}
				if name == "a static volume from a manifest" {
					// A forced failover builds the objects from the same record.
					w.west.remove(claimNamed("a"), volumeNamed("a"))
					w.disaster()
					w.command().must(forceWest)
					require.Equal(t, "node-of-west", get(w.west, volumeNamed("a")).Spec.CSI.NodeStageSecretRef.Name)
					return
				}
				created := get(w.west, volumeNamed("a"))
				created.ManagedFields = nil
				require.NotContains(t, encode(created), "other")
				require.Equal(t, []string{"noatime"}, created.Spec.MountOptions)
				require.Equal(t, "node-of-west", created.Spec.CSI.NodeStageSecretRef.Name)
			})
		})
	}
}

func TestAgentsOnlyReportAVolumeWhenEastReturns(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a", "b").startAgents()
		a.ofEast.Repair, a.ofWest.Repair = true, true
		a.await("b", status.Protected)
		w.disaster()
		w.command().must(forceWest)
		w.west.label("a", "site", "west")
		w.east.label("a", "site", "east")
		w.east.deleteClaim("b")
		want := w.west.write("a", "in west")
		a.settle()

		w.repair()
		a.ofEast.volumeWrites()
		a.ofWest.volumeWrites()
		a.settle()
		require.Zero(t, a.ofEast.verifyAll()+a.ofWest.verifyAll())
		require.Empty(t, append(a.ofEast.volumeWrites(), a.ofWest.volumeWrites()...))
		for _, agent := range []*testAgent{a.ofEast, a.ofWest} {
			require.Contains(t, encode(agent.status("a").Problems), "split-brain")
			require.Equal(t, status.Problem, agent.status("b").State)
		}

		w.command().must(discardEast)
		w.west.provision("new", "new")
		a.await("new", status.Protected)
		require.Equal(t, "west", get(w.east, claimNamed("a")).Labels["site"])
		require.True(t, w.east.has(claimNamed("b")) && w.west.has(claimNamed("b")))
		w.command().must(toEast)
		w.east.requireUsable("a", want)
	})
}

func TestRecordsOfADeadAgentDoNotUndoACommand(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		w.east.deleteClaim("a")
		a.await("a", status.Released)
		time.Sleep(2 * time.Hour)
		w.command().withReleased(failover.MoveReleased).must(toEast)
		w.command().must(runProtect)
		for _, agent := range []*testAgent{a.ofWest, w.newAgent(w.west, w.east)} {
			agent.round()
			agent.round()
			require.True(t, w.west.has(claimNamed("a")))
		}
	})
}

func TestAgeOfTheCopyGrowsInWestWhileEastIsGone(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		taken := rbd.ParseTime(w.mirror(w.east, w.west, "a").Timestamp)
		w.disaster()
		time.Sleep(24 * time.Hour)
		require.NoError(t, w.west.RestartMirror(t.Context()))
		for _, agent := range []*testAgent{a.ofWest, w.newAgent(w.west, w.east)} {
			agent.round()
			require.Error(t, agent.last.PeerErr)
			require.WithinDuration(t, taken, agent.status("a").Copy.Time, 5*time.Second)
			require.Equal(t, "5m", agent.status("a").Interval)
		}
	})
}

func TestAgentThatIsKilledAtAnyWriteNeedsNoHelp(t *testing.T) {
	for _, victim := range []string{"east", "west"} {
		writes := 0
		for isKilled := true; isKilled; writes++ {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a", "b").startAgents()
				killed := map[string]*testAgent{"east": a.ofEast, "west": a.ofWest}[victim]
				killed.run.lastWrite, isKilled = writes+1, false
				settle := func() {
					for range 7 {
						if a.round(); killed.run.isKilled() {
							*killed, isKilled = *w.newAgent(killed.site, killed.peer), true
						}
					}
				}
				settle()
				w.east.label("a", "tier", "db")
				w.east.annotate("a", v1alpha1.SnapshotIntervalAnnotation, "1h")
				w.east.deleteClaim("b")
				time.Sleep(retirementDelay)
				settle()
				w.west.requireRetired("b")

				about := fmt.Sprintf("%s was killed after write %d", victim, writes+1)
				require.Equal(t, "1h", w.command().status()["a"].Interval, about)
				w.disaster()
				w.command().must(forceWest)
				w.west.requireUsable("a", w.east.read("a"))
				require.Equal(t, []string{"a"}, w.west.claimsWith("tier", "db"), about)
			})
		}
		require.Greater(t, writes, 20)
	}
}

func TestCommandWaitsForTheAgent(t *testing.T) {
	for name, isKilled := range map[string]bool{"a slow write": false, "a kill": true} {
		for kind, do := range map[string]action{"planned": toWest, "forced": forceWest, "protect": runProtect} {
			t.Run(name+", "+kind, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					a := w.withVolumes("a", "b").startAgents()
					a.await("b", status.Protected)
					w.east.label("a", "tier", "db")
					w.east.label("b", "tier", "db")
					a.ofEast.round()
					a.ofWest.run.afterWrite = func() {
						a.ofWest.run.afterWrite = nil
						if time.Sleep(20 * time.Second); isKilled {
							a.ofWest.run.mu.Lock()
							defer a.ofWest.run.mu.Unlock()
							a.ofWest.run.lastWrite = 1
						}
					}
					var running sync.WaitGroup
					running.Go(a.ofWest.round)
					time.Sleep(time.Second)
					c, began := w.command(), time.Now()
					var wroteEarly atomic.Bool
					c.afterWrite = func() { wroteEarly.CompareAndSwap(false, time.Since(began) < 18*time.Second) }
					printed := c.must(do)
					running.Wait()
					require.False(t, wroteEarly.Load(), printed)
					require.Contains(t, printed, "Waiting for a short write in west (the volume agent)")
					require.NotContains(t, a.ofWest.run.output(), "shop/b: copy", "the command comes first")
				})
			})
		}
	}
}

func TestAgentKeepsOutOfAFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		w.east.deleteClaim("a")
		time.Sleep(2 * time.Hour)
		a.await("a", status.Released)
		a.ofWest.volumeWrites()
		c := w.command().withReleased(failover.MoveReleased)
		c.afterWrite = a.round
		c.must(toWest)
		require.Empty(t, a.ofWest.volumeWrites())
		a.await("a", status.Protected)
		w.west.requireUsable("a", w.east.read("a"))
	})
}

func TestAgentDoesNotApplyWhatItReadBeforeAFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		w.east.deleteClaim("a")
		time.Sleep(2 * time.Hour)
		a.ofEast.round()
		a.ofWest.beforeNextLock(func() { w.command().withReleased(failover.MoveReleased).must(toWest) })
		a.ofWest.round()
		require.True(t, w.west.isMountable("a"), "the round has tried to write")
		w.west.requireUsable("a", w.east.read("a"))
	})
}

func TestAgentVerifiesACopyWhenItIsDue(t *testing.T) {
	restartMirror := (*world).restartMirrorPod
	for name, c := range map[string]struct {
		pass    func(*world)
		repairs bool
		want    volume.VerificationResult
	}{
		"after 20 minutes":            {func(*world) { time.Sleep(20 * time.Minute) }, true, volume.Equal},
		"after the interval":          {func(*world) { time.Sleep(time.Hour) }, false, volume.Different},
		"after a restart":             {restartMirror, false, volume.Different},
		"with the repair switched on": {restartMirror, true, volume.Equal},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withVolumes("a").startAgents()
				a.ofEast.Repair, a.ofEast.VerifyInterval = c.repairs, time.Hour
				a.await("a", status.Protected)
				require.Equal(t, 1, a.ofEast.verifyAll())
				require.Zero(t, a.ofWest.verifyAll())
				a.settle()
				require.NoError(t, w.west.Write(t.Context(), imageOf("a"), []*string{new("damaged")}, true))
				a.ofEast.volumeWrites()

				c.pass(w)
				a.settle()
				isDue := a.ofEast.verifyAll() == 1
				require.Equal(t, name != "after 20 minutes", isDue)
				a.settle()
				require.Equal(t, c.want, a.ofWest.status("a").Verification.Result)
				require.Zero(t, a.ofEast.verifyAll())
				require.Equal(t, isDue && c.repairs, slices.Equal(w.east.read("a"), w.west.read("a")))
				require.Equal(t, isDue && c.repairs, len(a.ofEast.volumeWrites()) > 0)
				require.Empty(t, locksOf(w.east))
			})
		})
	}
}

func TestAgentStopsARepairWhenThePeerTakesOver(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.ofEast.Repair = true
		a.await("a", status.Protected)
		require.NoError(t, w.west.Write(t.Context(), imageOf("a"), []*string{nil, new("damaged")}, true))
		a.ofEast.volumeWrites()
		a.ofEast.run.before = func(_ *site, text string) error {
			if strings.HasPrefix(text, "free_space") {
				w.command().must(forceDamaged)
			}
			return nil
		}
		_, err := a.ofEast.VerifyNext(t.Context())
		require.ErrorContains(t, err, "split-brain")
		require.Empty(t, a.ofEast.volumeWrites())
	})
}

func TestAgentsAndStatusAgreeWhileTheMirrorDaemonIsStopped(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		require.NoError(t, w.west.StopMirror(t.Context()))
		w.await("status shows the report of the copy", func() bool {
			return strings.Contains(encode(w.command().status()["a"].Problems), "rbd-mirror in west")
		})
		a.round()
		for _, agent := range []*testAgent{a.ofEast, a.ofWest} {
			require.Equal(t, status.Problem, agent.status("a").State, "the agent of %s", agent.site.name)
			require.Contains(t, encode(agent.status("a").Problems), "rbd-mirror in ")
		}
		require.NoError(t, w.west.StartMirror(t.Context()))
		a.await("a", status.Protected)
	})
}

func TestNewVolumeDoesNotMakeTheAgentReadTheOthersAgain(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withProtected("old").startAgents()
		a.await("old", status.Protected)
		a.ofWest.run.before = func(_ *site, text string) error {
			if strings.HasPrefix(text, "describe") && strings.Contains(text, imageOf("old")) {
				t.Errorf("the agent has sent %s", text)
			}
			return nil
		}
		w.withVolumes("new")
		a.await("new", status.Protected)
	})
}

func TestNoAgentReportsProtectedWhileStatusDoesNot(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*agents)
		east, west status.State
	}{
		"rbd-mirror has lost its link, but the agents haven't": {func(a *agents) {
			a.ofEast.Peer, a.ofWest.Peer = a.west.Call, a.east.Call
			require.NoError(a.t, a.link.Cut(a.t.Context()))
		}, status.Problem, status.Problem},
		"the primary's cluster is down": {change: (*agents).disaster, west: status.Unknown},
		"the standby's agent has stopped, and its objects are gone": {change: func(a *agents) {
			a.ofWest.run.lastWrite = 1
			a.west.remove(claimNamed("a"), volumeNamed("a"))
		}, east: status.Unknown},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				// With this interval, the age of the copy doesn't show the fault for hours.
				w.withVolumes("a").east.annotate("a", v1alpha1.SnapshotIntervalAnnotation, "1h")
				a := w.startAgents()
				a.await("a", status.Protected)
				c.change(a)
				for range 12 {
					a.round()
				}
				require.NotEqual(t, status.Protected, w.command().status()["a"].State)
				for agent, want := range map[*testAgent]status.State{a.ofEast: c.east, a.ofWest: c.west} {
					if want != "" {
						require.Equal(t, want, agent.status("a").State, "the agent of %s", agent.site.name)
					}
				}
			})
		})
	}
}

func TestAgentDoesNotUndoAnIntervalThatACommandHasJustSet(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.await("a", status.Protected)
		w.east.rbd("mirror snapshot schedule remove --pool=pool --image=%s", imageOf("a"))
		a.ofEast.beforeNextLock(func() { w.command().must(protectEvery("1h")) })
		a.ofEast.round()
		require.Equal(t, "1h", w.command().status()["a"].Interval)
	})
}

func TestAgentLocksEachWriteOfARepairSeparately(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withVolumes("a").startAgents()
		a.ofEast.Repair = true
		a.await("a", status.Protected)
		require.NoError(t, w.west.Write(t.Context(), imageOf("a"), []*string{nil, new("damaged")}, true))
		// locksDuring has the keys of all locks that existed during a request, by its operation.
		locksDuring := map[string][]string{}
		a.ofEast.run.before = func(_ *site, text string) error {
			operation, _, _ := strings.Cut(text, " ")
			for _, table := range locksOf(w.east) {
				locksDuring[operation] = slices.AppendSeq(locksDuring[operation], maps.Keys(table.Data))
			}
			return nil
		}
		require.Equal(t, 1, a.ofEast.verifyAll())
		requireData(t, w.east.read("a"), w.west.read("a"), "the repaired copy")
		require.Len(t, locksDuring["rewrite"], 1)
		require.Len(t, locksDuring["mirror"], 1)
		require.NotEqual(t, locksDuring["rewrite"], locksDuring["mirror"])
		require.Empty(t, locksDuring["checksums"], "a command doesn't have to wait for the comparison")
	})
}
