package recipes_test

import (
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// startAgents installs the agents with shorter rounds, and gives them the pool of the quick start and their keys.
func (p *recipe) startAgents(t rig.Terminal) {
	t.Run(`sed -i 's/--period=30s/--period=10s/' manifests/agent.yaml`)
	t.Run(`sed -i 's|quay.io/ceph/ceph:.*|` + node.CephImage + `|' manifests/agent.yaml`)
	t.RunPages("install-agent")
	t.RunPages("connect-agents")
}

// scrapeAgent starts a Prometheus for the agent of a cluster.
func scrapeAgent(c *rig.Cluster, t rig.Terminal) prometheus.Server {
	return prometheus.OfAgent(t, c.ID)
}
