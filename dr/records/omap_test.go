package records_test

import (
	"context"
	"encoding/json"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestScanOmapReadsAllParts(t *testing.T) {
	parts := map[string]string{"": `{"entries":{"a":"1"},"last":"a"}`, "a": `{"entries":{"b":"2"}}`}
	call := func(_ context.Context, request rbd.Request) (json.RawMessage, error) {
		return []byte(parts[request.Args[2].(string)]), nil
	}
	side := volume.NewInventory(volume.Cluster{RBD: func(string) rbd.Caller { return call }}).EmptySide()
	found := records.Omap{}
	require.NoError(t,
		records.ScanOmap(t.Context(), side, "object", []string{""}, func(part records.Omap) { maps.Copy(found, part) }))
	require.Equal(t, records.Omap{"a": "1", "b": "2"}, found)
}
