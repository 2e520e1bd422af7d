package check

import (
	"context"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// checkEncryption warns of a CephCluster whose traffic leaves the cluster in clear text. Submariner has a tunnel, but a
// LoadBalancer Service brings none.
func checkEncryption(_ context.Context, e *Env) (outcome.Outcome, error) {
	supported, err := e.supported()
	if err != nil {
		return outcome.Outcome{}, err
	}
	return encryptionOutcome(supported), nil
}

func encryptionOutcome(supported []inventory.Snapshot) outcome.Outcome {
	var unencrypted []string
	for _, s := range supported {
		if s.Cluster.Provider.LacksTunnel && !s.Cluster.Encrypted {
			unencrypted = append(unencrypted, s.Namespace+"/"+s.Cluster.Name)
		}
	}
	if len(unencrypted) == 0 {
		return outcome.Pass("no CephCluster sends unencrypted traffic through LoadBalancer Services")
	}
	return outcome.Warn(
		"connect encrypts the data that it mirrors, so you can ignore this if no other client is outside the cluster, "+
			"or if the link between the sites is private or has a VPN. Otherwise, set "+
			"spec.network.connections.encryption.enabled to true in the CephCluster. Rook then restarts the daemons, "+
			"and kernel clients need Linux 5.11 or later.",
		"the traffic of CephCluster %s isn't encrypted, so anyone on the network path can read its data",
		strings.Join(unencrypted, ", "))
}
