package recipes_test

import (
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/prometheus"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// startAgents installs the agents for the pool of the quick start with shorter rounds, and exchanges their keys.
func (p *recipe) startAgents(t rig.Terminal) {
	t.Run(`sed -i 's/--period=30s/--period=10s/; s/replicapool/mirrored/g' manifests/agent.yaml`)
	t.Run(`sed -i 's|quay.io/ceph/ceph:.*|` + node.CephImage + `|' manifests/agent.yaml`)
	t.RunPages("install-agent")
	t.RunPages("connect-agents")
}

// scrapeAgent starts a Prometheus for the agent of a cluster.
func scrapeAgent(c *rig.Cluster, t rig.Terminal) prometheus.Server {
	return prometheus.OfAgent(t, c.ID)
}
