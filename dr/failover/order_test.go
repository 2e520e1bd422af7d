package failover_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// The order of the writes decides what an interruption leaves behind. If it changes, the comment at the top of the
// command's file has to change with it.
func TestOrderOfWrites(t *testing.T) {
	protectedThen := func(change func(*drtest.World)) func(*drtest.World) {
		return func(w *drtest.World) { change(w.WithProtected("a")) }
	}
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		command drtest.Action
		want    []string
	}{
		"protect": {func(w *drtest.World) { w.WithVolumes("a") }, drtest.RunProtect, []string{
			"east: patch PersistentVolume", "east: set_metadata",
			"east: set_omap", "east: set_metadata", "east: set_metadata", "east: set_omap",
			"east: mirror enable", "east: schedule add",
			"west: set_omap", "west: set_omap", "west: create PersistentVolume",
			"west: create PersistentVolumeClaim",
		}},
		"a planned failover": {protectedThen(func(*drtest.World) {}), drtest.ToWest, []string{
			"east: mirror snapshot", "west: set_omap", "east: set_omap",
			"east: patch PersistentVolume", "east: mirror demote",
			"west: set_omap", "east: set_omap", "west: mirror promote",
			"east: patch PersistentVolume", "west: schedule add",
		}},
		"a planned failover that repairs the copy and creates the objects": {func(w *drtest.World) {
			drtest.DamageCopy(w)
			w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		}, drtest.ToWest, []string{
			"east: mirror snapshot", "west: set_omap", "east: set_omap",
			"east: rewrite", "east: mirror snapshot", "west: set_omap", "east: set_omap",
			"west: create PersistentVolume", "west: create PersistentVolumeClaim",
			"east: patch PersistentVolume", "east: mirror demote",
			"west: set_omap", "east: set_omap", "west: mirror promote",
			"east: patch PersistentVolume", "west: schedule add",
		}},
		"a forced failover between two transfers": {protectedThen((*drtest.World).Disaster), drtest.ForceWest, []string{
			"west: patch PersistentVolume", "west: set_omap", "west: delete Pod", "west: blocklist",
			"west: promote_by_force", "west: schedule add",
		}},
		"a forced failover during a transfer": {protectedThen(drtest.HalfCopy), drtest.ForceWest, []string{
			"west: patch PersistentVolume", "west: save", "west: set_omap", "west: delete Pod", "west: blocklist",
			"west: hide", "west: note_differences", "west: promote_by_force", "west: restore", "west: reveal",
			"west: remove_image", "west: schedule add",
		}},
		"a forced failover after a demotion": {drtest.DemoteAndWriteLate, drtest.ForceDamaged, []string{
			"west: patch PersistentVolume", "west: promote_by_force", "west: replace_snapshots",
			"west: schedule add",
		}},
		"resync": {protectedThen(drtest.SplitBrain), drtest.DiscardEast, []string{
			"east: patch PersistentVolume", "east: mirror demote", "east: mirror resync", "west: mirror snapshot",
			"east: patch PersistentVolume",
		}},
		"resync of a restricted volume that the driver has looked up": {protectedThen(func(w *drtest.World) {
			drtest.SplitBrain(w)
			w.East.LookUp("a")
			restrict(w.West, strict)
		}), drtest.DiscardEast, []string{
			"east: patch PersistentVolume", "east: set_omap", "east: set_omap", "east: mirror demote",
			"east: mirror resync", "west: mirror snapshot", "east: set_restrictions", "west: set_omap",
			"east: patch PersistentVolume",
		}},
		"resync --permanently": {protectedThen(drtest.SplitBrain), drtest.DeleteEast, []string{
			"east: patch PersistentVolume", "east: set_omap", "east: delete_copy", "east: set_omap",
			"west: mirror snapshot", "east: patch PersistentVolume",
		}},
		"unprotect": {protectedThen(func(*drtest.World) {}), drtest.RunUnprotect, []string{
			"west: delete PersistentVolumeClaim", "west: set_omap", "west: remove_object",
			"west: delete PersistentVolume", "east: schedule remove", "east: mirror disable", "east: set_metadata",
			"east: set_metadata", "east: set_metadata", "east: patch PersistentVolume",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w)
				run := w.Command()
				run.Must(c.command)
				require.Equal(t, c.want, run.Written)
			})
		})
	}
}
