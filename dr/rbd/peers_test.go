package rbd

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPrintedPoolDoesNotShowTheKeyOfItsPeer(t *testing.T) {
	var pool MirrorPool
	require.NoError(t, json.Unmarshal([]byte(`{"peers":[{"site_name":"west","key":"c2VjcmV0"}]}`), &pool))
	require.Equal(t, "c2VjcmV0", string(pool.Peers[0].Key))
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q"} {
		t.Run(verb, func(t *testing.T) {
			printed := fmt.Sprintf(verb, pool)
			require.Contains(t, printed, "west")
			require.NotContains(t, printed, "c2VjcmV0")
		})
	}
}
