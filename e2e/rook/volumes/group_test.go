package volumes_test

import (
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// ledger is a database whose log is on a second volume. It runs the blocks of docs/use/consistency-groups.md, and a
// rehearsal that outlasts the disaster.
func ledger() app {
	return app{
		name: "group", pool: sites.NewPool, start: keepSets, everyday: rehearseGroup, cutOff: failOverGroup,
		healed: func(s scene) { database{s.east}.stop() }, resynced: endRehearsal,
	}
}

const status = "kubectl rook-clusterset volume status east west"

func keepSets(s scene) {
	createDatabase(s, "postgresql-with-log.yaml")
	s.Eventually(status + " --verbose | grep 'has an RPO of'")
	awaitNewSet(s)
	s.Eventually(status)
	s.T.Notef("%s", s.RunPages("group-status"))
}

// awaitNewSet waits until west has a set from after now.
func awaitNewSet(s scene) {
	s.Eventually(fmt.Sprintf(`test "$(%s -o json | jq '.items[0].consistencyGroup.newestSet | fromdate')" -gt %d`,
		status, time.Now().Unix()))
}

func rehearseGroup(s scene) {
	rehearsed := database{s.rehearsal()}
	out := s.RunPages("rehearse", acceptsNoIsolation)
	s.T.Notef("%s", out)
	s.RunPages("rehearsal-policy")
	s.RunPages("rehearsal-app")
	rehearsed.waitUntilUp()
	rehearsed.requireSound()
	rehearsed.requireRowsOf(out)
	rehearsed.sql("CREATE TABLE rehearsed AS SELECT 1")

	metadata := s.west.toolbox("rbd image-meta list " + rehearsed.diskOf("data-db-0").Spec())
	require.NotContains(s.T, metadata, s.east.diskOf("data-db-0").Image)
	require.NotContains(s.T, metadata, s.east.volumeOf("data-db-0"))
	verified := s.volume("verify east west --all")
	require.Contains(s.T, verified, "data-db-0: equal")
	require.Contains(s.T, verified, "wal-db-0: equal")
	require.Contains(s.T, rig.OneLine(s.Eventually(status)), "running in namespace "+rehearsed.namespace+" of west")

	// Each checkpoint makes the data volume depend on the end of the log.
	database{s.east}.repeat("checkpoint", "CHECKPOINT", ">/dev/null")
	s.west.kubectl("apply -f app.yaml")
	s.west.waitForText("get events --field-selector reason=FailedMount", "db-0")
	awaitNewSet(s)
}

func failOverGroup(s scene) {
	out := s.force(func() string { return s.RunPages("group-failover", forcedWithoutEast...) })
	require.Contains(s.T, out, "Namespace "+s.namespace+" is a consistency group, and gets the set of")
	inWest := database{s.west}
	inWest.waitUntilUp()
	inWest.requireSound()
	inWest.requireRowsOf(out)
	require.Empty(s.T, s.Read("insert-errors"))
	require.Empty(s.T, inWest.sql("SELECT to_regclass('rehearsed')"))
	inWest.sql("CREATE TABLE written_in_west AS SELECT 1")
	database{s.rehearsal()}.sql("INSERT INTO rehearsed VALUES (2)")
}

func endRehearsal(s scene) {
	rehearsed := s.rehearsal()
	clones := []rig.Disk{rehearsed.diskOf("data-db-0"), rehearsed.diskOf("wal-db-0")}
	s.RunPages("end-rehearsal", endsRehearsal)
	images := s.west.toolbox("rbd ls " + s.pool + "; rbd trash ls --all " + s.pool)
	for _, d := range clones {
		require.NotContains(s.T, images, d.Image)
	}
	require.NotContains(s.T, s.west.kubectl("get pv"), rehearsed.namespace)
	database{s.west}.sql("INSERT INTO written_in_west VALUES (2)")
}
