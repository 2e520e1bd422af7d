package verify_test

import (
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

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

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
		cause   func(w *drtest.World, name string)
		want    volume.VerificationResult
		// needsRealCeph is true if the model can't cause the damage.
		needsRealCeph bool
	}
	kinds := map[string]damage{
		"healthy":      {cause: func(*drtest.World, string) {}, want: volume.Equal},
		"zeroed-block": {isBlock: true, cause: (*drtest.World).Trim, want: volume.Different},
		"trimmed":      {cause: (*drtest.World).Trim, want: volume.Equal},
		"delayed-write": {
			flags: drtest.OnlyLayering,
			want:  volume.Different,
			cause: func(w *drtest.World, name string) {
				w.WriteDelayed(name, "delayed")
				w.Mirror(w.East, w.West, name)
			},
		},
		"striped": {
			flags: []string{"--stripe-unit=1024", "--stripe-count=3", "--data-pool=data"},
			cause: (*drtest.World).Spoil, want: volume.Different,
		},
		"rolled-back": {
			isBlock:       true,
			needsRealCeph: true,
			want:          volume.Different,
			cause: func(w *drtest.World, name string) {
				w.East.RBD("snap create pool/%s@before", drtest.ImageOf(name))
				w.East.Write(name, "second")
				w.Mirror(w.East, w.West, name)
				w.East.RBD("snap rollback --no-progress pool/%s@before", drtest.ImageOf(name))
				w.Mirror(w.East, w.West, name)
			},
		},
		"shrunk-and-grown": {
			isBlock: true, needsRealCeph: true, want: volume.Different,
			cause: func(w *drtest.World, name string) {
				w.East.RBD("resize --no-progress --allow-shrink pool/%s --size=512K", drtest.ImageOf(name))
				w.East.RBD("resize --no-progress pool/%s %s", drtest.ImageOf(name), size)
				w.Mirror(w.East, w.West, name)
			},
		},
		"sparsified": {
			isBlock:       true,
			needsRealCeph: true,
			want:          volume.Different,
			cause: func(w *drtest.World, name string) {
				zeros := slices.Repeat([]*string{new("")}, 8)
				require.NoError(w.T, w.East.WriteObjects(w.T.Context(), drtest.ImageOf(name), zeros, false))
				w.East.RBD("sparsify --no-progress pool/%s", drtest.ImageOf(name))
				w.Mirror(w.East, w.West, name)
			},
		},
	}
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.ImageFlags = []string{size}
		// The volume a lacks an object that rbd-mirror has skipped. This restarts the daemon, so it comes first.
		drtest.DamageCopy(w)
		want := map[string]volume.VerificationResult{"a": volume.Different}
		names := volume.Filter(slices.Sorted(maps.Keys(kinds)),
			func(name string) bool { return w.Model == nil || !kinds[name].needsRealCeph })
		for _, name := range names {
			want[name] = kinds[name].want
			if w.East.Provision(name, name, kinds[name].flags...); kinds[name].isBlock {
				w.East.MakeBlock(name)
			}
		}
		drtest.Together(t, names, func(name string) {
			w.East.Write(name, "first")
			w.Command(name).Must(drtest.ProtectEvery("1d"))
			kinds[name].cause(w, name)
			require.Equal(t, name == "healthy", slices.Equal(w.East.Read(name), w.West.Read(name)), name)
		})

		c := w.Command()
		require.ErrorContains(t, drtest.RunVerify(c), "zeroed-block: different: ")
		require.Equal(t, want, c.Verifications(), c.Output())
		require.Contains(t, c.Output(), "trimmed: warning: the copy has old data in")
		for _, write := range c.Written {
			require.Contains(t, write, "set_omap", "it only records its results")
		}
		for name, status := range w.Command().Status() {
			require.Equal(t, want[name], status.Verification.Result, name)
			require.Equal(t, want[name] == volume.Different,
				strings.Contains(drtest.Encode(status.Problems), "--repair"), name)
		}

		c = w.Command()
		c.Must(drtest.Repair)
		for name := range want {
			require.Equal(t, name != "trimmed", slices.Equal(w.East.Read(name), w.West.Read(name)),
				"%s: only trimmed space stays as it is", name)
		}

		data := map[string]drtest.Content{}
		for name := range want {
			data[name] = w.East.Read(name)
		}
		w.Command().Must(drtest.RepairWithFill)
		w.Disaster()
		require.Contains(t, w.Command().Must(drtest.ForceWest), "a: the copy matched its original when it was verified")
		for name := range want {
			drtest.RequireData(t, data[name], w.West.Read(name), name)
		}
	})
}

func TestVerifyRaisesNoFalseAlarmBesideABusyWriter(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		for name, flags := range map[string][]string{"fast-diff": nil, "layering": drtest.OnlyLayering} {
			w.East.Provision(name, name, flags...)
			w.East.Write(name, "first")
			w.Command(name).Must(drtest.ProtectEvery("1d"))

			// In every other batch, a whole transfer comes between the look at the snapshots and the reads.
			c, batches := w.Command(name), 0
			c.Choices.MaxRate = drtest.ObjectCount * drtest.ObjectSize / 4
			c.Before = func(s *drtest.Site, text string) error {
				if s == w.West && strings.HasPrefix(text, "checksums") {
					batches++
					w.East.Write(name, fmt.Sprint("write-", batches))
					if batches%2 == 1 && batches < 8 {
						w.Mirror(w.East, w.West, name)
					}
				}
				return nil
			}
			require.Contains(t, c.Must(drtest.RunVerify), name+": equal")
			require.Greater(t, batches, 7)
		}
	})
}

func TestVerifyNeverCallsEqualWhatItHasNotCompared(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.Command)
		want    string
	}{
		"a transfer never ends": {func(c *drtest.Command) {
			drtest.HalfCopy(c.World)
			c.East.IsDown.Store(false)
		}, "still receiving a snapshot"},
		"a transfer begins during each batch": {func(c *drtest.Command) {
			c.Before = func(s *drtest.Site, text string) error {
				if s == c.West && strings.HasPrefix(text, "checksums") {
					c.Mirror(c.East, c.West, "a")
				}
				return nil
			}
		}, "during each attempt"},
		"a read fails":  {func(c *drtest.Command) { c.FailRequests("checksums") }, "input/output error"},
		"a split-brain": {func(c *drtest.Command) { drtest.SplitBrain(c.World) }, "split-brain"},
		"a forced failover comes in between": {func(c *drtest.Command) {
			force := sync.OnceFunc(func() { c.World.Command().Must(drtest.ForceWest) })
			c.Before = func(s *drtest.Site, text string) error {
				if s == c.West && strings.HasPrefix(text, "checksums") {
					force()
				}
				return nil
			}
		}, "split-brain"},
		"no image is primary": {
			func(c *drtest.Command) { c.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a")) },
			"primary in neither",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				run := w.WithProtected("a").Command()
				c.prepare(run)
				require.ErrorContains(t, drtest.RunVerify(run), c.want)
				require.Equal(t, volume.NotChecked, run.Verifications()["a"])
				require.Zero(t, run.Writes)
			})
		})
	}
}

func TestVerifyKeepsToItsRateAndShowsItsProgress(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a", "b").Command()
		c.Choices.MaxRate = 16 << 10
		began := time.Now()
		display := c.WatchProgress()
		c.Must(drtest.RunVerify)
		shown := display.Shown["Comparing"]
		require.Regexp(t, `^(4|5)\d% of 1.6Mi at 1[56](\.\d)?Ki/s, about (4|5)\ds left$`, shown[len(shown)/2].String())
		// Four fifths of the objects exist.
		require.InDelta(t, 2*drtest.ObjectCount*drtest.ObjectSize*4/5/c.Choices.MaxRate, time.Since(began).Seconds(), 3)
	})
}

func TestKnownDamageIsShownUntilItIsGone(t *testing.T) {
	const damage = "4Ki of it didn't match the original"
	for name, c := range map[string]struct {
		then   func(*drtest.World)
		isGone bool
	}{
		"west alone knows it": {then: func(w *drtest.World) { w.East.IsDown.Store(true) }},
		"east alone knows it": {then: func(w *drtest.World) { w.West.IsDown.Store(true) }},
		"a later verify doesn't get through": {then: func(w *drtest.World) {
			c := w.Command()
			c.FailRequests("checksums")
			require.Error(w.T, drtest.RunVerify(c))
		}},
		"a failover may not skip the comparison": {then: func(w *drtest.World) {
			c := w.Command()
			c.Choices.SkipComparison = true
			require.ErrorContains(w.T, drtest.ToWest(c), "Leave out --skip-comparison")
		}},
		"a forced failover that accepts the damage": {then: func(w *drtest.World) {
			c := w.Command()
			c.Confirm = func(string) error { require.Contains(w.T, c.Output(), damage); return nil }
			w.Disaster()
			c.Must(drtest.ForceDamaged)
		}},
		"a repair":           {then: func(w *drtest.World) { w.Command().Must(drtest.Repair) }, isGone: true},
		"a planned failover": {then: func(w *drtest.World) { w.Command().Must(drtest.ToWest) }, isGone: true},
		"a resync, seen from the cluster that is kept": {isGone: true, then: func(w *drtest.World) {
			w.Command().Must(drtest.ForceDamaged)
			w.Command().Must(drtest.DiscardNewerWest)
			w.West.IsDown.Store(true)
		}},
		"the volume is protected anew": {isGone: true, then: func(w *drtest.World) {
			w.Command().Must(drtest.RunUnprotect)
			w.Command().Must(drtest.RunProtect)
			w.West.IsDown.Store(true)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Spoil("a")
				require.Error(t, drtest.RunVerify(w.Command()))
				c.then(w)
				problems := strings.Join(w.Command().Status()["a"].Problems, "\n")
				require.Equal(t, !c.isGone, strings.Contains(problems, damage), problems)
			})
		})
	}
}

func TestRepairRefuses(t *testing.T) {
	inModel := func(change func(*drtest.ModelImage)) func(*drtest.World) {
		return func(w *drtest.World) { w.Model.Edit(func() { change(w.Model.East.Images[drtest.ImageOf("a")]) }) }
	}
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"east is nearly full": {
			func(w *drtest.World) { w.Model.Edit(func() { w.Model.East.Available = 100 }) }, "in east",
		},
		"west is nearly full": {
			func(w *drtest.World) { w.Model.Edit(func() { w.Model.West.Available = 100 }) }, "in west",
		},
		"a clone in use":  {inModel(func(i *drtest.ModelImage) { i.Parent = &rbd.Parent{} }), "a clone can only"},
		"a striped image": {inModel(func(i *drtest.ModelImage) { i.StripeCount = 2 }), "a striped image can only"},
		"a data pool":     {inModel(func(i *drtest.ModelImage) { i.DataPool = "data" }), "data pool can only"},
		"the node holds the lock for good": {func(w *drtest.World) {
			w.East.EditVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["mapOptions"] = "krbd:notrim,exclusive"
			})
		}, "map option exclusive"},
		"rbd-nbd": {func(w *drtest.World) {
			w.East.EditVolume("a", func(pv *corev1.PersistentVolume) {
				pv.Spec.CSI.VolumeAttributes["mounter"] = "rbd-nbd"
			})
		}, "rbd-nbd can only"},
		"the node stays away": {
			func(w *drtest.World) { w.SetNodeReady(corev1.ConditionUnknown) }, "n1 in east uses it",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").RunPod("a")
				w.Spoil("a")
				c.prepare(w)
				run := w.Command()
				require.ErrorContains(t, drtest.Repair(run), c.want)
				require.Equal(t, []string{"west: set_omap", "east: set_omap"}, run.Written)
			})
		})
	}
}

func TestRepairPausesForANodeAndDoesNotHoldUpAForcedFailover(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").RunPod("a", "b")
		w.Spoil("a")
		w.Spoil("b")
		w.SetNodeReady(corev1.ConditionFalse)
		c, done := w.Command(), make(chan error)
		go func() { done <- drtest.Repair(c) }()
		time.Sleep(time.Minute)
		require.Empty(t, drtest.LocksOf(w.West))
		w.Command("b").Accepting(volume.InUseDoubt, volume.DamagedDoubt).Must(drtest.ForceWest)
		w.SetNodeReady(corev1.ConditionTrue)
		require.ErrorContains(t, <-done, "b: both clusters have changed it")
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the repaired copy")
	})
}

func TestRepairEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			want := w.WithProtected("a").East.Read("a")
			w.Spoil("a")
			killed := w.Command()
			killed.LastWrite = write
			_ = drtest.Repair(killed)
			hasEnded = killed.Writes < write
			w.Command().Must(drtest.Repair)
			drtest.RequireData(t, want, w.East.Read("a"), "the original")
			drtest.RequireData(t, want, w.West.Read("a"), "the copy")
		})
	}
}

func TestSlowVerifyDoesNotRecordDamageThatHasBeenHealedSince(t *testing.T) {
	for name, heal := range map[string]drtest.Action{"by a failover": drtest.ToWest, "by a repair": drtest.Repair} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Spoil("a")
				slow, done := w.Command(), make(chan error)
				slow.Choices.MaxRate = drtest.ObjectSize
				go func() { done <- drtest.RunVerify(slow) }()
				time.Sleep(10 * time.Second)
				w.Command().Must(heal)
				require.Error(t, <-done)
				require.Equal(t, volume.Equal, w.Command().Status()["a"].Verification.Result)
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
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Spoil("a")
				run, requests := w.Command(), 0
				run.Choices.MaxRate = 16 * drtest.ObjectSize
				run.Before = func(s *drtest.Site, text string) error {
					if s != w.West || !strings.HasPrefix(text, "checksums") {
						return nil
					}
					if requests++; requests >= 3 && requests <= c.lastFailure {
						return errors.New("connection reset")
					}
					return nil
				}
				require.ErrorContains(t, drtest.RunVerify(run), c.wantErr)
				require.Contains(t, run.Output(), c.wantPrint)
			})
		})
	}
}

func TestVerifyGoesOnWithTheOtherVolumes(t *testing.T) {
	for name, cause := range map[string]func(*drtest.World){
		"a repair lacks space": func(w *drtest.World) {
			w.Spoil("a")
			w.Model.Edit(func() { w.Model.East.Available = 100 })
		},
		"a pool is missing": func(w *drtest.World) {
			w.East.EditVolume("a", func(pv *corev1.PersistentVolume) { pv.Spec.CSI.VolumeAttributes["pool"] = "gone" })
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				cause(w.WithProtected("a", "b"))
				c := w.Command()
				require.Error(t, drtest.Repair(c))
				require.Contains(t, c.Output(), "b: equal")
			})
		})
	}
}

func TestRepairSucceedsWhileTheFileSystemTrimsOtherRanges(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").RunPod("a")
		w.Trim("a")
		c := w.Command()
		c.Before = func(_ *drtest.Site, text string) error {
			if strings.HasPrefix(text, "rewrite") {
				w.Model.Edit(func() { clear(w.Model.East.Images[drtest.ImageOf("a")].Head[50:55]) })
			}
			return nil
		}
		c.Must(drtest.RepairWithFill)
		w.Disaster()
		require.Contains(t, w.Command().Must(drtest.ForceWest),
			"the only difference was that the copy has old data in 16Ki")
	})
}
