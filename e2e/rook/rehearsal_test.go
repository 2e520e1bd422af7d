package rook_test

import (
	"context"
	_ "embed"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

//go:embed testdata/postgresql.yaml
var postgreSQL string

// rehearsalSteps runs the rehearsal of docs/use/failover.md and the rescue pod of docs/use/disaster.md with a real
// database.
func (p *part) rehearsalSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("csi", "each cluster gets a guest with PostgreSQL, and the CSI driver", p.addGuestsForDatabase),
		rig.NewStep("database", "PostgreSQL commits rows on XFS in east, beside a raw volume", p.startDatabase),
		rig.NewStep("rehearse", "a second database starts in west, while the first one goes on", p.rehearse),
		rig.NewStep("disaster", "east is cut off during the rehearsal, and west takes over without the plugin",
			p.forceWithoutPlugin),
		rig.NewStep("end", "the rehearsal leaves nothing behind after its namespace was deleted", p.endRehearsal),
	}
}

func (p *part) addGuestsForDatabase(ctx context.Context, pt rig.Point) {
	image := rig.Need(assets.PostgreSQL(ctx))(pt)
	for _, c := range p.Clusters() {
		p.addGuestWithDriver(ctx, pt, c, image)
	}
}

// database is the StatefulSet of testdata/postgresql.yaml in one namespace.
type database struct {
	terminal           rig.Terminal
	context, namespace string
}

func (d database) script(arguments string) string {
	return "kubectl --context " + d.context + " -n " + d.namespace + " " + arguments
}

func (d database) run(command string) string {
	return strings.TrimSpace(d.terminal.Run(d.script("exec db-0 -- " + command)))
}

func (d database) sql(statement string) string { return d.run(`psql -XAtc "` + statement + `"`) }

func (d database) number(query string) int {
	return rig.Need(strconv.Atoi(d.sql(query)))(d.terminal.Pt)
}

func (d database) waitUntilUp() {
	began := time.Now()
	eventually(d.terminal, d.script("exec db-0 -- psql -Xc 'SELECT 1'"))
	d.terminal.Pt.Notef("the database in namespace %s of %s answers after %.0fs", d.namespace, d.context,
		time.Since(began).Seconds())
}

func (d database) rawSum() string { return d.run("md5sum /dev/raw-volume") }

// commitRows keeps inserting a row per second until the cluster stops. It notes each commit with the time of the host,
// because the guest's clock is off by a second or more.
func (d database) commitRows() {
	d.sql("CREATE TABLE ticks (id serial PRIMARY KEY)")
	d.terminal.Write("insert.sql", `INSERT INTO ticks DEFAULT VALUES RETURNING id \watch 1`+"\n")
	d.terminal.Run("{ " + d.script("exec -i db-0 -- psql -XAtq") + ` <insert.sql |
		while read -r id; do echo "$EPOCHSECONDS $id"; done; } >commits 2>commit-errors &`)
	eventually(d.terminal, "test $(wc -l <commits) -ge 5")
}

// committedBefore returns the ID of the last row whose commit had been acknowledged before a time.
func (d database) committedBefore(at time.Time) int {
	last := d.terminal.Run(fmt.Sprintf("awk '$1 < %d && $2 {id = $2} END {print id}' commits", at.Unix()))
	return rig.Need(strconv.Atoi(strings.TrimSpace(last)))(d.terminal.Pt)
}

// check requires a sound database that has every row which the original had committed at a time, and accepts writes.
func (d database) check(original database, at time.Time) {
	pt := d.terminal.Pt
	require.Contains(pt, d.run("cat /proc/mounts"), " /data xfs ")
	d.run("pg_amcheck --install-missing --heapallindexed --database=postgres")
	committed := original.committedBefore(at)
	require.Greater(pt, original.committedBefore(time.Now()), committed, "the original has kept committing")
	require.Equal(pt, committed, d.number(fmt.Sprint("SELECT count(*) FROM ticks WHERE id <= ", committed)))
	pt.Notef("it has %d rows, and %d were committed before %s", d.number("SELECT count(*) FROM ticks"), committed,
		at.Format(time.RFC3339))
	require.Equal(pt, original.rawSum(), d.rawSum())
	d.sql("CREATE TABLE written_in_west AS SELECT 1")
}

// timeShown returns the time of the data that a command has printed for the database's PVC.
func timeShown(pt rig.Point, output string) time.Time {
	match := regexp.MustCompile(`data-db-0: [^:]*has the data as of (\S+Z)`).FindStringSubmatch(rig.OneLine(output))
	require.NotNil(pt, match, output)
	return rig.Need(time.Parse(time.RFC3339, match[1]))(pt)
}

func (p *part) startDatabase(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.Write("app.yaml", postgreSQL)
	t.Run(`for c in east west; do
		sed 's/name: mirrored/name: xfs/; s/ext4/xfs/' ` + rig.StorageClassFile + ` | kubectl --context $c apply -f -
		kubectl --context $c create namespace shop
	done
	kubectl --context east -n shop apply -f app.yaml`)
	inEast := database{t, "east", "shop"}
	inEast.waitUntilUp()
	inEast.commitRows()
	inEast.run("dd if=/dev/urandom of=/dev/raw-volume bs=1M count=6 conv=fsync")
	t.Run("kubectl rook-clusterset volume protect east west -n shop --all --interval 1m")
	p.Data = p.East.VolumeIn(ctx, pt, "shop", "data-db-0")
}

func (p *part) rehearse(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, rehearsed := database{t, "east", "shop"}, database{t, "west", "shop-rehearsal"}
	t.RunPages("rehearsal-namespace")
	out := t.RunPages("rehearse")
	pt.Notef("%s", out)
	t.RunPages("rehearsal-app")
	rehearsed.waitUntilUp()
	rehearsed.check(inEast, timeShown(pt, out))
	rehearsed.run("dd if=/dev/zero of=/dev/raw-volume bs=1M count=1 conv=fsync")

	clone := p.West.VolumeIn(ctx, pt, "shop-rehearsal", "data-db-0")
	metadata := rig.Need(p.WestCeph.Shell.Run(ctx, nil, "rbd", "image-meta", "list", clone.Spec()))(pt)
	require.NotContains(pt, metadata, p.Data.Image)
	require.NotContains(pt, metadata, t.Run(inEast.script("get pvc/data-db-0 -o jsonpath={.spec.volumeName}")))

	began := time.Now()
	require.NoError(pt, rig.Until(ctx, func() error {
		if newest := newestSnapshot(ctx, pt, p.WestCeph, p.Data); newest.time(pt).Before(began) {
			return fmt.Errorf("the newest snapshot in west is from %s", newest.Timestamp)
		}
		return nil
	}))
	verified := t.Run("kubectl rook-clusterset volume verify east west -n shop --all")
	require.Contains(pt, verified, "data-db-0: equal")
	require.Contains(pt, verified, "raw-db-0: equal")
	eventually(t, "kubectl rook-clusterset volume status east west -A >status")
	pt.Notef("%s", t.Read("status"))
	require.Contains(pt, rig.OneLine(t.Read("status")), "running in namespace shop-rehearsal of west")
}

func (p *part) forceWithoutPlugin(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := database{t, "east", "shop"}, database{t, "west", "shop"}
	// A reader downloads this file.
	t.Run("cp examples/rescue-template.yaml .")
	// For some seconds after each transfer, west only knows an upper bound for the time of its data.
	eventually(t, "kubectl rook-clusterset volume failover gone west -A --force --dry-run | "+
		"grep 'data-db-0: west has the data as of [0-9]'")
	t.On(p.routerOf(p.East)).Run("iptables -w -P FORWARD DROP")
	out := t.RunPages("rescue", withoutTerminal, rig.Edit{Pattern: "exec -it", Text: "exec"})
	pt.Notef("%s", out)
	require.NotContains(pt, t.Run("kubectl --context west get -A clusterroles,clusterrolebindings,roles,rolebindings,"+
		"serviceaccounts,pods -o name"), "rescue")

	t.Run(inWest.script("apply -f app.yaml"))
	inWest.waitUntilUp()
	shown := timeShown(pt, out)
	inWest.check(inEast, shown)
	// The time is rounded down, and an acknowledgment takes a moment to get out of the guest.
	newest := inWest.number("SELECT max(id) FROM ticks")
	require.LessOrEqual(pt, newest, inEast.committedBefore(shown.Add(10*time.Second)))
	database{t, "west", "shop-rehearsal"}.sql("INSERT INTO written_in_west VALUES (2)")
}

func (p *part) endRehearsal(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("end-rehearsal", rig.Edit{Pattern: "end-rehearsal west", Text: "end-rehearsal west --yes"})
	images := strings.Fields(rig.Need(p.WestCeph.Shell.Run(ctx, nil, "rbd", "ls", "mirrored"))(pt))
	require.Len(pt, images, 2)
	for _, image := range images {
		require.NotContains(pt, rig.Need(p.WestCeph.Shell.Run(ctx, nil, "rbd", "snap", "ls", "--all",
			"mirrored/"+image))(pt), "trash")
	}
	require.Len(pt, strings.Fields(t.Run("kubectl --context west get pv -o name")), 2)
	database{t, "west", "shop"}.sql("INSERT INTO written_in_west VALUES (2)")
}
