package points_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// shareOSDs gives west's pool this much data of its own, on OSDs of 1,000 MiB of which others use a share too.
func shareOSDs(w *drtest.World, ownMebibytes int64, used float64) {
	w.Model.Edit(func() {
		west := w.Model.West
		west.Available = int64((0.95 - used) * (1000 << 20))
		west.Capacity = west.Available + ownMebibytes<<20
		west.Fullness = rbd.Fullness{
			Used: used, Nearfull: 0.85, Backfillfull: 0.9, Full: 0.95, Available: west.Available,
		}
	})
}

func makeExpendable(w *drtest.World) {
	editRecords(w, "a", func(p *records.Point) { p.IsExpendable = true })
}

func TestWhichPointsAreTakenOnSharedOSDs(t *testing.T) {
	for name, c := range map[string]struct {
		annotation string
		used       float64
		want       string
	}{
		"there is room":                             {"", 0.84, "guaranteed"},
		"nearfull":                                  {"", 0.86, "none"},
		"backfillfull":                              {"", 0.92, "none"},
		"somebody has asked for them":               {"24x1h", 0.86, "guaranteed"},
		"an overwrite would reach backfillfull":     {"24x1h", 0.8995, "expendable"},
		"somebody has asked for them, backfillfull": {"24x1h", 0.92, "expendable"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				shareOSDs(w, 5, c.used)
				h := w.WithPoints(c.annotation, "a")
				advanceHourly(h, "second")
				got := "none"
				if kept := w.West.PointsOf("a"); len(kept) > 0 {
					got = map[bool]string{true: "expendable", false: "guaranteed"}[kept[0].IsExpendable]
					require.Contains(t, w.West.ReadImage(kept[0].Image), "first")
				}
				require.Equal(t, c.want, got)
				warnings := strings.Join(w.Command().Status()["a"].Warnings, "\n")
				require.Equal(t, c.want == "none", strings.Contains(warnings, "is nearfull"))
			})
		})
	}
}

func TestDefaultsExpendablePointsYieldToANearfullClusterAsLongAsThatFreesSomething(t *testing.T) {
	annotated := func(value string) func(*drtest.World) {
		return func(w *drtest.World) {
			makeExpendable(w)
			w.West.AskForPoints(value)
		}
	}
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		// frees is what each deletion frees, in MiB.
		frees int64
		want  []string
	}{
		"each deletion frees space":   {makeExpendable, 1, nil},
		"the first one frees nothing": {makeExpendable, 0, writes[1:3]},
		"they are guaranteed":         {func(*drtest.World) {}, 1, writes[:3]},
		"somebody has asked for them": {annotated("24x1h"), 1, writes[:3]},
		"they are on hold":            {annotated("hold"), 1, writes[:3]},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withDefaultPoints(w)
				c.prepare(w)
				for range 8 {
					shareOSDs(w, 5+c.frees*int64(len(w.West.PointsOf("a"))), 0.87)
					h.OfWest.RunRound()
					time.Sleep(time.Minute)
				}
				require.ElementsMatch(t, c.want, labelsOf(h, "a", writes...))
			})
		})
	}
}

func TestPromotionDeletesNoPointForADay(t *testing.T) {
	for name, c := range map[string]struct {
		setSpace func(*drtest.History)
		// warning is what the failover says, and the numbers are those of the points within a day and afterwards.
		warning       string
		within, after int
	}{
		"there is room":     {func(h *drtest.History) { setFreeSpace(h, 21) }, "", 3, 3},
		"86% are in use":    {func(h *drtest.History) { setFreeSpace(h, 14) }, "a day after the failover", 3, 0},
		"below the reserve": {func(h *drtest.History) { setFreeSpace(h, 9) }, "right after the failover", 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withDefaultPoints(w)
				w.Disaster()
				c.setSpace(h)
				h.Round()
				shown := w.Command()
				shown.Confirm = func(string) error {
					require.Equal(t, c.warning != "", strings.Contains(shown.Output(), "recovery-points=hold"))
					require.Contains(t, shown.Output(), c.warning)
					return nil
				}
				shown.Must(drtest.ForceWest)
				for _, want := range []int{c.within, c.after} {
					for range 4 {
						// The day outlasts a restart of the agent.
						w.NewAgent(w.West, w.East).RunRound()
						time.Sleep(5*time.Hour + 59*time.Minute)
					}
					require.ElementsMatch(t, writes[:want], labelsOf(h, "a", writes...))
					time.Sleep(5 * time.Minute)
				}
			})
		})
	}
}

func TestDefaultsExpendablePointsYieldToAFirstCopyIfThatMakesItFit(t *testing.T) {
	for name, c := range map[string]struct {
		// size is that of the new volume, and frees what each deletion frees, both in MiB.
		size, frees int64
		want        []string
		state       status.State
	}{
		"two deletions make it fit":       {23, 4, writes[2:3], status.Protected},
		"it is larger than the pool":      {200, 4, writes[:3], status.Unprotected},
		"something else has all the data": {23, 0, writes[1:3], status.Unprotected},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withDefaultPoints(w)
				makeExpendable(w)
				w.East.Provision("b", "b", fmt.Sprintf("--size=%dK", c.size<<10))
				want := w.East.Write("b", "new")
				for range 20 {
					setFreeSpace(h, 20+c.frees*int64(3-len(w.West.PointsOf("a"))))
					h.Round()
				}
				require.Equal(t, c.want, labelsOf(h, "a", writes...))
				require.Equal(t, c.state, h.OfEast.Status("b").State)
				if c.state == status.Protected {
					drtest.RequireData(t, want, w.West.Read("b"), "the first copy")
					require.Contains(t, h.OfWest.Status("a").Points.DeletedEarly.String(), "first copy")
				}
			})
		})
	}
}

func TestUnattendedRepairLeavesTheReserveOfProduction(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("0", "a")
		h.OfEast.Repair = true
		w.West.WriteObject("a", 1, "damage", true)
		setFree := func(bytes int64) {
			w.Model.Edit(func() { w.Model.East.Available, w.Model.East.Capacity = bytes, 100<<20 })
		}
		setFree(40 << 10)
		h.Round()
		require.Equal(t, 1, h.OfEast.VerifyAll())
		require.NotContains(t, h.OfEast.VolumeWrites(), "east: rewrite")
		h.Settle()
		for who, s := range h.Statuses("a") {
			require.Equal(t, status.Problem, s.State, who)
			require.Contains(t, strings.Join(s.Problems, "\n"), "has put off the repair, because", who)
		}
		require.Contains(t, w.West.Read("a"), "damage")

		w.Command().Must(drtest.Repair)
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "after a repair that somebody has asked for")

		w.West.WriteObject("a", 1, "damage", true)
		require.Error(t, drtest.RunVerify(w.Command()))
		setFree(11 << 20)
		time.Sleep(2 * time.Hour)
		h.Round()
		h.OfEast.VerifyAll()
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "once there is room")
	})
}
