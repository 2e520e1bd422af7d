package drtest

import (
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// beforeRequest runs a function once, before the command's first request to Ceph for which isChosen is true.
func (c *command) beforeRequest(isChosen func(request string) bool, do func()) {
	once := sync.OnceFunc(do)
	c.before = func(_ *site, request string) error {
		if isChosen(request) {
			once()
		}
		return nil
	}
}

// checksSpace is true for the last request of a repair before it locks the volume.
func checksSpace(request string) bool { return strings.HasPrefix(request, "free_space") }

func TestRepairSaysThatAFailoverHasOvertakenIt(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b")
		want := map[string]content{"a": w.east.read("a"), "b": w.east.read("b")}
		w.spoil("a")
		w.spoil("b")
		c := w.command()
		c.beforeRequest(checksSpace, func() { w.command("a").must(toWest) })
		require.ErrorContains(t, repair(c), "a: a failover has moved it to west in the meantime")
		require.Contains(t, c.output(), "b: equal")
		for name, data := range want {
			requireData(t, data, w.east.read(name), name+" in east")
			requireData(t, data, w.west.read(name), name+" in west")
		}
	})
}

func TestCommandsNoticeAFailoverWhileTheyDoNotHoldTheLock(t *testing.T) {
	const moved = "a failover has moved it to west"
	failOver := func(w *world) { w.command().must(toWest) }
	demote := func(w *world) { w.east.rbd("mirror image demote pool/%s", imageOf("a")) }
	prepare := func(c *command) error {
		return toWest(c.stopWhenAsked(func() { c.t.Error("the application shouldn't be stopped") }))
	}
	beforeRepair := func(_ *command, request string) bool { return checksSpace(request) }
	afterUnlock := func(c *command, _ string) bool {
		return strings.Contains(c.output(), "take a snapshot") && len(locksOf(c.east)) == 0
	}
	for name, c := range map[string]struct {
		run       action
		when      func(c *command, request string) bool
		meanwhile func(*world)
		want      string
	}{
		"a repair, and half a failover":             {repair, beforeRepair, demote, "a failover has begun"},
		"a repair that waits for its snapshot":      {repair, afterUnlock, failOver, moved},
		"a preparation, before its repair":          {prepare, beforeRepair, failOver, moved},
		"a preparation that waits for its snapshot": {prepare, afterUnlock, failOver, moved},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").spoil("a")
				run := w.command()
				run.beforeRequest(func(request string) bool { return c.when(run, request) }, func() { c.meanwhile(w) })
				require.ErrorContains(t, c.run(run), c.want)
			})
		})
	}
}
