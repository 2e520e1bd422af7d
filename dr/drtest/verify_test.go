package drtest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func verifyWith(choices verify.Options) action {
	return func(c *command) error {
		limited := choices
		limited.MaxRate = c.choices.MaxRate
		return c.keep(verify.Run(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), limited))
	}
}

var (
	runVerify      = verifyWith(verify.Options{})
	repair         = verifyWith(verify.Options{Repair: true})
	repairWithFill = verifyWith(verify.Options{Repair: true, FillZeroed: true})
)

// verifications returns the result for each volume of the last action.
func (c *command) verifications() map[string]volume.VerificationResult {
	found := map[string]volume.VerificationResult{}
	for _, result := range c.report.Results {
		found[result.Claim] = result.Verification.Result
	}
	return found
}

// spoil changes an object of the copy in west, without Ceph noticing.
func (w *world) spoil(name string) {
	w.t.Helper()
	require.NoError(w.t, w.west.Write(w.t.Context(), imageOf(name), []*string{nil, new("spoiled")}, true))
	require.NotEqual(w.t, w.east.read(name), w.west.read(name))
}

// trim deallocates the first eight objects in east, and lets a snapshot arrive.
func (w *world) trim(name string) {
	w.t.Helper()
	if w.model != nil {
		w.model.edit(func() { clear(w.model.east.images[imageOf(name)].head[:8]) })
	} else {
		_, err := w.east.ceph.(scriptedClient).client(w.t.Context(), "trim", imageOf(name), nil)
		require.NoError(w.t, err)
	}
	w.mirror(w.east, w.west, name)
}

// writeDelayed makes a write that lands inside of the snapshot that has already been copied.
func (w *world) writeDelayed(name, label string) {
	w.t.Helper()
	if w.model != nil {
		w.model.edit(func() {
			i := w.model.east.images[imageOf(name)]
			i.head[2] = w.model.object(label)
			i.contents[i.Newest().ID][2] = i.head[2]
		})
		return
	}
	changes := []*string{nil, nil, &label}
	_, err := w.east.ceph.(scriptedClient).client(w.t.Context(), "write-delayed", imageOf(name), changes)
	require.NoError(w.t, err)
}

// scriptedClient is a real Ceph cluster, in which testdata/client.py can run.
type scriptedClient interface {
	client(ctx context.Context, verb, name string, input any) ([]byte, error)
}

// makeBlock turns a volume that hasn't been protected yet into a raw block volume.
func (s *site) makeBlock(name string) {
	mode := new(corev1.PersistentVolumeBlock)
	s.editVolume(name, func(pv *corev1.PersistentVolume) { pv.Spec.VolumeMode = mode })
	s.editClaim(name, func(claim *corev1.PersistentVolumeClaim) { claim.Spec.VolumeMode = mode })
}

// runPod gives east a pod that uses the volumes, and a node for it.
func (w *world) runPod(claims ...string) *corev1.Pod {
	pod := &corev1.Pod{Namespace: "shop", Name: "app"}
	pod.Spec.NodeName = "n1"
	for _, claim := range claims {
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{
			Name:                  claim,
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		})
	}
	w.east.add(pod, &corev1.Node{Name: "n1"})
	w.setNodeReady(corev1.ConditionTrue)
	return pod
}

func (w *world) setNodeReady(status corev1.ConditionStatus) {
	node := get(w.east, &corev1.Node{Name: "n1"})
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status}}
	require.NoError(w.t, w.east.admin.Status().Update(w.t.Context(), node))
}

func TestVerifyFindsEachKindOfDamageAndRepairsIt(t *testing.T) {
	t.Parallel()
	findAndRepairEachKindOfDamage(t, "--size=1024K")
}

func TestVerifyFindsEachKindOfDamageInAThinVolume(t *testing.T) {
	t.Parallel()
	findAndRepairEachKindOfDamage(t, "--size=16384K")
}

func findAndRepairEachKindOfDamage(t *testing.T, size string) {
	t.Helper()
	type damage struct {
		flags   []string
		isBlock bool
		cause   func(w *world, name string)
		want    volume.VerificationResult
		// needsRealCeph is true if the model can't cause the damage.
		needsRealCeph bool
	}
	kinds := map[string]damage{
		"healthy":      {cause: func(*world, string) {}, want: volume.Equal},
		"zeroed-block": {isBlock: true, cause: (*world).trim, want: volume.Different},
		"trimmed":      {cause: (*world).trim, want: volume.Equal},
		"delayed-write": {flags: onlyLayering, want: volume.Different, cause: func(w *world, name string) {
			w.writeDelayed(name, "delayed")
			w.mirror(w.east, w.west, name)
		}},
		"striped": {
			flags: []string{"--stripe-unit=1024", "--stripe-count=3", "--data-pool=data"},
			cause: (*world).spoil, want: volume.Different,
		},
		"rolled-back": {isBlock: true, needsRealCeph: true, want: volume.Different, cause: func(w *world, name string) {
			w.east.rbd("snap create pool/%s@before", imageOf(name))
			w.east.write(name, "second")
			w.mirror(w.east, w.west, name)
			w.east.rbd("snap rollback --no-progress pool/%s@before", imageOf(name))
			w.mirror(w.east, w.west, name)
		}},
		"shrunk-and-grown": {
			isBlock: true, needsRealCeph: true, want: volume.Different,
			cause: func(w *world, name string) {
				w.east.rbd("resize --no-progress --allow-shrink pool/%s --size=512K", imageOf(name))
				w.east.rbd("resize --no-progress pool/%s %s", imageOf(name), size)
				w.mirror(w.east, w.west, name)
			},
		},
		"sparsified": {isBlock: true, needsRealCeph: true, want: volume.Different, cause: func(w *world, name string) {
			zeros := slices.Repeat([]*string{new("")}, 8)
			require.NoError(w.t, w.east.Write(w.t.Context(), imageOf(name), zeros, false))
			w.east.rbd("sparsify --no-progress pool/%s", imageOf(name))
			w.mirror(w.east, w.west, name)
		}},
	}
	withEachCeph(t, func(t *testing.T, w *world) {
		w.east.imageFlags = []string{size}
		// The volume a lacks an object that rbd-mirror has skipped. This restarts the daemon, so it comes first.
		damageCopy(w)
		want := map[string]volume.VerificationResult{"a": volume.Different}
		names := volume.Filter(slices.Sorted(maps.Keys(kinds)),
			func(name string) bool { return w.model == nil || !kinds[name].needsRealCeph })
		for _, name := range names {
			want[name] = kinds[name].want
			if w.east.provision(name, name, kinds[name].flags...); kinds[name].isBlock {
				w.east.makeBlock(name)
			}
		}
		together(t, names, func(name string) {
			w.east.write(name, "first")
			w.command(name).must(protectEvery("1d"))
			kinds[name].cause(w, name)
			require.Equal(t, name == "healthy", slices.Equal(w.east.read(name), w.west.read(name)), name)
		})

		c := w.command()
		require.ErrorContains(t, runVerify(c), "zeroed-block: different: ")
		require.Equal(t, want, c.verifications(), c.output())
		require.Contains(t, c.output(), "trimmed: warning: the copy has old data in")
		for _, write := range c.written {
			require.Contains(t, write, "set_omap", "it only records its results")
		}
		for name, status := range w.command().status() {
			require.Equal(t, want[name], status.Verification.Result, name)
			require.Equal(t, want[name] == volume.Different,
				strings.Contains(encode(status.Problems), "--repair"), name)
		}

		c = w.command()
		c.must(repair)
		for name := range want {
			require.Equal(t, name != "trimmed", slices.Equal(w.east.read(name), w.west.read(name)),
				"%s: only trimmed space stays as it is", name)
		}

		data := map[string]content{}
		for name := range want {
			data[name] = w.east.read(name)
		}
		w.command().must(repairWithFill)
		w.disaster()
		require.Contains(t, w.command().must(forceWest), "a: the copy matched its original when it was verified")
		for name := range want {
			requireData(t, data[name], w.west.read(name), name)
		}
	})
}

func TestVerifyRaisesNoFalseAlarmBesideABusyWriter(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		for name, flags := range map[string][]string{"fast-diff": nil, "layering": onlyLayering} {
			w.east.provision(name, name, flags...)
			w.east.write(name, "first")
			w.command(name).must(protectEvery("1d"))

			// In every other batch, a whole transfer comes between the look at the snapshots and the reads.
			c, batches := w.command(name), 0
			c.choices.MaxRate = objectCount * objectSize / 4
			c.before = func(s *site, text string) error {
				if s == w.west && strings.HasPrefix(text, "checksums") {
					batches++
					w.east.write(name, fmt.Sprint("write-", batches))
					if batches%2 == 1 && batches < 8 {
						w.mirror(w.east, w.west, name)
					}
				}
				return nil
			}
			require.Contains(t, c.must(runVerify), name+": equal")
			require.Greater(t, batches, 7)
		}
	})
}

func TestVerifyNeverCallsEqualWhatItHasNotCompared(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*command)
		want    string
	}{
		"a transfer never ends": {func(c *command) {
			halfCopy(c.world)
			c.east.isDown.Store(false)
		}, "still receiving a snapshot"},
		"a transfer begins during each batch": {func(c *command) {
			c.before = func(s *site, text string) error {
				if s == c.west && strings.HasPrefix(text, "checksums") {
					c.mirror(c.east, c.west, "a")
				}
				return nil
			}
		}, "during each attempt"},
		"a read fails":  {func(c *command) { c.failRequests("checksums") }, "input/output error"},
		"a split-brain": {func(c *command) { splitBrain(c.world) }, "split-brain"},
		"a forced failover comes in between": {func(c *command) {
			force := sync.OnceFunc(func() { c.world.command().must(forceWest) })
			c.before = func(s *site, text string) error {
				if s == c.west && strings.HasPrefix(text, "checksums") {
					force()
				}
				return nil
			}
		}, "split-brain"},
		"no image is primary": {
			func(c *command) { c.east.rbd("mirror image demote pool/%s", imageOf("a")) }, "primary in neither",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				run := w.withProtected("a").command()
				c.prepare(run)
				require.ErrorContains(t, runVerify(run), c.want)
				require.Equal(t, volume.NotChecked, run.verifications()["a"])
				require.Zero(t, run.writes)
			})
		})
	}
}

func TestVerifyKeepsToItsRateAndShowsItsProgress(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a", "b").command()
		c.choices.MaxRate = 16 << 10
		began := time.Now()
		require.Regexp(t, `Compared (9|10)\d\dKi of 2Mi, about 5\ds to go`, c.must(runVerify))
		// Four fifths of the objects exist.
		require.InDelta(t, 2*objectCount*objectSize*4/5/c.choices.MaxRate, time.Since(began).Seconds(), 3)
	})
}

func TestKnownDamageIsShownUntilItIsGone(t *testing.T) {
	const damage = "4Ki of it didn't match the original"
	for name, c := range map[string]struct {
		then   func(*world)
		isGone bool
	}{
		"west alone knows it": {then: func(w *world) { w.east.isDown.Store(true) }},
		"east alone knows it": {then: func(w *world) { w.west.isDown.Store(true) }},
		"a later verify doesn't get through": {then: func(w *world) {
			c := w.command()
			c.failRequests("checksums")
			require.Error(w.t, runVerify(c))
		}},
		"a failover may not skip the comparison": {then: func(w *world) {
			c := w.command()
			c.choices.SkipComparison = true
			require.ErrorContains(w.t, toWest(c), "Leave out --skip-comparison")
		}},
		"a forced failover that accepts the damage": {then: func(w *world) {
			c := w.command()
			c.Confirm = func(string) error { require.Contains(w.t, c.output(), damage); return nil }
			w.disaster()
			c.must(forceDamaged)
		}},
		"a repair":           {then: func(w *world) { w.command().must(repair) }, isGone: true},
		"a planned failover": {then: func(w *world) { w.command().must(toWest) }, isGone: true},
		"a resync, seen from the cluster that is kept": {isGone: true, then: func(w *world) {
			w.command().must(forceDamaged)
			w.command().must(discardNewerWest)
			w.west.isDown.Store(true)
		}},
		"the volume is protected anew": {isGone: true, then: func(w *world) {
			w.command().must(runUnprotect)
			w.command().must(runProtect)
			w.west.isDown.Store(true)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").spoil("a")
				require.Error(t, runVerify(w.command()))
				c.then(w)
				problems := strings.Join(w.command().status()["a"].Problems, "\n")
				require.Equal(t, !c.isGone, strings.Contains(problems, damage), problems)
			})
		})
	}
}

func TestRepairRefuses(t *testing.T) {
	inModel := func(change func(*modelImage)) func(*world) {
		return func(w *world) { w.model.edit(func() { change(w.model.east.images[imageOf("a")]) }) }
	}
	for name, c := range map[string]struct {
		prepare func(*world)
		want    string
	}{
		"east is nearly full": {func(w *world) { w.model.edit(func() { w.model.east.available = 100 }) }, "in east"},
		"west is nearly full": {func(w *world) { w.model.edit(func() { w.model.west.available = 100 }) }, "in west"},
		"a clone in use":      {inModel(func(i *modelImage) { i.Parent = &rbd.Parent{} }), "a clone can only"},
		"a striped image":     {inModel(func(i *modelImage) { i.StripeCount = 2 }), "a striped image can only"},
		"a data pool":         {inModel(func(i *modelImage) { i.DataPool = "data" }), "data pool can only"},
		"the node holds the lock for good": {func(w *world) {
			w.east.editVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["mapOptions"] = "krbd:notrim,exclusive"
			})
		}, "map option exclusive"},
		"rbd-nbd": {func(w *world) {
			w.east.editVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["mounter"] = "rbd-nbd"
			})
		}, "rbd-nbd can only"},
		"the node stays away": {func(w *world) { w.setNodeReady(corev1.ConditionUnknown) }, "n1 in east uses it"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").runPod("a")
				w.spoil("a")
				c.prepare(w)
				run := w.command()
				require.ErrorContains(t, repair(run), c.want)
				require.Equal(t, []string{"west: set_omap", "east: set_omap"}, run.written)
			})
		})
	}
}

func TestRepairPausesForANodeAndDoesNotHoldUpAForcedFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").runPod("a", "b")
		w.spoil("a")
		w.spoil("b")
		w.setNodeReady(corev1.ConditionFalse)
		c, done := w.command(), make(chan error)
		go func() { done <- repair(c) }()
		time.Sleep(time.Minute)
		require.Empty(t, locksOf(w.west))
		w.command("b").accepting(volume.InUseDoubt, volume.DamagedDoubt).must(forceWest)
		w.setNodeReady(corev1.ConditionTrue)
		require.ErrorContains(t, <-done, "b: both clusters have changed it")
		requireData(t, w.east.read("a"), w.west.read("a"), "the repaired copy")
	})
}

func TestRepairEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		withModel(t, func(t *testing.T, w *world) {
			want := w.withProtected("a").east.read("a")
			w.spoil("a")
			killed := w.command()
			killed.lastWrite = write
			_ = repair(killed)
			hasEnded = killed.writes < write
			w.command().must(repair)
			requireData(t, want, w.east.read("a"), "the original")
			requireData(t, want, w.west.read("a"), "the copy")
		})
	}
}

func TestSlowVerifyDoesNotRecordDamageThatHasBeenHealedSince(t *testing.T) {
	for name, heal := range map[string]action{"by a failover": toWest, "by a repair": repair} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").spoil("a")
				slow, done := w.command(), make(chan error)
				slow.choices.MaxRate = objectSize
				go func() { done <- runVerify(slow) }()
				time.Sleep(10 * time.Second)
				w.command().must(heal)
				require.Error(t, <-done)
				require.Equal(t, volume.Equal, w.command().status()["a"].Verification.Result)
			})
		})
	}
}

func TestVerifyRepeatsABatchWhoseRequestFails(t *testing.T) {
	for name, c := range map[string]struct {
		lastFailure        int
		wantErr, wantPrint string
	}{
		"once":     {lastFailure: 3, wantErr: "different: 4Ki"},
		"for good": {lastFailure: 99, wantErr: "connection reset", wantPrint: "in the part that was compared, 4Ki"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").spoil("a")
				run, requests := w.command(), 0
				run.choices.MaxRate = 16 * objectSize
				run.before = func(s *site, text string) error {
					if s != w.west || !strings.HasPrefix(text, "checksums") {
						return nil
					}
					if requests++; requests >= 3 && requests <= c.lastFailure {
						return errors.New("connection reset")
					}
					return nil
				}
				require.ErrorContains(t, runVerify(run), c.wantErr)
				require.Contains(t, run.output(), c.wantPrint)
			})
		})
	}
}

func TestVerifyGoesOnWithTheOtherVolumes(t *testing.T) {
	for name, cause := range map[string]func(*world){
		"a repair lacks space": func(w *world) {
			w.spoil("a")
			w.model.edit(func() { w.model.east.available = 100 })
		},
		"a pool is missing": func(w *world) {
			w.east.editVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.CSI.VolumeAttributes["pool"] = "gone" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				cause(w.withProtected("a", "b"))
				c := w.command()
				require.Error(t, repair(c))
				require.Contains(t, c.output(), "b: equal")
			})
		})
	}
}

func TestRepairSucceedsWhileTheFileSystemTrimsOtherRanges(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").runPod("a")
		w.trim("a")
		c := w.command()
		c.before = func(_ *site, text string) error {
			if strings.HasPrefix(text, "rewrite") {
				w.model.edit(func() { clear(w.model.east.images[imageOf("a")].head[50:55]) })
			}
			return nil
		}
		c.must(repairWithFill)
		w.disaster()
		require.Contains(t, w.command().must(forceWest), "the only difference was that the copy has old data in 16Ki")
	})
}
