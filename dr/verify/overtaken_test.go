package verify_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// checksSpace is true for the last request of a repair before it locks the volume.
func checksSpace(request string) bool { return strings.HasPrefix(request, "free_space") }

func TestRepairSaysThatAFailoverHasOvertakenIt(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b")
		want := map[string]drtest.Content{"a": w.East.Read("a"), "b": w.East.Read("b")}
		w.Spoil("a")
		w.Spoil("b")
		c := w.Command()
		c.BeforeRequest(checksSpace, func() { w.Command("a").Must(drtest.ToWest) })
		require.ErrorContains(t, drtest.Repair(c), "a: a failover has moved it to west in the meantime")
		require.Contains(t, c.Output(), "b: equal")
		for name, data := range want {
			drtest.RequireData(t, data, w.East.Read(name), name+" in east")
			drtest.RequireData(t, data, w.West.Read(name), name+" in west")
		}
	})
}

func TestCommandsNoticeAFailoverWhileTheyDoNotHoldTheLock(t *testing.T) {
	const moved = "a failover has moved it to west"
	failOver := func(w *drtest.World) { w.Command().Must(drtest.ToWest) }
	demote := func(w *drtest.World) { w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a")) }
	prepare := func(c *drtest.Command) error {
		return drtest.ToWest(c.StopWhenAsked(func() { c.T.Error("the application shouldn't be stopped") }))
	}
	beforeRepair := func(_ *drtest.Command, request string) bool { return checksSpace(request) }
	afterUnlock := func(c *drtest.Command, _ string) bool {
		return strings.Contains(c.Output(), "take a snapshot") && len(drtest.LocksOf(c.East)) == 0
	}
	for name, c := range map[string]struct {
		run       drtest.Action
		when      func(c *drtest.Command, request string) bool
		meanwhile func(*drtest.World)
		want      string
	}{
		"a repair, and half a failover":             {drtest.Repair, beforeRepair, demote, "a failover has begun"},
		"a repair that waits for its snapshot":      {drtest.Repair, afterUnlock, failOver, moved},
		"a preparation, before its repair":          {prepare, beforeRepair, failOver, moved},
		"a preparation that waits for its snapshot": {prepare, afterUnlock, failOver, moved},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Spoil("a")
				run := w.Command()
				run.BeforeRequest(func(request string) bool { return c.when(run, request) }, func() { c.meanwhile(w) })
				require.ErrorContains(t, c.run(run), c.want)
			})
		})
	}
}
