package drtest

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
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestOneRefusedVolumeChangesNoOther(t *testing.T) {
	type step = func(w *world)
	edit := func(change func(*corev1.PersistentVolumeSpec)) step {
		return func(w *world) { w.east.editVolume("b", func(pv *corev1.PersistentVolume) { change(&pv.Spec) }) }
	}
	inModel := func(change func(*model)) step { return func(w *world) { w.model.edit(func() { change(w.model) }) } }
	inEast := func(manifest string) step { return func(w *world) { w.east.apply(manifest) } }
	run := func(do action) step { return func(w *world) { w.command().must(do) } }
	byName := func(do action) action { return func(c *command) error { c.Names = []string{"a", "b"}; return do(c) } }
	pod := inEast(`{apiVersion: v1, kind: Pod, metadata: {name: app, namespace: shop},
  spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: b}}]}}`)
	attachment := inEast(`{apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, metadata: {name: x},
  spec: {nodeName: n1, source: {persistentVolumeName: ` + volumeNamed("b").Name + `}}}`)
	replication := inEast(`{apiVersion: replication.storage.openshift.io/v1alpha1, kind: VolumeReplication,
  metadata: {name: r, namespace: shop}, spec: {dataSource: {name: b}}}`)
	oneWay := inModel(func(m *model) { m.east.direction = rbd.OnlySends })
	noClass := func(w *world) {
		require.NoError(w.t, w.west.admin.DeleteAllOf(w.t.Context(), &storagev1.StorageClass{}))
	}
	protected, forced := run(runProtect), run(forceWest)
	type spec = *corev1.PersistentVolumeSpec
	for name, c := range map[string]struct {
		before  []step
		command action
		want    string
	}{
		"CephFS": {
			[]step{edit(func(s spec) { s.CSI.Driver = "east.cephfs.csi.ceph.com" })},
			byName(runProtect),
			"CephFS",
		},
		"encrypted": {
			[]step{edit(func(s spec) { s.CSI.VolumeAttributes["encrypted"] = "true" })}, runProtect, "encrypted",
		},
		"the volume of another PVC": {
			[]step{edit(func(s spec) { s.ClaimRef.Namespace = "bank" })}, byName(runProtect), "not bound",
		},
		"a VolumeReplication": {[]step{replication}, runProtect, "VolumeReplication r"},
		"a clone": {
			[]step{inModel(func(m *model) {
				m.east.images[imageOf("b")].Parent = &rbd.Parent{Pool: "pool", Image: imageOf("a")}
			})},
			runProtect, "--flatten",
		},
		"another image in the peer": {
			[]step{inModel(func(m *model) { m.west.create(imageOf("b"), 1) })}, runProtect, "other data",
		},
		"a cluster that only receives": {
			[]step{inModel(func(m *model) { m.east.direction = rbd.OnlyReceives })}, runProtect, "connect",
		},
		"pools with other peers": {
			[]step{inModel(func(m *model) { m.east.peer, m.west.peer = m.newSite("north"), m.newSite("south") })},
			runProtect, "a cluster other than west",
		},
		"resync with two contexts of one cluster": {
			[]step{protected, func(w *world) { w.west = w.east }}, discardEast, "the same image",
		},
		"no StorageClass": {[]step{noClass}, runProtect, "no StorageClass"},
		"not protected":   {nil, toWest, "volume protect"},
		"an unknown name": {
			[]step{protected},
			func(c *command) error { c.Names = []string{"a", "c"}; return toWest(c) },
			"check the name",
		},
		"a pod":         {[]step{protected, pod}, toWest, "pod app"},
		"an attachment": {[]step{protected, attachment}, toWest, "node n1"},
		"a client": {
			[]step{protected, inModel(func(m *model) { m.east.images[imageOf("b")].hasClient = true })},
			toWest, "client.77",
		},
		"protect in the wrong direction": {[]step{protected, run(toWest)}, runProtect, "list that cluster first"},
		"a split-brain":                  {[]step{protected, forced}, toEast, "volume resync"},
		"one-way without a yes":          {[]step{protected, oneWay}, toWest, "declined"},
		"resync against the mirror":      {[]step{protected, forced, oneWay}, discardEast, "connect"},
		"force without a yes":            {[]step{protected}, forceWest, "declined"},
		"resync without a yes":           {[]step{protected, forced}, discardEast, "declined"},
		"resync of a volume in use":      {[]step{protected, forced, pod}, discardEast, "pod app"},
		"resync of the only primary":     {[]step{protected}, discardEast, "not primary in west"},
		"resync without a delete delay": {
			[]step{protected, forced, inModel(func(m *model) { m.east.delay.Seconds = 0 })},
			discardEast, "--permanently",
		},
		"resync with room for only one new copy": {
			[]step{protected, forced, inModel(func(m *model) { m.east.available = 3 * objectCount * objectSize / 2 })},
			discardEast, "the new copies need about 2Mi",
		},
		"resync while that of another volume hasn't finished": {
			[]step{protected, forced, inModel(func(m *model) { m.east.available = 1 << 30 }), func(w *world) {
				require.NoError(w.t, w.link.Cut(w.t.Context()))
				c := w.command("a")
				c.Timeout = 0
				require.ErrorContains(w.t, discardEast(c), "hasn't confirmed")
			}},
			func(c *command) error { c.Names = []string{"b"}; return discardEast(c) }, "unfinished resyncs",
		},
		"a PersistentVolume that is being deleted": {[]step{protected, func(w *world) {
			w.west.editVolume("b", func(pv *corev1.PersistentVolume) { pv.Finalizers = []string{"example.com/hold"} })
			w.west.remove(volumeNamed("b"))
		}}, toWest, "is being deleted"},
		"east is down": {
			[]step{protected, func(w *world) { w.east.isDown.Store(true) }}, toWest, "If east is down, add --force",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withVolumes("a", "b")
				for _, do := range c.before {
					do(w)
				}
				refused := w.command().impatient()
				require.ErrorContains(t, c.command(refused), c.want)
				if refused.outcomes()["a"] == "refused at wait for the copy" {
					// Only protect goes on with the other volume.
					require.True(t, w.east.image("a").IsMirrored())
					require.False(t, w.east.image("b").IsMirrored())
					require.Empty(t, get(w.east, volumeNamed("b")).Annotations[v1alpha1.SnapshotIntervalAnnotation])
					return
				}
				require.Zero(t, refused.writes)
				require.NotContains(t, refused.output(), "To continue")
			})
		})
	}
}

func TestLateClientStopsThePromotionAndKeepsItsWrites(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b")
		c := w.command()
		// The client is gone again before the command can see it.
		writeLate := sync.OnceFunc(func() {
			require.NoError(t, w.east.Write(t.Context(), imageOf("a"), []*string{nil, new("late")}, true))
		})
		c.afterWrite = func() {
			if !w.east.image("a").IsPrimary() {
				writeLate()
			}
		}
		for _, attempt := range []*command{c, w.command()} {
			err := toWest(attempt)
			require.ErrorContains(t, err, "a: a client in east has written to it after the demotion")
			require.ErrorContains(t, err, "volume failover west east -n shop --all")
			require.NotContains(t, attempt.output(), "To continue")
			require.False(t, w.west.isMountable("a") || w.west.isMountable("b"))
		}

		w.command().must(toEast)
		want := w.east.read("a")
		require.Equal(t, "late", want[1])
		w.command().must(toWest)
		requireData(t, want, w.west.read("a"), "west")
	})
}

func TestClientThatStaysAfterTheDemotionStopsThePromotion(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.before = func(_ *site, text string) error {
			if strings.Contains(text, "demote") {
				w.model.edit(func() { w.model.east.images[imageOf("a")].hasClient = true })
			}
			return nil
		}
		require.ErrorContains(t, toWest(c), "client.77")
		require.False(t, w.west.isMountable("a"))
		w.command().must(toEast)
		require.True(t, w.east.isMountable("a"))
	})
}

func TestClientThatAppearsDuringAScheduledSnapshotStopsAllDemotions(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a", "b").command()
		c.before = func(_ *site, text string) error {
			if strings.HasPrefix(text, "await_schedule") {
				w.model.edit(func() { w.model.east.images[imageOf("b")].hasClient = true })
			}
			return nil
		}
		require.ErrorContains(t, toWest(c), "client.77")
		require.True(t, w.east.isMountable("a") && w.east.isMountable("b"))
	})
}

func TestMirrorThatOnlyReportsReplayingDemotesNothing(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		require.NoError(t, w.link.Cut(t.Context()))
		err := toWest(w.command())
		require.ErrorContains(t, err, "rbd-mirror in west has lost its connection to east")
		require.ErrorContains(t, err, "unable to connect to remote cluster")
		require.True(t, w.east.isMountable("a"))
	})
}

func TestFailoverDoesNotCallAnImagePrimaryThatItCannotRead(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.before = func(s *site, _ string) error {
			if s == w.east && !w.east.image("a").IsPrimary() {
				return errDown
			}
			return nil
		}
		require.ErrorContains(t, toWest(c), "add --force")
		require.Contains(t, c.output(), "a: its state is unknown")
	})
}

func TestFailoverChangesAllVolumesAtTheSameTime(t *testing.T) {
	for _, verb := range []string{"snapshot", "demote", "promote"} {
		t.Run(verb, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c := w.withProtected("a", "b").command()
				// The command for one volume starts only together with that for the other.
				meeting := make(chan struct{})
				var haveMet atomic.Bool
				c.before = func(_ *site, text string) error {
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
				c.must(toWest)
				require.True(t, haveMet.Load(), "the failover ran no such command")
			})
		})
	}
}

func TestForceAfterALateWriteEndsInASplitBrain(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		want := w.withProtected("a").east.read("a")
		w.east.rbd("mirror image demote pool/%s", imageOf("a"))
		require.NoError(t, w.east.Write(t.Context(), imageOf("a"), []*string{new("late")}, true))
		require.ErrorContains(t, toWest(w.command()), "because those writes would be lost")
		w.command().must(forceDamaged)
		require.Contains(t, w.command().must(discardEast), "east will discard its image")
		requireData(t, want, w.east.read("a"), "east's new copy")
	})
}

func TestFailoverLeavesAVolumeThatIsAlreadyThereAsItIs(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").command("a").must(toWest)
		w.west.rbd("mirror snapshot schedule add --pool=pool --image=%s 1m", imageOf("a"))
		w.east.rbd("mirror image demote pool/%s", imageOf("b"))
		w.model.edit(func() { w.model.east.images[imageOf("b")].hasClient = true })
		require.ErrorContains(t, toWest(w.command()), "volume failover west east -n shop b`")
		w.model.edit(func() { w.model.east.images[imageOf("b")].hasClient = false })
		for _, do := range []action{toWest, forceWest} {
			w.command().must(do)
			require.Equal(t, "1m", w.command().status()["a"].Interval)
		}
	})
}

func TestFailedCommandInALiveClusterIsNoReasonForForce(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.before = func(_ *site, text string) error {
			if strings.Contains(text, "checksums ") {
				return exec.CodeExitError{Err: errors.New("out of memory"), Code: 137}
			}
			return nil
		}
		err := toWest(c)
		require.ErrorContains(t, err, "out of memory")
		require.NotContains(t, err.Error(), "--force")
	})
}
