package rig

import (
	"context"
	"errors"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// MirrorLabels selects the pods of rbd-mirror.
var MirrorLabels = map[string]string{"app": "rook-ceph-rbd-mirror"}

// RunConnect runs the command connect for the pool, asserts its exit code, and returns its output as one line.
func (p *Rig) RunConnect(ctx context.Context, pt Point, wantCode int, flags ...string) string {
	return p.runForBoth(ctx, pt, wantCode, "connect", append([]string{"--pool", Pool}, flags...))
}

// RunProbe runs the command probe for both clusters, asserts its exit code, and returns its output as one line.
func (p *Rig) RunProbe(ctx context.Context, pt Point, wantCode int) string {
	return p.runForBoth(ctx, pt, wantCode, "probe", nil)
}

func (p *Rig) runForBoth(ctx context.Context, pt Point, wantCode int, command string, flags []string) string {
	cmd := exec.CommandContext(ctx, p.Paths.program, append([]string{
		command, "east", "west", "--kubeconfig=" + p.kubeconfig(ctx, pt), "-n", CephNamespace,
	}, flags...)...)
	out, err := cmd.CombinedOutput()
	if _, hasEnded := errors.AsType[*exec.ExitError](err); !hasEnded {
		require.NoError(pt, err)
	}
	for line := range strings.Lines(string(out)) {
		pt.Notef("  | %s", strings.TrimRight(line, "\n"))
	}
	require.Equal(pt, wantCode, cmd.ProcessState.ExitCode(), "exit code of %s %v:\n%s", command, flags, out)
	require.NotRegexp(pt, `AQ[A-Za-z0-9+/]{36}==|eyJ`, string(out), "a key or a token")
	return OneLine(string(out))
}

// kubeconfig returns a kubeconfig with a context for each cluster, which works until the point ends.
func (p *Rig) kubeconfig(ctx context.Context, pt Point) string {
	config := clientcmdapi.NewConfig()
	for _, c := range p.Clusters() {
		listener := Need(net.Listen("tcp", "127.0.0.1:0"))(pt)
		pt.Cleanup(func() { _ = listener.Close() })
		go forward(ctx, listener, c.Node)
		admin := c.Node.Config
		config.Clusters[c.ID] = &clientcmdapi.Cluster{
			Server: "https://" + listener.Addr().String(), CertificateAuthorityData: admin.CAData,
		}
		config.AuthInfos[c.ID] = &clientcmdapi.AuthInfo{
			ClientCertificateData: admin.CertData, ClientKeyData: admin.KeyData,
		}
		config.Contexts[c.ID] = &clientcmdapi.Context{Cluster: c.ID, AuthInfo: c.ID}
	}
	path := filepath.Join(p.Paths.root, "kubeconfig")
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
