package volumes_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// database is PostgreSQL in the StatefulSet db of a place.
type database struct{ place }

func (d database) sql(statement string) string { return d.run("db-0", `psql -XAtc "`+statement+`"`) }

func (d database) number(query string) int { return rig.Need(strconv.Atoi(d.sql(query)))(d.t.T) }

// createDatabase starts a file of testdata in east, in a namespace that the agent protects. The database then inserts a
// row per second.
func createDatabase(s scene, file string) database {
	s.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	s.addClass(s.namespace+"-xfs", rig.Edit{Pattern: "ext4", Text: "xfs"})
	s.copy(file, "app.yaml")
	d := database{s.east}
	d.start()
	d.sql("CREATE TABLE ticks (id serial PRIMARY KEY)")
	// Each commit is noted with the time of this machine, because the clock of a guest is off by a second or more.
	d.repeat("insert", `INSERT INTO ticks DEFAULT VALUES RETURNING id`,
		`| while read -r id; do echo "$EPOCHSECONDS $id"; done >commits`)
	s.Eventually("test $(wc -l <commits) -ge 5")
	return d
}

// repeat runs a statement each second until the pod stops. Its errors go to the file NAME-errors.
func (d database) repeat(name, statement, output string) {
	d.t.Write(name+".sql", statement+` \watch 1`+"\n")
	d.t.Start(fmt.Sprintf("%s <%s.sql 2>%[2]s-errors %s", d.script("exec -i db-0 -- psql -XAtq"), name, output))
}

func (d database) start() {
	d.kubectl("apply -f app.yaml")
	d.waitUntilUp()
}

func (d database) waitUntilUp() {
	began := time.Now()
	d.kubectl("rollout status statefulset/db " + sites.UntilHang)
	d.t.Eventually(d.script("exec db-0 -- psql -Xc 'SELECT 1'"))
	d.t.T.Notef("the database in namespace %s of %s answers after %.0fs", d.namespace, d.ceph.ID,
		time.Since(began).Seconds())
}

func (d database) stop() {
	d.kubectl("delete statefulset/db --cascade=foreground")
	d.waitForDetach()
}

// requireSound asserts that the tables and indexes agree, on XFS.
func (d database) requireSound() {
	require.Contains(d.t.T, d.run("db-0", "cat /proc/mounts"), " /data xfs ")
	d.run("db-0", "pg_amcheck --install-missing --heapallindexed --database=postgres")
}

// committedBefore returns the ID of the last row whose commit the original had acknowledged before a time.
func (d database) committedBefore(at time.Time) int {
	last := d.t.Run(fmt.Sprintf("awk '$1 < %d && $2 {id = $2} END {print id}' commits", at.Unix()))
	return rig.Need(strconv.Atoi(strings.TrimSpace(last)))(d.t.T)
}

// requireRowsOf asserts that the database has the commits of the time that a command has printed for its PVC.
func (d database) requireRowsOf(output string) {
	st := d.t.T
	match := regexp.MustCompile(`data-db-0: [^:]*has the data as of (\S+Z)`).FindStringSubmatch(rig.OneLine(output))
	require.NotNil(st, match, output)
	shown := rig.Need(time.Parse(time.RFC3339, match[1]))(st)
	committed, rows := d.committedBefore(shown), d.number("SELECT count(*) FROM ticks")
	st.Notef("it has %d rows, and %d were committed before %s", rows, committed, match[1])
	require.Equal(st, committed, d.number(fmt.Sprint("SELECT count(*) FROM ticks WHERE id <= ", committed)))
	// The time is rounded down, and an acknowledgment takes a moment to get out of a guest.
	require.LessOrEqual(st, rows, d.committedBefore(shown.Add(10*time.Second)))
	require.Greater(st, d.committedBefore(time.Now()), committed, "the original has kept committing")
}
