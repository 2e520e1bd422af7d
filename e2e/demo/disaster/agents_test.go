//go:build linux

package disaster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
	"github.com/rook-clusterset/rook-clusterset/manifests"
)

// agentPeriod is far shorter than in production, so that the user doesn't have to wait.
const agentPeriod = 3 * time.Second

// startAgent installs the agent's manifests in a site, and runs the agent with keys like those of connect.
func (d *demo) startAgent(s *drtest.Site, own, peer *plainceph.Site) {
	d.T.Helper()
	for object := range strings.SplitSeq(string(manifests.Agent), "\n---\n") {
		s.Apply(strings.ReplaceAll(object, "rook-ceph", "rook-"+s.Name))
	}
	keys := filepath.Join(d.dir, s.Name+".keys")
	const grant = "profile rbd pool=" + plainceph.Pool
	d.issueKey(own, "agent", map[string]string{"mon": "profile rbd", "osd": grant, "mgr": grant}, keys+"/local")
	d.issueKey(peer, "peer-agent", rbd.ReaderCaps([]string{plainceph.Pool}), keys+"/peer")

	agent := d.command(fmt.Sprintf(`exec "$0/agent/run" %s --period=%s`, s.Name, agentPeriod))
	require.NoError(d.T, agent.Start())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := agent.Wait(); d.T.Context().Err() == nil {
			messages, _ := os.ReadFile(filepath.Join(d.dir, s.Name+".log"))
			d.T.Errorf("the agent in %s has ended (%v): %s", s.Name, err, messages[max(0, len(messages)-500):])
		}
	}()
	d.T.Cleanup(func() { <-ended })
}

// issueKey creates a Ceph user, and writes the files that the agent would get from a Secret.
func (d *demo) issueKey(in *plainceph.Site, user string, caps map[string]string, dir string) {
	d.T.Helper()
	command := []string{"ceph", "auth", "get-or-create-key", "client." + user}
	for daemon, grant := range caps {
		command = append(command, daemon, grant)
	}
	key, err := in.Run(d.T.Context(), nil, command...)
	require.NoError(d.T, err)
	require.NoError(d.T, os.MkdirAll(dir, 0o700))
	for name, value := range map[string]string{
		v1alpha1.AgentUserKey: user, v1alpha1.AgentKeyKey: string(key), v1alpha1.AgentMonHostKey: in.MonHost(),
	} {
		require.NoError(d.T, os.WriteFile(filepath.Join(dir, name), []byte(value), 0o600))
	}
}
