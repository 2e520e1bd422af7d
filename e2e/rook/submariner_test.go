package rook_test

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

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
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

// clusterset is the state of the submariner part. The volume is primary in west, so east's rbd-mirror has the
// connections that a failover of east's gateway cuts.
type clusterset struct {
	*part

	east, west *submariner.Member
	// gateways are the gateway nodes of east that are alive, and the first one is active. West's only node is also its
	// gateway.
	gateways []*node.Node
	// resumed is how long a snapshot took to arrive after the first gateway had died.
	resumed time.Duration
}

func (p *part) submarinerSteps() []rig.Step {
	s := &clusterset{part: p}
	steps := []rig.Step{
		rig.NewStep("clusters", "Submariner connects two clusters with the same networks, and east has two gateways",
			s.start),
		rig.NewStep("install", "the README's commands install rook-clusterset in west", s.install),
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

func (s *clusterset) start(ctx context.Context, pt rig.Point) {
	s.StartPlainSites(ctx, pt)
	s.east = join(ctx, pt, s.East, rig.Members[0], nil)
	s.west = join(ctx, pt, s.West, rig.Members[1], s.east)
	require.NoError(pt, s.west.StartGateway(ctx, s.West.Node))
	s.addGateway(ctx, pt)
	s.awaitTunnel(ctx, pt)
	s.addGateway(ctx, pt)
	for _, c := range s.Clusters() {
		require.NoError(pt, c.InstallCertManager(ctx))
	}
	s.installRook(ctx, pt, s.East, s.West)
}

func join(
	ctx context.Context, pt rig.Point, c *rig.Cluster, m rig.Member, broker *submariner.Member,
) *submariner.Member {
	c.Global = netip.MustParsePrefix(m.Global)
	member := rig.Need(submariner.Join(ctx, submariner.Options{
		Release: os.Getenv(submarinerVariable), ID: c.ID, Range: c.Global, Node: c.Node,
		Dir: filepath.Join(c.Dir, "submariner"), Broker: broker,
	}))(pt)
	c.GlobalIP = func(namespace, service string) (netip.Addr, bool) { return member.GlobalIP(ctx, namespace, service) }
	return member
}

// addGateway adds a node to east that is nothing but a gateway. It has our image, because the probe tests every
// node.
func (s *clusterset) addGateway(ctx context.Context, pt rig.Point) {
	n := rig.Need(s.East.Node.AddEmptyWorker(ctx, s.Paths.Image))(pt)
	require.NoError(pt, s.east.AddNode(ctx, n))
	require.NoError(pt, s.east.StartGateway(ctx, n))
	s.gateways = append(s.gateways, n)
}

func (s *clusterset) awaitTunnel(ctx context.Context, pt rig.Point) {
	require.NoError(pt, rig.Until(ctx, func() error {
		require.NoError(pt, s.east.Ended())
		require.NoError(pt, s.west.Ended())
		if err := s.east.CheckTunnel(ctx, s.gateways[0]); err != nil {
			return err
		}
		return s.west.CheckTunnel(ctx, s.West.Node)
	}))
	pt.Notef("the tunnel between %s and %s is connected", s.gateways[0].Name, s.West.Node.Name)
}

func (s *clusterset) install(ctx context.Context, pt rig.Point) {
	s.Terminal(ctx, pt).RunPages("install-with-submariner", onlyIn(s.West))
}

func (s *clusterset) createCeph(ctx context.Context, pt rig.Point) {
	s.EastCeph = newRookCluster(ctx, pt, s.East, 3)
	s.WestCeph = newRookCluster(ctx, pt, s.West, 1)
	s.WestCeph.Label(ctx, pt, rig.EnabledLabel)
	for _, c := range []*rig.CephCluster{s.EastCeph, s.WestCeph} {
		// West only has one mon and one OSD, to spare the machine. Like a new cluster of Rook 1.21, it requires msgr2.
		spec := fmt.Sprintf(`{mon: {count: %d}, cephConfig: {global: {osd_pool_default_size: "%[1]d"}}, %s,
  network: {connections: {requireMsgr2: %t}}}`, c.OSDs, fastStatus, c == s.WestCeph)
		apply(ctx, pt, c, withSpec(ctx, pt, c, oneNodePatch(ctx, pt, c), spec))
	}
	for _, c := range []*rig.CephCluster{s.EastCeph, s.WestCeph} {
		waitForCreation(ctx, pt, c)
	}
}

func (s *clusterset) testRoutes(ctx context.Context, pt rig.Point) {
	t := s.Terminal(ctx, pt)
	before := daemonRestarts(ctx, pt, s.EastCeph)
	addHelm(t)
	t.RunPages("install-submariner", localImage, onlyIn(s.East))
	out := t.RunPages("quick-start-routes")
	pt.Notef("%s", out)
	require.Contains(pt, out, "west can reach the 6 daemons in east")
	require.Contains(pt, out, "east can reach the 2 daemons in west")
	require.Contains(pt, out, "east can reach its own 6 daemons from every node (3 tested)")
	require.Equal(pt, before, daemonRestarts(ctx, pt, s.EastCeph))
}

func (s *clusterset) migrate(ctx context.Context, pt rig.Point) {
	c := s.EastCeph
	c.MigrateByMoves(ctx, pt, c.ObserveMigration(pt), func() { c.Label(ctx, pt, rig.ResumeLabel) })
	c.Shell = c.WithCurrentMons(ctx, pt).Shell
	c.Kubectl(ctx, pt, "rollout", "restart", "deployment/rook-ceph-tools")
	require.NoError(pt, c.WaitForRollout(ctx, c.Namespace, "deployment/rook-ceph-tools"))
}

func (s *clusterset) mirror(ctx context.Context, pt rig.Point) {
	t := s.Terminal(ctx, pt)
	for _, c := range []*rig.CephCluster{s.EastCeph, s.WestCeph} {
		apply(ctx, pt, c, fmt.Sprintf(mirroredPool, c.OSDs))
	}
	s.startDriver(ctx, pt, s.West)
	pt.Notef("%s", t.RunPages("connect"))
	s.ApplyStorageClass(t)
	s.West.RequestClaims(ctx, pt, "data")
	s.Data = s.West.VolumeOf(ctx, pt, "data")
	sum := s.WestCeph.WriteRandom(ctx, pt, s.Data, 0)
	// The later points take the snapshots themselves.
	t.Run("kubectl rook-clusterset volume protect west east data --interval 1d")
	s.EastCeph.CheckImage(ctx, pt, s.Data, sum)
}

// sendSnapshot changes the volume in west, takes a mirror snapshot, and waits until east has the same bytes.
func (s *clusterset) sendSnapshot(ctx context.Context, pt rig.Point) {
	sum := s.WestCeph.WriteRandom(ctx, pt, s.Data, 0)
	rig.Need(s.WestCeph.Shell.Run(ctx, nil, "rbd", "mirror", "image", "snapshot", s.Data.Spec()))(pt)
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(2 * time.Second)
		found, err := realceph.ImageSum(ctx, s.EastCeph.Shell, s.Data.Pool, s.Data.Image)
		if err == nil && found != sum {
			err = fmt.Errorf("the checksum of %s is %s in east, but %s in west", s.Data.Spec(), found, sum)
		}
		return err
	}))
}

// failOverGateway lets the active gateway node die, and returns the time until the next snapshot has arrived.
func (s *clusterset) failOverGateway(ctx context.Context, pt rig.Point) time.Duration {
	// This opens the connections that the failover cuts.
	s.sendSnapshot(ctx, pt)
	dead := s.gateways[0]
	s.gateways = s.gateways[1:]
	require.NoError(pt, s.East.Node.Unplug(ctx, dead))
	require.NoError(pt, s.east.KillGateway(dead))
	died := time.Now()
	s.sendSnapshot(ctx, pt)
	took := time.Since(died)
	pt.Notef("the next snapshot arrived %.0fs after %s had died", took.Seconds(), dead.Name)
	s.awaitTunnel(ctx, pt)
	return took
}

func (s *clusterset) idleTimeout(ctx context.Context, pt rig.Point, verb string, value ...string) string {
	command := []string{"ceph", "config", verb, peerUser, "ms_connection_idle_timeout"}
	return strings.TrimSpace(rig.Need(s.WestCeph.Shell.Run(ctx, nil, append(command, value...)...))(pt))
}

func (s *clusterset) loseActiveGateway(ctx context.Context, pt rig.Point) {
	require.Equal(pt, "30", s.idleTimeout(ctx, pt, "get"))
	s.resumed = s.failOverGateway(ctx, pt)
	s.verifyCopy(ctx, pt)
}

func (s *clusterset) verifyCopy(ctx context.Context, pt rig.Point) {
	pt.Notef("%s", s.Terminal(ctx, pt).Run("kubectl rook-clusterset volume verify west east data"))
}

// useSlowLink limits the link so that even a single object of 4 MiB takes longer than the idle timeout.
func (s *clusterset) useSlowLink(ctx context.Context, pt rig.Point) {
	router := s.Terminal(ctx, pt).On(s.Paths.Name(rig.RouterID))
	router.Run("tc qdisc add dev east root tbf rate 1mbit burst 32k latency 500ms")
	began := time.Now()
	s.sendSnapshot(ctx, pt)
	pt.Notef("%d MiB arrived after %.0fs", rig.WriteSize>>20, time.Since(began).Seconds())
	router.Run("tc qdisc delete dev east root")
	s.verifyCopy(ctx, pt)
}

func (s *clusterset) measureControl(ctx context.Context, pt rig.Point) {
	s.addGateway(ctx, pt)
	s.idleTimeout(ctx, pt, "rm")
	// Open connections keep their timeout.
	s.EastCeph.Kubectl(ctx, pt, "delete", "pod", "-l", "app=rook-ceph-rbd-mirror")
	control := s.failOverGateway(ctx, pt)
	pt.Notef("with the timeout, mirroring resumed after %.0fs instead of %.0fs (%.2f)", s.resumed.Seconds(),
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

func (s *clusterset) blockRook(ctx context.Context, pt rig.Point) {
	c := s.EastCeph
	alerts := scrapeManager(s.East, s.Terminal(ctx, pt))
	apply(ctx, pt, c, rejectMonB)
	require.NoError(pt, s.east.KillGateway(s.gateways[0]))
	waitForReport(ctx, pt, c, "check", "Submariner has no active gateway")

	c.Kubectl(ctx, pt, "delete", "pod", "-l", "app=rook-ceph-mon,mon=b")
	waitForReport(ctx, pt, c, "status", "is down, because the API server rejects its pod")
	waitForReport(ctx, pt, c, "status", "rook-clusterset rejects Rook's writes")
	// Rook removes the new mon after each attempt, which must not end the report.
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(10 * time.Second)
		require.Contains(pt, report(ctx, pt, c, "status"), "rook-clusterset rejects Rook's writes")
		if c.Kubectl(ctx, pt, "get", "events", "-o", "name",
			"--field-selector=involvedObject.kind=CephCluster,reason=RookBlocked") == "" {
			return errors.New("the CephCluster has no RookBlocked event")
		}
		return nil
	}))
	const alert = `ALERTS{alertname="RookClustersetRookBlocked", alertstate="firing", namespace="rook-ceph"}`
	alerts.waitFor(alert)
	pt.Notef("%s", report(ctx, pt, c, "status"))

	// A new node would start a reconcile, which keeps Rook from replacing the mon for ten minutes or more.
	require.NoError(pt, s.east.StartGateway(ctx, s.gateways[0]))
	s.awaitTunnel(ctx, pt)
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(5 * time.Second)
		if _, exists := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)["b"]; exists {
			return errors.New("mon b is still in the monmap")
		}
		return c.CheckHealthy(ctx)
	}))
	alerts.waitFor("absent(" + alert + ")")
	s.sendSnapshot(ctx, pt)
}

// report returns the output of a command of the plugin without its line breaks.
func report(ctx context.Context, pt rig.Point, c *rig.CephCluster, command string) string {
	out, _, err := c.Command(ctx, command)
	require.NoError(pt, err)
	return strings.Join(strings.Fields(out), " ")
}

func waitForReport(ctx context.Context, pt rig.Point, c *rig.CephCluster, command, text string) {
	require.NoError(pt, rig.Until(ctx, func() error {
		time.Sleep(5 * time.Second)
		if out := report(ctx, pt, c, command); !strings.Contains(out, text) {
			return fmt.Errorf("%s doesn't say %q: %s", command, text, out)
		}
		return nil
	}))
	pt.Notef("%s says: %s", command, text)
}
