package drtest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The order of the writes decides what an interruption leaves behind. If it changes, the comment at the top of the
// command's file has to change with it.
func TestOrderOfWrites(t *testing.T) {
	protectedThen := func(change func(*world)) func(*world) {
		return func(w *world) { change(w.withProtected("a")) }
	}
	for name, c := range map[string]struct {
		prepare func(*world)
		command action
		want    []string
	}{
		"protect": {func(w *world) { w.withVolumes("a") }, runProtect, []string{
			"east: patch PersistentVolume", "east: set_metadata", "east: mirror enable", "east: schedule add",
			"west: set_omap", "west: set_omap", "west: create PersistentVolume",
			"west: create PersistentVolumeClaim",
		}},
		"a planned failover": {protectedThen(func(*world) {}), toWest, []string{
			"east: mirror snapshot", "west: set_omap", "east: set_omap",
			"east: mirror demote", "west: set_omap", "east: set_omap", "west: mirror promote",
			"east: patch PersistentVolume", "west: schedule add",
		}},
		"a planned failover that repairs the copy and creates the objects": {func(w *world) {
			damageCopy(w)
			w.west.remove(claimNamed("a"), volumeNamed("a"))
		}, toWest, []string{
			"east: mirror snapshot", "west: set_omap", "east: set_omap",
			"east: rewrite", "east: mirror snapshot", "west: set_omap", "east: set_omap",
			"west: create PersistentVolume", "west: create PersistentVolumeClaim",
			"east: mirror demote", "west: set_omap", "east: set_omap", "west: mirror promote",
			"east: patch PersistentVolume", "west: schedule add",
		}},
		"a forced failover between two transfers": {protectedThen((*world).disaster), forceWest, []string{
			"west: patch PersistentVolume", "west: delete Pod", "west: blocklist", "west: promote_by_force",
			"west: schedule add",
		}},
		"a forced failover during a transfer": {protectedThen(halfCopy), forceWest, []string{
			"west: patch PersistentVolume", "west: save", "west: delete Pod", "west: blocklist", "west: hide",
			"west: note_differences", "west: promote_by_force", "west: restore", "west: reveal", "west: remove_image",
			"west: schedule add",
		}},
		"a forced failover after a demotion": {demoteAndWriteLate, forceDamaged, []string{
			"west: patch PersistentVolume", "west: promote_by_force", "west: replace_snapshots",
			"west: schedule add",
		}},
		"resync": {protectedThen(splitBrain), discardEast, []string{
			"east: patch PersistentVolume", "east: mirror demote", "east: mirror resync", "west: mirror snapshot",
			"east: patch PersistentVolume",
		}},
		"resync of a restricted volume that the driver has looked up": {protectedThen(func(w *world) {
			splitBrain(w)
			w.east.lookUp("a")
			w.west.restrict(strict)
		}), discardEast, []string{
			"east: patch PersistentVolume", "east: set_omap", "east: set_omap", "east: mirror demote",
			"east: mirror resync", "west: mirror snapshot", "east: set_restrictions", "west: set_omap",
			"east: patch PersistentVolume",
		}},
		"resync --permanently": {protectedThen(splitBrain), deleteEast, []string{
			"east: patch PersistentVolume", "east: set_omap", "east: delete_copy", "east: set_omap",
			"west: mirror snapshot", "east: patch PersistentVolume",
		}},
		"unprotect": {protectedThen(func(*world) {}), runUnprotect, []string{
			"west: delete PersistentVolumeClaim", "west: set_omap", "west: remove_object",
			"west: delete PersistentVolume", "east: schedule remove", "east: mirror disable", "east: set_metadata",
			"east: patch PersistentVolume",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w)
				run := w.command()
				run.must(c.command)
				require.Equal(t, c.want, run.written)
			})
		})
	}
}
