package failover_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// withSite protects ten volumes in each of the namespaces team00, team01 and so on, and returns their short names. The
// first volume of team01 is v010.
func withSite(w *drtest.World, namespaces int) (names []string) {
	w.T.Helper()
	var claims []string
	for n := range namespaces * 10 {
		names = append(names, fmt.Sprintf("v%03d", n))
		claims = append(claims, fmt.Sprintf("team%02d/%s", n/10, names[n]))
	}
	w.WithProtected(claims...)
	// rbd-mirror reports the times of the copies.
	time.Sleep(time.Minute)
	return names
}

// cutDuringTransfers lets a disaster interrupt a transfer of each of these volumes.
func cutDuringTransfers(w *drtest.World, names ...string) {
	w.T.Helper()
	var victims []*victim
	for _, name := range names {
		w.East.Write(name, "lost")
		victims = append(victims, &victim{World: w, name: name, begin: snapshotInEast})
	}
	strike(w, victims)
}

// timeLines makes the command note when it prints each line. The result returns the time until the first line that
// contains a text.
func timeLines(c *drtest.Command) func(text string) time.Duration {
	began, printLine := time.Now(), c.Print
	var lines []string
	var times []time.Duration
	c.Print = func(line string) {
		printLine(line)
		c.Mu.Lock()
		defer c.Mu.Unlock()
		lines, times = append(lines, line), append(times, time.Since(began))
	}
	return func(text string) time.Duration {
		c.T.Helper()
		i := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, text) })
		require.GreaterOrEqual(c.T, i, 0, "%q is missing in:\n%s", text, c.Output())
		return times[i]
	}
}

// slowDown makes each request that contains the text take this long.
func slowDown(c *drtest.Command, text string, by time.Duration) {
	c.Before = func(_ *drtest.Site, request string) error {
		if strings.Contains(request, text) {
			time.Sleep(by)
		}
		return nil
	}
}

func TestForceOnlyRestartsTheMirrorDaemonIfThatIsInTheWay(t *testing.T) {
	for name, c := range map[string]struct {
		cause func(*drtest.World, *drtest.Command)
		// restartsAfter is negative if the daemon must keep running.
		restartsAfter time.Duration
	}{
		"the link is cut": {func(w *drtest.World, _ *drtest.Command) { w.Disaster() }, 0},
		"the link is cut, but east still works": {
			func(w *drtest.World, _ *drtest.Command) { _ = w.Link.Cut(w.T.Context()) }, 0,
		},
		"only east's API server is down": {func(w *drtest.World, _ *drtest.Command) { w.East.IsDown.Store(true) }, -1},
		"the link works, and the promotions take long altogether": {
			func(_ *drtest.World, c *drtest.Command) { slowDown(c, "promote_by_force", 15*time.Second) }, -1,
		},
		"a transfer takes a minute": {func(w *drtest.World, _ *drtest.Command) {
			w.East.Write("v000", "second")
			require.NoError(w.T, w.Link.Slow(w.T.Context()))
			w.East.Snapshot("v000")
			time.Sleep(time.Second)
		}, -1},
		"the link returns while the data is being saved": {func(w *drtest.World, c *drtest.Command) {
			cutDuringTransfers(w, "v000")
			slowDown(c, "save pool", time.Minute)
			time.AfterFunc(5*time.Second, func() { _ = w.Link.Repair(w.T.Context()) })
		}, -1},
		"the link is cut just after east has answered": {func(w *drtest.World, c *drtest.Command) {
			c.Before = func(_ *drtest.Site, request string) error {
				if strings.HasPrefix(request, "promote_by_force") {
					return w.Link.Cut(w.T.Context())
				}
				return nil
			}
		}, 20 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				withSite(w, 7)
				run := w.Command().Everywhere()
				run.Verbose = true
				timeOf := timeLines(run)
				c.cause(w, run)
				run.Must(drtest.ForceWest)
				if c.restartsAfter < 0 {
					require.Zero(t, w.Model.West.Restarts)
					require.Empty(t, w.Model.West.Blocklist)
					return
				}
				require.EqualValues(t, 1, w.Model.West.Restarts)
				require.Equal(t, []string{"192.0.2.2:0/1"}, w.Model.West.Blocklist)
				require.Equal(t, c.restartsAfter, timeOf("restarting rbd-mirror"))
			})
		})
	}
}

func TestNoVolumeWaitsForAnother(t *testing.T) {
	const slow = 5 * time.Minute
	for name, c := range map[string]struct {
		halfCopied  int
		slowRequest string
	}{
		"one takes long to save":    {1, "save pool"},
		"one takes long to restore": {1, "restore pool"},
		"one is stuck":              {1, "promote_by_force pool " + drtest.ImageOf("v000")},
		"more are half-copied than the command works on at a time": {70, "restore pool"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				names := withSite(w, c.halfCopied/10+2)
				want := w.East.Read("v000")
				cutDuringTransfers(w, names[:c.halfCopied]...)
				if c.halfCopied > 1 {
					// The command would wait for the reports of so many.
					time.Sleep(time.Minute)
				}
				run := w.Command().Everywhere()
				timeOf := timeLines(run)
				slowDown(run, c.slowRequest, slow)
				// The last volume also needs a second attempt.
				var hasFailed atomic.Bool
				delay := run.Before
				run.Before = func(s *drtest.Site, request string) error {
					isLast := strings.HasPrefix(request, "promote_by_force pool "+drtest.ImageOf(names[len(names)-1]))
					if isLast && !hasFailed.Swap(true) {
						return errors.New("the script has ended")
					}
					return delay(s, request)
				}
				run.Must(drtest.ForceWest)
				last := fmt.Sprintf("Namespace team%02d is ready in west: its 10 volumes can be mounted.",
					len(names)/10-1)
				require.Less(t, timeOf(last), 11*time.Second)
				require.GreaterOrEqual(t, timeOf("Namespace team00 is ready"), slow)
				if strings.HasPrefix(c.slowRequest, "promote") {
					all := fmt.Sprintf("%[1]d of %[1]d volumes: west: promote", len(names))
					require.GreaterOrEqual(t, timeOf(all), slow, "a promotion only counts when it is done")
				}
				for _, name := range names {
					drtest.RequireData(t, want, w.West.Read(name), name)
				}
			})
		})
	}
}

func TestNamespaceIsNotReadyWithoutAllOfItsVolumes(t *testing.T) {
	for name, cause := range map[string]func(*drtest.World){
		"one is refused":        func(w *drtest.World) { w.West.AddVolumeReplication("b") },
		"one has lost its name": func(w *drtest.World) { w.West.ReplaceClaim() },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				cause(w.WithProtected("a", "b", "c", "team/d", "team/e"))
				w.Disaster()
				run := w.Command().Everywhere()
				require.Error(t, drtest.ForceWest(run))
				require.Contains(t, run.Output(), "shop/c: primary in west")
				require.Contains(t, run.Output(), "Namespace team is ready in west")
				require.NotContains(t, run.Output(), "Namespace shop")
			})
		})
	}
}

func TestQuestionAbout200VolumesFitsOnOneScreen(t *testing.T) {
	t.Parallel()
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		names := withSite(w, 20)
		// Each namespace has volumes from different times, and a PVC without a copy.
		var newer []string
		for n := 0; n < len(names); n += 10 {
			newer = append(newer, names[n])
			w.West.Provision(fmt.Sprintf("team%02d/cache", n/10), fmt.Sprint("cache", n))
		}
		drtest.Together(t, newer, func(name string) { w.Mirror(w.East, w.West, name) })
		time.Sleep(time.Minute)
		cutDuringTransfers(w, "v001", "v077", "v155")
		run, screen := w.Command().Everywhere(), ""
		run.Confirm = func(question string) error {
			screen = run.Output() + question
			return nil
		}
		output := run.Must(drtest.ForceWest)
		rows := 0
		for line := range strings.Lines(screen) {
			rows += len(line)/78 + 1
		}
		t.Log(screen)
		require.LessOrEqual(t, rows, 23)
		require.Contains(t, screen, "Of 200 volumes, team00/v002 gets the oldest data, as of 2000-01-01T00:00:00Z")
		require.NotContains(t, screen, "in namespace team19")
		require.Contains(t, output, "in namespace team19, these volumes have older data", "the end has all warnings")
		for _, result := range run.Report.Results {
			if result.Claim != "cache" {
				require.Contains(t, result.Notes, "west has the data as of "+result.DataTime.String())
			}
		}
	})
}

func TestQuestionOfAPlannedFailoverCountsManyVolumes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withSite(w, 2)
		output := w.Command().Everywhere().Must(drtest.ToWest)
		require.Contains(t, output, "team00/v000: will move to west (and 19 more like this)")
		require.Contains(t, output, "Namespace team01 is ready in west")
		require.NotContains(t, output, "v019: will move")
	})
}

func TestWarningThatWasOnlyCountedComesBeforeTheVolumeIsReady(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		withSite(w, 2)
		for _, name := range []string{"v000", "v015"} {
			record := records.Verification{
				Result: volume.Different, Time: time.Now(),
				Images: [2]string{w.East.Image(name).ID, w.West.Image(name).ID},
			}
			require.NoError(t,
				records.Verifications.Put(t.Context(), w.West.SideOf(name), drtest.ImageOf(name), record))
		}
		w.Disaster()
		require.Regexp(t, `(?s)team01/v015: warning: when the copy was verified.*Namespace team01 is ready`,
			w.Command().Everywhere().Accepting(volume.DamagedDoubt).Must(drtest.ForceWest))
	})
}

func TestBothFailoversNameThePodsThatHaveBeenWaiting(t *testing.T) {
	const delay = "pod early has been waiting for it, and can take minutes to try again. To start it at once, "
	for name, c := range map[string]struct {
		change func(*corev1.Pod)
		want   string
	}{
		"of a StatefulSet":     {ownedBy("StatefulSet", "db"), "scale StatefulSet db to 0, and back"},
		"of a Deployment":      {ownedBy("ReplicaSet", "web-5d8f"), "scale Deployment web to 0, and back"},
		"of a Job":             {ownedBy("Job", "import"), "delete it, and create it again"},
		"without a controller": {func(*corev1.Pod) {}, "delete it, and create it again"},
		"without a node":       {func(pod *corev1.Pod) { pod.Spec.NodeName = "" }, ""},
		"that pulls its image": {func(pod *corev1.Pod) {
			pod.Status.Conditions = []corev1.PodCondition{
				{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue},
			}
		}, ""},
	} {
		for kind, failOver := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
			t.Run(kind+", a pod "+name, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					pod := &corev1.Pod{
						Namespace: "shop", Name: "early", Labels: map[string]string{"pod-template-hash": "5d8f"},
						Spec: corev1.PodSpec{NodeName: "n1"}, Status: corev1.PodStatus{Phase: corev1.PodPending},
					}
					for _, claim := range []string{"a", "b"} {
						pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{
							PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
						})
					}
					c.change(pod)
					w.WithProtected("a", "b").West.Add(pod)
					output := w.Command().Must(failOver)
					if c.want == "" {
						require.NotContains(t, output, "pod early")
						return
					}
					before, _, _ := strings.Cut(output, delay)
					require.Equal(t, 2, strings.Count(before, ": primary in west"), "both volumes come first")
					require.Equal(t, 1, strings.Count(output, delay+c.want), output)
				})
			})
		}
	}
}

func ownedBy(kind, name string) func(*corev1.Pod) {
	return func(pod *corev1.Pod) {
		pod.OwnerReferences = []metav1.OwnerReference{{Kind: kind, Name: name, Controller: new(true)}}
	}
}

// Each round takes other volumes through a disaster. A third of them are half-copied, and another third have a snapshot
// that waits in east. Some promotions are held back until a restarted rbd-mirror has had the time to go on.
func TestVolumesHaveTheDataOfTheTimeShownIfTheLinkReturns(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		// A forced failover of these volumes makes about this many writes before its first promotion.
		const volumes, preparingWrites = 12, 18
		moments := []int{rand.N(preparingWrites), preparingWrites + rand.N(2*volumes), rand.N(4 * volumes)}
		for round, moment := range moments {
			var names []string
			for n := range volumes {
				names = append(names, fmt.Sprintf("r%d-%d", round, n))
			}
			t.Logf("round %d: the link returns after write %d", round, moment)
			returnLinkAfter(w, moment, names)
		}
	})
}

// returnLinkAfter forces new volumes over to west, and repairs the link after so many writes of the command.
func returnLinkAfter(w *drtest.World, moment int, names []string) {
	var mu sync.Mutex
	states := map[string]map[time.Time]drtest.Content{}
	record := func(name string, taken rbd.Snapshot) {
		data := w.East.Read(name)
		mu.Lock()
		defer mu.Unlock()
		if states[name] == nil {
			states[name] = map[time.Time]drtest.Content{}
		}
		states[name][rbd.ParseTime(taken.Timestamp)] = data
	}
	drtest.Together(w.T, names, func(name string) { w.WithVolumes(name) })
	w.Command(names...).Must(drtest.ProtectEvery("1d"))
	drtest.Together(w.T, names, func(name string) {
		record(name, w.East.Image(name).Newest())
		w.East.Write(name, "second")
		record(name, w.Mirror(w.East, w.West, name))
	})
	third := len(names) / 3
	cutDuringTransfers(w, names[:third]...)
	drtest.Together(w.T, names[:third], func(name string) { record(name, w.East.Image(name).Newest()) })
	drtest.Together(w.T, names[third:2*third], func(name string) {
		w.East.Write(name, "waiting")
		record(name, w.East.Snapshot(name))
	})

	run := w.Command(names...)
	repair := sync.OnceFunc(func() { require.NoError(w.T, w.Link.Repair(w.T.Context())) })
	var writes atomic.Int32
	var delayed sync.Map
	run.Before = func(_ *drtest.Site, request string) error {
		words := strings.Fields(request)
		if !slices.Contains(drtest.ReadingOperations, words[0]) && int(writes.Add(1)) > moment {
			repair()
		}
		if words[0] != "promote_by_force" {
			return nil
		}
		if _, isRepeated := delayed.LoadOrStore(words[2], true); !isRepeated && rand.N(2) == 0 {
			time.Sleep(rand.N(time.Minute))
		}
		return nil
	}
	run.Verbose = true
	output := run.Must(drtest.ForceWest)
	w.T.Log(strings.Join(volume.Filter(strings.Split(output, "\n"), func(line string) bool {
		return strings.Contains(line, "as of") || strings.Contains(line, "rbd-mirror")
	}), "\n"))
	require.Len(w.T, run.Report.Results, len(names))
	for _, result := range run.Report.Results {
		shown, got := *result.DataTime, w.West.Read(result.Claim)
		hasState := false
		for at, data := range states[result.Claim] {
			isShown := at.Equal(shown.Time) || shown.IsUpperBound && at.Before(shown.Time)
			hasState = hasState || isShown && slices.Equal(data, got)
		}
		require.True(w.T, hasState, "%s doesn't have the data as of %s, but %v:\n%s", result.Claim, shown, got, output)
		require.True(w.T, w.West.IsMountable(result.Claim), result.Claim)
	}
	w.Repair()
}
