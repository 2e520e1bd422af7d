package recipes_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/submariner"
)

const (
	// submarinerVariable has the path of a directory with the programs and CRDs of a release of Submariner.
	submarinerVariable = "SUBMARINER"
	// controlVariable adds a second gateway failover, without the timeout that connect sets.
	controlVariable = "CONTROL"
)

// mirroredPool has as many copies as its cluster has OSDs.
const mirroredPool = `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: mirrored}
spec:
  failureDomain: osd
  replicated: {size: %d, requireSafeReplicaSize: false}
  mirroring: {enabled: true, mode: image}
---
apiVersion: ceph.rook.io/v1
kind: CephRBDMirror
metadata: {name: mirror}
spec: {count: 1}
`

// clusterset is the state of the submariner recipe. The volume is primary in west, so east's rbd-mirror has the
// connections that a failover of east's gateway cuts.
type clusterset struct {
	*recipe

	east, west *submariner.Member
	// gateways are the gateway nodes of east that are alive, and the first one is active. West's only node is also its
	// gateway.
	gateways []*node.Node
	// resumed is how long a snapshot took to arrive after the first gateway had died.
	resumed time.Duration
}

func (p *recipe) submarinerSteps() []rig.Step {
	s := &clusterset{recipe: p}
	steps := []rig.Step{
		rig.NewStep("clusters", "Submariner connects two clusters with the same networks, and east has two gateways",
			s.start),
		rig.NewStep("install", "the documented commands install rook-clusterset in west", s.install),
		rig.NewStep("ceph", "east has a Ceph cluster at ClusterIPs, and west a new one at global IPs", s.createCeph),
		rig.NewStep("routes", "the quick start installs it in east, and tests the addresses without a restart",
			s.testRoutes),
		rig.NewStep("migrate", "east is migrated", s.migrate),
		rig.NewStep("mirror", "a volume is mirrored through the tunnel, and the bytes are equal", s.mirror),
		rig.NewStep("failover", "mirroring resumes after east's active gateway has died", s.loseActiveGateway),
		rig.NewStep("slow-link", "a transfer that lasts longer than the idle timeout arrives intact", s.useSlowLink),
	}
	if os.Getenv(controlVariable) != "" {
		steps = append(steps, rig.NewStep("control", "the same failover with Ceph's default timeout", s.measureControl))
	}
	return append(steps,
		rig.NewStep("blocked", "without a gateway, Rook can't replace a mon, and everything says so", s.blockRook))
}

func (s *clusterset) start(ctx context.Context, st rig.T) {
	s.StartPlainSites(ctx, st)
	s.east = join(ctx, st, s.East, rig.Members[0], nil)
	s.west = join(ctx, st, s.West, rig.Members[1], s.east)
	require.NoError(st, s.west.StartGateway(ctx, s.West.Node))
	s.addGateway(ctx, st)
	s.awaitTunnel(ctx, st)
	s.addGateway(ctx, st)
	for _, c := range s.Clusters() {
		require.NoError(st, c.InstallCertManager(ctx))
	}
	s.InstallRook(ctx, st, s.East, s.West)
}

func join(
	ctx context.Context, st rig.T, c *rig.Cluster, m rig.Member, broker *submariner.Member,
) *submariner.Member {
	c.Global = netip.MustParsePrefix(m.Global)
	member := rig.Need(submariner.Join(ctx, submariner.Options{
		Release: os.Getenv(submarinerVariable), ID: c.ID, Range: c.Global, Node: c.Node,
		Dir: filepath.Join(c.Dir, "submariner"), Broker: broker,
	}))(st)
	c.GlobalIP = func(namespace, service string) (netip.Addr, bool) { return member.GlobalIP(ctx, namespace, service) }
	return member
}

// addGateway adds a node to east that is nothing but a gateway. It has our image, because the probe tests every
// node.
func (s *clusterset) addGateway(ctx context.Context, st rig.T) {
	n := rig.Need(s.East.Node.AddEmptyWorker(ctx, s.Paths.Image))(st)
	require.NoError(st, s.east.AddNode(ctx, n))
	require.NoError(st, s.east.StartGateway(ctx, n))
	s.gateways = append(s.gateways, n)
}

func (s *clusterset) awaitTunnel(ctx context.Context, st rig.T) {
	require.NoError(st, rig.Until(ctx, func() error {
		require.NoError(st, s.east.Ended())
		require.NoError(st, s.west.Ended())
		if err := s.east.CheckTunnel(ctx, s.gateways[0]); err != nil {
			return err
		}
		return s.west.CheckTunnel(ctx, s.West.Node)
	}))
	st.Notef("the tunnel between %s and %s is connected", s.gateways[0].Name, s.West.Node.Name)
}

func (s *clusterset) install(ctx context.Context, st rig.T) {
	s.Terminal(ctx, st).RunPages("install-with-submariner", sites.OnlyIn(s.West),
		rig.Edit{Pattern: `.*agent\.yaml`})
}

func (s *clusterset) createCeph(ctx context.Context, st rig.T) {
	s.EastCeph = sites.NewRookCluster(ctx, st, s.East, 3)
	s.WestCeph = sites.NewRookCluster(ctx, st, s.West, 1)
	s.WestCeph.Label(ctx, st, rig.EnabledLabel)
	for _, c := range []*rig.CephCluster{s.EastCeph, s.WestCeph} {
		// West only has one mon and one OSD, to spare the machine. Like a new cluster of Rook 1.21, it requires msgr2.
		spec := fmt.Sprintf(`{mon: {count: %d}, cephConfig: {global: {osd_pool_default_size: "%[1]d"}}, %s,
  network: {connections: {requireMsgr2: %t}}}`, c.OSDs, sites.FastStatus, c == s.WestCeph)
		sites.Apply(ctx, st, c, sites.WithSpec(ctx, st, c, sites.OneNodePatch(ctx, st, c), spec))
	}
	for _, c := range []*rig.CephCluster{s.EastCeph, s.WestCeph} {
		sites.WaitForCreation(ctx, st, c)
	}
}

func (s *clusterset) testRoutes(ctx context.Context, st rig.T) {
	t := s.Terminal(ctx, st)
	before := sites.DaemonRestarts(ctx, st, s.EastCeph)
	sites.AddHelm(t)
	t.RunPages("install-submariner", sites.LocalImage, sites.WithoutAgent, sites.OnlyIn(s.East))
	out := t.RunPages("quick-start-routes")
	st.Notef("%s", out)
	require.Contains(st, out, "west can reach the 6 daemons in east")
	require.Contains(st, out, "east can reach the 2 daemons in west")
	require.Contains(st, out, "east can reach its own 6 daemons from every node (3 tested)")
	require.Equal(st, before, sites.DaemonRestarts(ctx, st, s.EastCeph))
}

func (s *clusterset) migrate(ctx context.Context, st rig.T) {
	c := s.EastCeph
	c.MigrateByMoves(ctx, st, c.ObserveMigration(st), func() { c.Label(ctx, st, rig.ResumeLabel) })
	c.Shell = c.WithCurrentMons(ctx, st).Shell
	c.Kubectl(ctx, st, "rollout", "restart", "deployment/rook-ceph-tools")
	require.NoError(st, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
}

func (s *clusterset) mirror(ctx context.Context, st rig.T) {
	t := s.Terminal(ctx, st)
	for _, c := range []*rig.CephCluster{s.EastCeph, s.WestCeph} {
		sites.Apply(ctx, st, c, fmt.Sprintf(mirroredPool, c.OSDs))
	}
	s.StartDriver(ctx, st, s.West)
	st.Notef("%s", t.RunPages("connect"))
	s.ApplyStorageClass(t)
	s.West.RequestClaims(ctx, st, "data")
	s.Data = s.West.VolumeOf(ctx, st, "data")
	sum := s.WestCeph.WriteRandom(ctx, st, s.Data, 0)
	// The later steps take the snapshots themselves.
	t.Run("kubectl rook-clusterset volume protect west east data --interval 1d")
	s.EastCeph.CheckImage(ctx, st, s.Data, sum)
}

// sendSnapshot changes the volume in west, takes a mirror snapshot, and waits until east has the same bytes.
func (s *clusterset) sendSnapshot(ctx context.Context, st rig.T) {
	sum := s.WestCeph.WriteRandom(ctx, st, s.Data, 0)
	rig.Need(s.WestCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", s.Data.Spec()))(st)
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(2 * time.Second)
		found, err := realceph.ImageSum(ctx, s.EastCeph.Shell, s.Data.Pool, s.Data.Image)
		if err == nil && found != sum {
			err = fmt.Errorf("the checksum of %s is %s in east, but %s in west", s.Data.Spec(), found, sum)
		}
		return err
	}))
}

// failOverGateway lets the active gateway node die, and returns the time until the next snapshot has arrived.
func (s *clusterset) failOverGateway(ctx context.Context, st rig.T) time.Duration {
	// This opens the connections that the failover cuts.
	s.sendSnapshot(ctx, st)
	dead := s.gateways[0]
	s.gateways = s.gateways[1:]
	require.NoError(st, s.East.Node.Unplug(ctx, dead))
	require.NoError(st, s.east.KillGateway(dead))
	died := time.Now()
	s.sendSnapshot(ctx, st)
	took := time.Since(died)
	st.Notef("the next snapshot arrived %.0fs after %s had died", took.Seconds(), dead.Name)
	s.awaitTunnel(ctx, st)
	return took
}

func (s *clusterset) idleTimeout(ctx context.Context, st rig.T, verb string, value ...string) string {
	command := []string{"ceph", "config", verb, peerUser, "ms_connection_idle_timeout"}
	return strings.TrimSpace(rig.Need(s.WestCeph.Shell.Run(ctx, nil, append(command, value...)...))(st))
}

func (s *clusterset) loseActiveGateway(ctx context.Context, st rig.T) {
	require.Equal(st, "30", s.idleTimeout(ctx, st, "get"))
	s.resumed = s.failOverGateway(ctx, st)
	s.verifyCopy(ctx, st)
}

func (s *clusterset) verifyCopy(ctx context.Context, st rig.T) {
	st.Notef("%s", s.Terminal(ctx, st).Run("kubectl rook-clusterset volume verify west east data"))
}

// useSlowLink limits the link so that even a single object of 4 MiB takes longer than the idle timeout.
func (s *clusterset) useSlowLink(ctx context.Context, st rig.T) {
	router := s.Terminal(ctx, st).On(s.Paths.Name(rig.RouterID))
	router.Run("tc qdisc add dev east root tbf rate 1mbit burst 32k latency 500ms")
	began := time.Now()
	s.sendSnapshot(ctx, st)
	st.Notef("%d MiB arrived after %.0fs", rig.WriteSize>>20, time.Since(began).Seconds())
	router.Run("tc qdisc delete dev east root")
	s.verifyCopy(ctx, st)
}

func (s *clusterset) measureControl(ctx context.Context, st rig.T) {
	s.addGateway(ctx, st)
	s.idleTimeout(ctx, st, "rm")
	// Open connections keep their timeout.
	s.EastCeph.Kubectl(ctx, st, "delete", "pod", "-l", "app=rook-ceph-rbd-mirror")
	control := s.failOverGateway(ctx, st)
	st.Notef("with the timeout, mirroring resumed after %.0fs instead of %.0fs (%.2f)", s.resumed.Seconds(),
		control.Seconds(), s.resumed.Seconds()/control.Seconds())
}

// rejectMonB keeps mon b down however often Rook starts it.
const rejectMonB = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: no-mon-b}
spec:
  matchConstraints:
    objectSelector: {matchLabels: {app: rook-ceph-mon, mon: b}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations: [{expression: "false"}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: no-mon-b}
spec: {policyName: no-mon-b, validationActions: [Deny]}
`

func (s *clusterset) blockRook(ctx context.Context, st rig.T) {
	c := s.EastCeph
	alerts := prometheus.OfManager(s.Terminal(ctx, st), "east")
	sites.Apply(ctx, st, c, rejectMonB)
	require.NoError(st, s.east.KillGateway(s.gateways[0]))
	waitForReport(ctx, st, c, "check", "Submariner has no active gateway")

	c.Kubectl(ctx, st, "delete", "pod", "-l", "app=rook-ceph-mon,mon=b")
	waitForReport(ctx, st, c, "status", "is down, because the API server rejects its pod")
	waitForReport(ctx, st, c, "status", "rook-clusterset rejects Rook's writes")
	// Rook removes the new mon after each attempt, which must not end the report.
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(10 * time.Second)
		require.Contains(st, report(ctx, st, c, "status"), "rook-clusterset rejects Rook's writes")
		if c.Kubectl(ctx, st, "get", "events", "-o", "name",
			"--field-selector=involvedObject.kind=CephCluster,reason=RookBlocked") == "" {
			return errors.New("the CephCluster has no RookBlocked event")
		}
		return nil
	}))
	const alert = `ALERTS{alertname="RookClustersetRookBlocked", alertstate="firing", namespace="rook-ceph"}`
	alerts.WaitFor(alert)
	st.Notef("%s", report(ctx, st, c, "status"))

	// A new node would start a reconcile, which keeps Rook from replacing the mon for ten minutes or more.
	require.NoError(st, s.east.StartGateway(ctx, s.gateways[0]))
	s.awaitTunnel(ctx, st)
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(5 * time.Second)
		if _, exists := rig.Need(realceph.MonDump(ctx, c.Shell))(st)["b"]; exists {
			return errors.New("mon b is still in the monmap")
		}
		return c.CheckHealthy(ctx)
	}))
	alerts.WaitFor("absent(" + alert + ")")
	s.sendSnapshot(ctx, st)
}

// report returns the output of a command of the plugin without its line breaks.
func report(ctx context.Context, st rig.T, c *rig.CephCluster, command string) string {
	out, _, err := c.Command(ctx, command)
	require.NoError(st, err)
	return strings.Join(strings.Fields(out), " ")
}

func waitForReport(ctx context.Context, st rig.T, c *rig.CephCluster, command, text string) {
	require.NoError(st, rig.Until(ctx, func() error {
		time.Sleep(5 * time.Second)
		if out := report(ctx, st, c, command); !strings.Contains(out, text) {
			return fmt.Errorf("%s doesn't say %q: %s", command, text, out)
		}
		return nil
	}))
	st.Notef("%s says: %s", command, text)
}
