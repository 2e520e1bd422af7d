package proof_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

var mirrorLabels = map[string]string{"app": "rook-ceph-rbd-mirror"}

// connectPool creates the CephBlockPool and rbd-mirror in both clusters, and connects them with the command connect.
func (p *proof) connectPool(ctx context.Context, pt point) {
	manifest := fmt.Appendf(nil, "---\n{apiVersion: ceph.rook.io/v1, kind: CephBlockPool, metadata: {name: %s}, "+
		"spec: {mirroring: {enabled: true, mode: image}, statusCheck: {mirror: {interval: 10s}}}}", pool)
	for _, c := range []*cephCluster{p.westCeph, p.eastCeph} {
		need(c.node.Kubectl(ctx, manifest, "-n", c.namespace, "apply", "-f", "-"))(pt)
		c.startMirror(ctx, pt)
		c.startRookToolbox(ctx, pt)
	}
	before := p.mirrorPods(ctx, pt)
	require.Contains(pt, p.runConnect(ctx, pt, 1, "--dry-run"), "in west: would create Secret")
	started := time.Now()
	out := p.runConnect(ctx, pt, 0)
	require.Contains(pt, out, "east reaches the 6 daemons of west")
	require.Contains(pt, out, "west reaches the 6 daemons of east")
	require.Equal(pt, 2, strings.Count(out, "Rook reports that mirroring works"), out)
	require.Equal(pt, before, p.mirrorPods(ctx, pt))
	for _, c := range []*cephCluster{p.westCeph, p.eastCeph} {
		require.Equal(pt, "604800", strings.TrimSpace(
			need(c.shell.Run(ctx, nil, "rbd", "config", "pool", "get", pool, "rbd_mirroring_delete_delay"))(pt)))
	}
	pt.logf("connect has checked, probed and connected both clusters in %.0fs", time.Since(started).Seconds())
}

// renewToken replaces the remaining mons of the token of east, and repairs the mirror in west with connect.
func (p *proof) renewToken(ctx context.Context, pt point) {
	east, west, d := p.eastCeph, p.westCeph, disk{pool: pool, image: "renewed"}
	west.startRookToolbox(ctx, pt)
	require.NoError(pt, east.checkTokensCurrent(ctx, "True"))
	east.replaceFirstMons(ctx, pt)
	east.startRookToolbox(ctx, pt)
	// A mgr that misses its beacons during a failover starts again with the first mons, and never returns.
	east.deletePod(ctx, pt, mgrLabels)
	east.waitForMgr(ctx, pt, realceph.Mgr{})
	require.NoError(pt, until(ctx, func() error { return east.checkTokensCurrent(ctx, "False") }))
	require.NoError(pt, west.checkTokensCurrent(ctx, "True"))
	pt.logf("in east, the condition PeersUpToDate is False")

	// kubectl waits until the old daemon has ended. Until then, it would copy the new image.
	need(west.node.Kubectl(ctx, nil, "-n", west.namespace, "delete", "pods", "-l", "app="+mirrorLabels["app"]))(pt)
	require.NoError(pt, until(ctx, func() error { return realceph.CheckCutOff(ctx, west.shell, d.pool) }))
	require.NoError(pt, realceph.CreateImage(ctx, east.shell, d.pool, d.image, imageSize))
	need(east.shell.Run(ctx, nil, "rbd", "mirror", "image", "enable", d.spec(), "journal"))(pt)
	pt.logf("after a restart, rbd-mirror in west reports that it cannot connect to east")

	before := p.mirrorPods(ctx, pt)
	out := p.runConnect(ctx, pt, 1, "--dry-run")
	require.Contains(pt, out, "in west: would renew Secret cluster-peer-token-east-mirrored, which has old mons")
	require.Contains(pt, out, "in east: the token is current")
	require.Contains(pt, out, "would restart rbd-mirror in east before the import")
	require.Equal(pt, before, p.mirrorPods(ctx, pt))
	require.NoError(pt, east.checkTokensCurrent(ctx, "False"))
	require.NotContains(pt, need(west.shell.Run(ctx, nil, "rbd", "ls", d.pool))(pt), d.image)

	started := time.Now()
	p.runConnect(ctx, pt, 0)
	renewed := p.mirrorPods(ctx, pt)
	require.NotEqual(pt, before[0], renewed[0], "rbd-mirror in east, which has started with the first mons")
	require.NotEqual(pt, before[1], renewed[1], "rbd-mirror in west")
	pt.logf("connect has renewed the token and restarted both mirror daemons in %.0fs", time.Since(started).Seconds())
	east.writeAndMirror(ctx, pt, west, d, 0)
	west.writeAndMirror(ctx, pt, east, p.data, 0)
	require.NoError(pt, until(ctx, func() error { return east.checkTokensCurrent(ctx, "True") }))

	out = p.runConnect(ctx, pt, 0, "--dry-run")
	require.NotContains(pt, out, "in west: only the Secret is compared", "west has a toolbox, so Ceph's peer is read")
	p.runConnect(ctx, pt, 0, "--skip-checks")
	require.Equal(pt, renewed, p.mirrorPods(ctx, pt))
	pt.logf("PeersUpToDate is True again, --dry-run succeeds, and another run restarts no daemon")
}

// replaceFirstMons lets Rook replace the mons a to c, except the one that replace-mon has already replaced.
func (c *cephCluster) replaceFirstMons(ctx context.Context, pt point) {
	// Globalnet reuses a released address at once, unless another Service takes it first.
	c.mcs.SetFreshAddresses(true)
	pt.Cleanup(func() { c.mcs.SetFreshAddresses(false) })
	for _, id := range []string{"a", "b", "c"} {
		if _, exists := c.operator.Memory()[id]; exists {
			require.NoError(pt, c.operator.FailOver(ctx, id))
			c.shell = c.shell.to(need(readAccess(ctx, c.node.Client, c.namespace))(pt))
			require.NoError(pt, c.waitForMemory(ctx))
		}
	}
	mons := need(realceph.MonDump(ctx, c.shell))(pt)
	require.Equal(pt, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	for id, mon := range mons {
		c.global(pt, "rook-ceph-mon-"+id, mon.Addr())
		require.NotContains(pt, c.firstMonHost, mon.Addr().String()+":")
	}
	pt.logf("%s: the mons have moved from %s to %s", c.name, c.firstMonHost, c.shell.access.monHost)
}

// checkTokensCurrent returns an error unless the condition PeersUpToDate has the status.
func (c *cephCluster) checkTokensCurrent(ctx context.Context, want string) error {
	got, err := c.node.Kubectl(ctx, nil, "-n", c.namespace, "get", "cephclusteraddresses", c.name, "-o",
		`jsonpath={.status.conditions[?(@.type=="PeersUpToDate")].status}`)
	if err == nil && got != want {
		err = fmt.Errorf("the condition PeersUpToDate of %s is %q, not %s", c.name, got, want)
	}
	return err
}

// mirrorPods returns the names of the pods of rbd-mirror in east and in west.
func (p *proof) mirrorPods(ctx context.Context, pt point) (names []string) {
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		names = append(names, need(c.podOf(ctx, mirrorLabels))(pt).Name)
	}
	return names
}

func (c *cephCluster) startRookToolbox(ctx context.Context, pt point) {
	need(c.node.Kubectl(ctx, realceph.Toolbox(node.CephImage), "-n", c.namespace, "apply", "-f", "-"))(pt)
	require.NoError(pt, c.waitForRollout(ctx, c.namespace, "deployment/rook-ceph-tools"))
}

// runConnect runs the command connect for the pool, asserts its exit code, and returns its output as one line.
func (p *proof) runConnect(ctx context.Context, pt point, wantCode int, flags ...string) string {
	cmd := exec.CommandContext(ctx, p.paths.program, append([]string{
		"connect", "east", "west", "--kubeconfig=" + p.kubeconfig(ctx, pt), "-n", cephNamespace, "--pool", pool,
	}, flags...)...)
	out, err := cmd.CombinedOutput()
	if _, hasEnded := errors.AsType[*exec.ExitError](err); !hasEnded {
		require.NoError(pt, err)
	}
	for line := range strings.Lines(string(out)) {
		pt.logf("  | %s", strings.TrimRight(line, "\n"))
	}
	require.Equal(pt, wantCode, cmd.ProcessState.ExitCode(), "exit code of connect %v:\n%s", flags, out)
	require.NotRegexp(pt, `AQ[A-Za-z0-9+/]{36}==|eyJ`, string(out), "a key or a token")
	return oneLine(string(out))
}

// kubeconfig returns a kubeconfig with a context for each cluster, which works until the point ends.
func (p *proof) kubeconfig(ctx context.Context, pt point) string {
	config := clientcmdapi.NewConfig()
	for _, c := range p.clusters() {
		listener := need(net.Listen("tcp", "127.0.0.1:0"))(pt)
		pt.Cleanup(func() { _ = listener.Close() })
		go forward(ctx, listener, c.node)
		admin := c.node.Config
		config.Clusters[c.id] = &clientcmdapi.Cluster{
			Server: "https://" + listener.Addr().String(), CertificateAuthorityData: admin.CAData,
		}
		config.AuthInfos[c.id] = &clientcmdapi.AuthInfo{
			ClientCertificateData: admin.CertData, ClientKeyData: admin.KeyData,
		}
		config.Contexts[c.id] = &clientcmdapi.Context{Cluster: c.id, AuthInfo: c.id}
	}
	path := filepath.Join(p.paths.root, "kubeconfig")
	require.NoError(pt, clientcmd.WriteToFile(*config, path))
	return path
}

// forward connects each client to the API server, which only listens in the network namespace of its node.
func forward(ctx context.Context, listener net.Listener, n *node.Node) {
	for {
		client, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = client.Close() }()
			server, err := n.DialContext(ctx, "tcp", strings.TrimPrefix(n.Config.Host, "https://"))
			if err != nil {
				return
			}
			go func() {
				_, _ = io.Copy(server, client)
				_ = server.Close()
			}()
			_, _ = io.Copy(client, server)
		}()
	}
}
