package failover_test

import (
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestOneRefusedVolumeChangesNoOther(t *testing.T) {
	type step = func(w *drtest.World)
	edit := func(change func(*corev1.PersistentVolumeSpec)) step {
		return func(w *drtest.World) { w.East.EditVolume("b", func(pv *corev1.PersistentVolume) { change(&pv.Spec) }) }
	}
	inModel := func(change func(*drtest.Model)) step {
		return func(w *drtest.World) { w.Model.Edit(func() { change(w.Model) }) }
	}
	inEast := func(manifest string) step { return func(w *drtest.World) { w.East.Apply(manifest) } }
	run := func(do drtest.Action) step { return func(w *drtest.World) { w.Command().Must(do) } }
	byName := func(do drtest.Action) drtest.Action {
		return func(c *drtest.Command) error { c.Names = []string{"a", "b"}; return do(c) }
	}
	pod := inEast(`{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: b}}]}}`)
	attachment := inEast(`{apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: x},
  spec: {nodeName: n1, source: {persistentVolumeName: ` + drtest.VolumeNamed("b").Name + `}}}`)
	replication := inEast(`{apiVersion: replication.storage.openshift.io/v1alpha1, kind: VolumeReplication,
  metadata: {name: r, namespace: shop}, spec: {dataSource: {name: b}}}`)
	oneWay := inModel(func(m *drtest.Model) { m.East.Direction = rbd.OnlySends })
	noClass := func(w *drtest.World) {
		require.NoError(w.T, w.West.Admin.DeleteAllOf(w.T.Context(), &storagev1.StorageClass{}))
	}
	protected, forced := run(drtest.RunProtect), run(drtest.ForceWest)
	type spec = *corev1.PersistentVolumeSpec
	for name, c := range map[string]struct {
		before  []step
		command drtest.Action
		want    string
	}{
		"CephFS": {
			[]step{edit(func(s spec) { s.CSI.Driver = "east.cephfs.csi.ceph.com" })},
			byName(drtest.RunProtect),
			"CephFS",
		},
		"encrypted": {
			[]step{edit(func(s spec) { s.CSI.VolumeAttributes["encrypted"] = "true" })}, drtest.RunProtect, "encrypted",
		},
		"the volume of another PVC": {
			[]step{edit(func(s spec) { s.ClaimRef.Namespace = "bank" })}, byName(drtest.RunProtect), "not bound",
		},
		"a VolumeReplication": {[]step{replication}, drtest.RunProtect, "VolumeReplication r"},
		"a clone": {
			[]step{inModel(func(m *drtest.Model) {
				m.East.Images[drtest.ImageOf("b")].Parent = &rbd.Parent{Pool: "pool", Image: drtest.ImageOf("a")}
			})},
			drtest.RunProtect, "--flatten",
		},
		"another image in the peer": {
			[]step{inModel(func(m *drtest.Model) { m.West.Create(drtest.ImageOf("b"), 1) })},
			drtest.RunProtect,
			"other data",
		},
		"a cluster that only receives": {
			[]step{inModel(func(m *drtest.Model) { m.East.Direction = rbd.OnlyReceives })},
			drtest.RunProtect,
			"connect",
		},
		"pools with other peers": {
			[]step{
				inModel(func(m *drtest.Model) { m.East.Peer, m.West.Peer = m.NewSite("north"), m.NewSite("south") }),
			},
			drtest.RunProtect, "a cluster other than west",
		},
		"resync with two contexts of one cluster": {
			[]step{protected, func(w *drtest.World) { w.West = w.East }}, drtest.DiscardEast, "the same image",
		},
		"no StorageClass": {[]step{noClass}, drtest.RunProtect, "no StorageClass"},
		"not protected":   {nil, drtest.ToWest, "give namespace shop the label"},
		"an unknown name": {
			[]step{protected},
			func(c *drtest.Command) error { c.Names = []string{"a", "c"}; return drtest.ToWest(c) },
			"check the name",
		},
		"a pod":         {[]step{protected, pod}, drtest.ToWest, "pod app"},
		"an attachment": {[]step{protected, attachment}, drtest.ToWest, "node n1"},
		"a client": {
			[]step{protected, inModel(func(m *drtest.Model) { m.East.Images[drtest.ImageOf("b")].HasClient = true })},
			drtest.ToWest, "client.77",
		},
		"protect in the wrong direction": {
			[]step{protected, run(drtest.ToWest)}, drtest.RunProtect, "list that cluster first",
		},
		"a split-brain":              {[]step{protected, forced}, drtest.ToEast, "volume resync"},
		"one-way without a yes":      {[]step{protected, oneWay}, drtest.ToWest, "declined"},
		"resync against the mirror":  {[]step{protected, forced, oneWay}, drtest.DiscardEast, "connect"},
		"force without a yes":        {[]step{protected}, drtest.ForceWest, "declined"},
		"resync without a yes":       {[]step{protected, forced}, drtest.DiscardEast, "declined"},
		"resync of a volume in use":  {[]step{protected, forced, pod}, drtest.DiscardEast, "pod app"},
		"resync of the only primary": {[]step{protected}, drtest.DiscardEast, "not primary in west"},
		"resync without a delete delay": {
			[]step{protected, forced, inModel(func(m *drtest.Model) { m.East.Delay.Seconds = 0 })},
			drtest.DiscardEast, "--permanently",
		},
		"resync with room for only one new copy": {
			[]step{
				protected, forced,
				inModel(func(m *drtest.Model) { m.East.Available = 3 * drtest.ObjectCount * drtest.ObjectSize / 2 }),
			},
			drtest.DiscardEast, "the new copies need about 2Mi",
		},
		"resync while that of another volume hasn't finished": {
			[]step{
				protected, forced, inModel(func(m *drtest.Model) { m.East.Available = 1 << 30 }),
				func(w *drtest.World) {
					require.NoError(w.T, w.Link.Cut(w.T.Context()))
					c := w.Command("a")
					c.Timeout = 0
					require.ErrorContains(w.T, drtest.DiscardEast(c), "hasn't confirmed")
				},
			},
			func(c *drtest.Command) error { c.Names = []string{"b"}; return drtest.DiscardEast(c) },
			"unfinished resyncs",
		},
		"a PersistentVolume that is being deleted": {[]step{protected, func(w *drtest.World) {
			w.West.EditVolume("b", func(pv *corev1.PersistentVolume) { pv.Finalizers = []string{"example.com/hold"} })
			w.West.Remove(drtest.VolumeNamed("b"))
		}}, drtest.ToWest, "is being deleted"},
		"east is down": {
			[]step{protected, func(w *drtest.World) { w.East.IsDown.Store(true) }},
			drtest.ToWest,
			"If east is down, add --force",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithVolumes("a", "b")
				for _, do := range c.before {
					do(w)
				}
				refused := w.Command().Impatient()
				require.ErrorContains(t, c.command(refused), c.want)
				if refused.Outcomes()["a"] == "refused at wait for the copy" {
					// Only protect goes on with the other volume.
					require.True(t, w.East.Image("a").IsMirrored())
					require.False(t, w.East.Image("b").IsMirrored())
					require.Empty(t,
						drtest.Get(w.East, drtest.VolumeNamed("b")).Annotations[v1alpha1.SnapshotIntervalAnnotation])
					return
				}
				require.Zero(t, refused.Writes)
				require.NotContains(t, refused.Output(), "To continue")
			})
		})
	}
}

func TestLateClientStopsThePromotionAndKeepsItsWrites(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b")
		c := w.Command()
		// The client is gone again before the command can see it.
		writeLate := sync.OnceFunc(func() {
			require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), []*string{nil, new("late")}, true))
		})
		c.AfterWrite = func() {
			if !w.East.Image("a").IsPrimary() {
				writeLate()
			}
		}
		for _, attempt := range []*drtest.Command{c, w.Command()} {
			err := drtest.ToWest(attempt)
			require.ErrorContains(t, err, "a: a client in east has written to it after the demotion")
			require.ErrorContains(t, err, "volume failover west east -n shop --all")
			require.NotContains(t, attempt.Output(), "To continue")
			require.False(t, w.West.IsMountable("a") || w.West.IsMountable("b"))
		}

		w.Command().Must(drtest.ToEast)
		want := w.East.Read("a")
		require.Equal(t, "late", want[1])
		w.Command().Must(drtest.ToWest)
		drtest.RequireData(t, want, w.West.Read("a"), "west")
	})
}

func TestClientThatStaysAfterTheDemotionStopsThePromotion(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.Contains(text, "demote") {
				w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("a")].HasClient = true })
			}
			return nil
		}
		require.ErrorContains(t, drtest.ToWest(c), "client.77")
		require.False(t, w.West.IsMountable("a"))
		w.Command().Must(drtest.ToEast)
		require.True(t, w.East.IsMountable("a"))
	})
}

func TestClientThatAppearsDuringAScheduledSnapshotStopsAllDemotions(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a", "b").Command()
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.HasPrefix(text, "await_schedule") {
				w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("b")].HasClient = true })
			}
			return nil
		}
		require.ErrorContains(t, drtest.ToWest(c), "client.77")
		require.True(t, w.East.IsMountable("a") && w.East.IsMountable("b"))
	})
}

func TestMirrorThatOnlyReportsReplayingDemotesNothing(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		require.NoError(t, w.Link.Cut(t.Context()))
		err := drtest.ToWest(w.Command())
		require.ErrorContains(t, err, "rbd-mirror in west has lost its connection to east")
		require.ErrorContains(t, err, "unable to connect to remote cluster")
		require.True(t, w.East.IsMountable("a"))
	})
}

func TestFailoverDoesNotCallAnImagePrimaryThatItCannotRead(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Before = func(s *drtest.Site, _ string) error {
			if s == w.East && !w.East.Image("a").IsPrimary() {
				return drtest.ErrDown
			}
			return nil
		}
		require.ErrorContains(t, drtest.ToWest(c), "add --force")
		require.Contains(t, c.Output(), "a: its state is unknown")
	})
}

func TestFailoverChangesAllVolumesAtTheSameTime(t *testing.T) {
	for _, verb := range []string{"snapshot", "demote", "promote"} {
		t.Run(verb, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c := w.WithProtected("a", "b").Command()
				// The command for one volume starts only together with that for the other.
				meeting := make(chan struct{})
				var haveMet atomic.Bool
				c.Before = func(_ *drtest.Site, text string) error {
					if !strings.Contains(text, "mirror pool "+verb) {
						return nil
					}
					select {
					case meeting <- struct{}{}:
					case <-meeting:
						haveMet.Store(true)
					case <-time.After(time.Minute):
						return errors.New("the other volume waits for this one")
					}
					return nil
				}
				c.Must(drtest.ToWest)
				require.True(t, haveMet.Load(), "the failover ran no such command")
			})
		})
	}
}

func TestForceAfterALateWriteEndsInASplitBrain(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), []*string{new("late")}, true))
		require.ErrorContains(t, drtest.ToWest(w.Command()), "because those writes would be lost")
		w.Command().Must(drtest.ForceDamaged)
		require.Contains(t, w.Command().Must(drtest.DiscardEast), "east will discard its image")
		drtest.RequireData(t, want, w.East.Read("a"), "east's new copy")
	})
}

func TestFailoverLeavesAVolumeThatIsAlreadyThereAsItIs(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").Command("a").Must(drtest.ToWest)
		w.West.RBD("mirror snapshot schedule add --pool=pool --image=%s 1m", drtest.ImageOf("a"))
		w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("b"))
		w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("b")].HasClient = true })
		require.ErrorContains(t, drtest.ToWest(w.Command()), "volume failover west east -n shop b`")
		w.Model.Edit(func() { w.Model.East.Images[drtest.ImageOf("b")].HasClient = false })
		for _, do := range []drtest.Action{drtest.ToWest, drtest.ForceWest} {
			w.Command().Must(do)
			require.Equal(t, "1m", w.Command().Status()["a"].Interval)
		}
	})
}

func TestFailedCommandInALiveClusterIsNoReasonForForce(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.Contains(text, "checksums ") {
				return exec.CodeExitError{Err: errors.New("out of memory"), Code: 137}
			}
			return nil
		}
		err := drtest.ToWest(c)
		require.ErrorContains(t, err, "out of memory")
		require.NotContains(t, err.Error(), "--force")
	})
}
