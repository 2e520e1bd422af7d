package proof_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

const (
	plainNamespace = "rook-plain"
	objectSize     = 64 << 20
)

// createCephClusters creates both Ceph clusters and checks the addresses of all daemons.
func (p *proof) createCephClusters(ctx context.Context, st rig.T) {
	// As in a migrated cluster, the names and the addresses have different orders. lose-globalnet needs that.
	p.West.MCS.SetFault(rig.CephNamespace, "rook-ceph-mon-a", mcsstandin.Fault{SecondHighest: true})
	var err error
	p.EastCeph, p.WestCeph, err = rig.Both(func(i int, m rig.Member) (*rig.CephCluster, error) {
		return createCephCluster(ctx, [2]*rig.Cluster{p.East, p.West}[i], p.Report,
			clusterOptions{name: m.ID, namespace: rig.CephNamespace, enabled: true})
	})
	require.NoError(st, err)
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		c.CheckAddresses(ctx, st)
		c.CheckUse(ctx, st)
	}
}

// reachEast uses east from a pod in west, and checks that only global IPs are reachable.
func (p *proof) reachEast(ctx context.Context, st rig.T) {
	inWest := p.WestCeph.Shell.To(p.EastCeph.Shell.Access)
	eastID := rig.Need(p.EastCeph.Shell.Run(ctx, nil, "ceph", "fsid"))(st)
	westID := rig.Need(p.WestCeph.Shell.Run(ctx, nil, "ceph", "fsid"))(st)
	require.NotEqual(st, eastID, westID)
	seen := rig.Need(inWest.Run(ctx, nil, "ceph", "fsid"))(st)
	require.Equal(st, eastID, seen)
	status := rig.Need(inWest.Run(ctx, nil, "ceph", "-s"))(st)
	st.Notef("from a pod in west, ceph -s of east: %s", rig.OneLine(status))

	name := "east.rook-ceph-mon-a." + rig.CephNamespace + ".svc.clusterset.local"
	answer := rig.Need(inWest.Run(ctx, nil, "getent", "ahostsv4", name))(st)
	monA, _ := p.East.MCS.GlobalIP(rig.CephNamespace, "rook-ceph-mon-a")
	require.True(st, strings.HasPrefix(answer, monA.String()+" "), answer)
	st.Notef("DNS in west resolves %s to %s", name, monA)

	data := make([]byte, objectSize)
	rig.Need(rand.Read(data))(st)
	started := time.Now()
	require.NoError(st, realceph.PutObject(ctx, inWest, rig.Pool, "big", bytes.NewReader(data)))
	put := time.Since(started)
	there := rig.Need(realceph.ObjectSum(ctx, inWest, rig.Pool, "big"))(st)
	get := time.Since(started) - put
	require.Equal(st, rig.SumOf(data), there)
	here := rig.Need(realceph.ObjectSum(ctx, p.EastCeph.Shell, rig.Pool, "big"))(st)
	require.Equal(st, rig.SumOf(data), here)
	st.Notef("64 MiB written (%.1fs) and read (%.1fs) from west, SHA-256 %s... in west and in east",
		put.Seconds(), get.Seconds(), there[:16])

	p.ReachAllDaemons(ctx, st, inWest)
	p.CheckOtherAddresses(ctx, st, inWest)
}

// failWithoutProduct creates a Ceph cluster in east that rook-clusterset does not manage, and fails to reach it from
// west.
func (p *proof) failWithoutProduct(ctx context.Context, st rig.T) {
	p.createPlain(ctx, st)
	rig.Need(p.Plain.Shell.Run(ctx, nil, "ceph", "fsid"))(st)
	st.Notef("a client in east reaches the mons at %s", p.Plain.Shell.Access.MonHost)

	inWest := p.WestCeph.Shell.To(p.Plain.Shell.Access)
	started := time.Now()
	inWest.DoesNotReach(ctx, st)
	st.Notef("a client in west does not, for %.0fs", time.Since(started).Seconds())

	global := exportService(ctx, st, p.East, plainNamespace, "rook-ceph-mon-a")
	require.NoError(st, rig.Until(ctx, func() error { return checkConnects(ctx, inWest, global) }))
	inWest.At(global).DoesNotReach(ctx, st)
	st.Notef("nor with a ServiceExport: the mon accepts connections at %s, but does not answer, because it advertises "+
		"another address", global)
	rig.Need(p.East.API.Kubectl(ctx, nil, "-n", plainNamespace, "delete", "serviceexport", "rook-ceph-mon-a"))(st)
}

func (p *proof) createPlain(ctx context.Context, st rig.T) {
	var err error
	p.Plain, err = createCephCluster(ctx, p.East, p.Report,
		clusterOptions{name: "plain", namespace: plainNamespace, monTimeout: shortMonTimeout})
	require.NoError(st, err)
}

// checkConnects returns an error if a TCP connection to a mon fails.
func checkConnects(ctx context.Context, s rig.Shell, address netip.Addr) error {
	_, err := s.Within(5*time.Second).Run(ctx, nil, "bash", "-c", fmt.Sprintf("exec 3<>/dev/tcp/%s/3300", address))
	return err
}

// exportService exports a Service and returns its global IP.
func exportService(ctx context.Context, st rig.T, c *rig.Cluster, namespace, service string) netip.Addr {
	manifest := fmt.Sprintf(
		"apiVersion: multicluster.x-k8s.io/v1alpha1\nkind: ServiceExport\nmetadata: {namespace: %s, name: %s}\n",
		namespace, service)
	rig.Need(c.API.Kubectl(ctx, []byte(manifest), "apply", "-f", "-"))(st)
	var global netip.Addr
	require.NoError(st, rig.Until(ctx, func() error {
		var ok bool
		if global, ok = c.MCS.GlobalIP(namespace, service); !ok {
			return fmt.Errorf("Service %s/%s has no global IP", namespace, service)
		}
		return nil
	}))
	return global
}
