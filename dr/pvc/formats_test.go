package pvc

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

// The tests of package records only compare the names of the fields.
func TestEveryFieldInTheAnnotationsOfFormat2IsRead(t *testing.T) {
	for stored, record := range map[string]any{
		`{"namespace":"shop","name":"db","labels":{"a":"b"},"annotations":{"c":"d"},` +
			`"spec":{"resources":{"requests":{"storage":"1Gi"}}},"capacity":"1Gi"}`: &claimRecord{},
		`{"labels":{"app":"7bdc25d1694e"},"annotations":{"note":"986a1b7135f4"}}`: &metadataHashes{},
	} {
		require.NoError(t, json.Unmarshal([]byte(stored), record))
		require.JSONEq(t, stored, Encode(record))
	}
	require.Equal(t, "7bdc25d1694e", hashOf("db"))
}
