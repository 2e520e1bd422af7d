package records_test

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// scenario is one file of each format in testdata.
type scenario struct {
	// prepare builds the first state. It only runs when a format is recorded, and is nil if only an earlier
	// format has the scenario.
	prepare func(*drtest.World) drtest.Expected
	// command returns what is interrupted, and then run again. It is nil if the scenario only has one state.
	command func(drtest.Expected) drtest.Action
	// check follows the command.
	check check
}

// check requires that the user gets the right data.
type check func(*drtest.World, drtest.Expected)

var scenarios = map[string]scenario{
	"protect": {unprotected, always(drtest.RunProtect), checkPlannedFailover},
	"planned": {written, always(drtest.ToWest), checkFailback},

	"forced":             {then(mirrored, (*drtest.World).Disaster), always(drtest.ForceWest), checkForced},
	"forced-half-copied": {then(mirrored, drtest.HalfCopy), always(drtest.ForceWest), checkForced},
	"as-of":              {then(damaged, (*drtest.World).Disaster), asOf(drtest.ForceWestAsOf), checkUndo},
	"as-of-half-copied":  {then(damaged, drtest.HalfCopy), asOf(drtest.ForceWestAsOf), checkUndo},
	"as-of-primary":      {then(damaged, failOver), asOf(drtest.ForceWestAsOf), checkUndo},
	"set":                {then(grouped, (*drtest.World).Disaster), always(drtest.ForceWest), checkUndo},
	"set-half-copied":    {nil, always(drtest.ForceWest), checkUndo},

	"deleted":             {deleted(drtest.DeleteAtRest), always(drtest.ForceWest), checkUndeleted},
	"deleted-in-transfer": {deleted(drtest.DeleteInATransfer), always(drtest.ForceWest), checkUndeleted},
	"deleted-as-of":       {deleted(drtest.OverwriteAndDeleteWithoutDelay), asOf(drtest.ForceWestAsOf), checkUndeleted},

	"resync":             {split, always(drtest.DiscardEast), checkFailback},
	"resync-permanently": {split, always(drtest.DeleteEast), checkFailback},
	"rehearsal":          {written, always(drtest.RunRehearse), checkRehearsal},
	"rehearsal-as-of":    {smallAndDamaged, asOf(drtest.RehearseAsOf), checkRehearsal},

	"claims":         {prepare: withClaims, check: checkClaims},
	"points":         {prepare: withPoints, check: checkPoints},
	"set-superseded": {prepare: withSupersededSet, check: checkSupersededSet},
	"verification":   {prepare: halfVerified, check: checkVerification},

	"set-between-transfers": {prepare: betweenTransfers, check: checkForcedSet},
	"set-during-transfer":   {duringTransfer, always(drtest.ForceWest), checkSet},
	"set-points":            {prepare: withSetsAsPoints, check: checkForcedSet},

	"restore":     {damaged, asOf(drtest.RestoreAsOf), checkBackInEast},
	"restore-set": {damagedGroup, asOf(drtest.RestoreAsOf), checkBackInEast},
	"failback":    {split, always(drtest.FailBack), checkBackInEast},

	"journal":      {prepare: withJournal, check: checkJournal},
	"remap":        {prepare: awaitingRestart, check: checkRemap},
	"restrictions": {prepare: restricted, check: checkRestrictions},
}

// alternatives has what a user can also do with the first state of a scenario, in place of its command and its check.
var alternatives = map[string]map[string]check{
	"as-of":                 {"restore": checkRestoreAfterRepair},
	"points":                {"restore": checkRestoreOfPoint},
	"remap":                 {"unprotect": checkMapOptionsAreUndone},
	"set-between-transfers": {"next set": checkNextSet, "end of the group": checkFallbackSchedule},
	"set-superseded":        {"restore": checkRestoreOfSupersededSet},
	"set-points": {
		"as of before c has joined":   checkSetAsOf("early", "a", "b"),
		"as of after c has joined":    checkSetAsOf("late", "a", "b", "c"),
		"restore before c has joined": checkRestoreOfSet("early", "a", "b"),
		"restore after c has joined":  checkRestoreOfSet("late", "a", "b", "c"),
	},
}

func always(do drtest.Action) func(drtest.Expected) drtest.Action {
	return func(drtest.Expected) drtest.Action { return do }
}

func asOf(do func(time.Time) drtest.Action) func(drtest.Expected) drtest.Action {
	return func(want drtest.Expected) drtest.Action { return do(want.Times["as of"]) }
}

func then(prepare func(*drtest.World) drtest.Expected, change func(*drtest.World)) func(*drtest.World) drtest.Expected {
	return func(w *drtest.World) drtest.Expected {
		want := prepare(w)
		change(w)
		return want
	}
}

func expect(data drtest.Content) drtest.Expected {
	return drtest.Expected{Data: map[string]drtest.Content{"a": data}, Times: map[string]time.Time{}}
}

func failOver(w *drtest.World) { w.Command().Must(drtest.ToWest) }

func unprotected(w *drtest.World) drtest.Expected { return expect(w.WithVolumes("a").East.Read("a")) }

func written(w *drtest.World) drtest.Expected {
	return expect(w.WithProtected("a").East.Write("a", "second"))
}

func mirrored(w *drtest.World) drtest.Expected {
	want := written(w)
	w.Mirror(w.East, w.West, "a")
	return want
}

func split(w *drtest.World) drtest.Expected {
	mirrored(w)
	drtest.SplitBrain(w)
	return expect(w.West.Write("a", "in west"))
}

// damaged leaves a point of the good data, which has been overwritten in both clusters.
func damaged(w *drtest.World) drtest.Expected {
	h := w.WithPoints("9x1s", "a")
	at := h.Advance("good")
	want := expect(w.East.Read("a"))
	h.Advance("bad")
	want.Times["as of"], want.Data["discarded a"] = at, w.East.Read("a")
	return want
}

// smallAndDamaged gives the PVC the size of its image, because a rehearsal grows its clone to the size of the PVC.
func smallAndDamaged(w *drtest.World) drtest.Expected {
	w.East.Capacity = "1Mi"
	return damaged(w)
}

func grouped(w *drtest.World) drtest.Expected {
	g := w.WithGroup("a", "b")
	inSet := g.NextSet("one")
	newest := g.StallSet("two")
	return drtest.Expected{Data: map[string]drtest.Content{"a": inSet["a"], "b": inSet["b"], "discarded a": newest}}
}

func deleted(lose drtest.Deletion) func(*drtest.World) drtest.Expected {
	return func(w *drtest.World) drtest.Expected {
		_, data, at := lose(w, []string{"a"})
		w.Disaster()
		want := expect(data)
		want.Times["as of"] = at
		return want
	}
}

// withClaims leaves a PVC that has got a label, one that has been deleted, and one that can't be protected.
func withClaims(w *drtest.World) drtest.Expected {
	agents := w.WithVolumes("db", "old").StartAgents()
	w.East.ProvisionCephFS("uploads")
	agents.Settle()
	w.East.Label("db", "role", "primary")
	w.East.DeleteClaim("old")
	agents.Settle()
	time.Sleep(3 * time.Hour)
	agents.Settle()
	w.Disaster()
	return drtest.Expected{Data: map[string]drtest.Content{"db": w.East.Read("db"), "old": w.East.Read("old")}}
}

// withPoints leaves points from before, during and after a time in which the copy was damaged.
func withPoints(w *drtest.World) drtest.Expected {
	h, want := w.WithPoints("9x1s", "a"), expect(nil)
	want.Times["oldest"], want.Data["oldest"] = h.Advance("second"), w.East.Read("a")
	h.Advance("later")
	w.Command().Must(drtest.RunVerify)
	h.Round()
	w.Spoil("a")
	w.East.WriteObject("a", 3, "third", false)
	want.Times["unverified"] = h.Note("a", w.Mirror(w.East, w.West, "a"))
	h.Round()
	w.Mirror(w.East, w.West, "a")
	h.Round()
	require.Error(w.T, drtest.RunVerify(w.Command()))
	h.Round()
	w.Command().Must(drtest.Repair)
	h.Settle()
	want.Times["newest"], want.Data["newest"] = h.Advance("fourth"), w.East.Read("a")
	h.Advance("fifth")
	want.Data["a"] = w.East.Read("a")
	return want
}

// withSupersededSet leaves a set in west that lacks what west itself has written before a failback.
func withSupersededSet(w *drtest.World) drtest.Expected {
	g := w.WithGroup("a", "b")
	w.West.AskForPoints("24x1h")
	inSet := g.NextSet("one")
	at := w.Command().Status()["a"].Group.NewestSet
	g.NextSet("two")
	failOver(w)
	g.Primary, g.Standby = g.OfWest, g.OfEast
	g.Settle()
	newest := g.WriteAll("in west")
	w.Command().Must(drtest.ToEast)
	g.Round()
	w.Disaster()
	return drtest.Expected{Times: map[string]time.Time{"as of": at}, Data: map[string]drtest.Content{
		"a": newest["a"], "b": newest["b"], "set a": inSet["a"], "set b": inSet["b"],
	}}
}

// halfVerified leaves an agent's verification that has found one damaged object, and has lost the link halfway.
func halfVerified(w *drtest.World) drtest.Expected {
	w.WithVolumes("a").Command().Must(drtest.ProtectEvery("1d"))
	agents := w.StartAgents()
	agents.OfEast.VerifyRate = drtest.ObjectSize
	beforeChecksums(agents.OfEast, func(objects []int64) error {
		if objects[0] >= drtest.ObjectCount/2 {
			return drtest.ErrDown
		}
		return nil
	})
	agents.Settle()
	w.West.WriteObject("a", 10, "spoiled", true)
	_, err := agents.OfEast.VerifyNext(w.T.Context())
	require.ErrorIs(w.T, err, drtest.ErrDown)
	agents.Round()
	return expect(w.East.Read("a"))
}
