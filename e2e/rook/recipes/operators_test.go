package recipes_test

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
func (p *recipe) operatorsSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.InstallOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.ConnectNewClusters),
		rig.NewStep("agent", "each cluster gets an agent",
			func(ctx context.Context, st rig.T) { p.startAgents(p.Terminal(ctx, st)) }),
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
          env: [{name: POSTGRES_IMAGE_NAME, value: "postgres:15"}]
          resources: {limits: null}
          livenessProbe: null
          startupProbe: null
`

func (p *recipe) installCloudNativePG(ctx context.Context, st rig.T) {
	inputs := os.Getenv(cnpgVariable)
	operator, database := rig.Need(assets.CloudNativePG(ctx, inputs))(st), rig.Need(assets.PostgreSQL(ctx))(st)
	for _, c := range p.Clusters() {
		require.NoError(st, c.Node.ImportImages(ctx, operator))
		rig.Need(c.API.Kubectl(ctx, nil, "apply", "--server-side", "-f", filepath.Join(inputs, "cnpg.yaml")))(st)
		rig.Need(c.API.Kubectl(ctx, nil, "-n", "cnpg-system", "patch", "deployment/cnpg-controller-manager",
			"-p", cnpgPatch))(st)
		serveServiceNames(ctx, st, c)
		p.AddGuestWithDriver(ctx, st, c, database, operator)
		require.NoError(st, c.WaitForRollout(ctx, "cnpg-system", "deployment/cnpg-controller-manager"))
	}
}

// postgresCluster is the Cluster of examples/cloudnative-pg in one namespace.
type postgresCluster struct {
	terminal           rig.Terminal
	context, namespace string
}

func newPostgresCluster(t rig.Terminal, context, namespace string) postgresCluster {
	return postgresCluster{t, context, namespace}
}

func (c postgresCluster) script(arguments string) string {
	return "kubectl --context " + c.context + " -n " + c.namespace + " " + arguments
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
	c.terminal.Eventually(c.query("replica", allRows) + " | grep -w " + label)
}

func (c postgresCluster) waitUntilHealthy() {
	began := time.Now()
	c.terminal.Eventually(c.query("primary", "SELECT state FROM pg_stat_replication") + " | grep streaming")
	c.terminal.Eventually(c.script("get cluster db | grep 'Cluster in healthy state'"))
	c.terminal.T.Notef("both instances run in namespace %s of %s after %.0fs", c.namespace, c.context,
		time.Since(began).Seconds())
}

// check requires the rows in both instances, and that a new one reaches the replica.
func (c postgresCluster) check(rows, added string) {
	c.waitUntilHealthy()
	for _, role := range []string{"primary", "replica"} {
		require.Equal(c.terminal.T, rows, strings.TrimSpace(c.terminal.Run(c.query(role, allRows))), role)
	}
	c.add(added)
}

const groupStatus = "kubectl rook-clusterset volume status east west -n shop"

// awaitNewSet waits until west has a set with everything that has been committed.
func awaitNewSet(t rig.Terminal) {
	t.Eventually(fmt.Sprintf(`test "$(%s -o json | jq '.items[0].consistencyGroup.newestSet | fromdate')" -gt %d`,
		groupStatus, time.Now().Unix()+2))
	t.Eventually(groupStatus)
}

// slowGuest keeps the kubelet of an emulated guest from restarting an instance that answers late.
const slowGuest = `sed -i 's/^  instances: 2$/&\n  livenessProbeTimeout: 600/' examples/cloudnative-pg/cluster.yaml`

func (p *recipe) deployDatabase(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	t.Run(slowGuest)
	t.RunPages("label-namespace", rig.Edit{Pattern: "5m", Text: "1m"})
	t.RunPages("cnpg-deploy")
	t.RunPages("cnpg-standby")
	inEast := newPostgresCluster(t, "east", "shop")
	inEast.waitUntilHealthy()
	t.Run(inEast.query("primary", "CREATE TABLE events (id serial PRIMARY KEY, label text)"))
	inEast.add("first")
	awaitNewSet(t)
	st.Notef("%s", t.Run(groupStatus))
}

func (p *recipe) rehearseDatabase(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	// The network plugin of the test's nodes ignores NetworkPolicies.
	t.RunPages("rehearse", rig.Edit{Pattern: "volume rehearse ", Text: "volume rehearse --accept=not-isolated "})
	t.RunPages("rehearsal-policy")
	t.RunPages("cnpg-rehearsal-policy")
	t.RunPages("cnpg-rehearse")
	newPostgresCluster(t, "west", "shop-rehearsal").check("first", "rehearsed")
	t.RunPages("end-rehearsal", rig.Edit{Pattern: "end-rehearsal west", Text: "end-rehearsal west --yes"})
}

func (p *recipe) failOverDatabase(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	newPostgresCluster(t, "east", "shop").add("second")
	t.RunPages("cnpg-failover")
	newPostgresCluster(t, "west", "shop").check("first,second", "west")
}

func (p *recipe) failBackDatabase(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	t.RunPages("cnpg-failover", rig.Swapped...)
	newPostgresCluster(t, "east", "shop").check("first,second,west", "east")
	awaitNewSet(t)
}

func (p *recipe) forceDatabase(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	t.On(p.RouterOf(p.East)).Run("iptables -w -P FORWARD DROP")
	newPostgresCluster(t, "east", "shop").add("lost")
	out := t.RunPages("cnpg-disaster", rig.Edit{Pattern: "failover east", Text: "failover gone"},
		rig.Edit{Pattern: "--force", Text: "--force --yes"})
	require.Contains(st, rig.OneLine(out), "Namespace shop is a consistency group, and gets the set of")
	require.NotContains(st, rig.OneLine(out), "rebuild")
	newPostgresCluster(t, "west", "shop").check("first,second,west,east", "afterwards")
}
