package rig

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// RequireGlobalIP asserts that an address is the allocated global IP of a Service.
func (c *CephCluster) RequireGlobalIP(t require.TestingT, service string, address netip.Addr) {
	allocated, ok := c.GlobalIP(c.Namespace, service)
	require.True(t, ok, "%s has no global IP in %s", service, c.Name)
	require.Equal(t, allocated.String(), address.String(), "address of %s in %s", service, c.Name)
	require.True(t, c.Cluster.Global.Contains(address), "%s is not in %s", address, c.Cluster.Global)
}

const (
	// CephNamespace is the namespace of the main Ceph cluster.
	CephNamespace = "rook-ceph"
	// Pool is the pool that the clusters mirror.
	Pool = "mirrored"
	// ShortTimeout is the time in seconds after which a client gives up if a mon does not answer.
	ShortTimeout = "10"
)

// CheckAddresses asserts that clients use the global IP of each daemon, and that OSDs use pod IPs among themselves.
func (c *CephCluster) CheckAddresses(ctx context.Context, st T) {
	mons := Need(realceph.MonDump(ctx, c.Shell))(st)
	require.Len(st, mons, 3)
	var texts []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		c.RequireGlobalIP(st, "rook-ceph-mon-"+id, mons[id].Addr())
		texts = append(texts, fmt.Sprintf("mon.%s %s", id, mons[id].V2))
	}
	st.Notef("%s: ceph mon dump: %s", c.Name, Join(texts))

	require.NoError(st, Until(ctx, func() error { return c.CheckAllUp(ctx) }))
	osds := Need(realceph.OSDDump(ctx, c.Shell))(st)
	require.Len(st, osds, c.OSDs)
	texts = nil
	for _, id := range slices.Sorted(maps.Keys(osds)) {
		pod := Need(c.PodOf(ctx, OSDLabels(id)))(st)
		own := netip.MustParseAddr(pod.Status.PodIP)
		c.RequireGlobalIP(st, "rook-ceph-osd-"+id, osds[id].Public.Addr())
		for what, address := range map[string]realceph.Addresses{
			"cluster": osds[id].Cluster, "heartbeat_front": osds[id].HeartbeatFront,
			"heartbeat_back": osds[id].HeartbeatBack,
		} {
			require.Equal(st, own.String(), address.Addr().String(), "the %s address of osd.%s in %s", what, id, c.Name)
		}
		texts = append(texts, fmt.Sprintf("osd.%s public %s cluster %s", id, osds[id].Public.V2, osds[id].Cluster.V2))
	}
	st.Notef("%s: ceph osd dump: %s", c.Name, Join(texts))
}

// CheckAllUp returns an error unless all mons are in quorum, and all OSDs are up and in.
func (c *CephCluster) CheckAllUp(ctx context.Context) error {
	status, err := realceph.GetStatus(ctx, c.Shell)
	if err == nil && (len(status.Quorum) != 3 || status.OSDs.Up != c.OSDs || status.OSDs.In != c.OSDs) {
		err = fmt.Errorf("%s has %d mons in quorum and %d OSDs up", c.Name, len(status.Quorum), status.OSDs.Up)
	}
	return err
}

// CheckUse asserts that a client can use the Ceph cluster, and that no stored object ever had a wrong address of a
// running mon.
func (c *CephCluster) CheckUse(ctx context.Context, st T) {
	if c.ID == "west" {
		// The mirrored pool often has another ID in each cluster. One pool before it isn't enough to be sure of that,
		// because the mgr in east can create one too.
		require.NoError(st, realceph.CreatePool(ctx, c.Shell, "first"))
		require.NoError(st, realceph.CreatePool(ctx, c.Shell, "second"))
	}
	require.NoError(st, realceph.CreatePool(ctx, c.Shell, Pool))
	text := "written in " + c.Name
	require.NoError(st, realceph.PutObject(ctx, c.Shell, Pool, "greeting", strings.NewReader(text)))
	read := Need(realceph.ObjectSum(ctx, c.Shell, Pool, "greeting"))(st)
	require.Equal(st, SumOf([]byte(text)), read)
	st.Notef("%s: a client in the cluster wrote and read an object", c.Name)

	require.NoError(st, c.WaitForMemory(ctx))
	require.Equal(st, []string{"a", "b", "c"}, c.Recorder.Mons())
	require.Empty(st, c.Recorder.StaleClusterIPs(), "ClusterIPs of running mons in stored objects")
	require.Equal(st, 1, c.rejectedMonLists(ctx, st), "rejected writes of Rook in %s", c.Name)
	st.Notef("%s: one write of Rook was rejected, its memory is correct, and no stored object had the ClusterIP of a "+
		"running mon", c.Name)
}

// ReachAllDaemons connects from west to each mon and each OSD of east.
func (p *Rig) ReachAllDaemons(ctx context.Context, st T, inWest Shell) {
	mons := Need(realceph.MonDump(ctx, inWest))(st)
	var reached []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		address := mons[id].Addr()
		_, err := inWest.At(address).Run(ctx, nil, "ceph", "fsid")
		require.NoError(st, err, "mon.%s at %s", id, address)
		reached = append(reached, fmt.Sprintf("mon.%s %s", id, address))
	}
	osds := Need(realceph.OSDDump(ctx, inWest))(st)
	for _, id := range slices.Sorted(maps.Keys(osds)) {
		_, err := inWest.Run(ctx, nil, "ceph", "tell", "osd."+id, "version")
		require.NoError(st, err, "osd.%s at %s", id, osds[id].Public.Addr())
		reached = append(reached, fmt.Sprintf("osd.%s %s", id, osds[id].Public.Addr()))
	}
	require.Len(st, reached, 6)
	st.Notef("reached from west: %s", Join(reached))
}

// DoesNotReach asserts that no mon answers.
func (s Shell) DoesNotReach(ctx context.Context, st T) {
	_, err := s.Run(ctx, nil, "ceph", "--connect-timeout", ShortTimeout, "fsid")
	require.Error(st, err, s.Access.MonHost)
	require.Regexp(st, noAnswer, err.Error())
}

// noAnswer matches the errors of ceph if no mon answers or the mon rejects the client.
const noAnswer = `(?s)exit code \d+: .*(timed out|error connecting to the cluster)`

// CheckOtherAddresses checks that the pod IP and the ClusterIP of a mon in east are not reachable from west.
func (p *Rig) CheckOtherAddresses(ctx context.Context, st T, inWest Shell) {
	for what, address := range p.EastCeph.localAddresses(ctx, st, "a") {
		inWest.At(address).DoesNotReach(ctx, st)
		st.Notef("%s of mon.a in east, %s, is not reachable from west", what, address)
	}
	for _, e := range []LinkEnd{p.East.LinkEnd, p.West.LinkEnd} {
		t := Need(e.traffic(ctx))(st)
		require.Positive(st, t.accepted)
		require.Zero(st, t.dropped, "packets to %s without global addresses", e.Node.Name)
		st.Notef("%s received %d packets from its peer, all from and to global IPs", e.Node.Name, t.accepted)
	}
	p.checkFirewall(ctx, st)
}

// checkFirewall sends a packet from west to a pod IP in east, with an extra route, and checks that the firewall drops
// it.
func (p *Rig) checkFirewall(ctx context.Context, st T) {
	const podIP = "10.244.0.250"
	route := []string{podIP + "/32", "via", p.East.address.String(), "dev", p.West.device, "onlink"}
	require.NoError(st, p.West.Run(ctx, "ip", append([]string{"route", "add"}, route...)...))
	out, err := p.West.Node.Command(ctx, "timeout", "3", "bash", "-c", "exec 3<>/dev/tcp/"+podIP+"/3300").
		CombinedOutput()
	require.Error(st, err, string(out))
	require.NoError(st, p.West.Run(ctx, "ip", append([]string{"route", "del"}, route...)...))
	t := Need(p.East.traffic(ctx))(st)
	require.Positive(st, t.dropped)
	st.Notef("%s drops packets to a pod IP: %d", p.East.Node.Name, t.dropped)
}

// localAddresses returns the pod IP and the ClusterIP of a mon.
func (c *CephCluster) localAddresses(ctx context.Context, st T, mon string) map[string]netip.Addr {
	pod := Need(c.PodOf(ctx, map[string]string{"app": "rook-ceph-mon", "mon": mon}))(st)
	service := &corev1.Service{}
	require.NoError(st,
		c.API.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: "rook-ceph-mon-" + mon}, service))
	return map[string]netip.Addr{
		"the pod IP":    netip.MustParseAddr(pod.Status.PodIP),
		"the ClusterIP": netip.MustParseAddr(service.Spec.ClusterIP),
	}
}

// MonHost returns the value of mon_host for one mon.
func MonHost(address netip.Addr) string {
	return fmt.Sprintf("[v2:%s,v1:%s]", netip.AddrPortFrom(address, 3300), netip.AddrPortFrom(address, 6789))
}

// OSDLabels selects the pod of one OSD.
func OSDLabels(id string) map[string]string {
	return map[string]string{"app": "rook-ceph-osd", "ceph-osd-id": id}
}

// SumOf returns the SHA-256 checksum of the data, in hexadecimal.
func SumOf(data []byte) string {
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}
