package agent

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

func TestOneNamespaceCannotFillTheStandbyClaims(t *testing.T) {
	claims := map[string]string{"shop/data": "pv"}
	for n := range 10_000 {
		claims[fmt.Sprintf("hr/%0250d", n)] = "pv"
	}
	limitStandbyClaims(claims)
	require.Contains(t, claims, "shop/data")
	require.Greater(t, len(claims), 1000)
	require.Less(t, len(pvc.Encode(claims)), maxStandbyClaimsBytes)
}
