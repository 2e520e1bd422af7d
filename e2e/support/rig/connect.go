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
func (p *Rig) RunConnect(ctx context.Context, st T, wantCode int, flags ...string) string {
	return p.runForBoth(ctx, st, wantCode, "connect", append([]string{"--pool", Pool}, flags...))
}

// RunProbe runs the command probe for both clusters, asserts its exit code, and returns its output as one line.
func (p *Rig) RunProbe(ctx context.Context, st T, wantCode int) string {
	return p.runForBoth(ctx, st, wantCode, "probe", nil)
}

func (p *Rig) runForBoth(ctx context.Context, st T, wantCode int, command string, flags []string) string {
	cmd := exec.CommandContext(ctx, p.Paths.program, append([]string{
		command, "east", "west", "--kubeconfig=" + p.Kubeconfig(ctx, st), "-n", CephNamespace,
	}, flags...)...)
	out, err := cmd.CombinedOutput()
	if _, hasEnded := errors.AsType[*exec.ExitError](err); !hasEnded {
		require.NoError(st, err)
	}
	for line := range strings.Lines(string(out)) {
		st.Notef("  | %s", strings.TrimRight(line, "\n"))
	}
	require.Equal(st, wantCode, cmd.ProcessState.ExitCode(), "exit code of %s %v:\n%s", command, flags, out)
	require.NotRegexp(st, `AQ[A-Za-z0-9+/]{36}==|eyJ`, string(out), "a key or a token")
	return OneLine(string(out))
}

// Kubeconfig returns a kubeconfig with a context for each cluster, which works until the step ends.
func (p *Rig) Kubeconfig(ctx context.Context, st T) string {
	config := clientcmdapi.NewConfig()
	for _, c := range p.Clusters() {
		listener := Need(net.Listen("tcp", "127.0.0.1:0"))(st)
		st.Cleanup(func() { _ = listener.Close() })
		go forward(ctx, listener, c.Node)
		admin := c.API.Config
		config.Clusters[c.ID] = &clientcmdapi.Cluster{
			Server: "https://" + listener.Addr().String(), CertificateAuthorityData: admin.CAData,
		}
		config.AuthInfos[c.ID] = &clientcmdapi.AuthInfo{
			ClientCertificateData: admin.CertData, ClientKeyData: admin.KeyData,
		}
		config.Contexts[c.ID] = &clientcmdapi.Context{Cluster: c.ID, AuthInfo: c.ID}
	}
	path := filepath.Join(p.Paths.root, "kubeconfig")
	require.NoError(st, clientcmd.WriteToFile(*config, path))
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
