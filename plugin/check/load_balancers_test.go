package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestEncryptionOutcome(t *testing.T) {
	for name, c := range map[string]struct {
		cluster inventory.Cluster
		want    outcome.Verdict
	}{
		"clear text through load balancers": {
			inventory.Cluster{Provider: inventory.Provider{LacksTunnel: true}}, outcome.Warning,
		},
		"encrypted": {
			inventory.Cluster{Provider: inventory.Provider{LacksTunnel: true}, Encrypted: true}, outcome.OK,
		},
		"in the tunnel of Submariner": {inventory.Cluster{}, outcome.OK},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, encryptionOutcome([]inventory.Snapshot{{Cluster: &c.cluster}}).Verdict)
		})
	}
}
