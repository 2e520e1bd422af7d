package rook_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// cnpgVariable has the path of a directory with a release of CloudNativePG.
const cnpgVariable = "CNPG"

// operatorsSteps runs the blocks of docs/use/operators.md with CloudNativePG's operator.
func (p *part) operatorsSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("agent", "each cluster gets an agent",
			func(ctx context.Context, pt rig.Point) { p.startAgents(p.Terminal(ctx, pt)) }),
		rig.NewStep("operator", "each cluster gets a guest, the CSI driver and CloudNativePG", p.installCloudNativePG),
		rig.NewStep("database", "a database with a replica starts in east, and waits in west", p.deployDatabase),
		rig.NewStep("rehearse", "a second database starts in west from the newest set", p.rehearseDatabase),
		rig.NewStep("failover", "the database moves to west", p.failOverDatabase),
		rig.NewStep("failback", "the database returns to east", p.failBackDatabase),
		rig.NewStep("disaster", "east is cut off, and the database starts in west from its set", p.forceDatabase),
	}
}

// cnpgPatch lets the operator run on a busy machine, and makes the test's image its default for PostgreSQL.
const cnpgPatch = `
spec:
  template:
    spec:
      containers:
        - name: manager
          args: [controller, --webhook-port=9443]
          imagePullPolicy: IfNotPresent
          env: [{name: POSTGRES_IMAGE_NAME, value: "postgresql:15"}]
          resources: {limits: null}
          livenessProbe: null
          startupProbe: null
`

func (p *part) installCloudNativePG(ctx context.Context, pt rig.Point) {
	inputs := os.Getenv(cnpgVariable)
	operator, database := rig.Need(assets.CloudNativePG(ctx, inputs))(pt), rig.Need(assets.PostgreSQL(ctx))(pt)
	for _, c := range p.Clusters() {
		require.NoError(pt, c.Node.ImportImages(ctx, operator))
		rig.Need(c.Node.Kubectl(ctx, nil, "apply", "--server-side", "-f", filepath.Join(inputs, "cnpg.yaml")))(pt)
		rig.Need(c.Node.Kubectl(ctx, nil, "-n", "cnpg-system", "patch", "deployment/cnpg-controller-manager",
			"-p", cnpgPatch))(pt)
		serveServiceNames(ctx, pt, c)
		p.addGuestWithDriver(ctx, pt, c, database, operator)
		require.NoError(pt, c.WaitForRollout(ctx, "cnpg-system", "deployment/cnpg-controller-manager"))
	}
}

// postgresCluster is the Cluster of examples/cloudnative-pg in one namespace.
type postgresCluster struct{ database }

func newPostgresCluster(t rig.Terminal, context, namespace string) postgresCluster {
	return postgresCluster{database{t, context, namespace}}
}

// query returns the command that runs a statement in the instance with a role, which is primary or replica.
func (c postgresCluster) query(role, statement string) string {
	pod := c.script("get pods -o name -l cnpg.io/instanceRole=" + role)
	return c.script(`exec "$(` + pod + `)" -c postgres -- psql -U postgres -XAtq app -c "` + statement + `"`)
}

const allRows = "SELECT string_agg(label, ',' ORDER BY id) FROM events"

// add inserts a row, and waits until the replica has it.
func (c postgresCluster) add(label string) {
	c.terminal.Run(c.query("primary", "INSERT INTO events (label) VALUES ('"+label+"')"))
	eventually(c.terminal, c.query("replica", allRows)+" | grep -w "+label)
}

func (c postgresCluster) waitUntilHealthy() {
	began := time.Now()
	eventually(c.terminal, c.query("primary", "SELECT state FROM pg_stat_replication")+" | grep streaming")
	eventually(c.terminal, c.script("get cluster db | grep 'Cluster in healthy state'"))
	c.terminal.Pt.Notef("both instances run in namespace %s of %s after %.0fs", c.namespace, c.context,
		time.Since(began).Seconds())
}

// check requires the rows in both instances, and that a new one reaches the replica.
func (c postgresCluster) check(rows, added string) {
	c.waitUntilHealthy()
	for _, role := range []string{"primary", "replica"} {
		require.Equal(c.terminal.Pt, rows, strings.TrimSpace(c.terminal.Run(c.query(role, allRows))), role)
	}
	c.add(added)
}

// awaitNewSet waits until west has a set with everything that has been committed.
func awaitNewSet(t rig.Terminal) {
	eventually(t, fmt.Sprintf(`test "$(%s -o json | jq '.items[0].consistencyGroup.newestSet | fromdate')" -gt %d`,
		groupStatus, time.Now().Unix()+2))
	eventually(t, groupStatus)
}

// slowGuest keeps the kubelet of an emulated guest from restarting an instance that answers late.
const slowGuest = `sed -i 's/^  instances: 2$/&\n  livenessProbeTimeout: 600/' examples/cloudnative-pg/cluster.yaml`

func (p *part) deployDatabase(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.Run(slowGuest)
	t.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	t.RunPages("cnpg-deploy")
	t.RunPages("cnpg-standby")
	inEast := newPostgresCluster(t, "east", "shop")
	inEast.waitUntilHealthy()
	t.Run(inEast.query("primary", "CREATE TABLE events (id serial PRIMARY KEY, label text)"))
	inEast.add("first")
	awaitNewSet(t)
	pt.Notef("%s", t.Run(groupStatus))
}

func (p *part) rehearseDatabase(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("rehearsal-namespace")
	t.RunPages("cnpg-rehearsal-policy")
	t.RunPages("rehearse")
	t.RunPages("cnpg-rehearse")
	newPostgresCluster(t, "west", "shop-rehearsal").check("first", "rehearsed")
	t.RunPages("end-rehearsal", rig.Edit{Pattern: "end-rehearsal west", Text: "end-rehearsal west --yes"})
}

func (p *part) failOverDatabase(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	newPostgresCluster(t, "east", "shop").add("second")
	t.RunPages("cnpg-failover")
	newPostgresCluster(t, "west", "shop").check("first,second", "west")
}

func (p *part) failBackDatabase(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.RunPages("cnpg-failover", swapped...)
	newPostgresCluster(t, "east", "shop").check("first,second,west", "east")
	awaitNewSet(t)
}

func (p *part) forceDatabase(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	t.On(p.routerOf(p.East)).Run("iptables -w -P FORWARD DROP")
	newPostgresCluster(t, "east", "shop").add("lost")
	out := t.RunPages("cnpg-disaster", rig.Edit{Pattern: "failover east", Text: "failover gone"},
		rig.Edit{Pattern: "--force", Text: "--force --yes"})
	require.Contains(pt, rig.OneLine(out), "Namespace shop is a consistency group, and gets the set of")
	require.NotContains(pt, rig.OneLine(out), "rebuild")
	newPostgresCluster(t, "west", "shop").check("first,second,west,east", "afterwards")
}
