package rook_test

import (
	"context"
	_ "embed"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

//go:embed testdata/postgresql-with-log.yaml
var postgreSQLWithLog string

// groupSteps runs the blocks of docs/use/consistency-groups.md with a database whose log is on a second volume.
func (p *part) groupSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("agent", "each cluster gets an agent",
			func(ctx context.Context, pt rig.Point) { p.startAgents(p.Terminal(ctx, pt)) }),
		rig.NewStep("csi", "each cluster gets a guest with PostgreSQL, and the CSI driver", p.addGuestsForDatabase),
		rig.NewStep("group", "the agent suggests a group for a busy database, and then keeps its sets", p.keepSets),
		rig.NewStep("disaster", "a waiting database starts in west, with every commit from before the set",
			p.failOverGroup),
	}
}

const groupStatus = "kubectl rook-clusterset volume status east west -n shop"

func (p *part) keepSets(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	t.Write("app.yaml", postgreSQLWithLog)
	inEast := database{t, "east", "shop"}
	t.Run(inEast.script("apply -f app.yaml"))
	inEast.waitUntilUp()
	inEast.commitRows()
	// Each checkpoint makes the data volume depend on the newest part of the log.
	t.Write("checkpoint.sql", `CHECKPOINT \watch 1`+"\n")
	t.Run(inEast.script("exec -i db-0 -- psql -XAtq") + " <checkpoint.sql >checkpoints 2>&1 &")
	eventually(t, inEast.script("get events --field-selector reason=NoConsistencyGroup | grep 'pod db-0 uses several'"))

	t.RunPages("group-annotate")
	eventually(t, groupStatus+" | grep 'has an RPO of'")
	newestSet := groupStatus + " -o json | grep -m 1 newestSet"
	first := t.Run(newestSet + " || true")
	eventually(t, fmt.Sprintf("%s >newest-set; test -s newest-set && ! grep -F %q newest-set", newestSet,
		rig.OneLine(first)))
	eventually(t, groupStatus)
	pt.Notef("%s", t.RunPages("group-status"))
}

func (p *part) failOverGroup(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	inEast, inWest := database{t, "east", "shop"}, database{t, "west", "shop"}
	t.Run(inWest.script("apply -f app.yaml"))
	eventually(t, inWest.script("get events --field-selector reason=FailedMount | grep db-0"))
	t.On(p.routerOf(p.East)).Run("iptables -w -P FORWARD DROP")
	out := t.RunPages("group-failover", rig.Edit{Pattern: "failover east", Text: "failover gone"},
		rig.Edit{Pattern: "--force", Text: "--force --yes"})
	pt.Notef("%s", out)
	require.Contains(pt, rig.OneLine(out), "Namespace shop is a consistency group, and gets the set of")

	inWest.waitUntilUp()
	inWest.run("pg_amcheck --install-missing --heapallindexed --database=postgres")
	shown := timeShown(pt, out)
	committed, rows := inEast.committedBefore(shown), inWest.number("SELECT count(*) FROM ticks")
	pt.Notef("it has %d rows, and %d were committed before %s", rows, committed, shown.Format(time.RFC3339))
	require.Equal(pt, committed, inWest.number(fmt.Sprint("SELECT count(*) FROM ticks WHERE id <= ", committed)))
	// The scheduled snapshots are 20 seconds newer than the set.
	require.LessOrEqual(pt, rows, inEast.committedBefore(shown.Add(10*time.Second)))
	require.Empty(pt, t.Read("commit-errors"))
	inWest.sql("CREATE TABLE written_in_west AS SELECT 1")
}
