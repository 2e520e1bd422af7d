package proof_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

const (
	cephNamespace  = "rook-ceph"
	plainNamespace = "rook-plain"
	pool           = "mirrored"
	objectSize     = 64 << 20
	// shortTimeout is the time in seconds after which a client gives up if a mon does not answer.
	shortTimeout = "10"
)

// createCephClusters creates both Ceph clusters and checks the addresses of all daemons.
func (p *proof) createCephClusters(ctx context.Context, pt point) {
	// As in a migrated cluster, the names and the addresses have different orders. lose-globalnet needs that.
	p.west.mcs.SetFault(cephNamespace, "rook-ceph-mon-a", mcsstandin.Fault{SecondHighest: true})
	var err error
	p.eastCeph, p.westCeph, err = both(func(i int, m member) (*cephCluster, error) {
		return createCephCluster(ctx, [2]*cluster{p.east, p.west}[i], p.report,
			clusterOptions{name: m.id, namespace: cephNamespace, enabled: true})
	})
	require.NoError(pt, err)
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		c.checkAddresses(ctx, pt)
		c.checkUse(ctx, pt)
	}
}

// checkAddresses asserts that clients use the global IP of each daemon, and that OSDs use pod IPs among themselves.
func (c *cephCluster) checkAddresses(ctx context.Context, pt point) {
	mons := need(realceph.MonDump(ctx, c.shell))(pt)
	require.Len(pt, mons, 3)
	var texts []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		c.global(pt, "rook-ceph-mon-"+id, mons[id].Addr())
		texts = append(texts, fmt.Sprintf("mon.%s %s", id, mons[id].V2))
	}
	pt.logf("%s: ceph mon dump: %s", c.name, join(texts))

	require.NoError(pt, until(ctx, func() error { return c.checkAllUp(ctx) }))
	osds := need(realceph.OSDDump(ctx, c.shell))(pt)
	require.Len(pt, osds, c.osds)
	texts = nil
	for _, id := range slices.Sorted(maps.Keys(osds)) {
		pod := need(c.podOf(ctx, osdLabels(id)))(pt)
		own := netip.MustParseAddr(pod.Status.PodIP)
		c.global(pt, "rook-ceph-osd-"+id, osds[id].Public.Addr())
		for what, address := range map[string]realceph.Addresses{
			"cluster": osds[id].Cluster, "heartbeat_front": osds[id].HeartbeatFront,
			"heartbeat_back": osds[id].HeartbeatBack,
		} {
			require.Equal(pt, own.String(), address.Addr().String(), "the %s address of osd.%s in %s", what, id, c.name)
		}
		texts = append(texts, fmt.Sprintf("osd.%s public %s cluster %s", id, osds[id].Public.V2, osds[id].Cluster.V2))
	}
	pt.logf("%s: ceph osd dump: %s", c.name, join(texts))
}

// checkAllUp returns an error unless all mons are in quorum, and all OSDs are up and in.
func (c *cephCluster) checkAllUp(ctx context.Context) error {
	status, err := realceph.GetStatus(ctx, c.shell)
	if err == nil && (len(status.Quorum) != 3 || status.OSDs.Up != c.osds || status.OSDs.In != c.osds) {
		err = fmt.Errorf("%s has %d mons in quorum and %d OSDs up", c.name, len(status.Quorum), status.OSDs.Up)
	}
	return err
}

// checkUse asserts that a client can use the Ceph cluster, and that no stored object ever had a wrong address of a
// running mon.
func (c *cephCluster) checkUse(ctx context.Context, pt point) {
	if c.id == "west" {
		// The mirrored pool often has another ID in each cluster. One pool before it isn't enough to be sure of that,
		// because the mgr in east can create one too.
		require.NoError(pt, realceph.CreatePool(ctx, c.shell, "first"))
		require.NoError(pt, realceph.CreatePool(ctx, c.shell, "second"))
	}
	require.NoError(pt, realceph.CreatePool(ctx, c.shell, pool))
	text := "written in " + c.name
	require.NoError(pt, realceph.PutObject(ctx, c.shell, pool, "greeting", strings.NewReader(text)))
	read := need(realceph.ObjectSum(ctx, c.shell, pool, "greeting"))(pt)
	require.Equal(pt, sumOf([]byte(text)), read)
	pt.logf("%s: a client in the cluster wrote and read an object", c.name)

	require.NoError(pt, c.waitForMemory(ctx))
	require.Equal(pt, []string{"a", "b", "c"}, c.recorder.Mons())
	require.Empty(pt, c.recorder.StaleClusterIPs(), "ClusterIPs of running mons in stored objects")
	require.Equal(pt, 1, c.rejectedMonLists(ctx, pt), "rejected writes of Rook in %s", c.name)
	pt.logf("%s: one write of Rook was rejected, its memory is correct, and no stored object had the ClusterIP of a "+
		"running mon", c.name)
}

// reachEast uses east from a pod in west, and checks that only global IPs are reachable.
func (p *proof) reachEast(ctx context.Context, pt point) {
	inWest := p.westCeph.shell.to(p.eastCeph.shell.access)
	eastID := need(p.eastCeph.shell.Run(ctx, nil, "ceph", "fsid"))(pt)
	westID := need(p.westCeph.shell.Run(ctx, nil, "ceph", "fsid"))(pt)
	require.NotEqual(pt, eastID, westID)
	seen := need(inWest.Run(ctx, nil, "ceph", "fsid"))(pt)
	require.Equal(pt, eastID, seen)
	status := need(inWest.Run(ctx, nil, "ceph", "-s"))(pt)
	pt.logf("from a pod in west, ceph -s of east: %s", oneLine(status))

	name := "east.rook-ceph-mon-a." + cephNamespace + ".svc.clusterset.local"
	answer := need(inWest.Run(ctx, nil, "getent", "ahostsv4", name))(pt)
	monA, _ := p.east.mcs.GlobalIP(cephNamespace, "rook-ceph-mon-a")
	require.True(pt, strings.HasPrefix(answer, monA.String()+" "), answer)
	pt.logf("DNS in west resolves %s to %s", name, monA)

	data := make([]byte, objectSize)
	need(rand.Read(data))(pt)
	started := time.Now()
	require.NoError(pt, realceph.PutObject(ctx, inWest, pool, "big", bytes.NewReader(data)))
	put := time.Since(started)
	there := need(realceph.ObjectSum(ctx, inWest, pool, "big"))(pt)
	get := time.Since(started) - put
	require.Equal(pt, sumOf(data), there)
	here := need(realceph.ObjectSum(ctx, p.eastCeph.shell, pool, "big"))(pt)
	require.Equal(pt, sumOf(data), here)
	pt.logf("64 MiB written (%.1fs) and read (%.1fs) from west, SHA-256 %s... in west and in east",
		put.Seconds(), get.Seconds(), there[:16])

	p.reachAllDaemons(ctx, pt, inWest)
	p.checkOtherAddresses(ctx, pt, inWest)
}

// reachAllDaemons connects from west to each mon and each OSD of east.
func (p *proof) reachAllDaemons(ctx context.Context, pt point, inWest shell) {
	mons := need(realceph.MonDump(ctx, inWest))(pt)
	var reached []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		address := mons[id].Addr()
		_, err := inWest.at(address).Run(ctx, nil, "ceph", "fsid")
		require.NoError(pt, err, "mon.%s at %s", id, address)
		reached = append(reached, fmt.Sprintf("mon.%s %s", id, address))
	}
	osds := need(realceph.OSDDump(ctx, inWest))(pt)
	for _, id := range slices.Sorted(maps.Keys(osds)) {
		_, err := inWest.Run(ctx, nil, "ceph", "tell", "osd."+id, "version")
		require.NoError(pt, err, "osd.%s at %s", id, osds[id].Public.Addr())
		reached = append(reached, fmt.Sprintf("osd.%s %s", id, osds[id].Public.Addr()))
	}
	require.Len(pt, reached, 6)
	pt.logf("reached from west: %s", join(reached))
}

// doesNotReach asserts that no mon answers.
func (s shell) doesNotReach(ctx context.Context, pt point) {
	_, err := s.Run(ctx, nil, "ceph", "--connect-timeout", shortTimeout, "fsid")
	require.Error(pt, err, s.access.monHost)
	require.Regexp(pt, noAnswer, err.Error())
}

// noAnswer matches the errors of ceph if no mon answers or the mon rejects the client.
const noAnswer = `(?s)exit code \d+: .*(timed out|error connecting to the cluster)`

// checkOtherAddresses checks that the pod IP and the ClusterIP of a mon in east are not reachable from west.
func (p *proof) checkOtherAddresses(ctx context.Context, pt point, inWest shell) {
	for what, address := range p.eastCeph.localAddresses(ctx, pt, "a") {
		inWest.at(address).doesNotReach(ctx, pt)
		pt.logf("%s of mon.a in east, %s, is not reachable from west", what, address)
	}
	for _, e := range []linkEnd{p.east.linkEnd, p.west.linkEnd} {
		t := need(e.traffic(ctx))(pt)
		require.Positive(pt, t.accepted)
		require.Zero(pt, t.dropped, "packets to %s without global addresses", e.node.Name)
		pt.logf("%s received %d packets from its peer, all from and to global IPs", e.node.Name, t.accepted)
	}
	p.checkFirewall(ctx, pt)
}

// checkFirewall sends a packet from west to a pod IP in east, with an extra route, and checks that the firewall drops
// it.
func (p *proof) checkFirewall(ctx context.Context, pt point) {
	const podIP = "10.244.0.250"
	route := []string{podIP + "/32", "via", p.east.address.String(), "dev", p.west.device, "onlink"}
	require.NoError(pt, p.west.run(ctx, "ip", append([]string{"route", "add"}, route...)...))
	out, err := p.west.node.Command(ctx, "timeout", "3", "bash", "-c", "exec 3<>/dev/tcp/"+podIP+"/3300").
		CombinedOutput()
	require.Error(pt, err, string(out))
	require.NoError(pt, p.west.run(ctx, "ip", append([]string{"route", "del"}, route...)...))
	t := need(p.east.traffic(ctx))(pt)
	require.Positive(pt, t.dropped)
	pt.logf("%s drops packets to a pod IP: %d", p.east.node.Name, t.dropped)
}

// localAddresses returns the pod IP and the ClusterIP of a mon.
func (c *cephCluster) localAddresses(ctx context.Context, pt point, mon string) map[string]netip.Addr {
	pod := need(c.podOf(ctx, map[string]string{"app": "rook-ceph-mon", "mon": mon}))(pt)
	service := &corev1.Service{}
	require.NoError(pt,
		c.node.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: "rook-ceph-mon-" + mon}, service))
	return map[string]netip.Addr{
		"the pod IP":    netip.MustParseAddr(pod.Status.PodIP),
		"the ClusterIP": netip.MustParseAddr(service.Spec.ClusterIP),
	}
}

// failWithoutProduct creates a Ceph cluster in east that rook-clusterset does not manage, and fails to reach it from
// west.
func (p *proof) failWithoutProduct(ctx context.Context, pt point) {
	p.createPlain(ctx, pt)
	need(p.plain.shell.Run(ctx, nil, "ceph", "fsid"))(pt)
	pt.logf("a client in east reaches the mons at %s", p.plain.shell.access.monHost)

	inWest := p.westCeph.shell.to(p.plain.shell.access)
	started := time.Now()
	inWest.doesNotReach(ctx, pt)
	pt.logf("a client in west does not, for %.0fs", time.Since(started).Seconds())

	global := p.east.export(ctx, pt, plainNamespace, "rook-ceph-mon-a")
	require.NoError(pt, until(ctx, func() error { return inWest.connects(ctx, global) }))
	inWest.at(global).doesNotReach(ctx, pt)
	pt.logf("nor with a ServiceExport: the mon accepts connections at %s, but does not answer, because it advertises "+
		"another address", global)
	need(p.east.node.Kubectl(ctx, nil, "-n", plainNamespace, "delete", "serviceexport", "rook-ceph-mon-a"))(pt)
}

func (p *proof) createPlain(ctx context.Context, pt point) {
	var err error
	p.plain, err = createCephCluster(ctx, p.east, p.report,
		clusterOptions{name: "plain", namespace: plainNamespace, monTimeout: shortMonTimeout})
	require.NoError(pt, err)
}

// connects returns an error if a TCP connection to a mon fails.
func (s shell) connects(ctx context.Context, address netip.Addr) error {
	_, err := s.within(5*time.Second).Run(ctx, nil, "bash", "-c", fmt.Sprintf("exec 3<>/dev/tcp/%s/3300", address))
	return err
}

// export exports a Service and returns its global IP.
func (c *cluster) export(ctx context.Context, pt point, namespace, service string) netip.Addr {
	manifest := fmt.Sprintf(
		"apiVersion: multicluster.x-k8s.io/v1alpha1\nkind: ServiceExport\nmetadata: {namespace: %s, name: %s}\n",
		namespace, service)
	need(c.node.Kubectl(ctx, []byte(manifest), "apply", "-f", "-"))(pt)
	var global netip.Addr
	require.NoError(pt, until(ctx, func() error {
		var ok bool
		if global, ok = c.mcs.GlobalIP(namespace, service); !ok {
			return fmt.Errorf("Service %s/%s has no global IP", namespace, service)
		}
		return nil
	}))
	return global
}

// monHost returns the value of mon_host for one mon.
func monHost(address netip.Addr) string {
	return fmt.Sprintf("[v2:%s,v1:%s]", netip.AddrPortFrom(address, 3300), netip.AddrPortFrom(address, 6789))
}

func osdLabels(id string) map[string]string {
	return map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": id}
}

func sumOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
