package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestEncryptionIsCheckedBeforeTheNamespaceIsEnabled(t *testing.T) {
	for name, isEncrypted := range map[string]bool{"encrypted": true, "clear text": false} {
		t.Run(name, func(t *testing.T) {
			env := NewEnv(cluster.NewConnection(t.Context(), plugintest.Mon{}.Stored(t), ""))
			warnings, _ := BeforeMigration(t.Context(), env, inventory.Snapshot{
				Namespace: "rook-ceph",
				Cluster:   &inventory.Cluster{Provider: inventory.Provider{LacksTunnel: true}, Encrypted: isEncrypted},
			})
			require.Equal(t, !isEncrypted, strings.Contains(advice.Join(warnings...).Words, "isn't encrypted"),
				warnings)
		})
	}
}
